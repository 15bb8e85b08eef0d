// Tasks that start again because a check of Consul's fails (`check_restart`).
//
// A check that has been failing for `limit` of its intervals, the time of grace after its task's start left out, starts
// the task again: once for each run of it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/consul/registry.hpp"

namespace core::client {

class Restarts {
 public:
  struct Rule {
    std::string check_id;
    std::string check_name;
    std::string task;  // empty: all that run
    Duration interval{};
    Duration grace{};
    std::int32_t limit = 0;
    bool ignore_warnings = false;
  };
  struct Wanted {
    std::string alloc_id;
    std::string task;
    std::string check_name;
  };

  /// These hold for the allocation from now on; the grace of new ones begins.
  void set(Now now, const std::string& alloc_id, std::vector<Rule> rules);
  /// What follows from the checks' results.
  std::vector<Wanted> look(Now now, const std::map<std::string, consul::CheckResult>& results);
  bool empty() const { return all_.empty(); }

 private:
  struct One {
    std::string alloc_id;
    Rule rule;
    Instant grace_ends{};
    Instant failing_since = Instant::never();
    bool done = false;  // the task is being started again
  };
  std::map<std::string, One> all_;  // by the check's id
};

}  // namespace core::client
