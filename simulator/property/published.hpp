// Named histories: the situations in which other implementations of Raft and SWIM went wrong, or of which the papers
// warn. Each must hold here. They are plain values, so a test can add its own rules or change them.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "simulator/property/gossip_history.hpp"
#include "simulator/property/raft_cluster.hpp"

namespace simulator::property {

struct RaftHistory {
  RaftOptions options;
  RaftOperations operations;
};

/// Runs it, and ends the faults. Empty, or the first rule that failed and how.
std::string run(const RaftHistory& history);

template <class History>
struct Published {
  std::string_view name;
  std::string_view bug;
  std::string_view source;
  History history;
};

std::span<const Published<RaftHistory>> published_raft_bugs();
std::span<const Published<GossipHistory>> published_gossip_bugs();

}  // namespace simulator::property
