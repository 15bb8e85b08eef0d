// Keeps the services of this client's allocations registered with Consul, runs their script checks, and restarts tasks
// whose checks fail there (`check_restart`).
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/client/alloc/allocations.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/services/restarts.hpp"
#include "core/client/services/script_checks.hpp"

namespace core::client {

class ConsulSync {
 public:
  ConsulSync(Calls& calls, ConsulLink& link, Drivers& drivers, Allocations& allocs)
      : link_(link), drivers_(drivers), allocs_(allocs), calls_(calls) {}

  void on(Turn&, const AllocChanged& changed) { note(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { note(removed.alloc_id); }
  void on(Turn& turn, const ConsulChecksRead&);
  void wake(Turn& turn);
  Instant deadline() const { return changed_.empty() ? scripts_.deadline() : at_once; }

 private:
  void note(const std::string& alloc_id);
  void offer(Turn& turn, const std::string& alloc_id);
  void run_script(Turn& turn, world::RunProgram program);
  void script_ran(Turn& turn, const world::ProgramRan& ran);

  ConsulLink& link_;
  Drivers& drivers_;
  Allocations& allocs_;
  Calls::Owner calls_;
  ScriptChecks scripts_;
  Restarts restarts_;
  std::set<std::string> changed_;              // allocations that may offer something else than before
  std::map<std::string, std::string> errors_;  // by allocation: each is logged once
};

}  // namespace core::client
