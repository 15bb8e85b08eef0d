// Tells why a job waits at its gate, and its place in line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/state/state.hpp"

namespace core::server {

/// The limit that applies to a waiting child: its parent's current one. 0 means none.
std::int32_t limit_of(const state::State& state, const model::JobGate& gate, const model::Job& job);

/// Whether the job is a child that needs a slot.
bool has_limit(const state::State& state, const model::Job& job);

/// Whether so many launches of a periodic job wait that the next one is skipped.
bool has_full_line(const state::State& state, const model::Job& periodic);

struct GateStatus {
  std::string description;   // a sentence without a full stop
  std::size_t position = 0;  // 1 is next; 0 if the job is in no line
  std::size_t waiting = 0;   // the length of the line
};
/// Visits the job's whole line, so it must not run on the event loop.
GateStatus gate_status(const state::State& state, const model::JobGate& gate, WallTime now);

}  // namespace core::server
