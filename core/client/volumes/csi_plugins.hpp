// The CSI plugins running on this node, as registered by their tasks (task/steps/csi_plugin.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include "core/model/node.hpp"
#include "core/world/host.hpp"

namespace core::client {

struct RunningPlugin {
  model::CsiInfo info;  // a `monolith` plugin has both `controller_info` and `node_info`
  std::string socket;
  std::string mount_root;          // csi_mount_root(), as the plugin sees it
  std::uint64_t create_index = 0;  // the allocation's create index
};

class CsiPlugins {
 public:
  enum class Service { controller, node };

  void put(const world::TaskKey& task, RunningPlugin plugin);
  void remove(const world::TaskKey& task) { has_news_ |= plugins_.erase(task) > 0; }
  /// Returns null if the plugin is not running. Among several instances, as during an update, prefers healthy ones,
  /// then the newest.
  const RunningPlugin* find(const std::string& plugin_id, Service service) const;
  void describe(model::Node& node) const;

  bool has_news() const { return has_news_; }
  bool take_news() { return std::exchange(has_news_, false); }

 private:
  std::map<world::TaskKey, RunningPlugin> plugins_;
  bool has_news_ = false;
};

}  // namespace core::client
