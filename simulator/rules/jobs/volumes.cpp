#include "simulator/rules/jobs/volumes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

using core::state::pair_key;

std::string source_for(const model::VolumeRequest& request, std::int64_t index) {
  return request.per_alloc ? fmt::format("{}[{}]", request.source, index) : request.source;
}

bool has_capability(const std::vector<model::VolumeCapability>& capabilities, const model::VolumeRequest& request) {
  return std::ranges::any_of(capabilities, [&](const model::VolumeCapability& one) {
    return one.access_mode == request.access_mode && one.attachment_mode == request.attachment_mode;
  });
}

bool is_csi_volume_free(const State& state, const model::Job& job, const model::TaskGroup& group,
                        const model::VolumeRequest& request, const model::Node& node) {
  std::int64_t attached = std::ssize(group.volumes);
  for (const Alloc& other : Outlook{state}.of_node(node.id)) attached += std::ssize(spec_of(*other).volumes);
  for (std::int64_t index = 0; index < (request.per_alloc ? group.count.value_or(1) : 1); ++index) {
    const auto volume = state.row<core::state::CsiVolumes>(pair_key(job.namespace_, source_for(request, index)));
    if (volume == nullptr || !volume->topologies.empty() || !has_capability(volume->requested_capabilities, request) ||
        !has_healthy_plugin(node.csi_node_plugins, *volume) ||
        !has_healthy_plugin(node.csi_controller_plugins, *volume))
      return false;
    const auto& limits = node.csi_node_plugins.at(volume->plugin_id).node_info;
    const auto is_own = [&](const auto& claim) {
      const Alloc holder = state.alloc(claim.first);
      return holder != nullptr && holder->job_id == job.id;
    };
    if (!limits || attached > limits->max_volumes || !std::ranges::all_of(volume->claims, is_own)) return false;
  }
  return true;
}

// The caller does not know which instance is to be placed. STICKY judges those of larger groups one by one.
bool suits_every_instance(const State& state, const model::Job& job, const model::TaskGroup& group,
                          const model::DynamicHostVolume& volume) {
  const auto claimed = sticky_volumes(state, job, group.name, volume.name);
  if (claimed.empty()) return true;
  const auto is_first = [](const Alloc& alloc) { return alloc->index() == 0; };
  return claimed.size() == 1 && claimed[0]->id == volume.id && group.count == 1 &&
         volume.last_claimed_by == model::alloc_name(job.id, group.name, 0) &&
         std::ranges::all_of(group_in(state, job, group.name).allocs, is_first);
}

bool is_host_volume_free(const State& state, const model::Job& job, const model::TaskGroup& group,
                         const model::VolumeRequest& request, const model::Node& node) {
  const auto volume = request.per_alloc ? nullptr : state.host_volume_on(node.id, request.source);
  if (volume == nullptr || volume->namespace_ != job.namespace_ || volume->state != model::HostVolumeState::ready ||
      !has_capability(volume->requested_capabilities, request))
    return false;
  if (request.sticky && !suits_every_instance(state, job, group, *volume)) return false;
  return std::ranges::all_of(Outlook{state}.of_node(node.id), [&](const Alloc& other) {
    return spec_of(*other).volumes.empty() && other->job_id != job.id;
  });
}

}  // namespace

std::map<std::string, Ref<model::CsiVolume>> csi_volumes_of(const State& state, const model::Allocation& alloc) {
  std::map<std::string, Ref<model::CsiVolume>> out;
  for (const auto& [alias, request] : spec_of(alloc).volumes) {
    if (request.type != "csi") continue;
    const std::string id = source_for(request, alloc.index());
    out[id] = state.row<core::state::CsiVolumes>(pair_key(alloc.namespace_, id));
  }
  return out;
}

bool has_healthy_plugin(const std::map<std::string, model::CsiInfo>& plugins, const model::CsiVolume& volume) {
  const auto plugin = plugins.find(volume.plugin_id);
  return plugin != plugins.end() && plugin->second.healthy;
}

namespace {

bool is_plugin_of(const State& state, const model::Allocation& plugin, const model::Allocation& user) {
  const auto is_plugin = [](const model::Task& task) { return task.csi_plugin_config.has_value(); };
  return user.id != plugin.id && std::ranges::any_of(spec_of(plugin).tasks, is_plugin) &&
         !csi_volumes_of(state, user).empty();
}

}  // namespace

bool is_plugin_held_by_poststop(const State& state, const model::Allocation& alloc) {
  bool is_held = false;
  state.allocs_of_node(alloc.node_id, [&](const Alloc& other) {
    is_held = !alloc.client_terminal() && awaits_poststop(state, *other) && is_plugin_of(state, alloc, *other);
    return !is_held;
  });
  return is_held;
}

bool is_plugin_in_use(const State& state, const model::Allocation& alloc) {
  const auto is_user = [&](const Alloc& other) { return is_plugin_of(state, alloc, *other); };
  return std::ranges::any_of(Outlook{state}.of_node(alloc.node_id), is_user) ||
         is_plugin_held_by_poststop(state, alloc);
}

std::vector<Ref<model::DynamicHostVolume>> sticky_volumes(const State& state, const model::Job& job,
                                                          const std::string& group, const std::string& name) {
  std::vector<Ref<model::DynamicHostVolume>> out;
  const std::string prefix = pair_key(core::state::job_key(job.namespace_, job.id), pair_key(group, ""));
  state.rows<core::state::HostVolumeClaims>(prefix, [&](const Ref<model::HostVolumeClaim>& claim) {
    const auto volume = state.row<core::state::HostVolumes>(pair_key(job.namespace_, claim->volume_id));
    if (!claim->released && volume != nullptr && volume->name == name) out.push_back(volume);
    return true;
  });
  return out;
}

bool has_sticky_volume(const model::TaskGroup& group) {
  return std::ranges::any_of(group.volumes, [](const auto& entry) { return entry.second.sticky; });
}

bool has_fixed_indexes(const model::Job& job, const model::TaskGroup& group) {
  return is_batch(job) || has_sticky_volume(group) ||
         std::ranges::any_of(group.volumes, [](const auto& entry) { return entry.second.per_alloc; });
}

model::TaskGroup without_free_volumes(const State& state, const model::Job& job, model::TaskGroup group,
                                      const model::Node& node) {
  auto left = group.volumes;
  std::erase_if(left, [&](const auto& entry) {
    const model::VolumeRequest& request = entry.second;
    return request.type == "csi" ? is_csi_volume_free(state, job, group, request, node)
                                 : is_host_volume_free(state, job, group, request, node);
  });
  group.volumes = std::move(left);
  return group;
}

bool has_one_writer(const model::TaskGroup& group) {
  return (group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate)) ||
         std::ranges::any_of(group.volumes, [](const auto& entry) {
           const model::VolumeRequest& volume = entry.second;
           return volume.sticky || (!volume.read_only && !volume.access_mode.contains("multi-writer"));
         });
}

}  // namespace simulator::promises
