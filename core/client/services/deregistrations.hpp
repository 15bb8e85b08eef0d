// Tells allocations that stop or restart a task when the servers and Consul have dropped the withdrawn services.
// The allocations limit the wait themselves (task/shutdown_delay.hpp).
#pragma once

#include <set>
#include <string>

#include "core/client/servers/alloc_reports.hpp"
#include "core/client/services/consul_sync.hpp"

namespace core::client {

class Deregistrations {
 public:
  Deregistrations(Allocations& allocs, const ConsulSync& consul, const AllocReports& reports)
      : allocs_(allocs), consul_(consul), reports_(reports) {}

  using Hooks = parts::Hooks<parts::Timer, AllocChanged, AllocRemoved>;
  void on(Turn&, const AllocChanged& changed);
  void on(Turn&, const AllocRemoved& removed) { waiting_.erase(removed.alloc_id); }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  bool is_confirmed(const std::string& alloc_id) const;

  Allocations& allocs_;
  const ConsulSync& consul_;
  const AllocReports& reports_;
  std::set<std::string> waiting_;  // allocation IDs
};

}  // namespace core::client
