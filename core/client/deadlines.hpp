// A timer queue with at most one deadline for each ID. Its owner need not visit all its items to find the next one.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.hpp"

namespace core::client {

class Deadlines {
 public:
  /// Replaces the deadline of `id`. Instant::never() removes it.
  void set(const std::string& id, Instant deadline);
  void erase(const std::string& id) { set(id, Instant::never()); }

  bool empty() const { return by_time_.empty(); }
  Instant earliest() const { return empty() ? Instant::never() : by_time_.begin()->first; }
  /// Returns the IDs whose deadline is not after `now`, sorted by ID. They stay in the queue.
  std::vector<std::string> due(Instant now) const;

 private:
  std::map<std::string, Instant> by_id_;
  std::set<std::pair<Instant, std::string>> by_time_;
};

}  // namespace core::client
