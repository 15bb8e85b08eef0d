// Dynamic host volumes, CSI volumes and the claims on both.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "core/model/csi_info.hpp"
#include "core/model/job.hpp"

namespace core::model {

/// One way in which a volume may be used.
struct VolumeCapability {
  std::string attachment_mode;  // file-system, block-device
  std::string access_mode;      // single-node-writer, ...
};
BOOST_DESCRIBE_STRUCT(VolumeCapability, (), (attachment_mode, access_mode))

enum class HostVolumeState { pending, ready, unavailable };
BOOST_DESCRIBE_ENUM(HostVolumeState, pending, ready, unavailable)

/// A host volume that was created or registered through the API. The volume and its ID also appear in the node's
/// `host_volumes`.
struct DynamicHostVolume {
  std::string namespace_;
  std::string id;
  std::string name;
  std::string plugin_id;  // empty if an existing path was registered
  std::string node_pool;
  std::string node_id;
  std::vector<Constraint> constraints;
  std::int64_t requested_capacity_min_bytes = 0;
  std::int64_t requested_capacity_max_bytes = 0;
  std::int64_t capacity_bytes = 0;
  std::vector<VolumeCapability> requested_capabilities;
  std::map<std::string, std::string> parameters;
  std::string host_path;
  HostVolumeState state = HostVolumeState::pending;  // computed by the state store from the node's record
  bool changing = false;  // keeps `state` pending while the node creates, updates or deletes the volume
  std::uint64_t create_index = 0;
  std::int64_t create_time = 0;  // Unix nanoseconds
  std::uint64_t modify_index = 0;
  std::int64_t modify_time = 0;
  /// The name of the last allocation that claimed it. Unlike the claim, this outlives the job. Level 4.
  std::string last_claimed_by{};
};
BOOST_DESCRIBE_STRUCT(DynamicHostVolume, (),
                      (namespace_, id, name, plugin_id, node_pool, node_id, constraints, requested_capacity_min_bytes,
                       requested_capacity_max_bytes, capacity_bytes, requested_capabilities, parameters, host_path,
                       state, changing, create_index, create_time, modify_index, modify_time, last_claimed_by))

/// Ties one instance of a task group to a sticky host volume: its later allocations go to the same volume.
struct HostVolumeClaim {
  std::string id;
  std::string namespace_;
  std::string job_id;
  std::string task_group_name;
  std::string alloc_id;
  std::string volume_id;
  std::string volume_name;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  /// The instance, such as "db.main[1]". Empty for system jobs, and in claims written below level 4.
  std::string alloc_name{};
  /// The claim or its volume was deleted. The row only records that the instance had data, and the API omits it.
  bool released = false;
  /// The claim was kept when its job was garbage collected, and no allocation has renewed it since; level 6.
  bool outlived_job = false;
};
BOOST_DESCRIBE_STRUCT(HostVolumeClaim, (),
                      (id, namespace_, job_id, task_group_name, alloc_id, volume_id, volume_name, create_index,
                       modify_index, alloc_name, released, outlived_job))

/// The states of a CSI claim, in order. A claim never returns to an earlier state.
enum class CsiClaimState {
  taken,      // the controller may have attached the volume to the node
  attached,   // the node may now mount the volume
  unmounted,  // the node has unmounted the volume, or the node is down
  released,   // the volume is detached; released claims are not stored
};
BOOST_DESCRIBE_ENUM(CsiClaimState, taken, attached, unmounted, released)

/// An allocation's right to use a CSI volume.
struct CsiClaim {
  std::string alloc_id;
  std::string node_id;
  std::string external_node_id;
  VolumeCapability mode;
  bool read_only = false;
  bool needs_controller = false;  // a controller attaches and detaches the volume
  CsiClaimState state = CsiClaimState::taken;
  std::map<std::string, std::string> publish_context;  // returned by the controller and passed to the node plugin
};
BOOST_DESCRIBE_STRUCT(CsiClaim, (),
                      (alloc_id, node_id, external_node_id, mode, read_only, needs_controller, state, publish_context))

struct CsiTopologyRequest {
  std::vector<CsiTopology> required;
  std::vector<CsiTopology> preferred;
};
BOOST_DESCRIBE_STRUCT(CsiTopologyRequest, (), (required, preferred))

struct CsiVolume {
  std::string id;
  std::string name;
  std::string external_id;
  std::string namespace_;
  std::optional<CsiTopologyRequest> requested_topologies;
  std::vector<CsiTopology> topologies;
  std::optional<VolumeMountOptions> mount_options;
  std::map<std::string, std::string> secrets;
  std::map<std::string, std::string> parameters;
  std::map<std::string, std::string> context;
  std::int64_t capacity = 0;  // bytes
  std::int64_t requested_capacity_min = 0;
  std::int64_t requested_capacity_max = 0;
  std::vector<VolumeCapability> requested_capabilities;
  std::string clone_id;
  std::string snapshot_id;
  std::string plugin_id;
  std::map<std::string, CsiClaim> claims;  // by allocation ID
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  std::int64_t create_time = 0;  // Unix nanoseconds
  std::int64_t modify_time = 0;

  /// Returns the storage provider's ID for the volume.
  const std::string& remote_id() const { return external_id.empty() ? id : external_id; }
};
BOOST_DESCRIBE_STRUCT(CsiVolume, (),
                      (id, name, external_id, namespace_, requested_topologies, topologies, mount_options, secrets,
                       parameters, context, capacity, requested_capacity_min, requested_capacity_max,
                       requested_capabilities, clone_id, snapshot_id, plugin_id, claims, create_index, modify_index,
                       create_time, modify_time))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::DynamicHostVolume> {
  static constexpr std::array rules{JsonRule{.field = "constraints", .omit_empty = true},
                                    JsonRule{.field = "parameters", .omit_empty = true},
                                    JsonRule{.field = "last_claimed_by", .omit_empty = true}};
};
template <>
struct JsonRules<model::HostVolumeClaim> {
  static constexpr std::array rules{JsonRule{.field = "alloc_name", .omit_empty = true},
                                    JsonRule{.field = "released", .omit_empty = true},
                                    JsonRule{.field = "outlived_job", .omit_empty = true}};
};
template <>
struct JsonRules<model::CsiVolume> {
  static constexpr std::array rules{JsonRule{.field = "topologies", .empty_not_null = true},
                                    JsonRule{.field = "parameters", .empty_not_null = true},
                                    JsonRule{.field = "context", .empty_not_null = true}};
};
extern template const Type& type_of<model::DynamicHostVolume>();
extern template const Type& type_of<model::HostVolumeClaim>();
extern template const Type& type_of<model::CsiClaim>();
extern template const Type& type_of<model::CsiVolume>();
}  // namespace core::describe
