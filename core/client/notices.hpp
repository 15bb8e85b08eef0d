// What parts tell each other. A part calls those that come before it in the list (client.cpp), and reaches all others
// by a notice: Turn::tell. Every part that has an `on` for a notice hears it, in the order of the list, after the code
// that told it has returned.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/drivers/driver.hpp"

namespace core::client {

struct StoredState;

/// The first fingerprint has come, and the node has been made of it. Its IDs may not be on the disk yet.
struct HostKnown {
  std::shared_ptr<const world::HostFingerprinted> host;
  bool had_ids = false;  // the state folder was this node's already
};
/// The node's IDs are on the disk. Each part takes up what it stored in an earlier life of the agent, and begins.
struct ClientStarted {
  std::shared_ptr<const StoredState> stored;
  std::vector<std::string> network_namespaces;  // that the host has, by allocation ID
};
/// The node has changed in a way that matters to the servers.
struct NodeChanged {};
/// Another agent has this node's IDs. All that was agreed with the servers is void.
struct NodeIdsInUse {};
/// The IDs that replace them are on the disk.
struct NodeIdsReplaced {};
/// A driver has told what it can do here, for the first time or after a change.
struct DriverDetected {};
/// The CNI plugins of the host are known.
struct CniPluginsDetected {};
/// Consul or a Vault cluster has answered its first request since the agent started, or has failed to.
struct ServiceProbed {};

/// The client had no server to call, and has one now.
struct ServersKnown {};
struct Registered {
  Duration heartbeat_ttl{};  // zero: the servers had marked the node down
  std::uint64_t index = 0;
};
struct HeartbeatAnswered {
  bool was_late = false;  // so late that the servers may have marked the node down
};
/// The allocations that the servers have sent have been taken up.
struct AllocsPulled {};
/// The servers have said for the first time what this node is to run.
struct AllocsListed {};

/// Something that an allocation waited for has come. Its runner has to look at what follows.
struct AllocProgressed {
  std::string alloc_id;
};
/// What an allocation reports or offers may have changed.
struct AllocChanged {
  std::string alloc_id;
};
/// The servers have another status of the allocation than they had acknowledged.
struct AllocReportLost {
  std::string alloc_id;
};
/// The client does not hold the allocation any more.
struct AllocRemoved {
  std::string alloc_id;
};
/// The servers or Consul have a new answer to something that the task reads.
struct TaskDataChanged {
  world::TaskKey key;
};
struct VolumesChanged {
  bool host_volumes = false;
  std::set<std::string> csi_mounts_of;  // allocation IDs
};
/// Consul has told the status of its checks, or has stopped answering. Without a Consul: a script check has run.
struct ConsulChecksRead {};

/// With what drivers tell (drivers::News).
struct NoticeKinds
    : base::Alternatives<HostKnown, ClientStarted, NodeChanged, NodeIdsInUse, NodeIdsReplaced, DriverDetected,
                         CniPluginsDetected, ServiceProbed, ServersKnown, Registered, HeartbeatAnswered, AllocsPulled,
                         AllocsListed, AllocProgressed, AllocChanged, AllocReportLost, AllocRemoved, TaskDataChanged,
                         VolumesChanged, ConsulChecksRead, drivers::Found, drivers::Said, drivers::NotStarted,
                         drivers::NetworkHeld, world::TaskStarted, world::TaskExited, world::TaskLost,
                         world::ProgramRan, world::SessionOutput, world::SessionEnded, world::TaskMeasured> {};
using Notice = base::Variant<NoticeKinds>;

}  // namespace core::client

extern template class core::base::Variant<core::client::NoticeKinds>;
