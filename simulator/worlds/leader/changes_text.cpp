#include "simulator/worlds/leader/changes_text.hpp"

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/rules/jobs/rows.hpp"

namespace simulator::quick {
namespace {

using core::describe::text_of;

std::string line_of(const core::model::Allocation& alloc) {
  const auto health = promises::health_of(alloc);
  const std::string after =
      alloc.previous_allocation.empty() ? "" : ", replaces " + alloc.previous_allocation.substr(0, 8);
  return fmt::format("{} on {}, version {}: {}, {}{}{}{}{}{}", promises::title_of(alloc), alloc.node_name,
                     alloc.job->version, text_of(alloc.desired_status), text_of(alloc.client_status),
                     promises::is_canary(alloc) ? ", canary" : "",
                     !health   ? ""
                     : *health ? ", healthy"
                               : ", unhealthy",
                     promises::is_migrating(alloc) ? ", migrating" : "", after,
                     alloc.desired_description.empty() ? "" : " (" + alloc.desired_description + ")");
}

std::string line_of(const core::model::Job& job) {
  return fmt::format("job {}, version {}: {}{}{}", job.id, job.version, text_of(job.status),
                     job.stop ? ", stopped" : "", job.stable ? ", stable" : "");
}

std::string line_of(const core::model::Deployment& deployment) {
  std::string out = fmt::format("deployment of {}, version {}: {}", deployment.job_id, deployment.job_version,
                                deployment.status_description);
  for (const auto& [name, group] : deployment.task_groups)
    out += fmt::format("; {}: {} of {} healthy, {} canaries{}", name, group.healthy_allocs, group.desired_total,
                       group.desired_canaries, group.promoted ? ", promoted" : "");
  return out;
}

std::string line_of(const core::model::Evaluation& eval) {
  return fmt::format("evaluation {} of {} ({}): {}", eval.id.substr(0, 8), eval.job_id, text_of(eval.triggered_by),
                     text_of(eval.status));
}

std::string line_of(const core::model::Node& node) {
  return fmt::format("{}: {}, {}{}", node.name, text_of(node.status), text_of(node.scheduling_eligibility),
                     node.drain_strategy ? ", draining" : "");
}

template <class Row>
void compare(const core::state::Ref<Row>& before, const core::state::Ref<Row>& after, std::vector<std::string>& lines) {
  const std::string was = before == nullptr ? "" : line_of(*before);
  const std::string is = after == nullptr ? "" : line_of(*after);
  if (was != is) lines.push_back(is.empty() ? "removed: " + was : is);
}

}  // namespace

std::vector<std::string> changes_text(const core::state::State& before, const core::state::State& after,
                                      const core::state::Applied& applied) {
  using core::state::Table;
  std::vector<std::string> lines;
  for (const auto& [table, key] : applied.touched) {
    if (table == Table::allocs) compare(before.alloc(key), after.alloc(key), lines);
    if (table == Table::jobs) compare(before.row<core::state::Jobs>(key), after.row<core::state::Jobs>(key), lines);
    if (table == Table::deployments) compare(before.deployment(key), after.deployment(key), lines);
    if (table == Table::evals) compare(before.eval(key), after.eval(key), lines);
    if (table == Table::nodes) compare(before.node(key), after.node(key), lines);
  }
  return lines;
}

}  // namespace simulator::quick
