// Makes the heartbeats quick while this node offers or watches services of the provider "nomad". The leader then soon
// notices the death of this machine, and this client the death of the server at which its watches wait.
//
// A heartbeat lists the node's instances again. So after a start they become quick only once the servers know which
// tasks still run. They stay quick until the servers know that the last service has gone.
#pragma once

#include <set>
#include <string>

#include "core/client/dns/catalog.hpp"
#include "core/client/servers/alloc_reports.hpp"
#include "core/client/servers/heartbeat.hpp"
#include "core/client/servers/queries.hpp"

namespace core::client {

class QuickHeartbeats {
 public:
  QuickHeartbeats(const Config& config, Queries& queries, const Allocations& allocs, Heartbeat& heartbeat,
                  const AllocWatch& watch, const AllocReports& reports, const DnsCatalog& dns)
      : config_(config),
        catalogue_(queries.catalogue()),
        allocs_(allocs),
        heartbeat_(heartbeat),
        watch_(watch),
        reports_(reports),
        dns_(dns) {}

  using Hooks = parts::Hooks<parts::Timer, ClientStarted, AllocChanged, AllocRemoved>;
  void on(Turn&, const ClientStarted&);
  void on(Turn&, const AllocChanged& changed) { follow(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { offering_.erase(removed.alloc_id); }
  void wake(Turn& turn);
  static Instant deadline() { return Instant::never(); }

 private:
  void follow(const std::string& alloc_id);

  const Config& config_;
  const Catalogue& catalogue_;
  const Allocations& allocs_;
  Heartbeat& heartbeat_;
  const AllocWatch& watch_;
  const AllocReports& reports_;
  const DnsCatalog& dns_;
  std::set<std::string> offering_;  // allocations with such services that have not ended
  bool has_reported_ = false;       // since the start
  bool is_quick_ = false;
};

}  // namespace core::client
