#include "core/state/holds.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/state/apply.hpp"

namespace core::state {

bool is_held(const State& state, const model::Job& job) {
  const auto summary = state.job_summary(job.namespace_, job.id);
  return summary != nullptr && summary->held;
}

bool may_run_elsewhere(const State& state, const model::Allocation& alloc) {
  if (alloc.client_description != alloc_not_moved) return false;
  const auto node = state.node(alloc.node_id);
  return node != nullptr && node->status == model::NodeStatus::down && node->status_description == node_not_moved;
}

// A launch or plan may have been computed before the hold but come after it in the log.
Apply::Error Apply::check_is_not_held(std::string_view namespace_, std::string_view job_id) const {
  const auto* const summary = tables_.rows<JobSummaries>().find(job_key(namespace_, job_id));
  return summary != nullptr && summary->value->held ? fmt::format("job \"{}\" is held", job_id) : "";
}

Apply::Error Apply::on(const HoldJob& command) {
  const std::string key = job_key(command.namespace_, command.job_id);
  const auto* const row = tables_.rows<Jobs>().find(key);
  model::JobSummary* const summary = summary_of(key);
  if (row == nullptr || summary == nullptr) return fmt::format("job \"{}\" does not exist", command.job_id);
  std::vector<model::Evaluation> evals;
  if (command.eval) evals.push_back(*command.eval);
  if (auto error = check_evals(evals); !error.empty()) return error;
  if (summary->held == command.held) return {};

  const model::Job& job = *row->value;
  if (command.held) {
    if (job.is_parameterized()) return fmt::format("job \"{}\" runs only when it is dispatched", job.id);
    if (job.status == model::JobStatus::dead) return fmt::format("job \"{}\" is dead", job.id);
    // Reject the hold, because the scheduler cannot replace or migrate the allocations of a held job.
    if (tables_.job_use(key).live_allocs > 0) return fmt::format("job \"{}\" has running allocations", job.id);
    for (auto& [name, group] : summary->summary) group.queued = 0;
  } else if (job.is_periodic()) {
    const auto* const last = tables_.rows<PeriodicLaunches>().find(key);
    model::PeriodicLaunch launch{job.namespace_, job.id, {}, index_, index_};
    if (last != nullptr) launch = *last->value;
    launch.launch = std::max(launch.launch, command.launched_until);
    launch.modify_index = index_;
    tables_.put<PeriodicLaunches>(std::make_shared<const model::PeriodicLaunch>(std::move(launch)));
    touch_table(Table::periodic_launches);
  }
  summary->held = command.held;
  record({command.held ? model::HistoryKind::held : model::HistoryKind::released, job.namespace_, job.id, job.version});
  unsettled_jobs_[key];
  put_evals(evals);
  return {};
}

}  // namespace core::state
