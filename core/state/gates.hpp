// Questions about the gates at which jobs wait (core/model/job_gate.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/state/state.hpp"

namespace core::state {

/// Returns null if the job has no gate.
inline Ref<model::JobGate> gate_of(const State& state, const model::Job& job) {
  return state.row<JobGates>(Jobs::key(job));
}
/// Whether the job's gate lets nothing of it be placed.
bool is_gated(const State& state, const model::Job& job);
/// Whether the evaluation must stay pending until its job's gate opens.
bool is_gated(const State& state, const model::Evaluation& eval);
/// Returns the version that waits at the gate.
Ref<model::Job> waiting_version(const State& state, const model::JobGate& gate);

inline bool waits_for_dependencies(const model::JobGate* gate) {
  return gate != nullptr && gate->stage == model::GateStage::dependency;
}
inline bool has_waiting_update(const model::JobGate* gate) {
  return waits_for_dependencies(gate) && gate->update != nullptr;
}
/// Returns the update that waits as a stored version, or else the job itself. `job` may be null.
Ref<model::Job> newest_version(const State& state, const Ref<model::Job>& job);
/// The index that a registration can enforce: that of the job's last change, or of the update that waits.
std::uint64_t checked_index(const model::Job& job, const model::JobGate* gate);
/// Whether the version's dependencies were once met, so that it need not wait when it returns.
bool was_admitted(const State& state, const model::Job& version);

/// How many children of the job may run at once; 0 means any number.
std::int32_t max_concurrent_of(const model::Job& parent);
/// Returns the job's tenant in the pool's queue, which is empty for FIFO, or nullopt if the job does not queue there.
std::optional<std::string> queue_tenant(const model::NodePool* pool, const model::Job& job);

}  // namespace core::state
