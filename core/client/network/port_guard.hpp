// Closes the ports of this node's allocations to all but the cluster's machines and their private subnets.
//
// The rules are in the host's table "inet nomad_ports", before any address translation, so they also cover what Docker
// and the CNI plugins publish past a host firewall. They only ever drop, and they stay while the agent does not run.
//
// Invariant: no task of an allocation starts before one attempt to write its rules has ended.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/dns/reads.hpp"
#include "core/client/node/local_node.hpp"

namespace core::client {

class PortGuard {
 public:
  PortGuard(const Config& config, Calls& calls, LocalNode& node, const CniHost& cni, const ServerLink& link,
            Allocations& allocations, DnsReads& reads)
      : config_(config), node_(node), cni_(cni), link_(link), allocations_(allocations), reads_(reads), calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, HostKnown, world::NetworkChanged, ClientStarted, AllocChanged, AllocRemoved>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const world::NetworkChanged& changed);
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn&, const AllocChanged& changed) { follow(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { follow(removed.alloc_id); }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Rules {
    std::string published;
    std::string closed;
  };
  void follow(const std::string& alloc_id);
  Rules rules_of(const AllocRunner& runner) const;
  std::string trusted_sources() const;
  std::string script() const;
  void write(Turn& turn);
  void read_members(Turn& turn);
  bool may_read_members() const { return !guarded_.empty() && reads_.is_ready(); }

  const Config& config_;
  LocalNode& node_;
  const CniHost& cni_;
  const ServerLink& link_;
  Allocations& allocations_;
  DnsReads& reads_;
  Calls::Owner calls_;
  std::vector<world::NetworkInterface> interfaces_;
  std::map<std::string, Rules> guarded_;      // by allocation ID
  std::set<std::string> unwritten_;           // allocations that wait for the next write
  std::optional<std::set<Address>> members_;  // until they are read, the table keeps those of the previous agent
  std::uint64_t members_index_ = 0;
  Instant read_at_;
  Instant write_at_ = Instant::never();
};

}  // namespace core::client
