// Reports allocation status to the servers in batches.
//
// Invariant: only persisted state is reported, so reports remain true after a power loss. The exception is an impaired
// node, which can persist nothing: the servers then keep the ends of its allocations for it (NodeAllocs::ended).
// Reports are numbered so that the servers can ignore stale ones.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/alloc_watch.hpp"

namespace core::client {

class AllocReports {
 public:
  AllocReports(Calls& calls, ServerLink& link, const Registration& registration, const AllocWatch& watch,
               const Allocations& allocs)
      : link_(link), registration_(registration), watch_(watch), allocs_(allocs), call_(calls, link) {}
  AllocReports(const Config& config, Calls& calls, ServerLink& link, const Registration& registration,
               const AllocWatch& watch, const Allocations& allocs)
      : AllocReports(calls, link, registration, watch, allocs) {
    is_dev_ = config.dev;
    is_confined_ = config.cluster_network.listen_on == ListenOn::advertised;
  }

  using Hooks = parts::Hooks<parts::Timer, AllocChanged, AllocReportLost, AllocRemoved, Registered, HeartbeatAnswered,
                             NodeIdsInUse, HostKnown, ImpairmentChanged, AddressesChanged>;
  void on(Turn&, const HostKnown& known);
  void on(Turn& turn, const AddressesChanged& changed);
  void on(Turn& turn, const ImpairmentChanged& changed);
  void on(Turn& turn, const AllocChanged& changed);
  void on(Turn&, const AllocReportLost& lost) { acknowledged_.erase(lost.alloc_id); }
  void on(Turn& turn, const AllocRemoved& removed);
  void on(Turn& turn, const Registered& registered);
  void on(Turn& turn, const HeartbeatAnswered& answered);
  void on(Turn& turn, const NodeIdsInUse&);
  void wake(Turn& turn);
  Instant deadline() const { return report_at_; }

  bool is_unreported(const std::string& alloc_id) const { return unreported_.contains(alloc_id); }
  /// True if the servers have stored the allocation's current status.
  bool is_acknowledged(const std::string& alloc_id) const {
    return !is_unreported(alloc_id) && acknowledged_.contains(alloc_id);
  }
  /// True if all changes have been reported.
  bool is_idle() const { return unreported_.empty() && !call_.is_open(); }

 private:
  using Hashes = std::map<std::string, std::uint64_t>;  // report hashes, by allocation ID

  void send_batch(Turn& turn, wire::rpc::AllocsUpdate update, const Hashes& sent);

  bool is_stranded(const model::Allocation& alloc) const;

  bool is_dev_ = false;
  bool is_impaired_ = false;
  bool is_confined_ = false;
  AddressesChanged addresses_;
  ServerLink& link_;
  const Registration& registration_;
  const AllocWatch& watch_;
  const Allocations& allocs_;
  ServerCall call_;
  std::set<std::string> unreported_;
  Hashes acknowledged_;
  std::set<std::string> health_dropped_;  // older servers stored these reports without their health
  Instant report_at_ = Instant::never();
  std::uint64_t registration_index_ = 0;  // the index in the registration response
  std::uint64_t last_number_ = 0;         // sequence number of the last report since registration
};

}  // namespace core::client
