// Groups the pending blocking queries that will get the same response (api::answer_key).
//
// A group's response is computed once for all its members, and a group has at most one computation running. After an
// expensive computation, the group pauses for a multiple of the computation's estimated duration. This coalesces bursts
// of writes and leaves most of the CPU time for other requests.
//
// Invariant: a group is either ready, held by the caller (from take_ready() until done()), or paused.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/agent/turn.hpp"

namespace core::agent {

class Watchers {
 public:
  static constexpr std::size_t max_waiting = 20'000;  // large enough for all blocking queries to wake at once
  static constexpr std::size_t max_together = 128;    // maximum number of responses sent in one turn
  static constexpr Duration longest_rest = 200ms;

  bool is_full() const { return waiting_ >= max_waiting; }
  std::size_t size() const { return waiting_; }
  void add(std::string key, ApiRequest request);

  struct Ready {
    std::string key;
    std::string token;      // the first member's token, used for fair queueing
    bool is_large = false;  // the small budget was not enough
    bool is_busy = false;   // the group has several members or was just paused
  };
  /// Returns the next group to queue for computation.
  std::optional<Ready> take_ready();
  /// Call when the group has a slot. Returns the members to compute, which may be none if they have disconnected.
  std::vector<ApiRequest> take_members(const std::string& key);
  /// Call when the group's computation has ended. `steps` is the cost of its responses, or 0 if there were none.
  void done(const std::string& key, Instant now, std::uint64_t steps);

  void wake(Instant now);
  Instant deadline() const { return rests_.empty() ? Instant::never() : rests_.begin()->first; }
  void cancel(const CallersLeft& left);

 private:
  struct Group {
    std::vector<ApiRequest> members;
    bool has_rested = false;
    bool has_left_some_out = false;  // some members did not fit in the last computation
  };

  std::map<std::string, Group> groups_;
  std::deque<std::string> ready_;
  std::set<std::pair<Instant, std::string>> rests_;
  std::size_t waiting_ = 0;
};

}  // namespace core::agent
