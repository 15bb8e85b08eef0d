// History that the checkers need beyond the state store: operator requests, and data that garbage collection may
// remove.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/violation.hpp"

namespace simulator::promises {

struct Change;

/// Records how the last allocation with a given name ended while its job still needed it. For system and sysbatch jobs,
/// endings are recorded per node instead of per name.
struct Ending {
  enum class How {
    completed,
    failed,
    drained,      // a batch allocation that a drain stopped
    interrupted,  // an operator stopped a batch allocation, or a client killed a sysbatch allocation
  };
  How how = How::completed;
  std::uint64_t version = 0;
  std::uint64_t index = 0;  // index of the first state that showed the ending
};
using Endings = std::map<std::string, Ending>;

/// Whether the client killed the allocation's work, which is its leader task or else any main task. Such an allocation
/// is reported as complete. Reaching `max_run_duration` counts as finishing the work.
bool was_cut_short(const model::Allocation& alloc);
/// Whether the allocation is marked for migration by an operator's drain whose deadline is not after `now`. A batch
/// allocation that such a drain stops is not replaced.
bool is_drained_for_good(const State& state, const std::string& alloc_id, WallTime now);

class Past {
 public:
  /// Records a write request. It may be applied at any later time, or never.
  void asked(WallTime now, std::string_view target);
  /// Records that the request sent at time `sent` succeeded with status 200.
  void granted(WallTime sent, std::string_view target);
  /// Advances the time. Requests that were sent before `done_before` have had the time to take effect.
  void pass_time(WallTime now, WallTime done_before);
  /// Makes was_asked() true for every target, for an owner that cannot see requests.
  void assume_all_requests() { assumes_requests_ = true; }
  /// Records that the node's agent was asked to leave.
  void leaving(const std::string& node_id) { asked_[leave_of(node_id)] = WallTime{0}; }
  void take(const Change& change);
  /// Replaces the history with what `restored` tells of its own past. Requests are kept.
  void restart(WallTime now, const State& replaced, const State& restored);
  /// Whether the allocation came from a restored snapshot, so the rules have not seen all of its processes.
  bool is_inherited(const model::Allocation& alloc) const {
    return excused("restored", alloc.create_index <= restored_at_);
  }
  /// Whether a restore undid the allocation's stop or update. Its client may still act on what it was told before.
  bool is_rewound(const std::string& alloc_id) const { return excused("restored", rewound_.contains(alloc_id)); }

  /// Returns when the last request for `target` was sent. `target` is a path, with or without a query string.
  std::optional<WallTime> last_asked(const std::string& target) const;
  bool was_asked(const std::string& target) const {
    return excused("an operator has acted on the object", assumes_requests_ || asked_.contains(target));
  }
  /// Whether a request may still take effect, which is counted as an excuse. A final `*` matches any rest of a target.
  bool is_requested(std::string_view target) const;
  bool has_left(const std::string& node_id) const {
    return excused("its agent left", asked_.contains(leave_of(node_id)));
  }
  /// When the last successful (200) request for this target was sent.
  std::optional<WallTime> last_granted(const std::string& target) const;
  /// Returns the number of requests, node changes and evictions so far. While this number is constant, the cluster has
  /// no external input.
  std::uint64_t disturbances() const { return disturbances_; }

  /// Returns the newest deployment of this job version that `state` has or once had, or null if there was none.
  Ref<model::Deployment> deployment_of(const State& state, const model::Job& job) const;
  /// Whether the group's newest deployment is paused, has failed or is waiting for canary promotion.
  bool is_held(const State& state, const Group& group) const;
  /// Returns how the group's allocations ended, keyed by place_of(). An entry is removed when its allocation is
  /// replaced.
  const Endings& endings(const model::Job& job, const std::string& group) const;
  static const std::string& place_of(const model::Allocation& alloc);
  /// Whether a child with this ID has existed, also in a state that a restore has replaced.
  bool was_launched(const model::Job& child) const { return launched_.contains({child.namespace_, child.id}); }
  /// When the node last stopped being ready, by the leader's clock and rounded down to a second.
  std::optional<WallTime> silent_since(const std::string& node_id) const;

 private:
  static std::string leave_of(const std::string& node_id) { return "leave " + node_id; }
  void take_ending(const Change& change, const Alloc& before, const model::Allocation& after);

  void infer_endings(const State& state, const Group& group);

  std::uint64_t restored_at_ = 0;  // index of the last restored state
  std::set<std::string> rewound_;
  bool assumes_requests_ = false;
  std::map<std::string, WallTime> asked_;
  std::map<std::string, WallTime> granted_;
  std::multimap<std::string, std::pair<WallTime, WallTime>, std::less<>> open_;  // when sent, and when answered
  WallTime now_{0};
  std::uint64_t disturbances_ = 0;
  struct Collected {
    Ref<model::Deployment> deployment;
    std::uint64_t index = 0;
  };
  std::vector<Collected> collected_;
  std::map<std::pair<std::uint64_t, std::string>, Endings> endings_;  // keyed by job create index and group
  std::map<std::string, WallTime> silent_since_;
  std::set<std::pair<std::string, std::string>> launched_;  // namespace and ID
};

}  // namespace simulator::promises
