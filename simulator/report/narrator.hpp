// Writes the story lines for elections, agent exits, and changes to nodes and jobs. The director writes the lines for
// faults and operator commands.
//
// Repeated events are aggregated, so the story is about as long for a thousand allocations as for ten. After a line
// about a job's placements, restarts or health, further such events are buffered and printed as one line. The delay
// doubles while they keep arriving. Other job events, such as a new version, flush the job's buffer and are printed
// immediately.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "simulator/report/cluster_events.hpp"
#include "simulator/report/story.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::report {

/// Aggregates cluster events into story lines.
class EventDigest {
 public:
  explicit EventDigest(Story& story) : story_(story) {}

  /// `job` is the display name of the event's job, or empty. Call tell_due() after adding all events of one instant.
  void add(io_sim::TrueTime at, const std::string& job, const ClusterEvent& event);
  /// Prints the aggregates whose delay has elapsed.
  void tell_due(io_sim::TrueTime at);
  void tell_all(io_sim::TrueTime at);

  static constexpr core::Duration shortest_wait{10'000'000'000};
  static constexpr core::Duration longest_wait{60'000'000'000};
  static constexpr std::size_t most_reasons = 3;  // maximum number of reasons shown on one line

 private:
  // Events with the same topic share a line. All placement kinds use the topic Kind::placed.
  using Topic = std::pair<std::string, ClusterEvent::Kind>;
  struct Sum {
    std::map<ClusterEvent::Kind, std::uint64_t> counts;
    std::vector<std::string> texts;  // reasons or node names
    io_sim::TrueTime since;
  };
  struct Pace {
    io_sim::TrueTime next;  // earliest time for the next line
    core::Duration wait = shortest_wait;
  };

  void tell_sum(io_sim::TrueTime at, const Topic& topic, const Sum& sum);

  Story& story_;
  std::map<Topic, Sum> waiting_;
  std::map<Topic, Pace> paces_;
  io_sim::TrueTime due_ = io_sim::TrueTime::never();  // when the earliest buffered aggregate is due
};

/// Writes cluster events to the story. It runs before the checkers, so that an election is printed before the entries
/// that the new leader commits.
class Narrator final : public io_sim::Watcher {
 public:
  Narrator(const Cluster& cluster, Story& story)
      : cluster_(cluster), story_(story), digest_(story), leaderships_(cluster.servers()) {}

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void tell(TrueTime at, const std::vector<ClusterEvent>& events);
  /// Call at the end of the run to print all buffered events.
  void finish(TrueTime at) { digest_.tell_all(at); }

 private:
  struct Leadership {
    bool leads = false;
    std::uint64_t life = 0;
    core::raft::Term term;
  };

  const Cluster& cluster_;
  Story& story_;
  EventDigest digest_;
  std::vector<Leadership> leaderships_;  // indexed by server
};

}  // namespace simulator::report
