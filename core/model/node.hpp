// A node: one client of the cluster, as it registered (http-api.md §11).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/text_map.hpp"
#include "core/model/csi_info.hpp"
#include "core/model/device.hpp"
#include "core/model/resources.hpp"

namespace core::model {

struct NodeCpu {
  std::int64_t cpu_shares = 0;
  std::uint16_t total_cpu_cores = 0;
  std::vector<std::uint16_t> reservable_cpu_cores;
};
BOOST_DESCRIBE_STRUCT(NodeCpu, (), (cpu_shares, total_cpu_cores, reservable_cpu_cores))

struct NodeMemory {
  std::int64_t memory_mb = 0;
};
BOOST_DESCRIBE_STRUCT(NodeMemory, (), (memory_mb))

struct NodeDisk {
  std::int64_t disk_mb = 0;
};
BOOST_DESCRIBE_STRUCT(NodeDisk, (), (disk_mb))

struct NodeNetworkAddress {
  std::string family;  // ipv4, ipv6
  std::string alias;
  std::string address;
  std::string reserved_ports;
  std::string gateway;
};
BOOST_DESCRIBE_STRUCT(NodeNetworkAddress, (), (family, alias, address, reserved_ports, gateway))

struct NodeNetwork {
  std::string mode;
  std::string device;
  std::string mac_address;
  std::int32_t speed = 0;
  std::vector<NodeNetworkAddress> addresses;
};
BOOST_DESCRIBE_STRUCT(NodeNetwork, (), (mode, device, mac_address, speed, addresses))

/// All that the machine has.
struct NodeResources {
  NodeCpu cpu;
  NodeMemory memory;
  NodeDisk disk;
  std::vector<NetworkResource> networks;
  std::vector<NodeNetwork> node_networks;
  std::int32_t min_dynamic_port = 20000;
  std::int32_t max_dynamic_port = 32000;
  std::vector<NodeDeviceGroup> devices{};  // level 4
};
BOOST_DESCRIBE_STRUCT(NodeResources, (),
                      (cpu, memory, disk, networks, node_networks, min_dynamic_port, max_dynamic_port, devices))

struct NodeReservedCpu {
  std::int64_t cpu_shares = 0;
  std::vector<std::uint16_t> reserved_cpu_cores;
};
BOOST_DESCRIBE_STRUCT(NodeReservedCpu, (), (cpu_shares, reserved_cpu_cores))

struct NodeReservedNetworks {
  std::string reserved_host_ports;  // "22,80,8500-8600"
};
BOOST_DESCRIBE_STRUCT(NodeReservedNetworks, (), (reserved_host_ports))

/// What of it allocations may not have.
struct NodeReservedResources {
  NodeReservedCpu cpu;
  NodeMemory memory;
  NodeDisk disk;
  NodeReservedNetworks networks;
};
BOOST_DESCRIBE_STRUCT(NodeReservedResources, (), (cpu, memory, disk, networks))

struct DriverInfo {
  base::TextMap attributes;
  bool detected = false;
  bool healthy = false;
  std::string health_description;
  WallTime update_time;
};
BOOST_DESCRIBE_STRUCT(DriverInfo, (), (attributes, detected, healthy, health_description, update_time))

struct HostVolume {
  std::string name;
  std::string path;
  bool read_only = false;
  std::string id{};  // of a dynamic host volume; empty: it comes from the client's configuration
};
BOOST_DESCRIBE_STRUCT(HostVolume, (), (name, path, read_only, id))

struct NodeEvent {
  std::string message;
  std::string subsystem;
  std::map<std::string, std::string> details;
  WallTime timestamp;
  std::uint64_t create_index = 0;
};
BOOST_DESCRIBE_STRUCT(NodeEvent, (), (message, subsystem, details, timestamp, create_index))

struct DrainSpec {
  Duration deadline{};
  bool ignore_system_jobs = false;
};
BOOST_DESCRIBE_STRUCT(DrainSpec, (), (deadline, ignore_system_jobs))

struct DrainStrategy {
  Duration deadline{};
  bool ignore_system_jobs = false;
  WallTime force_deadline;
  WallTime started_at;

  /// What still runs there is stopped, whether or not there is room for it elsewhere.
  bool is_over(WallTime now) const {
    return deadline < Duration{} || (force_deadline.is_set() && force_deadline <= now);
  }
};
BOOST_DESCRIBE_STRUCT(DrainStrategy, (), (deadline, ignore_system_jobs, force_deadline, started_at))

enum class DrainStatus { draining, complete, canceled };
BOOST_DESCRIBE_ENUM(DrainStatus, draining, complete, canceled)

/// The last drain of a node, under way or over.
struct DrainMetadata {
  WallTime started_at;
  WallTime updated_at;
  DrainStatus status = DrainStatus::draining;
  std::string accessor_id;
  std::map<std::string, std::string> meta;
};
BOOST_DESCRIBE_STRUCT(DrainMetadata, (), (started_at, updated_at, status, accessor_id, meta))

enum class NodeStatus { initializing, ready, down, disconnected };
BOOST_DESCRIBE_ENUM(NodeStatus, initializing, ready, down, disconnected)

enum class Eligibility { eligible, ineligible };
BOOST_DESCRIBE_ENUM(Eligibility, eligible, ineligible)

struct Node {
  std::string id;
  std::string secret_id;
  std::string datacenter;
  std::string name;
  std::string http_addr;
  bool tls_enabled = false;
  base::TextMap attributes;
  NodeResources node_resources;
  NodeReservedResources reserved_resources;
  base::TextMap links;
  base::TextMap meta;
  std::string node_class;
  std::string node_pool;
  std::string computed_class;
  std::optional<DrainStrategy> drain_strategy;
  Eligibility scheduling_eligibility = Eligibility::eligible;
  NodeStatus status = NodeStatus::initializing;
  std::string status_description;
  std::int64_t status_updated_at = 0;  // Unix seconds
  std::vector<NodeEvent> events;
  std::map<std::string, DriverInfo> drivers;
  std::map<std::string, HostVolume> host_volumes;
  std::uint64_t last_missed_heartbeat_index = 0;
  std::uint64_t last_alloc_update_index = 0;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  std::uint64_t report_life = 0;  // of the newest report of its allocations that was applied
  std::uint64_t report_number = 0;
  std::optional<DrainMetadata> last_drain;
  std::map<std::string, CsiInfo> csi_controller_plugins;  // by plugin ID
  std::map<std::string, CsiInfo> csi_node_plugins;
  bool gc_volumes_on_node_gc = false;  // its dynamic host volumes are removed from the state with it
  std::int32_t node_max_allocs = 0;    // how many allocations it may have; 0: as many as fit
  /// Why its client cannot start tasks at present; empty: it can. Level 5.
  std::string impairment{};

  /// May the scheduler place work here?
  bool ready() const {
    return status == NodeStatus::ready && scheduling_eligibility == Eligibility::eligible && !drain_strategy &&
           impairment.empty();
  }
};
BOOST_DESCRIBE_STRUCT(Node, (),
                      (id, secret_id, datacenter, name, http_addr, tls_enabled, attributes, node_resources,
                       reserved_resources, links, meta, node_class, node_pool, computed_class, drain_strategy,
                       scheduling_eligibility, status, status_description, status_updated_at, events, drivers,
                       host_volumes, last_missed_heartbeat_index, last_alloc_update_index, create_index, modify_index,
                       report_life, report_number, last_drain, csi_controller_plugins, csi_node_plugins,
                       gc_volumes_on_node_gc, node_max_allocs, impairment))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::NodeCpu> {
  static constexpr std::array rules{JsonRule{"cpu_shares", "CpuShares"}, JsonRule{"total_cpu_cores", "TotalCpuCores"},
                                    JsonRule{"reservable_cpu_cores", "ReservableCpuCores"}};
};
template <>
struct JsonRules<model::NodeReservedCpu> {
  static constexpr std::array rules{JsonRule{"cpu_shares", "CpuShares"},
                                    JsonRule{"reserved_cpu_cores", "ReservedCpuCores"}};
};
template <>
struct JsonRules<model::NodeResources> {
  static constexpr std::array rules{JsonRule{"cpu", "Cpu"}};
};
template <>
struct JsonRules<model::NodeReservedResources> {
  static constexpr std::array rules{JsonRule{"cpu", "Cpu"}};
};
template <>
struct JsonRules<model::Node> {
  static constexpr std::array rules{JsonRule{"http_addr", "HTTPAddr"},
                                    JsonRule{.field = "impairment", .omit_empty = true}};
};
}  // namespace core::describe

// Their tables are made once, in tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<model::Node>();
extern template const Type& type_of<model::NodeResources>();
extern template const Type& type_of<std::map<std::string, model::DriverInfo>>();
extern template const Type& type_of<std::map<std::string, model::HostVolume>>();
}  // namespace core::describe
