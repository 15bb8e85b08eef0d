// Selects objects for garbage collection: old terminal evaluations, allocations and deployments, dead jobs, nodes that
// have long been down, and expired ACL tokens. These functions do not change the state.
#pragma once

#include <cstddef>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// Retention times and the collection interval: Nomad's *_gc_threshold and job_gc_interval.
struct GarbageConfig {
  Duration interval = 5min;
  Duration jobs = 4h;
  Duration evals = 1h;
  Duration batch_evals = 24h;
  Duration deployments = 1h;
  Duration nodes = 24h;
  Duration tokens = 1h;
};
BOOST_DESCRIBE_STRUCT(GarbageConfig, (), (interval, jobs, evals, batch_evals, deployments, nodes, tokens))

inline constexpr std::size_t max_garbage_an_entry = 7281;  // IDs per log entry (about 256 KiB), as in Nomad

/// Returns objects to delete, and stops collecting once it has max_garbage_an_entry of them. Call again if that limit
/// was reached.
state::DeleteEvals garbage_of(const state::State& state, WallTime now, const GarbageConfig& config);

/// Returns the ACL tokens that expired at least `tokens` ago. `all` includes global tokens, which only the
/// authoritative region deletes.
state::DeleteRows ended_tokens(const state::State& state, WallTime now, Duration tokens, bool all = true);

/// Collects all terminal objects regardless of age.
inline constexpr GarbageConfig at_once{.jobs = {}, .evals = {}, .batch_evals = {}, .deployments = {}, .nodes = {}};

std::size_t size_of(const state::DeleteEvals& garbage);

}  // namespace core::server
