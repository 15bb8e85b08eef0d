// Defines the Container Storage Interface (csi.v1) messages that the agent uses. Messages with the same wire format
// share one struct. Enums are plain numbers, so that values from newer plugins are accepted.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "core/model/volume.hpp"

namespace core::wire::csi {

using Strings = std::map<std::string, std::string>;

struct Empty {};
BOOST_DESCRIBE_STRUCT(Empty, (), ())

struct BoolValue {
  bool value = false;
};
BOOST_DESCRIBE_STRUCT(BoolValue, (), (value))

struct Timestamp {
  std::int64_t seconds = 0;
};
BOOST_DESCRIBE_STRUCT(Timestamp, (), (seconds))

struct Feature {
  std::int32_t type = 0;
};
BOOST_DESCRIBE_STRUCT(Feature, (), (type))

struct Capability {
  Feature feature;
};
BOOST_DESCRIBE_STRUCT(Capability, (), (feature))

/// The response of GetPluginCapabilities, ControllerGetCapabilities and NodeGetCapabilities.
struct Capabilities {
  std::vector<Capability> capabilities;
};
BOOST_DESCRIBE_STRUCT(Capabilities, (), (capabilities))

struct PluginInfo {
  std::string name;
  std::string vendor_version;
};
BOOST_DESCRIBE_STRUCT(PluginInfo, (), (name, vendor_version))

/// If `ready` is omitted, the plugin is considered ready.
struct ProbeResponse {
  std::optional<BoolValue> ready;
};
BOOST_DESCRIBE_STRUCT(ProbeResponse, (), (ready))

struct NodeInfo {
  std::string node_id;
  std::int64_t max_volumes_per_node = 0;
  std::optional<model::CsiTopology> accessible_topology;
};
BOOST_DESCRIBE_STRUCT(NodeInfo, (), (node_id, max_volumes_per_node, accessible_topology))

struct AccessMode {
  std::int32_t mode = 0;
};
BOOST_DESCRIBE_STRUCT(AccessMode, (), (mode))

/// The specification's VolumeCapability: `block` or `mount` is set.
struct Access {
  std::optional<Empty> block;
  std::optional<model::VolumeMountOptions> mount;
  AccessMode access_mode;
};
BOOST_DESCRIBE_STRUCT(Access, (), (block, mount, access_mode))

struct CapacityRange {
  std::int64_t required_bytes = 0;
  std::int64_t limit_bytes = 0;
};
BOOST_DESCRIBE_STRUCT(CapacityRange, (), (required_bytes, limit_bytes))

struct SourceId {
  std::string id;
};
BOOST_DESCRIBE_STRUCT(SourceId, (), (id))

struct ContentSource {
  SourceId snapshot;
  SourceId volume;
};
BOOST_DESCRIBE_STRUCT(ContentSource, (), (snapshot, volume))

struct Volume {
  std::int64_t capacity_bytes = 0;
  std::string volume_id;
  Strings volume_context;
  ContentSource content_source;
  std::vector<model::CsiTopology> accessible_topology;
};
BOOST_DESCRIBE_STRUCT(Volume, (), (capacity_bytes, volume_id, volume_context, content_source, accessible_topology))

struct CreateVolumeRequest {
  std::string name;
  CapacityRange capacity_range;
  std::vector<Access> volume_capabilities;
  Strings parameters;
  Strings secrets;
  ContentSource volume_content_source;
  model::CsiTopologyRequest accessibility_requirements;
};
BOOST_DESCRIBE_STRUCT(CreateVolumeRequest, (),
                      (name, capacity_range, volume_capabilities, parameters, secrets, volume_content_source,
                       accessibility_requirements))

struct CreateVolumeResponse {
  Volume volume;
};
BOOST_DESCRIBE_STRUCT(CreateVolumeResponse, (), (volume))

/// The request of DeleteVolume and DeleteSnapshot.
struct DeleteRequest {
  std::string id;
  Strings secrets;
};
BOOST_DESCRIBE_STRUCT(DeleteRequest, (), (id, secrets))

struct ControllerPublishRequest {
  std::string volume_id;
  std::string node_id;
  Access volume_capability;
  bool readonly = false;
  Strings secrets;
  Strings volume_context;
};
BOOST_DESCRIBE_STRUCT(ControllerPublishRequest, (),
                      (volume_id, node_id, volume_capability, readonly, secrets, volume_context))

struct ControllerPublishResponse {
  Strings publish_context;
};
BOOST_DESCRIBE_STRUCT(ControllerPublishResponse, (), (publish_context))

struct ControllerUnpublishRequest {
  std::string volume_id;
  std::string node_id;
  Strings secrets;
};
BOOST_DESCRIBE_STRUCT(ControllerUnpublishRequest, (), (volume_id, node_id, secrets))

struct ValidateRequest {
  std::string volume_id;
  Strings volume_context;
  std::vector<Access> volume_capabilities;
  Strings parameters;
  Strings secrets;
};
BOOST_DESCRIBE_STRUCT(ValidateRequest, (), (volume_id, volume_context, volume_capabilities, parameters, secrets))

struct ValidateResponse {
  std::optional<Empty> confirmed;
  std::string message;
};
BOOST_DESCRIBE_STRUCT(ValidateResponse, (), (confirmed, message))

/// The request of ListVolumes (without secrets) and ListSnapshots.
struct ListRequest {
  std::int32_t max_entries = 0;
  std::string starting_token;
  Strings secrets;
};
BOOST_DESCRIBE_STRUCT(ListRequest, (), (max_entries, starting_token, secrets))

struct VolumeCondition {
  bool abnormal = false;
  std::string message;
};
BOOST_DESCRIBE_STRUCT(VolumeCondition, (), (abnormal, message))

struct VolumeStatus {
  std::vector<std::string> published_node_ids;
  VolumeCondition volume_condition;
};
BOOST_DESCRIBE_STRUCT(VolumeStatus, (), (published_node_ids, volume_condition))

struct ListedVolume {
  Volume volume;
  VolumeStatus status;
};
BOOST_DESCRIBE_STRUCT(ListedVolume, (), (volume, status))

struct ListVolumesResponse {
  std::vector<ListedVolume> entries;
  std::string next_token;
};
BOOST_DESCRIBE_STRUCT(ListVolumesResponse, (), (entries, next_token))

struct CreateSnapshotRequest {
  std::string source_volume_id;
  std::string name;
  Strings secrets;
  Strings parameters;
};
BOOST_DESCRIBE_STRUCT(CreateSnapshotRequest, (), (source_volume_id, name, secrets, parameters))

struct VolumeSnapshot {
  std::int64_t size_bytes = 0;
  std::string snapshot_id;
  std::string source_volume_id;
  Timestamp creation_time;
  bool ready_to_use = false;
};
BOOST_DESCRIBE_STRUCT(VolumeSnapshot, (), (size_bytes, snapshot_id, source_volume_id, creation_time, ready_to_use))

struct SnapshotResponse {
  VolumeSnapshot snapshot;
};
BOOST_DESCRIBE_STRUCT(SnapshotResponse, (), (snapshot))

struct ListSnapshotsResponse {
  std::vector<SnapshotResponse> entries;
  std::string next_token;
};
BOOST_DESCRIBE_STRUCT(ListSnapshotsResponse, (), (entries, next_token))

struct ControllerExpandRequest {
  std::string volume_id;
  CapacityRange capacity_range;
  Strings secrets;
  std::optional<Access> volume_capability;
};
BOOST_DESCRIBE_STRUCT(ControllerExpandRequest, (), (volume_id, capacity_range, secrets, volume_capability))

struct ControllerExpandResponse {
  std::int64_t capacity_bytes = 0;
  bool node_expansion_required = false;
};
BOOST_DESCRIBE_STRUCT(ControllerExpandResponse, (), (capacity_bytes, node_expansion_required))

struct NodeStageRequest {
  std::string volume_id;
  Strings publish_context;
  std::string staging_target_path;
  Access volume_capability;
  Strings secrets;
  Strings volume_context;
};
BOOST_DESCRIBE_STRUCT(NodeStageRequest, (),
                      (volume_id, publish_context, staging_target_path, volume_capability, secrets, volume_context))

struct NodePublishRequest {
  std::string volume_id;
  Strings publish_context;
  std::string staging_target_path;
  std::string target_path;
  Access volume_capability;
  bool readonly = false;
  Strings secrets;
  Strings volume_context;
};
BOOST_DESCRIBE_STRUCT(NodePublishRequest, (),
                      (volume_id, publish_context, staging_target_path, target_path, volume_capability, readonly,
                       secrets, volume_context))

/// The request of NodeUnpublishVolume and NodeUnstageVolume.
struct NodeUnmountRequest {
  std::string volume_id;
  std::string path;
};
BOOST_DESCRIBE_STRUCT(NodeUnmountRequest, (), (volume_id, path))

struct NodeExpandRequest {
  std::string volume_id;
  std::string volume_path;
  CapacityRange capacity_range;
  std::string staging_target_path;
  std::optional<Access> volume_capability;
  Strings secrets;
};
BOOST_DESCRIBE_STRUCT(NodeExpandRequest, (),
                      (volume_id, volume_path, capacity_range, staging_target_path, volume_capability, secrets))

}  // namespace core::wire::csi
