// Blocking queries that are due to be computed, in groups that want the same answer (api::answer_key).
//
// A group is computed once for all its members, and never twice at the same time. After an expensive answer it rests
// for a few times as long as that took. So a burst of writes is answered once, and most of the time is left to others.
//
// Invariant: a group is in exactly one of three states: ready; with the caller, from take_ready() until done();
// resting.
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
  static constexpr std::size_t max_waiting = 20'000;  // all blocking queries may wake at once
  static constexpr std::size_t max_together = 128;    // their answers are handed out in one turn of the loop
  static constexpr Duration longest_rest = 200ms;

  bool is_full() const { return waiting_ >= max_waiting; }
  std::size_t size() const { return waiting_; }
  void add(std::string key, ApiRequest request);

  struct Ready {
    std::string key;
    std::string token;      // of its first member, in whose turn it is computed
    bool is_large = false;  // the small budget was not enough
    bool is_busy = false;   // it has several members, or has just had to rest
  };
  /// A group that is to get a place among the computations.
  std::optional<Ready> take_ready();
  /// When it has one: the members to compute, which may have left meanwhile.
  std::vector<ApiRequest> take_members(const std::string& key);
  /// `steps`: what its answers have cost; 0 if there were none.
  void done(const std::string& key, Instant now, std::uint64_t steps);

  void wake(Instant now);
  Instant deadline() const { return rests_.empty() ? Instant::never() : rests_.begin()->first; }
  void cancel(const CallersLeft& left);

 private:
  struct Group {
    std::vector<ApiRequest> members;
    bool has_rested = false;
    bool has_left_some_out = false;  // of its last computation
  };

  std::map<std::string, Group> groups_;
  std::deque<std::string> ready_;
  std::set<std::pair<Instant, std::string>> rests_;
  std::size_t waiting_ = 0;
};

}  // namespace core::agent
