#include "core/client/volumes/csi_plugins.hpp"

#include <utility>

namespace core::client {

void CsiPlugins::put(const world::TaskKey& task, RunningPlugin plugin) {
  plugins_.insert_or_assign(task, std::move(plugin));
  has_news_ = true;
}

const RunningPlugin* CsiPlugins::find(const std::string& plugin_id, Service service) const {
  const auto rank = [](const RunningPlugin& plugin) { return std::pair(plugin.info.healthy, plugin.create_index); };
  const RunningPlugin* best = nullptr;
  for (const auto& [task, plugin] : plugins_) {
    const bool serves =
        service == Service::node ? plugin.info.node_info.has_value() : plugin.info.controller_info.has_value();
    if (serves && plugin.info.plugin_id == plugin_id && (best == nullptr || rank(plugin) > rank(*best))) best = &plugin;
  }
  return best;
}

void CsiPlugins::describe(model::Node& node) const {
  node.csi_controller_plugins.clear();
  node.csi_node_plugins.clear();
  for (const auto& [task, plugin] : plugins_) {
    const std::string& id = plugin.info.plugin_id;
    if (find(id, Service::controller) == &plugin) (node.csi_controller_plugins[id] = plugin.info).node_info.reset();
    if (find(id, Service::node) == &plugin) (node.csi_node_plugins[id] = plugin.info).controller_info.reset();
  }
}

}  // namespace core::client
