// Routes that delete, deregister and detach CSI volumes.
#include <fmt/format.h>
#include "core/api/volumes/routes.hpp"
#include "core/api/volumes/steps.hpp"
#include "core/server/leader/csi_claims.hpp"
#include "core/state/watch.hpp"

namespace core::api::volumes {
namespace {

constexpr Duration detach_timeout = 1min;

}  // namespace

Outcome csi_deregister(Call& call) {
  const auto force = call.query.boolean("force", false);
  if (!force) return failure(400, "invalid force value");
  return Write{state::DeleteCsiVolume{call.namespace_(), call.id, *force, call.now.wall}, done()};
}

Outcome csi_delete(Call& call) {
  if (!may_read_plugins(call)) return denied_without("plugin:read");
  const auto volume = call.state().row<state::CsiVolumes>(state::pair_key(call.namespace_(), call.id));
  if (volume == nullptr) return failure(500, "volume not found: " + call.id);
  if (!volume->claims.empty()) return failure(500, "volume in use: " + call.id);
  const auto plugin = controller_with(call, volume->plugin_id, &model::CsiControllerInfo::supports_create_delete,
                                      "plugin does not support deleting volumes");
  if (!plugin) return plugin.error();
  const wire::csi::DeleteRequest request{volume->remote_id(), secrets_of(call, volume->secrets)};
  return ask_controller<wire::csi::Empty>(call, *plugin, "DeleteVolume", request,
                                          [](Call& later, const wire::csi::Empty&) { return csi_deregister(later); });
}

// Detaches a volume from a node. The leader releases claims in the background, so the handler only waits for that. If
// there are no claims, the handler calls the controller plugin, in case there is an attachment that the state does not
// record.
Outcome csi_detach(Call& call) {
  if (!may_read_plugins(call)) return denied_without("plugin:read");
  const std::string node_id = stored_id(call.query.get("node"));
  if (node_id.empty()) return failure(400, "detach requires node ID");
  const std::string key = state::pair_key(call.namespace_(), call.id);
  const auto volume = call.state().row<state::CsiVolumes>(key);
  if (volume == nullptr) return failure(500, "no such volume");
  for (const auto& [alloc_id, claim] : volume->claims) {
    if (claim.node_id != node_id) continue;
    if (!server::is_claim_over(call.state(), claim))
      return failure(500, fmt::format("volume {} is in use by allocation {}", call.id, alloc_id));
    if (!call.timed_out) return Wait{{state::watch::row<state::CsiVolumes>(key)}, call.first_asked + detach_timeout};
    return failure(500,
                   fmt::format("could not detach from {} yet: the leader keeps retrying; see its log for the cause",
                               claim.state == model::CsiClaimState::unmounted ? "controller" : "node"));
  }

  const auto node = call.state().node(node_id);
  const auto plugin = state::csi_plugin(call.state(), volume->plugin_id);
  if (node == nullptr || !plugin || !plugin->controller_required) return finished(call, {});
  if (plugin->controller_node.empty()) return failure(500, "no healthy controllers for CSI plugin: " + plugin->id);
  if (!plugin->controller.supports_attach_detach) return finished(call, {});
  const auto on_node = node->csi_node_plugins.find(plugin->id);
  if (on_node == node->csi_node_plugins.end() || !on_node->second.node_info)
    return failure(500, fmt::format("missing external node ID: node plugin \"{}\" is not running on client \"{}\"",
                                    plugin->id, node_id));
  const wire::csi::ControllerUnpublishRequest request{volume->remote_id(), on_node->second.node_info->id,
                                                      volume->secrets};
  return ask_controller<wire::csi::Empty>(
      call, *plugin, "ControllerUnpublishVolume", request,
      [](Call& later, const wire::csi::Empty&) -> Outcome { return finished(later, {}); });
}

}  // namespace core::api::volumes
