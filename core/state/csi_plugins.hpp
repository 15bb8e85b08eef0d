// Derives CSI plugins from nodes and jobs. Plugins are not stored, so they cannot become stale and need no garbage
// collection.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include "core/state/state.hpp"

namespace core::state {

struct CsiPlugin {
  /// The plugin's instances of one type: either controllers or node plugins.
  struct Instances {
    std::map<std::string, Ref<model::CsiInfo>> by_node;  // excludes nodes that are down
    std::int64_t healthy = 0;
    std::int64_t expected = 0;  // the number of instances that the plugin's jobs should run
  };

  std::string id;
  std::string provider;
  std::string version;
  bool controller_required = false;
  Instances controllers;
  Instances nodes;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  std::int64_t create_time = 0;  // Unix nanoseconds
  std::int64_t modify_time = 0;

  /// The node whose controller receives calls, and its capabilities. Empty if no controller is healthy.
  std::string controller_node;
  model::CsiControllerInfo controller;

  /// Whether the plugin's volumes can be attached now.
  bool is_schedulable() const { return nodes.healthy > 0 && (!controller_required || controllers.healthy > 0); }
};

/// Returns all plugins, keyed by ID. Scans all nodes and jobs.
std::map<std::string, CsiPlugin> csi_plugins(const State& state);
std::optional<CsiPlugin> csi_plugin(const State& state, const std::string& id);

}  // namespace core::state
