#include "core/model/volume_use.hpp"

#include <algorithm>

namespace core::model {
namespace {

constexpr std::string_view many_writers = "multi-node-multi-writer";

bool writes_alone(const VolumeRequest& request) {
  return !request.read_only && request.access_mode == "single-node-single-writer";
}

}  // namespace

std::string volume_source(const VolumeRequest& request, std::string_view alloc_name) {
  const std::size_t bracket = alloc_name.rfind('[');
  if (!request.per_alloc || bracket == std::string_view::npos) return request.source;
  return request.source + std::string(alloc_name.substr(bracket));
}

VolumeUses volume_uses(const TaskGroup& group, std::string_view alloc_name, std::string_view type) {
  VolumeUses out;
  for (const auto& [alias, request] : group.volumes) {
    if (request.type != type) continue;
    const VolumeRequest*& use = out[volume_source(request, alloc_name)];
    if (use == nullptr || use->read_only || writes_alone(request)) use = &request;
  }
  return out;
}

VolumeUses volume_uses(const Allocation& alloc, std::string_view type, const Job* job) {
  if (alloc.job != nullptr) job = alloc.job.get();
  const TaskGroup* const group = job != nullptr ? job->find_group(alloc.task_group) : nullptr;
  return group != nullptr ? volume_uses(*group, alloc.name, type) : VolumeUses{};
}

bool writers_conflict(const Node& node, const VolumeUses& one, const VolumeUses& other) {
  for (const auto& [name, request] : one) {
    const auto rival = other.find(name);
    if (rival == other.end() || request->read_only || rival->second->read_only) continue;
    const auto volume = node.host_volumes.find(name);
    if (volume == node.host_volumes.end() || volume->second.id.empty()) continue;
    if (writes_alone(*request) || writes_alone(*rival->second)) return true;
  }
  return false;
}

std::string overlap_refusal(const TaskGroup& group) {
  if (group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate))
    return "the ephemeral disk is passed on to the replacement";
  for (const auto& [alias, request] : group.volumes) {
    if (request.sticky) return "volume \"" + alias + "\" is sticky";
    if (request.type == "csi" && request.access_mode.starts_with("single-node-"))
      return "volume \"" + alias + "\" allows only one claim";
    if (!request.read_only && !request.access_mode.ends_with("-multi-writer"))
      return "volume \"" + alias + "\" is writable and has no multi-writer access_mode";
  }
  return {};
}

CsiClaim claim_for(const VolumeRequest& request) {
  CsiClaim out;
  out.mode = {request.attachment_mode, request.access_mode};
  out.read_only = request.read_only;
  return out;
}

bool claims_conflict(const CsiVolume& volume, const CsiClaim& one, const CsiClaim& other) {
  if (one.mode.attachment_mode != other.mode.attachment_mode) return true;
  if (one.mode.access_mode.starts_with("single-node-") || other.mode.access_mode.starts_with("single-node-"))
    return true;
  if (one.read_only || other.read_only) return false;
  return one.mode.access_mode != many_writers || other.mode.access_mode != many_writers ||
         std::ranges::count(volume.requested_capabilities, many_writers, &VolumeCapability::access_mode) == 0;
}

bool is_writable(const CsiVolume& volume) {
  return std::ranges::any_of(volume.requested_capabilities,
                             [](const VolumeCapability& one) { return one.access_mode.ends_with("-writer"); });
}

std::string claim_refusal(const CsiVolume& volume, const CsiClaim& claim) {
  if (!claim.read_only && !is_writable(volume)) return "volume is read-only";
  for (const auto& [alloc_id, other] : volume.claims)
    if (claims_conflict(volume, claim, other))
      return "volume max claims reached: it is claimed by allocation " + alloc_id;
  return {};
}

bool runs_csi_plugin(const Job& job) {
  return std::ranges::any_of(job.task_groups, [](const TaskGroup& group) {
    return std::ranges::any_of(group.tasks, [](const Task& task) { return task.csi_plugin_config.has_value(); });
  });
}

}  // namespace core::model
