// Opens the DNS server's sockets: one pair on the host, and one inside each group network.
//
// A socket inside a group network needs no route to the host and no firewall rule, and it identifies the allocation.
// A socket that cannot be opened is tried again. Meanwhile the agent goes on, because it may also be a server.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/client/alloc/allocations.hpp"
#include "core/client/node/local_node.hpp"

namespace core::client {

class DnsListeners {
 public:
  DnsListeners(const Config& config, Calls& calls, LocalNode& node, const Allocations& allocations)
      : config_(config), settings_(config.dns), node_(node), allocations_(allocations), calls_(calls) {}

  /// The address on the host.
  const Address& address() const { return address_; }

  using Hooks =
      parts::Hooks<parts::Timer, HostKnown, NodeChanged, AllocChanged, AllocRemoved, ClientStarted, AddressesChanged>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted&);
  void on(Turn& turn, const NodeChanged&);
  void on(Turn& turn, const AddressesChanged& changed);
  void on(Turn& turn, const AllocChanged& changed) { follow(turn, changed.alloc_id); }
  void on(Turn& turn, const AllocRemoved& removed) { follow(turn, removed.alloc_id); }
  void wake(Turn& turn);
  Instant deadline() const { return retry_at_; }

 private:
  struct Group {
    std::string network_namespace;
    std::string last_error{};
    bool needs_retry = false;
  };
  void listen_on_host(Turn& turn);
  void on_host(Turn& turn, const std::string& error);
  void report_refusal(Turn& turn, bool lacks_cgroups);
  void follow(Turn& turn, const std::string& alloc_id);
  void listen(Turn& turn, const std::string& alloc_id, const Group& group);

  const Config& config_;
  const DnsSettings& settings_;
  LocalNode& node_;
  const Allocations& allocations_;
  Calls::Owner calls_;
  Address address_;
  std::map<std::string, Group> groups_;  // by allocation ID
  bool has_started_ = false;
  bool host_needs_retry_ = false;
  Instant retry_at_ = Instant::never();
};

}  // namespace core::client
