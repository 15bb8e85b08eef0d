// A lower count may move an instance below the count to the place of one above it (docs/jobs/updates.md).
#pragma once

#include "simulator/rules/jobs/rows.hpp"

namespace simulator::promises {

/// Whether the group has a spread, and nothing ties its instances to their nodes.
bool may_move_for_spread(const Group& group);

/// Whether the allocation may have moved for a spread, or replaces one that has, and has not been found healthy.
bool is_unproven_move(const State& state, const Group& group, const model::Allocation& alloc);

/// Whether `next` replaces `old` in such a move, judged in `state`. The job's version must be newer than `old`, and
/// `next` must have the spread values of an instance above the count, which differ from those of `old`.
bool moves_for_spread(const State& state, const model::Allocation& old, const model::Allocation& next);
inline bool moves_for_spread(const State& state, const model::Allocation& old, const Alloc& next) {
  return next != nullptr && moves_for_spread(state, old, *next);
}

}  // namespace simulator::promises
