// Syncs the allocations' services to Consul, runs their script checks and tracks check statuses.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/client/alloc/allocations.hpp"
#include "core/client/services/checks.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/services/consul_services.hpp"
#include "core/client/services/script_checks.hpp"

namespace core::client {

class ConsulSync {
 public:
  ConsulSync(Calls& calls, ConsulLink& link, Drivers& drivers, Allocations& allocs)
      : link_(link), drivers_(drivers), allocs_(allocs), calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, AllocChanged, AllocRemoved, ConsulChecksRead>;
  void on(Turn&, const AllocChanged& changed) { changed_.insert(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { changed_.insert(removed.alloc_id); }
  void on(Turn& turn, const ConsulChecksRead&);
  void wake(Turn& turn);
  Instant deadline() const { return changed_.empty() ? scripts_.deadline() : at_once; }

  bool has_consul() const { return link_.has_consul(); }
  /// Returns the checks of the allocation's current services, as of the last wake().
  std::span<const ConsulCheck> checks_of(const std::string& alloc_id) const;
  /// Returns the status as of the last ConsulChecksRead. Without Consul, only script checks have a status.
  CheckStatus status_of(const std::string& check_id) const;
  bool cannot_run(const std::string& check_id) const { return scripts_.cannot_run(check_id); }
  /// Whether the check is critical only because Consul has not run it yet.
  bool has_initial_status(const std::string& check_id) const;
  /// True if Consul is reachable and may still list a service that the allocation no longer offers.
  bool is_deregistering(const std::string& alloc_id) const;
  /// Runs the script of a check of either provider; see Checks::RunScript. Secrets are removed from its output.
  std::optional<parts::Ticket> run_in_task(Turn& turn, Calls::Owner& owner, world::RunProgram program,
                                           Checks::ScriptRan then);

  // For programs of release 0.3.0; defined in simulator/package/released.
  void read_often(Turn& turn, bool often);

 private:
  void offer(Turn& turn, const std::string& alloc_id);
  void add_tokens(ConsulOffer& offered) const;
  void run_script(Turn& turn, world::RunProgram program);
  void script_ran(Turn& turn, const world::ProgramRan& ran);

  ConsulLink& link_;
  Drivers& drivers_;
  Allocations& allocs_;
  Calls::Owner calls_;
  ScriptChecks scripts_;
  std::map<std::string, std::vector<ConsulCheck>> checks_;  // by allocation
  std::set<std::string> changed_;                           // allocations whose services may have changed
  std::map<std::string, std::string> errors_;               // last error by allocation, to avoid repeated log lines
};

}  // namespace core::client
