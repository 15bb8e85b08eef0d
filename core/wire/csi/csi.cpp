#include "core/wire/csi/csi.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>

namespace core::wire::csi {
namespace {

// Returns the mode's number in the CSI specification, starting at 1, or 0 for an unknown mode.
std::int32_t number_of(std::string_view access_mode) {
  static constexpr auto modes =
      std::to_array<std::string_view>({"single-node-writer", "single-node-reader-only", "multi-node-reader-only",
                                       "multi-node-single-writer", "multi-node-multi-writer"});
  const auto* const found = std::ranges::find(modes, access_mode);
  return found == modes.end() ? 0 : static_cast<std::int32_t>(found - modes.begin()) + 1;
}

// Sets each flag if the plugin reports the matching capability. `flags` must be in the order of the CSI specification's
// capability numbers, starting at 1.
void set_flags(const Capabilities& from, std::initializer_list<bool*> flags) {
  std::int32_t number = 0;
  for (bool* const flag : flags) {
    ++number;
    *flag = std::ranges::any_of(from.capabilities, [&](const Capability& one) { return one.feature.type == number; });
  }
}

}  // namespace

std::string refusal_of(const model::VolumeCapability& capability) {
  if (capability.attachment_mode != "file-system" && capability.attachment_mode != "block-device")
    return "unknown volume attachment mode: " + capability.attachment_mode;
  return number_of(capability.access_mode) == 0 ? "unknown volume access mode: " + capability.access_mode : "";
}

Access access_of(const model::VolumeCapability& capability, const std::optional<model::VolumeMountOptions>& options) {
  Access out;
  if (capability.attachment_mode == "block-device")
    out.block.emplace();
  else
    out.mount = options.value_or(model::VolumeMountOptions{});
  out.access_mode.mode = number_of(capability.access_mode);
  return out;
}

void read_features(const Capabilities& from, model::CsiInfo& plugin) {
  set_flags(from, {&plugin.requires_controller_plugin, &plugin.requires_topologies});
}

void read_features(const Capabilities& from, model::CsiControllerInfo& controller) {
  set_flags(from,
            {&controller.supports_create_delete, &controller.supports_attach_detach, &controller.supports_list_volumes,
             &controller.supports_get_capacity, &controller.supports_create_delete_snapshot,
             &controller.supports_list_snapshots, &controller.supports_clone, &controller.supports_read_only_attach,
             &controller.supports_expand, &controller.supports_list_volumes_attached_nodes,
             &controller.supports_condition, &controller.supports_get});
}

void read_features(const Capabilities& from, model::CsiNodeInfo& node) {
  set_flags(from,
            {&node.requires_node_stage_volume, &node.supports_stats, &node.supports_expand, &node.supports_condition});
}

bool is_undone(const rpc::VolumeResult& result) {
  return result || result.error().starts_with("rpc error: code = NotFound ");
}

}  // namespace core::wire::csi
