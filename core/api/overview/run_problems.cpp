#include "core/api/overview/run_problems.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/model/run_result.hpp"
#include "core/server/leader/launches.hpp"
#include "core/state/holds.hpp"
#include "core/state/runs.hpp"

namespace core::api {

bool has_time_limit(const model::Job& job) {
  return std::ranges::any_of(job.task_groups, [](const auto& group) { return group.max_run_duration.has_value(); });
}

std::optional<Problem> timeout_problem(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr || !group->max_run_duration || model::attempt_result(alloc) != model::RunResult::timed_out)
    return std::nullopt;
  const auto main = std::ranges::find_if(group->tasks, [](const model::Task& task) { return !task.lifecycle; });
  return alloc_problem(
      alloc, cause_of("run-timed-out", "",
                      fmt::format("Group \"{}\" was stopped before it finished, at its max_run_duration of {}.",
                                  group->name, describe::duration_text(*group->max_run_duration)),
                      alloc.modify_time, {.log_task = main != group->tasks.end() ? main->name : ""}));
}

// Only a drain stops an allocation without an author.
bool may_be_cut_off(const Call& call, const model::Job& job) {
  bool found = false;
  call.state().history_of(job.namespace_, job.id, [&](const state::Ref<model::HistoryEntry>& entry) {
    found = entry->kind == model::HistoryKind::alloc_stopped && entry->author == nullptr &&
            entry->index > job.job_modify_index;
    return !found;
  });
  return found;
}

std::optional<Problem> cut_off_problem(const model::Job& job, const model::Allocation& alloc) {
  if (!alloc.desired_transition.cut_off || !alloc.client_terminal() || alloc.job->version != job.version ||
      model::attempt_result(alloc) != model::RunResult::failed)
    return std::nullopt;
  return alloc_problem(
      alloc,
      cause_of("run-cut-off", "",
               fmt::format("The drain of node \"{}\" stopped group \"{}\" before it finished, and it is not repeated.",
                           alloc.node_name, alloc.task_group),
               alloc.modify_time, {.advice = fmt::format(model::problem_kinds::retry_advice, job.id)}));
}

// The schedule shows the skip even in a cluster that records no runs yet.
std::optional<WallTime> launch_due_after(const Call& call, const model::Job& parent, const model::Job& child) {
  if (state::is_held(call.state(), parent)) return std::nullopt;
  const WallTime since{std::max(parent.submit_time, child.submit_time)};
  const auto due = server::next_launch(parent, since, call.view.job_limits().time_zones.get());
  return due && *due < call.now.wall ? due : std::nullopt;
}

std::optional<Problem> overdue_run(const Call& call, const model::Job& parent, const model::Job& child) {
  if (!parent.is_periodic() || !parent.periodic->prohibit_overlap) return std::nullopt;
  const auto due = launch_due_after(call, parent, child);
  if (!due) return std::nullopt;
  return job_problem(
      child, "run-overdue",
      fmt::format("The run \"{}\" has not ended, so prohibit_overlap has skipped every launch from {} on.", child.id,
                  describe::wall_time_text(*due)),
      due->unix_ns);
}

const model::JobRun* last_recorded_run(const Call& call, const model::Job& parent) {
  const auto history = state::run_history(call.state(), parent);
  if (history == nullptr) return nullptr;
  const auto found = std::ranges::find_if(history->runs, [](const auto& run) { return !run.job_id.empty(); });
  return found != history->runs.end() ? &*found : nullptr;
}

Problem failed_run_problem(const model::Job& parent, const model::JobRun& run) {
  return job_problem(parent, "run-failed",
                     fmt::format("{}. The run \"{}\" has been deleted since.", run.cause, run.job_id), run.end_time);
}

}  // namespace core::api
