// Checks of Consul's that are programs in tasks: this client runs them, and reports to Consul.
//
// One that Consul has forgotten is reported again with its last result as soon as it is registered anew.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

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
  };
  /// These are the scripts of an allocation from now on; what is known of them stays known.
  void set(Now now, const std::string& alloc_id, std::vector<Script> scripts);
  /// Programs that are due, to be run by the drivers of their tasks. Their tokens count from 1 here.
  std::vector<world::RunProgram> take_due(Now now);
  /// Reports to Consul, unless the check is gone by now.
  void ran(Now now, const world::ProgramRan& answer, consul::Connection& connection, world::Effects& effects);
  /// Consul knows the checks of these services anew.
  void report_again(const std::set<std::string>& services, consul::Connection& connection, world::Effects& effects);
  Instant deadline() const;

 private:
  struct One {
    std::string alloc_id;
    Script script;
    Instant due{};
    std::optional<world::WorkToken> running{};
    std::string report{};  // the last; empty: there is none
  };
  static void report(const std::string& check_id, const One& one, consul::Connection& connection,
                     world::Effects& effects);

  std::map<std::string, One> all_;  // by the check's id
  world::WorkToken last_run_;
};

}  // namespace core::client
