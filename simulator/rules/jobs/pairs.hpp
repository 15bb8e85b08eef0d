// With `start_before_stop`, an instance can have two allocations that should both run: an outgoing and an incoming one.
// The rule OVERLAP judges these pairs, and other rules count each as one instance.
#pragma once

#include "simulator/rules/jobs/rows.hpp"

namespace simulator::promises {

/// Each returns the other allocation of the pair, or null if there is none or the servers have stopped either.
Alloc outgoing_of(const State& state, const model::Allocation& incoming);
Alloc incoming_of(const State& state, const model::Allocation& outgoing);

/// Whether `alloc` was placed to start only after `other` has ended, so that it may be given the resources of `other`.
bool takes_place_of(const model::Allocation& alloc, const model::Allocation& other);
/// The ID of the allocation whose place and data `alloc` takes.
const std::string& predecessor_of(const model::Allocation& alloc);

}  // namespace simulator::promises
