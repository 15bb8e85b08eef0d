// What the checkers remember beyond the rows: what operators asked for, and what garbage collection may remove.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/promises/rows.hpp"

namespace simulator::promises {

struct Change;

/// How the last allocation of a name (for system and sysbatch jobs: of a node) ended while it was still wanted.
struct Ending {
  enum class How {
    completed,
    failed,
    drained,      // a batch allocation that a drain stopped
    interrupted,  // its client or an operator stopped it; whether it runs again is left open
  };
  How how = How::completed;
  std::uint64_t version = 0;
  std::uint64_t index = 0;  // of the state that first showed it
};
using Endings = std::map<std::string, Ending>;

class Past {
 public:
  /// A request that may change something was sent. It may be carried out at any later time, or never.
  void asked(WallTime now, std::string_view target);
  /// The request that was sent at `sent` was answered with 200.
  void granted(WallTime sent, std::string_view target);
  /// The node's agent was told to leave.
  void leaving(const std::string& node_id) { asked_[leave_of(node_id)] = WallTime{0}; }
  void take(const Change& change);

  /// When a request for this path, or path and query, was last sent.
  std::optional<WallTime> last_asked(const std::string& target) const;
  bool was_asked(const std::string& target) const { return asked_.contains(target); }
  bool has_left(const std::string& node_id) const { return asked_.contains(leave_of(node_id)); }
  /// When the last of those that were answered with 200 was sent.
  std::optional<WallTime> last_granted(const std::string& target) const;
  /// Counts requests and changes of nodes: while it stays the same, the cluster is left to itself.
  std::uint64_t disturbances() const { return disturbances_; }

  /// The newest deployment of this version of the job, as far as `state` has or had it. Null: there was none.
  Ref<model::Deployment> deployment_of(const State& state, const model::Job& job) const;
  /// That deployment is paused, has failed, or waits for the promotion of the group's canaries.
  bool is_held(const State& state, const Group& group) const;
  /// By place_of(). An entry is removed when another allocation takes the place.
  const Endings& endings(const model::Job& job, const std::string& group) const;
  static const std::string& place_of(const model::Allocation& alloc);
  /// When the node last stopped being ready, by the leader's clock and rounded down to a second.
  std::optional<WallTime> silent_since(const std::string& node_id) const;

 private:
  static std::string leave_of(const std::string& node_id) { return "leave " + node_id; }
  void take_ending(const State& state, const Alloc& before, const model::Allocation& after);

  std::map<std::string, WallTime> asked_;
  std::map<std::string, WallTime> granted_;
  std::uint64_t disturbances_ = 0;
  struct Collected {
    Ref<model::Deployment> deployment;
    std::uint64_t index = 0;
  };
  std::vector<Collected> collected_;
  std::map<std::pair<std::uint64_t, std::string>, Endings> endings_;  // by the job's create index, and group
  std::map<std::string, WallTime> silent_since_;
};

}  // namespace simulator::promises
