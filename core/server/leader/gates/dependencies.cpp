#include "core/server/leader/gates/dependencies.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/text.hpp"
#include "core/model/run_result.hpp"
#include "core/scheduler/roster.hpp"
#include "core/server/leader/launches.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"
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

constexpr std::string_view launch_infix = "/periodic-";

// A launch has its time only in its ID.
std::optional<std::int64_t> launch_time(std::string_view id, std::string_view parent_id) {
  if (parent_id.empty() || !id.starts_with(parent_id) || !id.substr(parent_id.size()).starts_with(launch_infix))
    return std::nullopt;
  return base::parse_number<std::int64_t>(id.substr(parent_id.size() + launch_infix.size()));
}

std::string refusal(const model::Job& target, std::string_view status, bool is_launched) {
  if (target.is_parameterized()) return "is parameterized, so it never runs itself";
  if (target.is_periodic() && !is_launched) return "is periodic, so only another periodic job can depend on it";
  if (status == "jobRunning" || target.runs_to_completion()) return {};
  return "is a " + target.type + " job, which never finishes; use status = \"jobRunning\"";
}

bool agrees(const model::Job& version, const WantedRun& wanted) {
  return std::ranges::includes(version.meta, wanted.meta);
}

DependencyState after_end(const WantedRun& wanted, const model::JobRun& run, std::uint64_t version) {
  if (run.result == model::RunResult::skipped) return {not_needed, "was skipped"};
  const bool has_succeeded = run.result == model::RunResult::succeeded;
  const char* const description = has_succeeded ? "has succeeded" : run.is_failure() ? "has failed" : "was cancelled";
  if (wanted.status == "jobFailed" ? run.is_failure() : wanted.status == "jobComplete" && has_succeeded)
    return {met, description, {run.job_id, version, run.end_time}};
  return {wanted.status == "jobFailed" ? not_needed : impossible, description};
}

// The version that is at the gate has not started.
DependencyState at_gate(const state::State& state, const WantedRun& wanted, const model::JobGate& gate) {
  if (gate.waits()) return {open, "is waiting itself"};
  const model::JobRun run{.job_id = gate.job_id,
                          .result = gate.skipped ? model::RunResult::skipped : model::RunResult::failed,
                          .end_time = gate.stage_since.unix_ns};
  DependencyState out = after_end(wanted, run, state::waiting_version(state, gate)->version);
  if (!gate.skipped) out.description = "has a failed dependency";
  return out;
}

// Judges a version by its allocations alone. Returns nullopt while they run, and when they have been collected.
std::optional<model::JobRun> run_of_version(const state::State& state, model::Job version) {
  std::vector<const model::Allocation*> allocs;
  state.allocs_of_job(version.namespace_, version.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->job != nullptr && alloc->job->version == version.version) allocs.push_back(alloc.get());
    return true;
  });
  version.status = model::JobStatus::dead;
  auto run = model::finished_run(version, allocs);
  return run && !run->alloc_id.empty() ? run : std::nullopt;
}

DependencyState of_earlier_version(const state::State& state, const WantedRun& wanted) {
  std::vector<std::string> values;
  for (const auto& [key, value] : wanted.meta) values.push_back(fmt::format("{} = \"{}\"", key, value));
  DependencyState out{open, fmt::format("has no run with {}", fmt::join(values, " and ")), {}, true};
  if (wanted.status == "jobRunning") return out;
  bool has_dropped_versions = true;
  bool has_agreed = false;
  state.job_versions(wanted.namespace_, wanted.job_id, [&](const state::Ref<model::Job>& version) {
    has_dropped_versions = version->version > 0;
    if (version->stop || !agrees(*version, wanted)) return true;
    has_agreed = true;
    const auto run = run_of_version(state, *version);
    if (run) out = after_end(wanted, *run, version->version);
    return !run;
  });
  if (out.is_absent && (has_dropped_versions || has_agreed)) out.description += " among those that are still stored";
  return out;
}

DependencyState of_job(const state::State& state, const WantedRun& wanted, const model::Job& target) {
  const auto gate = state::gate_of(state, target);
  if (gate != nullptr && gate->stage != model::GateStage::placing &&
      agrees(gate->update != nullptr ? *gate->update : target, wanted))
    return at_gate(state, wanted, *gate);
  if (!agrees(target, wanted)) return of_earlier_version(state, wanted);
  const std::uint64_t version = target.stop && target.version > 0 ? target.previous_version() : target.version;
  if (const auto run = state::finished_run(state, target)) return after_end(wanted, *run, version);
  // The evaluation of another release's update keeps the job alive. Only a failure may still be retried.
  if (state::has_waiting_update(gate.get()))
    if (const auto run = run_of_version(state, target); run && run->result == model::RunResult::succeeded)
      return after_end(wanted, *run, version);
  if (wanted.status != "jobRunning") return {open, "has not finished"};
  if (target.stop) return {impossible, "is stopped"};
  if (std::ranges::all_of(target.task_groups, [](const model::TaskGroup& group) { return group.count == 0; }))
    return {open, "is scaled to zero", {}, true};
  if (!is_fully_serving(state, target)) return {open, "is not serving"};
  // Canaries serve too, and a release may still be reverted until its deployment has succeeded.
  if (const auto deployment = wanted.meta.empty() ? nullptr : state.latest_deployment(target.namespace_, target.id);
      deployment != nullptr && deployment->job_create_index == target.create_index &&
      deployment->job_version == target.version && deployment->status != model::DeploymentStatus::successful)
    return {open, "has not been deployed successfully"};
  return {met, "is serving", {target.id, version}};
}

struct Launch {
  std::int64_t time = 0;
  std::string job_id;
  std::optional<model::JobRun> run{};  // as the parent remembers it
};

// Children that have not ended are hot, and the parent remembers the latest that have.
std::optional<Launch> latest_launch(const state::State& state, const model::Job& parent, std::int64_t not_after) {
  std::optional<Launch> out;
  const auto consider = [&](const std::string& id, std::optional<model::JobRun> run) {
    const auto time = launch_time(id, parent.id);
    if (time && *time <= not_after && (!out || *time > out->time)) out = {*time, id, std::move(run)};
  };
  const auto history = state::run_history(state, parent);
  if (history != nullptr)
    for (const model::JobRun& run : history->runs) consider(run.job_id, run);
  const auto consider_child = [&](const state::Ref<model::Job>& child) {
    if (child->create_index > parent.create_index) consider(child->id, std::nullopt);
    return true;
  };
  const std::string prefix = parent.id + std::string(launch_infix);
  if (history != nullptr && !out)
    state::State(state).jobs(parent.namespace_, prefix, consider_child);  // the copy frees the cold rows
  else
    state.hot_jobs(parent.namespace_, prefix, consider_child);
  return out;
}

DependencyState of_launch(const state::State& state, const WantedRun& wanted, std::int64_t time,
                          const model::Job& parent, const cron::TimeZones* zones) {
  const auto launch = latest_launch(state, parent, time);
  if (!launch || launch->time != time) {
    // An earlier launch counts only if the schedule has none in between.
    if (parent.stop) return {impossible, "is stopped"};
    if (state::is_held(state, parent) || (parent.periodic && !parent.periodic->enabled))
      return {impossible, "is not being launched"};
    const auto last = state.periodic_launch(parent.namespace_, parent.id);
    const WallTime registered{parent.submit_time};
    const auto due = next_launch(parent, last != nullptr ? std::max(registered, last->launch) : registered, zones);
    if (due && *due <= WallTime{0} + std::chrono::seconds(time)) return {open, "has not been launched yet"};
  }
  if (!launch) return {impossible, "has no launch of the same or an earlier time"};
  DependencyState out{impossible, "has been collected"};
  if (const auto child = state.job(parent.namespace_, launch->job_id))
    out = agrees(*child, wanted) ? of_job(state, wanted, *child) : DependencyState{impossible, "has other metadata"};
  else if (launch->run && wanted.meta.empty())
    out = after_end(wanted, *launch->run, 0);
  out.description += fmt::format(" (launch \"{}\")", launch->job_id);
  return out;
}

}  // namespace

WantedRun::WantedRun(const model::Job& waiting, const model::JobDependency& dependency)
    : namespace_(waiting.namespace_),
      job_id(dependency.name),
      status(dependency.status),
      launch(launch_time(waiting.id, waiting.parent_id)) {
  for (const std::string& key : dependency.match) {
    const auto found = waiting.meta.find(key);
    meta[key] = found != waiting.meta.end() ? found->second : "";
  }
}

std::string refusal_of_target(const model::Job& waiting, const model::Job& target,
                              const model::JobDependency& dependency) {
  return refusal(target, dependency.status, waiting.is_periodic() || launch_time(waiting.id, waiting.parent_id));
}

std::string launcher_key(const std::string& job_key) {
  const std::size_t end = job_key.rfind(launch_infix);
  return end == std::string::npos ? "" : job_key.substr(0, end);
}

DependencyState dependency_state(const state::State& state, const WantedRun& wanted, const cron::TimeZones* zones) {
  const auto target = state.job(wanted.namespace_, wanted.job_id);
  if (target == nullptr) return {open, "does not exist", {}, true};
  if (std::string why = refusal(*target, wanted.status, wanted.launch.has_value()); !why.empty())
    return {impossible, std::move(why)};
  return wanted.launch && target->is_periodic() ? of_launch(state, wanted, *wanted.launch, *target, zones)
                                                : of_job(state, wanted, *target);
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
