// Defines the notices that the client's parts send to each other. client.cpp lists the parts in order. A part may call
// an earlier part directly, but must use Turn::tell to notify a later one. After the sender returns, every part with a
// matching `on` overload receives the notice, in list order.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/drivers/driver.hpp"
#include "core/parts/call_table.hpp"
#include "core/plugins/plugins.hpp"

namespace core::client {

struct StoredState;

/// The node has been built from the first fingerprint. Its IDs may not be persisted yet.
struct HostKnown {
  std::shared_ptr<const world::HostFingerprinted> host;
  bool had_ids = false;  // the state directory already contained node IDs
  std::shared_ptr<const StoredState> stored{};
};
/// The node IDs are persisted. Each part now restores its stored state and starts.
struct ClientStarted {
  std::shared_ptr<const StoredState> stored;
  std::vector<std::string> network_namespaces;  // allocation IDs of the namespaces on the host
};
/// The node has changed in a way that matters to the servers.
struct NodeChanged {};
/// Another agent uses this node's IDs. All state shared with the servers is now invalid.
struct NodeIdsInUse {};
/// The new node IDs are persisted.
struct NodeIdsReplaced {};
/// A driver reported its first fingerprint or a changed one.
struct DriverDetected {};
/// An external plugin has started, or started again, and has accepted its configuration. world::PluginEnded tells of
/// its end.
struct PluginReady {
  plugins::Plugin plugin;
};
/// A device plugin has reported its devices, or has gone down.
struct DevicesDetected {};
/// A device plugin's answer to ReserveDevices.
struct DevicesReserved {
  parts::Ticket token;
  std::string response{};  // an encoded wire::plugin::ReserveResponse
  std::string error{};
  bool may_retry = false;  // the plugin has not refused, but has exited or timed out
};
/// CNI plugin detection has finished.
struct CniPluginsDetected {};
/// The first request to Consul or a Vault cluster since startup has succeeded or failed.
struct ServiceProbed {};

/// The server list was empty and now contains a server.
struct ServersKnown {};
struct Registered {
  Duration heartbeat_ttl{};  // zero if the servers had marked the node down
  std::uint64_t index = 0;
};
struct HeartbeatAnswered {
  bool was_late = false;        // the heartbeat was so late that the servers may have marked the node down
  bool stores_health = false;   // all servers are new enough to store which checks fail
  bool wants_devices = false;   // all servers are new enough to store devices, and have none for this node
  std::uint64_t node_hash = 0;  // see wire::rpc::NodeHeard; zero if unknown
};
/// The allocations received from the servers have been applied.
struct AllocsPulled {};
/// The first allocation list has arrived from the servers.
struct AllocsListed {};

/// An operation that an allocation was waiting for has completed, so its runner must advance.
struct AllocProgressed {
  std::string alloc_id;
};
/// An allocation's status or services may have changed.
struct AllocChanged {
  std::string alloc_id;
};
/// The servers have an outdated status for the allocation, so the client must report it again.
struct AllocReportLost {
  std::string alloc_id;
};
/// The allocation was removed from this client.
struct AllocRemoved {
  std::string alloc_id;
};
/// One of the task's queries to the servers or Consul has a new result.
struct TaskDataChanged {
  world::TaskKey key;
};
struct VolumesChanged {
  bool host_volumes = false;
  std::set<std::string> csi_mounts_of;  // allocation IDs
};
/// Consul reported check statuses or stopped responding. Without Consul, this is emitted after a script check runs.
struct ConsulChecksRead {};

/// The DNS standby of the previous agent has handed over its copy of the services (dns/copy.hpp).
struct DnsCopyInherited {
  std::string services;
};

/// The DNS catalog has read a service that it was asked to keep.
struct ServiceRead {
  std::string namespace_;
  std::string name;
};

/// The state directory has stopped taking writes, or takes them again.
struct ImpairmentChanged {
  bool is_impaired = false;
};

/// The node's networks have been set from the host's addresses, at the start or again.
struct AddressesChanged {
  std::set<std::string> of_host;                         // see addresses_of(); empty if the node has no main address
  std::map<std::string, std::set<std::string>> offered;  // as text, by host network
};
/// The DNS server has another address on the host.
struct NameServerMoved {};

/// All notice types, including those from drivers (drivers::News).
struct NoticeKinds
    : base::Alternatives<HostKnown, ClientStarted, NodeChanged, NodeIdsInUse, NodeIdsReplaced, DriverDetected,
                         PluginReady, CniPluginsDetected, ServiceProbed, ServersKnown, Registered, HeartbeatAnswered,
                         AllocsPulled, AllocsListed, AllocProgressed, AllocChanged, AllocReportLost, AllocRemoved,
                         TaskDataChanged, VolumesChanged, ConsulChecksRead, drivers::Found, drivers::Said,
                         drivers::NotStarted, drivers::NetworkHeld, drivers::Prefetched, world::TaskStarted,
                         world::TaskExited, world::TaskLost, world::ProgramRan, world::SessionOutput,
                         world::SessionEnded, world::TaskMeasured, DevicesDetected, DevicesReserved, ImpairmentChanged,
                         DnsCopyInherited, AddressesChanged, NameServerMoved, ServiceRead> {};
using Notice = base::Variant<NoticeKinds>;

}  // namespace core::client

extern template class core::base::Variant<core::client::NoticeKinds>;
