// Runs Consul script checks inside tasks and reports the results to Consul.
//
// If Consul loses a check, its last result is reported again as soon as the check is re-registered.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/deadlines.hpp"
#include "core/client/services/watched_check.hpp"
#include "core/consul/connection.hpp"
#include "core/world/work.hpp"

namespace core::client {

class ScriptChecks {
 public:
  struct Script {
    std::string check_id;
    std::string service_id;
    world::RunProgram program;  // has no call token yet
    Duration interval{};
    std::string secret{};  // the service's ACL token; empty to use the agent's
  };
  /// Replaces an allocation's script checks, keeping existing results.
  void set(Now now, const std::string& alloc_id, std::vector<Script> scripts);
  /// Returns the scripts that are due, for the task drivers to run. Each has a work token that this class assigns,
  /// starting at 1.
  std::vector<world::RunProgram> take_due(Now now);
  /// Records a script's result. Returns the check's ID, or nullopt if the check has been removed. If the agent could
  /// not start the script, the last result stays, and the caller reports it again so that it does not expire.
  std::optional<std::string> ran(Now now, const world::ProgramRan& answer);
  /// Reports a check's last result to Consul. A check that has not run yet is reported as critical.
  void report(const std::string& check_id, consul::Connection& connection, world::Effects& effects) const;
  CheckStatus status_of(const std::string& check_id) const;
  bool cannot_run(const std::string& check_id) const { return all_.contains(check_id) && all_.at(check_id).cannot_run; }
  /// Reports the last results for `services`, which have just been registered.
  void report_again(const std::set<std::string>& services, consul::Connection& connection, world::Effects& effects);
  Instant deadline() const;

 private:
  struct One {
    Script script;
    std::optional<world::WorkToken> running{};
    CheckStatus status = CheckStatus::unknown;  // result of the last run
    std::string output{};
    bool cannot_run = false;  // see WatchedCheck
  };

  std::map<std::string, One> all_;                         // by check ID
  std::map<std::string, std::set<std::string>> by_alloc_;  // check IDs
  std::map<world::WorkToken, std::string> running_;        // check IDs
  Deadlines due_;                                          // of the checks that are not running
  world::WorkToken last_run_;
};

}  // namespace core::client
