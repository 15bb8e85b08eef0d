#include "core/scheduler/disruption.hpp"

#include <algorithm>

#include "core/model/serving.hpp"
#include "core/scheduler/roster.hpp"

namespace core::scheduler {

Harm& Harm::operator+=(const Harm& more) {
  outages += more.outages;
  over_budget += more.over_budget;
  serving += more.serving;
  repeats += more.repeats;
  return *this;
}

Disruption::Service* Disruption::service_of(const model::Allocation& alloc) {
  if (alloc.job == nullptr || !alloc.job->is_service()) return nullptr;
  const auto [place, is_new] = services_.try_emplace({alloc.job_id, alloc.task_group, alloc.namespace_});
  Service& service = place->second;
  if (!is_new) return &service;
  const auto job = snapshot_->job(alloc.namespace_, alloc.job_id);
  const bool is_wanted = job != nullptr && job->find_group(alloc.task_group) != nullptr;
  const model::Job& version = is_wanted ? *job : *alloc.job;
  const Roster roster(*snapshot_, version, *version.find_group(alloc.task_group), Roster::Purpose::census,
                      allocs_by_group(*snapshot_, version)[alloc.task_group]);
  service.serving = static_cast<std::int32_t>(roster.serving());
  service.required = is_wanted ? static_cast<std::int32_t>(roster.floor_for(alloc)) : 0;
  return &service;
}

Harm Disruption::harm_of(const model::Allocation& alloc) {
  const Service* const service = service_of(alloc);
  const bool is_serving = model::is_serving(alloc, snapshot_->node(alloc.node_id).get());
  Harm harm{.serving = is_serving ? 1 : 0, .repeats = service != nullptr ? service->evicted : 0};
  if (service == nullptr || harm.serving == 0) return harm;
  harm.outages = service->serving == 1 ? 1 : 0;
  harm.over_budget = std::max(0, service->required - (service->serving - 1));
  return harm;
}

void Disruption::count(const model::Allocation& alloc, std::int32_t by) {
  Service* const service = alloc.terminal() ? nullptr : service_of(alloc);
  if (service == nullptr) return;
  service->evicted += by;
  if (model::is_serving(alloc, snapshot_->node(alloc.node_id).get())) service->serving -= by;
}

}  // namespace core::scheduler
