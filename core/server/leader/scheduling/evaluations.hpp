// Which evaluations an event calls for (server-internals.md §10). Pure functions of the state.
#pragma once

#include <vector>

#include "core/base/rng.hpp"
#include "core/model/evaluation.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// A pending evaluation of the job.
model::Evaluation evaluation_of(const model::Job& job, model::EvalTrigger trigger, Now now, Rng& rng);

/// Whether the job has a pending evaluation that does not wait for a time.
bool has_due_evaluation(const state::State& state, const model::Job& job);

/// Returns the evaluation whose placement failures explain a blocked one: itself once it has run. May return null.
state::Ref<model::Evaluation> last_failures(const state::State& state, const model::Evaluation& blocked);

/// Whether the job has an allocation that has not ended on its client.
bool holds_resources(const state::State& state, std::string_view namespace_, std::string_view job_id);

/// Whether a node that joins or changes is to get the job: a system job that runs, or a sysbatch job until it is dead.
bool follows_nodes(const model::Job& job);

/// One for each job with allocations on the node, and one for each job that follows nodes.
std::vector<model::Evaluation> evaluations_of_node(const state::State& state, const model::Node& node,
                                                   model::EvalTrigger trigger, Now now, Rng& rng);

/// What clients' reports call for: failed allocations that may be rescheduled, and ended ones whose job is gone.
/// One for each job at most.
std::vector<model::Evaluation> evaluations_of_updates(const state::State& state,
                                                      const std::vector<model::Allocation>& updates, Now now, Rng& rng);

/// Returns an evaluation for each job in which the command adds or removes a migration mark.
std::vector<model::Evaluation> evaluations_of_rebalance(const state::State& state,
                                                        const state::UpdateRebalance& command, Now now, Rng& rng);

/// Did a registration change what schedulers look at?
bool needs_evaluation(const model::Node& before, const model::Node& after);

/// Whether a live allocation is above its group's count, and so depends on the health of the others. `job` may be null.
bool has_stand_ins(const state::State& state, const model::Job* job);

}  // namespace core::server
