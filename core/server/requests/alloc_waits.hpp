// Holds the blocking RPCs with which nodes wait for allocation changes, indexed by node, deadline and connection.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/server/server.hpp"

namespace core::server {

class AllocWaits {
 public:
  struct Wait {
    Asked asked;
    Instant until;
  };

  void add(const std::string& node_id, Wait wait);
  /// Removes the node's calls for which `ends` returns true.
  void end_if(const std::string& node_id, base::FunctionRef<bool(const Wait&)> ends);
  /// Removes the calls received on this connection. Returns the number of calls examined.
  std::size_t forget(world::StreamId connection);

  bool empty() const { return by_node_.empty(); }
  std::size_t node_count() const { return by_node_.size(); }
  std::size_t count_of(const std::string& node_id) const;
  std::vector<std::string> nodes() const;
  Instant deadline() const { return by_time_.empty() ? Instant::never() : by_time_.begin()->first; }
  /// The node whose call has the earliest deadline.
  const std::string& first_due() const { return by_time_.begin()->second; }

 private:
  std::map<std::string, std::vector<Wait>> by_node_;
  // Each of these two indexes has one entry per blocked call.
  std::multiset<std::pair<Instant, std::string>> by_time_;
  std::multiset<std::pair<world::StreamId, std::string>> by_connection_;
};

}  // namespace core::server
