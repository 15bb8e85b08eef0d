#include "core/scheduler/volumes.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <set>

#include "core/model/volume_capability.hpp"
#include "core/scheduler/metric_keys.hpp"

namespace core::scheduler {
namespace {

bool offers(const model::DynamicHostVolume& volume, const model::VolumeRequest& request) {
  return model::has_capability(volume, model::capability_for(request));
}

bool is_in_reach(const model::CsiVolume& volume, const model::CsiNodeInfo& node) {
  return volume.topologies.empty() || std::ranges::any_of(volume.topologies, [&](const model::CsiTopology& one) {
           return node.accessible_topology && std::ranges::includes(node.accessible_topology->segments, one.segments);
         });
}

}  // namespace

void VolumePlan::begin(const model::TaskGroup& group, std::string_view alloc_name, const Stopped&) {
  sticky_.begin(group, alloc_name);
  if (group.volumes.empty()) return;
  wanted_ = {job_namespace_, model::volume_uses(group, alloc_name, "host"),
             model::volume_uses(group, alloc_name, "csi")};
}

void VolumePlan::place(const std::string& node_id, const model::TaskGroup& group, std::string_view alloc_name) {
  if (group.volumes.empty()) return;
  sticky_.place(node_id, group, alloc_name);
  placed_[node_id].push_back(
      {job_namespace_, model::volume_uses(group, alloc_name, "host"), model::volume_uses(group, alloc_name, "csi")});
}

// Other jobs' allocations count even if the plan would evict them, because volumes never cause preemption.
std::vector<VolumePlan::User> VolumePlan::users_on(const std::string& node_id, const Stopped& stopped) const {
  std::vector<User> out;
  if (const auto placed = placed_.find(node_id); placed != placed_.end()) out = placed->second;
  snapshot_->live_allocs_of_node(node_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->terminal() || (is_own(*alloc) && stopped.contains(alloc->id))) return true;
    out.push_back({alloc->namespace_, model::volume_uses(*alloc, "host"), model::volume_uses(*alloc, "csi")});
    return true;
  });
  return out;
}

std::string VolumePlan::refuses(const model::Node& node, const Stopped& stopped) {
  for (const auto& [name, request] : wanted_.host)
    if (!has_host_volume(node, name, *request)) return metric_key::missing_host_volumes;
  std::vector<User> users = users_on(node.id, stopped);
  for (const User& user : users)
    if (model::writers_conflict(node, wanted_.host, user.host)) return metric_key::missing_host_volumes;

  users.push_back(wanted_);
  for (const auto& [id, request] : wanted_.csi) {
    const auto volume = snapshot_->row<state::CsiVolumes>(state::pair_key(job_namespace_, id));
    if (volume == nullptr) return metric_key::missing_csi_volume.with(id);
    if (std::string why = refuses_attachment(node, *volume, users); !why.empty()) return why;
    if (std::string why = refuses_claim(*volume, *request); !why.empty()) return why;
  }
  return {};
}

bool VolumePlan::has_host_volume(const model::Node& node, const std::string& name,
                                 const model::VolumeRequest& request) const {
  const auto offered = node.host_volumes.find(name);
  if (offered == node.host_volumes.end()) return false;
  if (offered->second.id.empty()) return !request.sticky && (request.read_only || !offered->second.read_only);
  const auto volume = snapshot_->row<state::HostVolumes>(state::pair_key(job_namespace_, offered->second.id));
  if (volume == nullptr || volume->state != model::HostVolumeState::ready || !offers(*volume, request)) return false;
  return sticky_.allows(*volume);
}

std::string VolumePlan::refuses_attachment(const model::Node& node, const model::CsiVolume& volume,
                                           const std::vector<User>& users) const {
  const auto its_plugin = [&](std::string_view trouble) {
    return metric_key::csi_plugin.with(fmt::format("{} {} client {}", volume.plugin_id, trouble, node.id));
  };
  const auto plugin = node.csi_node_plugins.find(volume.plugin_id);
  if (plugin == node.csi_node_plugins.end() || !plugin->second.node_info) return its_plugin("is missing from");
  if (!plugin->second.healthy) return its_plugin("is unhealthy on");

  std::set<std::string> attached;
  for (const User& user : users)
    for (const auto& [id, request] : user.csi) {
      std::string key = state::pair_key(user.namespace_, id);
      const auto other = snapshot_->row<state::CsiVolumes>(key);
      if (other != nullptr && other->plugin_id == volume.plugin_id) attached.insert(std::move(key));
    }
  if (std::ssize(attached) > plugin->second.node_info->max_volumes)
    return its_plugin("has the maximum number of volumes on");
  return is_in_reach(volume, *plugin->second.node_info) ? "" : "did not meet topology requirement";
}

// The job's own claims do not conflict: a replacement is placed immediately and waits on its node for the claim.
std::string VolumePlan::refuses_claim(const model::CsiVolume& volume, const model::VolumeRequest& request) {
  if (!plugins_) plugins_ = state::csi_plugins(*snapshot_);
  const bool is_schedulable = (*plugins_)[volume.plugin_id].is_schedulable();
  const model::CsiClaim wanted = model::claim_for(request);
  const bool is_taken = std::ranges::any_of(volume.claims, [&](const auto& entry) {
    const auto holder = snapshot_->alloc(entry.first);
    return (holder == nullptr || !is_own(*holder)) && model::claims_conflict(volume, wanted, entry.second);
  });
  if (request.read_only && (!is_schedulable || is_taken))
    return metric_key::csi_volume.with(volume.id + " is unschedulable or has exhausted its available reader claims");
  if (!request.read_only && (!is_schedulable || !model::is_writable(volume)))
    return metric_key::csi_volume.with(volume.id + " is unschedulable or is read-only");
  return is_taken ? metric_key::csi_volume.with(volume.id + " has exhausted its available writer claims") : "";
}

bool VolumePlan::has_plugins(const model::TaskGroup& group, const model::Node& node) const {
  return std::ranges::all_of(model::volume_uses(group, "", "csi"), [&](const auto& use) {
    const auto volume = snapshot_->row<state::CsiVolumes>(state::pair_key(job_namespace_, use.first));
    return volume == nullptr || node.csi_node_plugins.contains(volume->plugin_id);
  });
}

}  // namespace core::scheduler
