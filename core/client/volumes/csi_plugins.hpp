// The CSI plugins that run on this node, as their tasks (task/steps/csi_plugin.hpp) have found them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include "core/model/node.hpp"
#include "core/world/host.hpp"

namespace core::client {

struct RunningPlugin {
  model::CsiInfo info;  // a monolith has both `controller_info` and `node_info`
  std::string socket;
  std::string mount_root;          // csi_mount_root(), as the plugin sees it
  std::uint64_t create_index = 0;  // of its allocation
};

class CsiPlugins {
 public:
  enum class Service { controller, node };

  void put(const world::TaskKey& task, RunningPlugin plugin);
  void remove(const world::TaskKey& task) { has_news_ |= plugins_.erase(task) > 0; }
  /// Of several instances, as during an update, a healthy one and then the newest. Null: there is none.
  const RunningPlugin* find(const std::string& plugin_id, Service service) const;
  void describe(model::Node& node) const;

  bool has_news() const { return has_news_; }
  bool take_news() { return std::exchange(has_news_, false); }

 private:
  std::map<world::TaskKey, RunningPlugin> plugins_;
  bool has_news_ = false;
};

}  // namespace core::client
