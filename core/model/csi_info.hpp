// Defines the information that a node reports about its CSI plugins.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include "core/model/resources.hpp"

namespace core::model {

/// A location from which storage is accessible, such as {"zone": "a"}.
struct CsiTopology {
  std::map<std::string, std::string> segments;
};
BOOST_DESCRIBE_STRUCT(CsiTopology, (), (segments))

struct CsiNodeInfo {
  std::string id;  // the storage provider's name for the node
  std::int64_t max_volumes = 0;
  std::optional<CsiTopology> accessible_topology;
  bool requires_node_stage_volume = false;
  bool supports_stats = false;
  bool supports_expand = false;
  bool supports_condition = false;
};
BOOST_DESCRIBE_STRUCT(CsiNodeInfo, (),
                      (id, max_volumes, accessible_topology, requires_node_stage_volume, supports_stats,
                       supports_expand, supports_condition))

struct CsiControllerInfo {
  bool supports_create_delete = false;
  bool supports_attach_detach = false;
  bool supports_list_volumes = false;
  bool supports_get_capacity = false;
  bool supports_create_delete_snapshot = false;
  bool supports_list_snapshots = false;
  bool supports_clone = false;
  bool supports_read_only_attach = false;
  bool supports_expand = false;
  bool supports_list_volumes_attached_nodes = false;
  bool supports_condition = false;
  bool supports_get = false;
};
BOOST_DESCRIBE_STRUCT(CsiControllerInfo, (),
                      (supports_create_delete, supports_attach_detach, supports_list_volumes, supports_get_capacity,
                       supports_create_delete_snapshot, supports_list_snapshots, supports_clone,
                       supports_read_only_attach, supports_expand, supports_list_volumes_attached_nodes,
                       supports_condition, supports_get))

/// One running instance of a plugin, as a controller or as a node plugin.
struct CsiInfo {
  std::string plugin_id;
  std::string alloc_id;
  bool healthy = false;
  std::string health_description;
  WallTime update_time;
  std::string provider;
  std::string provider_version;
  bool requires_controller_plugin = false;
  bool requires_topologies = false;
  std::optional<CsiControllerInfo> controller_info;
  std::optional<CsiNodeInfo> node_info;
};
BOOST_DESCRIBE_STRUCT(CsiInfo, (),
                      (plugin_id, alloc_id, healthy, health_description, update_time, provider, provider_version,
                       requires_controller_plugin, requires_topologies, controller_info, node_info))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::CsiInfo> {
  static constexpr std::array rules{JsonRule{.field = "controller_info", .omit_empty = true},
                                    JsonRule{.field = "node_info", .omit_empty = true}};
};
extern template const Type& type_of<model::CsiInfo>();
}  // namespace core::describe
