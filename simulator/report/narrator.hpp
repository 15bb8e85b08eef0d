// Tells the story of what the cluster does: elections, exits, and what becomes of nodes and jobs. (Faults and
// operators' commands are told by the director.)
//
// What comes in numbers is summed up, so that the story of a thousand allocations is about as long as that of ten.
// After a line about a job's placements, restarts or health, further ones wait and are told as one line. The wait
// doubles while they keep coming. A job's other lines, such as a new version, come at once, after whatever of the job
// waits.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "simulator/cluster/cluster.hpp"
#include "simulator/report/cluster_events.hpp"
#include "simulator/report/story.hpp"

namespace simulator::report {

/// Sums cluster events up into lines of the story.
class EventDigest {
 public:
  explicit EventDigest(Story& story) : story_(story) {}

  /// `job` is how the story names the event's job; empty for none. Call tell_due() after the events of one moment.
  void add(io_sim::TrueTime at, const std::string& job, const ClusterEvent& event);
  /// Tells the sums that have waited long enough.
  void tell_due(io_sim::TrueTime at);
  void tell_all(io_sim::TrueTime at);

  static constexpr core::Duration shortest_wait{10'000'000'000};
  static constexpr core::Duration longest_wait{60'000'000'000};
  static constexpr std::size_t most_reasons = 3;  // in one line

 private:
  // What shares a line. All kinds of placements are one topic, whose name is Kind::placed.
  using Topic = std::pair<std::string, ClusterEvent::Kind>;
  struct Sum {
    std::map<ClusterEvent::Kind, std::uint64_t> counts;
    std::vector<std::string> texts;  // reasons, or nodes
    io_sim::TrueTime since;
  };
  struct Pace {
    io_sim::TrueTime next;  // no line before then
    core::Duration wait = shortest_wait;
  };

  void tell_sum(io_sim::TrueTime at, const Topic& topic, const Sum& sum);

  Story& story_;
  std::map<Topic, Sum> waiting_;
  std::map<Topic, Pace> paces_;
  io_sim::TrueTime due_ = io_sim::TrueTime::never();  // of the first sum that waits
};

/// Watches the world before the checkers do, so that an election is told before what it commits.
class Narrator final : public io_sim::Watcher {
 public:
  Narrator(const Cluster& cluster, Story& story)
      : cluster_(cluster), story_(story), digest_(story), leaderships_(cluster.servers()) {}

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void tell(TrueTime at, const std::vector<ClusterEvent>& events);
  /// The run is over: tells what still waits.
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
  std::vector<Leadership> leaderships_;  // by server
};

}  // namespace simulator::report
