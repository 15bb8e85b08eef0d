// For programs written against simulator/property/gossip_hunt.hpp. New code uses search::minimise.
#pragma once

#include <functional>

#include "simulator/property/gossip_history.hpp"
#include "simulator/search/ddmin.hpp"

namespace simulator::property {

/// The name of the rule in a result of run(): "LEFT".
inline std::string law_of(const std::string& violation) { return violation.substr(0, violation.find(' ')); }

/// Removes operations and members, joins pauses and rounds them to seconds, as long as `falls` is true of the rest.
inline GossipHistory cut_down(GossipHistory history, const std::function<bool(const GossipHistory&)>& falls) {
  while (history.members > 2 && falls({history.seed, history.members - 1, history.operations})) --history.members;
  history.operations = search::ddmin(
      history.operations, [&](const GossipOperations& kept) { return falls({history.seed, history.members, kept}); });
  const auto try_pause = [&](std::size_t at, bool join) {
    GossipHistory next = history;
    auto* const pause = std::get_if<PassTime>(&next.operations[at]);
    const auto* const after =
        at + 1 < next.operations.size() ? std::get_if<PassTime>(&next.operations[at + 1]) : nullptr;
    if (pause == nullptr || (join && after == nullptr)) return;
    pause->time += join ? after->time : -(pause->time % std::chrono::seconds(1));
    if (join) next.operations.erase(next.operations.begin() + static_cast<std::ptrdiff_t>(at + 1));
    if (falls(next)) history = std::move(next);
  };
  for (const bool join : {true, false})
    for (std::size_t at = history.operations.size(); at-- > 0;) try_pause(at, join);
  return history;
}

}  // namespace simulator::property
