// For programs written against simulator/property/gossip_hunt.hpp. New code uses search::minimise.
#pragma once

#include <functional>

#include "simulator/property/gossip_history.hpp"
#include "simulator/search/ddmin.hpp"

namespace simulator::property {

/// The name of the rule in a result of run(): "LEFT".
inline std::string law_of(const std::string& violation) { return violation.substr(0, violation.find(' ')); }

/// Removes operations and members as long as `falls` is true of the rest.
inline GossipHistory cut_down(GossipHistory history, const std::function<bool(const GossipHistory&)>& falls) {
  while (history.members > 2 && falls({history.seed, history.members - 1, history.operations})) --history.members;
  history.operations = search::ddmin(
      history.operations, [&](const GossipOperations& kept) { return falls({history.seed, history.members, kept}); });
  return history;
}

}  // namespace simulator::property
