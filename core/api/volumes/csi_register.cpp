// Routes that create, register, update and expand CSI volumes. The volumes in a request are stored one at a time.
#include <fmt/format.h>
#include <algorithm>
#include <utility>
#include "core/api/volumes/routes.hpp"
#include "core/api/volumes/shapes.hpp"
#include "core/api/volumes/steps.hpp"
#include "core/describe/compare.hpp"

namespace core::api::volumes {
namespace {

namespace csi = wire::csi;
using model::CsiVolume;

/// The volumes of one request. `at` is the index of the volume being processed.
struct Batch {
  bool creates = false;
  std::vector<CsiVolume> volumes;
  std::size_t at = 0;
};
using SharedBatch = std::shared_ptr<Batch>;

Outcome next_volume(Call& call, const SharedBatch& batch);

std::string why_invalid(const state::State& state, const CsiVolume& volume) {
  std::vector<std::string> errors;
  if (volume.id.empty()) errors.emplace_back("missing volume id");
  if (volume.id.contains('\0')) errors.emplace_back("volume id contains a NUL byte");
  if (volume.plugin_id.empty()) errors.emplace_back("missing plugin id");
  if (!volume.snapshot_id.empty() && !volume.clone_id.empty())
    errors.emplace_back("only one of snapshot_id and clone_id is allowed");
  if (volume.requested_capabilities.empty()) errors.emplace_back("must include at least one capability block");
  for (const model::VolumeCapability& one : volume.requested_capabilities)
    if (std::string why = csi::refusal_of(one); !why.empty()) errors.push_back(std::move(why));
  if (volume.requested_capacity_min < 0 ||
      (volume.requested_capacity_max != 0 && volume.requested_capacity_max < volume.requested_capacity_min))
    errors.emplace_back("capacity_min must be between 0 and capacity_max");
  if (const auto& wanted = volume.requested_topologies) {
    const auto is_empty = [](const model::CsiTopology& one) { return one.segments.empty(); };
    if (std::ranges::any_of(wanted->required, is_empty))
      errors.emplace_back("required topology is missing segments field");
    if (std::ranges::any_of(wanted->preferred, is_empty))
      errors.emplace_back("preferred topology is missing segments field");
  }
  if (!errors.empty()) return fmt::format("validation: {}", fmt::join(errors, ", "));
  if (state.find_namespace(volume.namespace_) != nullptr) return {};
  return fmt::format("volume {} is in nonexistent namespace {}", volume.id, volume.namespace_);
}

/// Returns the stored volume with the update applied to its mutable fields.
std::expected<CsiVolume, std::string> updated(CsiVolume volume, const CsiVolume& update) {
  static constexpr std::pair<const char*, std::string CsiVolume::*> fixed[] = {
      {"name", &CsiVolume::name},
      {"external ID", &CsiVolume::external_id},
      {"plugin ID", &CsiVolume::plugin_id},
      {"clone ID", &CsiVolume::clone_id},
      {"snapshot ID", &CsiVolume::snapshot_id}};
  for (const auto& [name, field] : fixed)
    if (!(update.*field).empty() && update.*field != volume.*field)
      return std::unexpected(fmt::format("volume {} cannot be updated", name));
  if (!update.parameters.empty() && update.parameters != volume.parameters)
    return std::unexpected("volume parameters cannot be updated");
  if (!volume.topologies.empty() && !describe::equal(volume.requested_topologies, update.requested_topologies))
    return std::unexpected("volume topology request update was not compatible with existing topology");
  for (const auto& claim : volume.claims) {
    if (std::ranges::none_of(update.requested_capabilities,
                             [&](const auto& one) { return describe::equal(one, claim.second.mode); }))
      return std::unexpected("volume requested capabilities update was not compatible with existing capability in use");
    if (!describe::equal(volume.mount_options, update.mount_options))
      return std::unexpected("can not update mount options while volume is in use");
  }
  if (update.requested_capacity_max > 0 && update.requested_capacity_max < volume.capacity)
    return std::unexpected(fmt::format("max requested capacity ({} bytes) less than current ({} bytes)",
                                       update.requested_capacity_max, volume.capacity));

  volume.requested_capabilities = update.requested_capabilities;
  volume.mount_options = update.mount_options;
  volume.secrets = update.secrets;
  if (!update.context.empty()) volume.context = update.context;
  if (update.requested_capacity_min > 0 || update.requested_capacity_max > 0) {
    volume.requested_capacity_min = update.requested_capacity_min;
    volume.requested_capacity_max = update.requested_capacity_max;
  }
  return volume;
}

std::vector<csi::Access> accesses_of(const CsiVolume& volume) {
  std::vector<csi::Access> out;
  out.reserve(volume.requested_capabilities.size());
  for (const model::VolumeCapability& one : volume.requested_capabilities)
    out.push_back(csi::access_of(one, volume.mount_options));
  return out;
}

Outcome store_volume(Call& call, const SharedBatch& batch) {
  return commit_then(state::PutCsiVolume{batch->volumes[batch->at], call.now.wall},
                     [batch, at = batch->at](Call& later, const Result& applied) -> Outcome {
                       if (!applied) return failure(500, applied.error());
                       batch->at = at + 1;
                       return next_volume(later, batch);
                     });
}

Outcome create_volume(Call& call, const SharedBatch& batch) {
  const CsiVolume& volume = batch->volumes[batch->at];
  const auto plugin = controller_with(call, volume.plugin_id, &model::CsiControllerInfo::supports_create_delete,
                                      "plugin does not support creating volumes");
  if (!plugin) return plugin.error();
  if (volume.name.empty()) return failure(500, "validation: missing volume name");
  const csi::CreateVolumeRequest request{
      .name = volume.name,
      .capacity_range = {volume.requested_capacity_min, volume.requested_capacity_max},
      .volume_capabilities = accesses_of(volume),
      .parameters = volume.parameters,
      .secrets = volume.secrets,
      .volume_content_source = {{volume.snapshot_id}, {volume.clone_id}},
      .accessibility_requirements = volume.requested_topologies.value_or(model::CsiTopologyRequest{})};
  return ask_controller<csi::CreateVolumeResponse>(
      call, *plugin, "CreateVolume", request,
      [batch](Call& later, const csi::CreateVolumeResponse& response) -> Outcome {
        if (response.volume.volume_id.empty())
          return failure(500, "controller plugin: CreateVolume returned no volume ID");
        CsiVolume& made = batch->volumes[batch->at];
        made.external_id = response.volume.volume_id;
        made.capacity = response.volume.capacity_bytes;
        made.context = response.volume.volume_context;
        made.topologies = response.volume.accessible_topology;
        return store_volume(later, batch);
      });
}

// Validates the volume with its controller plugin, if required, and stores it. As in Nomad, any response without an
// error accepts the volume, because many plugins do not confirm the capabilities.
Outcome validate_volume(Call& call, const SharedBatch& batch) {
  const CsiVolume& volume = batch->volumes[batch->at];
  const auto plugin = state::csi_plugin(call.state(), volume.plugin_id);
  if (!plugin) return failure(500, fmt::format("no CSI plugin named: {} could be found", volume.plugin_id));
  if (!plugin->controller_required || batch->creates) return store_volume(call, batch);
  if (plugin->controller_node.empty())
    return failure(500, "no healthy controllers for CSI plugin: " + volume.plugin_id);
  const csi::ValidateRequest request{volume.remote_id(), volume.context, accesses_of(volume), volume.parameters,
                                     volume.secrets};
  return ask_controller<csi::ValidateResponse>(
      call, *plugin, "ValidateVolumeCapabilities", request,
      [batch](Call& later, const csi::ValidateResponse&) { return store_volume(later, batch); });
}

/// Expands the volume for each claim whose allocation ID sorts after `after`.
Outcome expand_on_nodes(Call& call, const SharedBatch& batch, const std::string& after) {
  const CsiVolume& volume = batch->volumes[batch->at];
  const auto claim = volume.claims.upper_bound(after);
  if (claim == volume.claims.end()) return validate_volume(call, batch);
  const wire::rpc::VolumeCall what{.operation = wire::rpc::VolumeOperation::expand,
                                   .csi_volume = std::make_shared<const CsiVolume>(volume),
                                   .alloc_id = claim->first,
                                   .plugin_id = volume.plugin_id};
  return ask_node(call, claim->second.node_id, what,
                  [batch, alloc_id = claim->first](Call& later, const Result& result) -> Outcome {
                    if (!result)
                      return failure(
                          500, fmt::format("unable to expand volume for allocation {}: {}", alloc_id, result.error()));
                    return expand_on_nodes(later, batch, alloc_id);
                  });
}

Outcome expand_volume(Call& call, const SharedBatch& batch) {
  const CsiVolume& volume = batch->volumes[batch->at];
  const auto plugin = controller_with(call, volume.plugin_id, &model::CsiControllerInfo::supports_expand,
                                      "expand is not implemented by this controller plugin");
  if (!plugin) return plugin.error();
  csi::ControllerExpandRequest request{
      volume.remote_id(), {volume.requested_capacity_min, volume.requested_capacity_max}, volume.secrets, {}};
  if (!volume.claims.empty())
    request.volume_capability = csi::access_of(volume.claims.begin()->second.mode, volume.mount_options);
  return ask_controller<csi::ControllerExpandResponse>(
      call, *plugin, "ControllerExpandVolume", request,
      [batch](Call& later, const csi::ControllerExpandResponse& response) {
        batch->volumes[batch->at].capacity = response.capacity_bytes;
        return response.node_expansion_required ? expand_on_nodes(later, batch, "") : validate_volume(later, batch);
      });
}

Answer all_stored(const Call& call, const Batch& batch) {
  auto plugins = state::csi_plugins(call.state());
  boost::json::array out;
  for (const CsiVolume& volume : batch.volumes) {
    const auto stored = call.state().row<state::CsiVolumes>(state::CsiVolumes::key(volume));
    out.push_back(volume_json(stored != nullptr ? *stored : volume, plugins[volume.plugin_id]));
  }
  return finished(call, {{"Volumes", std::move(out)}, {"Warnings", ""}});
}

Outcome next_volume(Call& call, const SharedBatch& batch) {
  if (batch->at == batch->volumes.size()) return all_stored(call, *batch);
  CsiVolume& volume = batch->volumes[batch->at];
  const auto before = call.state().row<state::CsiVolumes>(state::CsiVolumes::key(volume));
  if (before == nullptr) {
    if (volume.topologies.empty() && volume.requested_topologies)
      volume.topologies = volume.requested_topologies->required;
    return batch->creates ? create_volume(call, batch) : validate_volume(call, batch);
  }
  auto merged = updated(*before, volume);
  if (!merged) return failure(500, "unable to update volume: " + merged.error());
  volume = std::move(*merged);
  const bool grows = volume.requested_capacity_min != before->requested_capacity_min &&
                     volume.requested_capacity_min > volume.capacity;
  return grows ? expand_volume(call, batch) : validate_volume(call, batch);
}

Outcome write_csi_volumes(Call& call, bool creates) {
  if (!may_read_plugins(call)) return denied_without("plugin:read");
  auto given = body_member<std::vector<CsiVolume>>(call, "Volumes");
  if (!given) return given.error();
  if (given->empty()) return failure(500, "missing volume definition");
  for (CsiVolume& volume : *given) {
    if (volume.namespace_.empty()) volume.namespace_ = call.namespace_();
    if (!call.may("csi-write-volume", volume.namespace_)) return denied_without("csi-write-volume", volume.namespace_);
    if (std::string why = why_invalid(call.state(), volume); !why.empty()) return failure(500, std::move(why));
  }
  return next_volume(call, std::make_shared<Batch>(Batch{creates, std::move(*given)}));
}

}  // namespace

Outcome csi_create(Call& call) { return write_csi_volumes(call, true); }

Outcome csi_register(Call& call) { return write_csi_volumes(call, false); }

}  // namespace core::api::volumes
