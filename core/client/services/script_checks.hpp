// Checks of Consul's that are programs in tasks: this client runs them, and reports to Consul.
//
// One that Consul has forgotten is reported again with its last result as soon as it is registered again.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/services/watched_check.hpp"
#include "core/consul/connection.hpp"
#include "core/world/work.hpp"

namespace core::client {

class ScriptChecks {
 public:
  struct Script {
    std::string check_id;
    std::string service_id;
    world::RunProgram program;  // without its number
    Duration interval{};
    std::string secret{};  // the ACL token of its service; empty: the agent's
  };
  /// These are the scripts of an allocation from now on; what is known of them stays known.
  void set(Now now, const std::string& alloc_id, std::vector<Script> scripts);
  /// Programs that are due, to be run by the drivers of their tasks. Their tokens count from 1 here.
  std::vector<world::RunProgram> take_due(Now now);
  /// Returns the check's ID, unless the check is gone by now.
  std::optional<std::string> ran(Now now, const world::ProgramRan& answer);
  /// Tells Consul the last result of a check that has one.
  void report(const std::string& check_id, consul::Connection& connection, world::Effects& effects) const;
  CheckStatus status_of(const std::string& check_id) const;
  /// These services have just been registered.
  void report_again(const std::set<std::string>& services, consul::Connection& connection, world::Effects& effects);
  Instant deadline() const;

 private:
  struct One {
    std::string alloc_id;
    Script script;
    Instant due{};
    std::optional<world::WorkToken> running{};
    CheckStatus status = CheckStatus::unknown;  // of the last run
    std::string output{};
  };

  std::map<std::string, One> all_;  // by the check's id
  world::WorkToken last_run_;
};

}  // namespace core::client
