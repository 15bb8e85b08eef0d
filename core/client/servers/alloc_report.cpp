#include "core/client/servers/alloc_report.hpp"

#include "core/client/services/offers.hpp"
#include "core/describe/compare.hpp"

namespace core::client {
namespace {

model::Allocation reported_fields(const model::Allocation& alloc) {
  model::Allocation out;
  out.id = alloc.id;
  out.namespace_ = alloc.namespace_;
  out.eval_id = alloc.eval_id;
  out.node_id = alloc.node_id;
  out.job_id = alloc.job_id;
  out.task_group = alloc.task_group;
  out.client_status = alloc.client_status;
  out.client_description = alloc.client_description;
  out.task_states = alloc.task_states;
  out.services = alloc.services;
  out.network_status = alloc.network_status;
  out.unhealthy_checks = alloc.unhealthy_checks;
  out.tasks_stopping = alloc.tasks_stopping;
  if (const auto& known = alloc.deployment_status; known && known->healthy)
    out.deployment_status = model::AllocDeploymentStatus{.healthy = known->healthy, .timestamp = known->timestamp};
  return out;
}

}  // namespace

model::Allocation report_of(const AllocRunner& runner) {
  model::Allocation out = reported_fields(runner.alloc());
  out.services = service_instances_of(runner);
  return out;
}

bool has_current_report(const model::Allocation& stored, const AllocRunner& runner) {
  model::Allocation theirs = reported_fields(stored);
  const model::Allocation ours = report_of(runner);
  theirs.eval_id = ours.eval_id;  // an update in place changes it
  return describe::equal(theirs, ours);
}

}  // namespace core::client
