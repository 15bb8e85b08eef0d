#include "core/server/requests/dry_run.hpp"

#include "core/scheduler/pool_settings.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::server {

model::SchedulerConfig settings_of_pool(const state::State& state, std::string_view node_pool) {
  return scheduler::settings_of_pool(state, node_pool);
}

scheduler::Config scheduler_config_for(const state::State& state, const model::Evaluation& eval, bool deployments) {
  const auto job = state.job(eval.namespace_, eval.job_id);
  const model::SchedulerConfig wanted =
      job != nullptr ? settings_of_pool(state, job->node_pool) : state.scheduler_config();
  return {.algorithm =
              wanted.scheduler_algorithm == "spread" ? scheduler::Algorithm::spread : scheduler::Algorithm::binpack,
          .memory_oversubscription = wanted.memory_oversubscription_enabled,
          .node_limit = wanted.node_limit_for_feasibility_checks > 0 ? wanted.node_limit_for_feasibility_checks : 100,
          .deployments = deployments,
          .preemption = wanted.preemption_config};
}

std::expected<scheduler::Scheduled, std::string> dry_run(state::State state, const model::Job& job, bool deployments,
                                                         Now now, Rng& rng) {
  const state::Applied applied = state.apply(state.log_index() + 1, state::RegisterJob{job, {}, {}, now.wall});
  if (!applied.error.empty()) return std::unexpected(applied.error);
  model::Evaluation eval =
      evaluation_of(*state.job(job.namespace_, job.id), model::EvalTrigger::job_register, now, rng);
  eval.annotate_plan = true;
  Rng own = rng.fork();
  return scheduler::plan(state, eval, own, now.wall, scheduler_config_for(state, eval, deployments));
}

}  // namespace core::server
