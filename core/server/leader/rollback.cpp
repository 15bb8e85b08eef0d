#include "core/server/leader/rollback.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/spec.hpp"

namespace core::server {
Rollback rollback_of(const state::State& state, const model::Deployment& deployment, std::string_view why, bool wanted,
                     WallTime now) {
  const auto current = state.job(deployment.namespace_, deployment.job_id);
  const bool is_superseded = current == nullptr || current->version != deployment.job_version;
  if (!wanted || is_superseded) return {std::string(why), nullptr};
  state::Ref<model::Job> stable;
  state.job_versions(deployment.namespace_, deployment.job_id, [&](const state::Ref<model::Job>& job) {
    if (job->stable) stable = job;
    return stable == nullptr;
  });
  if (stable == nullptr) return {fmt::format("{} - no stable job version to auto revert to", why), nullptr};
  const auto failed = state.job_version(deployment.namespace_, deployment.job_id, deployment.job_version);
  model::Job untagged = *stable;
  if (failed != nullptr) {
    untagged.version_tag = failed->version_tag;
    untagged.nomad_token_id = failed->nomad_token_id;
  }
  if (failed != nullptr && !state::spec_changed(*failed, std::move(untagged)))
    return {fmt::format("{} - not rolling back to stable job version {} as current job has same specification", why,
                        stable->version),
            nullptr};
  auto job = std::make_shared<model::Job>(*stable);
  job->version_tag.reset();
  job->stable = false;
  if (now.is_set()) job->submit_time = now.unix_ns;
  return {fmt::format("{} - rolling back to job version {}", why, stable->version), std::move(job)};
}

model::Evaluation evaluation_of(const model::Deployment& deployment, const model::Job& job, Now now, Rng& rng) {
  model::Evaluation eval = evaluation_of(job, model::EvalTrigger::deployment_watcher, now, rng);
  if (deployment.eval_priority != 0) eval.priority = deployment.eval_priority;
  eval.deployment_id = deployment.id;
  return eval;
}

}  // namespace core::server
