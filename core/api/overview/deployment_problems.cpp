#include "core/api/overview/deployment_problems.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/api/overview/alloc_problems.hpp"
#include "core/state/spec.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_reverted_allocs_named = 20;

/// Returns the deployment of the previous version, if it has failed with `auto_revert`.
const model::Deployment* reverting_deployment(const Call& call, const model::Job& job) {
  const model::Deployment* out = nullptr;
  call.state().deployments_of_job(job.namespace_, job.id, [&](const state::Ref<model::Deployment>& one) {
    if (one->status == model::DeploymentStatus::failed && job.version > 0 &&
        one->job_version == job.previous_version() && one->job_create_index == job.create_index &&
        std::ranges::any_of(one->task_groups, [](const auto& group) { return group.second.auto_revert; }))
      out = one.get();
    return spend_on_row(call.budget);
  });
  return out;
}

/// Returns the last stable version before the failed one, if the job is a copy of it.
std::optional<std::uint64_t> restored_version(const Call& call, const model::Job& job, std::uint64_t failed) {
  const model::Job* stable = nullptr;
  call.state().job_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& version) {
    if (version->version < failed && version->stable) stable = version.get();
    return stable == nullptr && spend_on_row(call.budget);
  });
  if (stable == nullptr) return std::nullopt;
  model::Job copy = job;
  copy.version_tag = stable->version_tag;
  copy.nomad_token_id = stable->nomad_token_id;  // an automatic revert has no submitter
  return state::spec_changed(*stable, std::move(copy)) ? std::nullopt : std::optional(stable->version);
}

std::optional<TaskCause> failure_cause_in(const model::Allocation& alloc, const model::Deployment&) {
  if (auto cause = past_task_cause(alloc)) return cause;
  return alloc.health() == false ? std::optional(unhealthy_cause(alloc)) : std::nullopt;
}

/// Describes the deployment's allocations for which `find_cause` finds a cause.
std::optional<Problem> failed_allocs(const Call& call, const model::Deployment& deployment,
                                     decltype(failure_cause_in)& find_cause) {
  std::optional<Problem> out;
  std::vector<std::string> ids;
  std::int64_t count = 0;
  call.state().allocs_of_job(deployment.namespace_, deployment.job_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->deployment_id != deployment.id || alloc->job == nullptr) return spend_on_row(call.budget);
    auto cause = find_cause(*alloc, deployment);
    if (!cause) return spend_on_row(call.budget);
    ++count;
    if (ids.size() < max_reverted_allocs_named) ids.push_back(alloc->id);
    // A task's failure says more than a missed deadline.
    if (!out || std::pair(!cause->task.empty(), cause->time) > std::pair(!out->task.empty(), out->time))
      out = alloc_problem(*alloc, std::move(*cause));
    return spend_on_row(call.budget);
  });
  if (!out) return out;
  out->count = count;
  out->facts.alloc_ids = std::move(ids);
  return out;
}

/// Explains why the deployment's allocations were not placed. Returns "" if they were.
std::string failed_placement(const Call& call, const model::Deployment& deployment) {
  const auto version = call.state().job_version(deployment.namespace_, deployment.job_id, deployment.job_version);
  std::string out;
  call.state().evals_of_job(deployment.namespace_, deployment.job_id, [&](const state::Ref<model::Evaluation>& eval) {
    if (version != nullptr && eval->deployment_id == deployment.id)
      for (const auto& [name, metric] : eval->failed_tg_allocs)
        if (const model::TaskGroup* const group = version->find_group(name))
          out = fmt::format("Group \"{}\" could not be placed: {}.", name, placement_cause(*version, *group, metric));
    return out.empty() && spend_on_row(call.budget);
  });
  return out;
}

}  // namespace

std::optional<Problem> deployment_state_problem(const model::Job& job, const model::Deployment& deployment) {
  if (deployment.job_version != job.version) return std::nullopt;
  const auto problem = [&](model::ProblemKind kind, std::string_view text) {
    Problem out = job_problem(job, kind, fmt::format("Version {}: {}.", job.version, text), deployment.modify_time);
    out.facts.deployment_id = deployment.id;
    return out;
  };
  const auto is_done = [](const auto& group) { return group.second.desired_canaries == 0 || group.second.is_done(); };
  if (deployment.status == model::DeploymentStatus::failed)
    return problem("deployment-failed", deployment.status_description);
  if (deployment.status == model::DeploymentStatus::paused)
    return problem("deployment-paused", "the deployment does not continue until it is resumed");
  if (deployment.active() && deployment.requires_promotion() && !deployment.promotes_itself() &&
      std::ranges::all_of(deployment.task_groups, is_done))
    return problem("needs-promotion", "the canaries are healthy and ready to be promoted");
  return std::nullopt;
}

std::optional<Problem> revert_problem(const Call& call, const model::Job& job) {
  // A revert needs a stable version and a failed one before it.
  const model::Deployment* const failed = job.version >= 2 ? reverting_deployment(call, job) : nullptr;
  const auto restored = failed != nullptr ? restored_version(call, job, failed->job_version) : std::nullopt;
  if (!restored) return std::nullopt;
  const Problem revert = job_problem(job, "reverted", "", job.submit_time);
  Problem out = failed_allocs(call, *failed, failure_cause_in).value_or(revert);
  if (out.cause.empty()) out.cause = failed_placement(call, *failed);
  if (out.cause.empty()) out = failed_allocs(call, *failed, undecided_cause).value_or(revert);
  if (out.cause.empty()) out.cause = failed->status_description + ".";
  out.cause = fmt::format("Version {} failed, and the job was reverted to version {}. {}", failed->job_version,
                          *restored, out.cause);
  out.kind = revert.kind;
  out.title = revert.title;
  out.time = revert.time;
  out.root_key = revert.root_key;
  out.is_critical = revert.is_critical;
  out.own_count = 0;
  out.facts.advice = revert.facts.advice;
  out.facts.deployment_id = failed->id;
  out.facts.failed_version = static_cast<std::int64_t>(failed->job_version);
  return out;
}

}  // namespace core::api
