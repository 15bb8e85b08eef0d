#include "core/state/csi_plugins.hpp"

#include <algorithm>

#include "core/state/shortlists.hpp"

namespace core::state {
namespace {

void note_change(CsiPlugin& plugin, std::uint64_t index, std::int64_t time) {
  plugin.create_index = plugin.create_index == 0 ? index : std::min(plugin.create_index, index);
  plugin.create_time = plugin.create_time == 0 ? time : std::min(plugin.create_time, time);
  plugin.modify_index = std::max(plugin.modify_index, index);
  plugin.modify_time = std::max(plugin.modify_time, time);
}

void add_instance(CsiPlugin& plugin, const Ref<model::Node>& node, const model::CsiInfo& info) {
  plugin.provider = info.provider;
  plugin.version = info.provider_version;
  note_change(plugin, node->modify_index, info.update_time.is_set() ? info.update_time.unix_ns : 0);
  // The plugin still requires a controller even if the controller's node is down.
  if (info.controller_info) plugin.controller_required = info.requires_controller_plugin;
  if (node->status == model::NodeStatus::down) return;

  CsiPlugin::Instances& instances = info.controller_info ? plugin.controllers : plugin.nodes;
  instances.by_node.emplace(node->id, Ref<model::CsiInfo>(node, &info));
  if (!info.healthy || node->status == model::NodeStatus::disconnected) return;
  ++instances.healthy;
  if (!info.controller_info || !plugin.controller_node.empty()) return;
  plugin.controller_node = node->id;
  plugin.controller = *info.controller_info;
}

std::int64_t expected_of(const State& state, const model::Job& job, const model::TaskGroup& group) {
  if (!job.is_system()) return group.count.value_or(1);
  const auto summary = state.job_summary(job.namespace_, job.id);
  if (summary == nullptr || !summary->summary.contains(group.name)) return 0;
  const model::TaskGroupSummary& counts = summary->summary.at(group.name);
  return std::int64_t{counts.queued} + counts.starting + counts.running;
}

void add_plugin_job(std::map<std::string, CsiPlugin>& plugins, const State& state, const model::Job& job) {
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks) {
      if (!task.csi_plugin_config) continue;
      CsiPlugin& plugin = plugins[task.csi_plugin_config->id];
      note_change(plugin, job.create_index, job.submit_time);
      const std::int64_t count = expected_of(state, job, group);
      if (task.csi_plugin_config->type != "controller") plugin.nodes.expected += count;
      if (task.csi_plugin_config->type == "node") continue;
      plugin.controllers.expected += count;
      plugin.controller_required = true;  // assumed until a controller reports otherwise
    }
}

}  // namespace

std::map<std::string, CsiPlugin> csi_plugins(const State& state) {
  std::map<std::string, CsiPlugin> out;
  for_each_listed(state.shortlists().csi_plugin_jobs(), [&](const Ref<model::Job>& job) {
    if (!job->stop) add_plugin_job(out, state, *job);
  });
  for_each_listed(state.shortlists().csi_plugin_nodes(), [&](const Ref<model::Node>& node) {
    for (const auto& [id, info] : node->csi_controller_plugins) add_instance(out[id], node, info);
    for (const auto& [id, info] : node->csi_node_plugins) add_instance(out[id], node, info);
  });
  for (auto& [id, plugin] : out) plugin.id = id;
  return out;
}

std::optional<CsiPlugin> csi_plugin(const State& state, const std::string& id) {
  auto found = csi_plugins(state).extract(id);
  if (found.empty()) return std::nullopt;
  return std::move(found.mapped());
}

}  // namespace core::state
