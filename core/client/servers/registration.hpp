// Registers the node at startup, when it changes, and when the servers no longer know it or have another version of
// it, as after a snapshot restore. Emits Registered on each success.
#pragma once

#include <cstdint>

#include "core/client/alloc/allocations.hpp"
#include "core/client/devices/devices.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/servers/server_link.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/services/vault_presence.hpp"

namespace core::client {

class Registration {
 public:
  Registration(const Config& config, Calls& calls, LocalNode& node, NodeIdentity& identity, ServerLink& link,
               const Drivers& drivers, const ConsulLink& consul, const VaultPresence& vault, const Allocations& allocs,
               const Devices& devices)
      : config_(config),
        node_(node),
        identity_(identity),
        link_(link),
        drivers_(drivers),
        consul_(consul),
        vault_(vault),
        allocs_(allocs),
        devices_(devices),
        call_(calls, link) {}

  /// The backoff after a server has rejected the registration.
  static constexpr Duration retry = 15s;

  using Hooks = parts::Hooks<parts::Timer, ClientStarted, ServersKnown, NodeChanged, DriverDetected, CniPluginsDetected,
                             ServiceProbed, DevicesDetected, NodeIdsInUse, NodeIdsReplaced, HeartbeatAnswered>;
  void on(Turn& turn, const ClientStarted&);
  void on(Turn& turn, const ServersKnown&);
  void on(Turn& turn, const NodeChanged&);
  void on(Turn& turn, const DriverDetected&);
  void on(Turn& turn, const CniPluginsDetected&);
  void on(Turn& turn, const ServiceProbed&);
  void on(Turn& turn, const DevicesDetected&) { on(turn, DriverDetected{}); }
  void on(Turn& turn, const NodeIdsInUse&);
  void on(Turn& turn, const NodeIdsReplaced&);
  void on(Turn& turn, const HeartbeatAnswered& answered);
  void wake(Turn& turn);
  Instant deadline() const { return register_at_; }

  /// Call when the servers reject the node's ID or secret. Schedules a registration for `when`, unless one is already
  /// scheduled or in flight.
  void lost(Instant when);
  bool is_registered() const { return state_ == State::registered; }
  /// Whether the servers have the node as it is now.
  bool is_current() const { return is_registered() && !call_.is_open() && register_at_ == Instant::never(); }
  bool has_ever_registered() const { return has_ever_registered_; }
  /// Returns an ID for this agent process. It changes on restart and differs between agents that share a node ID.
  std::uint64_t life() const { return life_; }
  /// Returns the hash with which the servers answered the last registration.
  std::uint64_t node_hash() const { return node_hash_; }

 private:
  enum class State { without_stored_ids, unregistered, registered };

  /// Returns the time until which the first registration waits for pending fingerprints. The time may be in the past.
  Instant held_until() const;
  void answered(Turn& turn, const wire::rpc::NodeHeard& heard);
  void failed(Turn& turn, const CallFailure& failure);

  const Config& config_;
  LocalNode& node_;
  NodeIdentity& identity_;
  ServerLink& link_;
  const Drivers& drivers_;
  const ConsulLink& consul_;
  const VaultPresence& vault_;
  const Allocations& allocs_;
  const Devices& devices_;
  ServerCall call_;
  State state_ = State::without_stored_ids;
  bool has_ever_registered_ = false;
  bool is_outdated_ = false;  // the node has changed since the pending call was sent
  bool has_cni_answered_ = false;
  bool is_held_ = false;  // registration is delayed until held_until()
  Instant started_at_;
  Instant register_at_ = Instant::never();
  std::uint64_t life_ = 0;
  std::uint64_t node_hash_ = 0;
  std::uint64_t sent_ = 0;  // numbers the registrations, so that the leader can tell a late one
};

}  // namespace core::client
