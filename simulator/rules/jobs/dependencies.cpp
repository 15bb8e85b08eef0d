#include "simulator/rules/jobs/dependencies.hpp"

#include <algorithm>

#include "core/base/text.hpp"
#include "simulator/rules/jobs/finished_work.hpp"

namespace simulator::promises {
namespace {

constexpr AllowedVerdicts any_verdict{true, true, true, true};

AllowedVerdicts after_run(const model::JobDependency& wanted, bool has_succeeded) {
  if (wanted.status == "jobFailed") return {.met = !has_succeeded, .not_needed = has_succeeded};
  const bool is_met = has_succeeded && wanted.status == "jobComplete";
  return {.met = is_met, .impossible = !is_met};
}

// Returns whether the version has succeeded, if all its allocations have plainly ended in the same way.
std::optional<bool> plain_result(const Allocs& allocs, const model::Job& version) {
  for (const auto status : {model::ClientStatus::complete, model::ClientStatus::failed}) {
    const auto ended_so = [&](const Alloc& one) {
      return one->client_status == status && has_version(*one, version) && !one->server_terminal() &&
             !is_migrating(*one) && !spec_of(*one).max_run_duration && !was_cut_short(*one);
    };
    if (!allocs.empty() && std::ssize(allocs) >= instances_of_run(version) && std::ranges::all_of(allocs, ended_so))
      return status == model::ClientStatus::complete;
  }
  return std::nullopt;
}

bool has_serving_counts(const State& state, const model::Job& job, const Allocs& allocs) {
  std::int64_t total = 0;
  for (const model::TaskGroup& group : job.task_groups) {
    const auto serving = std::ranges::count_if(allocs, [&](const Alloc& one) {
      return one->task_group == group.name && has_version(*one, job) && is_reported_serving(state, *one);
    });
    const std::int32_t count = std::min(group.count.value_or(1), is_per_node(job) ? 1 : INT32_MAX);
    if (serving < count) return false;
    total += count;
  }
  return total > 0;
}

AllowedVerdicts on_earlier_version(const State& state, const model::Job& waiter, const model::JobDependency& wanted,
                                   const model::Job& job) {
  Ref<model::Job> found;
  state.job_versions(job.namespace_, job.id, [&](const Ref<model::Job>& version) {
    if (!version->stop && has_matching_meta(version->meta, waiter, wanted)) found = version;
    return found == nullptr;
  });
  if (found == nullptr || wanted.status == "jobRunning") return {.open = true};
  Allocs allocs = allocs_of_whole_job(state, job);
  std::erase_if(allocs, [&](const Alloc& one) { return !has_version(*one, *found); });
  const auto result = plain_result(allocs, *found);
  return result ? after_run(wanted, *result) : any_verdict;
}

AllowedVerdicts on_job(const State& state, const model::Job& waiter, const model::JobDependency& wanted,
                       const model::Job& job) {
  const auto gate = gate_in(state, job);
  if (gate != nullptr && gate->stage != model::GateStage::placing &&
      has_matching_meta((gate->update != nullptr ? *gate->update : job).meta, waiter, wanted)) {
    if (gate->waits()) return {.open = true};
    return gate->skipped ? AllowedVerdicts{.not_needed = true} : after_run(wanted, false);
  }
  if (!has_matching_meta(job.meta, waiter, wanted)) return on_earlier_version(state, waiter, wanted, job);
  const Allocs allocs = allocs_of_whole_job(state, job);
  // The update of another release keeps a job alive whose own run may have ended.
  if (is_batch(job) && gate != nullptr && gate->waits() && gate->update != nullptr) return any_verdict;
  if (wanted.status == "jobRunning" && job.stop) return {.impossible = true};
  if (wanted.status == "jobRunning" && has_serving_counts(state, job, allocs)) return {.met = true};
  if (!is_batch(job) || job.status != model::JobStatus::dead) return {.open = true};
  if (const auto result = plain_result(allocs, job)) return after_run(wanted, *result);
  return {.met = wanted.status != "jobRunning",
          .open = !std::ranges::all_of(allocs, &model::Allocation::client_terminal),
          .impossible = wanted.status != "jobFailed",
          .not_needed = wanted.status == "jobFailed"};
}

// Without a launch of the same time, the schedule decides. ORDER judges the choice among the earlier launches.
AllowedVerdicts on_launch(const State& state, const model::Job& waiter, const model::JobDependency& wanted,
                          std::int64_t second) {
  const auto parent = state.job(waiter.namespace_, wanted.name);
  const auto same = state.job(waiter.namespace_, wanted.name + "/periodic-" + std::to_string(second));
  if (same == nullptr || same->create_index < parent->create_index) return any_verdict;
  if (!has_matching_meta(same->meta, waiter, wanted)) return {.impossible = true};
  return on_job(state, waiter, wanted, *same);
}

}  // namespace

AllowedVerdicts verdicts_on(const State& state, const model::Job& waiter, const model::JobDependency& wanted) {
  const auto job = state.job(waiter.namespace_, wanted.name);
  if (job == nullptr) return {.open = true};
  const auto second = launch_second(waiter.id);
  if (job->is_parameterized() || (job->is_periodic() && !second) || (wanted.status != "jobRunning" && !is_batch(*job)))
    return {.impossible = true};
  return job->is_periodic() ? on_launch(state, waiter, wanted, *second) : on_job(state, waiter, wanted, *job);
}

bool has_matching_meta(const std::map<std::string, std::string>& meta, const model::Job& waiter,
                       const model::JobDependency& wanted) {
  return std::ranges::all_of(wanted.match, [&](const std::string& key) {
    return meta.contains(key) && meta.at(key) == (waiter.meta.contains(key) ? waiter.meta.at(key) : "");
  });
}

std::optional<std::int64_t> launch_second(const std::string& job_id) {
  constexpr std::string_view infix = "/periodic-";
  const std::size_t at = job_id.rfind(infix);
  if (at == std::string::npos || job_id.find('/', at + 1) != std::string::npos) return std::nullopt;
  return core::base::parse_number<std::int64_t>(std::string_view(job_id).substr(at + infix.size()));
}

Allocs allocs_of_whole_job(const State& state, const model::Job& job) {
  Allocs out;
  state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
    out.push_back(alloc);
    return true;
  });
  return out;
}

}  // namespace simulator::promises
