#include "simulator/rules/jobs/pairs.hpp"

namespace simulator::promises {

Alloc outgoing_of(const State& state, const model::Allocation& incoming) {
  if (!incoming.handover || incoming.server_terminal()) return nullptr;
  const Alloc old = state.alloc(incoming.handover->from);
  return old != nullptr && !old->server_terminal() ? old : nullptr;
}

Alloc incoming_of(const State& state, const model::Allocation& outgoing) {
  if (outgoing.next_allocation.empty() || outgoing.server_terminal()) return nullptr;
  const Alloc next = state.alloc(outgoing.next_allocation);
  return next != nullptr && !next->server_terminal() && next->handover && next->handover->from == outgoing.id ? next
                                                                                                              : nullptr;
}

bool takes_place_of(const model::Allocation& alloc, const model::Allocation& other) {
  return alloc.handover && !alloc.handover->overlaps() && alloc.handover->from == other.id;
}

const std::string& predecessor_of(const model::Allocation& alloc) {
  return alloc.handover ? alloc.handover->from : alloc.previous_allocation;
}

}  // namespace simulator::promises
