#include "core/server/leader/gates/dependencies.hpp"

#include <algorithm>
#include <utility>

#include "core/scheduler/roster.hpp"
#include "core/state/gates.hpp"
#include "core/state/runs.hpp"

namespace core::server {
namespace {

using enum DependencyState::Verdict;

// Whether each group has its count of serving allocations of the current version, and the job has any.
bool is_fully_serving(const state::State& state, const model::Job& job) {
  const auto wanted = [&](const model::TaskGroup& group) {
    return job.is_per_node() ? std::min(group.count.value_or(1), 1) : group.count.value_or(1);
  };
  // The totals spare most jobs the search.
  const auto is_short = [&](const model::TaskGroup& group) {
    return std::cmp_less(state.serving_if_reachable(job.namespace_, job.id, group.name), wanted(group));
  };
  if (std::ranges::none_of(job.task_groups, wanted) || std::ranges::any_of(job.task_groups, is_short)) return false;
  auto groups = scheduler::allocs_by_group(state, job);
  return std::ranges::all_of(job.task_groups, [&](const model::TaskGroup& group) {
    scheduler::AllocList& allocs = groups[group.name];
    std::erase_if(allocs, [&](const model::Allocation* alloc) {
      return alloc->job == nullptr || alloc->job->job_modify_index != job.job_modify_index;
    });
    return scheduler::Roster(state, job, group, scheduler::Roster::Purpose::census, allocs).serving() >= wanted(group);
  });
}

}  // namespace

std::string refusal_of_target(const model::Job& target, const model::JobDependency& dependency) {
  if (target.is_periodic() || target.is_parameterized()) return "is periodic or parameterized, so it never runs itself";
  if (dependency.status == "jobRunning" || target.runs_to_completion()) return {};
  return "is a " + target.type + " job, which never finishes; use status = \"jobRunning\"";
}

DependencyState dependency_state(const state::State& state, const std::string& namespace_,
                                 const model::JobDependency& dependency) {
  const auto target = state.job(namespace_, dependency.name);
  if (target == nullptr) return {open, "does not exist"};
  if (std::string why = refusal_of_target(*target, dependency); !why.empty()) return {impossible, std::move(why)};
  const auto ended = [&](std::string_view status, const char* description) {
    return DependencyState{dependency.status == status ? met : impossible, description};
  };
  if (const auto gate = state::gate_of(state, *target)) {
    if (gate->waits()) return {open, "is waiting itself"};
    if (gate->stage == model::GateStage::failed) return ended("jobFailed", "has a failed dependency");
  }
  if (const auto run = state::finished_run(state, *target)) {
    if (run->result == model::RunResult::succeeded) return ended("jobComplete", "has succeeded");
    return run->is_failure() ? ended("jobFailed", "has failed") : DependencyState{impossible, "was cancelled"};
  }
  if (dependency.status != "jobRunning") return {open, "has not finished"};
  if (target->stop) return {impossible, "is stopped"};
  return is_fully_serving(state, *target) ? DependencyState{met, "is serving"}
                                          : DependencyState{open, "is not serving"};
}

bool are_dependencies_met(const state::State& state, const model::Job& job) {
  return !job.dependencies || std::ranges::all_of(job.dependencies->jobs, [&](const model::JobDependency& one) {
    return dependency_state(state, job.namespace_, one).verdict == met;
  });
}

std::optional<WallTime> dependency_deadline(const model::JobGate& gate, const model::Job& job) {
  constexpr Duration longest = std::chrono::years(100);  // keeps the sum in range
  if (gate.stage != model::GateStage::dependency || !job.dependencies || job.dependencies->timeout <= Duration{})
    return std::nullopt;
  return gate.since + std::min(job.dependencies->timeout, longest);
}

std::set<std::string> awaited_jobs(const state::State& state) {
  std::set<std::string> out;
  const auto add = [&](const state::Ref<model::Job>& job) {
    if (job != nullptr && job->dependencies && !job->stop && job->status != model::JobStatus::dead)
      for (const model::JobDependency& one : job->dependencies->jobs)
        out.insert(state::job_key(job->namespace_, one.name));
    return true;
  };
  state.hot_jobs("*", "", add);
  state.rows<state::JobGates>("", [&](const auto& gate) { return !gate->waits() || add(gate->update); });
  return out;
}

}  // namespace core::server
