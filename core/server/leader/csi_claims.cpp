#include "core/server/leader/csi_claims.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "core/model/volume_use.hpp"
#include "core/state/csi_plugins.hpp"
#include "core/wire/csi/csi.hpp"
#include "core/wire/rpc/refusals.hpp"

namespace core::server {
namespace {

using model::CsiClaimState;

bool is_node_gone(const state::State& state, const std::string& node_id) {
  const auto node = state.node(node_id);
  return node == nullptr || node->status == model::NodeStatus::down;
}

state::ChangeCsiClaim moved_on(const model::CsiVolume& volume, model::CsiClaim claim, CsiClaimState to) {
  claim.state = to;
  return {volume.namespace_, volume.id, std::move(claim), {}};
}

Decision committed(Now now, state::ChangeCsiClaim change) {
  change.time = now.wall;
  return {.commands = {std::move(change)}};
}

void unsettled_claims(const state::State& state, const state::Ref<model::CsiVolume>& volume,
                      base::FunctionRef<void(std::string_view)> visit) {
  if (volume == nullptr) return;
  for (const auto& [alloc_id, claim] : volume->claims)
    if (claim.state != CsiClaimState::attached || is_claim_over(state, claim))
      visit(state::pair_key(state::CsiVolumes::key(*volume), claim.node_id));
}

std::expected<model::CsiClaim, std::string> new_claim(const state::State& state, const model::CsiVolume& volume,
                                                      const model::Node& node, const model::Allocation& alloc) {
  const model::VolumeUses uses = model::volume_uses(alloc, "csi");
  if (!uses.contains(volume.id)) return std::unexpected("Permission denied");
  model::CsiClaim claim = model::claim_for(*uses.at(volume.id));
  if (auto why = wire::csi::refusal_of(claim.mode); !why.empty()) return std::unexpected(std::move(why));
  if (auto why = model::claim_refusal(volume, claim); !why.empty()) return std::unexpected(std::move(why));
  const auto plugin = state::csi_plugin(state, volume.plugin_id);
  const auto on_node = node.csi_node_plugins.find(volume.plugin_id);
  if (!plugin || !plugin->is_schedulable() || on_node == node.csi_node_plugins.end() || !on_node->second.node_info)
    return std::unexpected(fmt::format("CSI plugin {} is not healthy", volume.plugin_id));
  claim.alloc_id = alloc.id;
  claim.node_id = node.id;
  claim.external_node_id = on_node->second.node_info->id;
  claim.needs_controller = plugin->controller.supports_attach_detach;
  return claim;
}

}  // namespace

bool is_claim_over(const state::State& state, const model::CsiClaim& claim) {
  const auto alloc = state.alloc(claim.alloc_id);
  return claim.state == CsiClaimState::unmounted || alloc == nullptr || alloc->client_terminal() ||
         (alloc->server_terminal() && is_node_gone(state, claim.node_id));
}

void CsiClaims::serve(Now now, const Caller& caller, const wire::rpc::CsiClaimWanted& body, Effects& effects) {
  const state::State& state = leader().state();
  const auto deny = [&](std::string_view why) { refuse(caller, wire::rpc::FailureCode::refused, why, effects); };
  const auto node = state.node(body.node_id);
  if (node == nullptr) return refuse(caller, wire::rpc::FailureCode::node_not_found, "node not found", effects);
  if (auto why = leader().credentials().refusal(state, *node, body.secret_id, now.wall))
    return reply(caller, std::move(*why), effects);
  const auto alloc = state.alloc(body.alloc_id);
  if (alloc == nullptr || alloc->node_id != node->id) return deny("Unknown allocation");
  const auto volume = state.row<state::CsiVolumes>(state::pair_key(alloc->namespace_, body.volume_id));
  if (volume == nullptr) return deny(wire::rpc::refusal::unknown_volume.with(body.volume_id));

  const auto held = volume->claims.find(alloc->id);
  if (held == volume->claims.end() ? alloc->terminal() : is_claim_over(state, held->second))
    return deny(wire::rpc::refusal::alloc_stopped);
  if (held == volume->claims.end()) {
    auto claim = new_claim(state, *volume, *node, *alloc);
    if (!claim) return deny(claim.error());
    leader().propose(now, state::ChangeCsiClaim{volume->namespace_, volume->id, std::move(*claim), now.wall},
                     {.then = [](Now, const Outcome&, Effects&) {}}, effects);
  } else if (held->second.state == CsiClaimState::attached) {
    auto granted = std::make_shared<model::CsiVolume>(*volume);
    granted->claims = {*held};
    return reply(caller, wire::rpc::CsiClaimGranted{std::move(granted)}, effects);
  }
  const std::string error = failure_of(state::pair_key(state::CsiVolumes::key(*volume), node->id)).error;
  refuse(caller, wire::rpc::FailureCode::unavailable,
         error.empty() ? "the volume is being attached" : "controller publish: " + error, effects);
}

// A dead node does not answer, and its call would hold up the release until it times out.
void CsiClaims::applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) {
  Reconciler::applied(now, command, result, effects);
  if (unmounts_.empty() || std::ranges::count(result.touched, state::Table::nodes, &state::Touched::table) == 0) return;
  for (auto it = unmounts_.begin(); it != unmounts_.end();) {
    const auto open = it++;
    if (is_node_gone(state(), open->second.node_id)) unmounts_.extract(open).mapped().resume(now, {}, effects);
  }
}

void CsiClaims::all_keys(VisitKey visit) {
  state().rows<state::CsiVolumes>("", [&](const auto& volume) {
    unsettled_claims(state(), volume, visit);
    return true;
  });
}

void CsiClaims::keys_of(const state::Touched& row, VisitKey visit) {
  if (state().table_index(state::Table::csi_volumes) == 0) return;
  const auto of_alloc = [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc == nullptr || !alloc->terminal()) return true;
    for (const auto& [id, request] : model::volume_uses(*alloc, "csi"))
      unsettled_claims(state(), state().row<state::CsiVolumes>(state::pair_key(alloc->namespace_, id)), visit);
    return true;
  };
  if (row.table == state::Table::csi_volumes) {
    unsettled_claims(state(), state().row<state::CsiVolumes>(row.key), visit);
  } else if (row.table == state::Table::allocs) {
    of_alloc(state().alloc(row.key));
  } else if (row.table == state::Table::nodes && is_node_gone(state(), row.key)) {
    state().live_allocs_of_node(row.key, of_alloc);
    followed_keys([&](std::string_view key) {
      if (key.ends_with(row.key)) visit(key);
    });
  }
}

Decision CsiClaims::decide(Now now, const std::string& key, Memory& /*memory*/) {
  const std::size_t end = key.rfind('\0');
  const auto volume = state().row<state::CsiVolumes>(key.substr(0, end));
  if (volume == nullptr) return {};
  const model::CsiClaim* over = nullptr;
  for (const auto& [alloc_id, claim] : volume->claims) {
    if (claim.node_id != std::string_view(key).substr(end + 1)) continue;
    if (is_claim_over(state(), claim))
      over = &claim;
    else if (claim.state == CsiClaimState::taken)
      return attach(now, *volume, claim);
  }
  if (over == nullptr) return {};
  return over->state == CsiClaimState::unmounted ? detach(now, *volume, *over) : unmount(now, *volume, *over);
}

Decision CsiClaims::attach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim) const {
  auto change = moved_on(volume, claim, CsiClaimState::attached);
  if (!claim.needs_controller) return committed(now, std::move(change));
  // CSI allows `readonly` only if the controller advertises support for it.
  const auto plugin = state::csi_plugin(state(), volume.plugin_id);
  const wire::csi::ControllerPublishRequest request{
      .volume_id = volume.remote_id(),
      .node_id = claim.external_node_id,
      .volume_capability = wire::csi::access_of(claim.mode, volume.mount_options),
      .readonly = claim.read_only && plugin && plugin->controller.supports_read_only_attach,
      .secrets = volume.secrets,
      .volume_context = volume.context};
  return call_then_commit(wire::csi::controller_call(volume.plugin_id, "ControllerPublishVolume", request), change);
}

Decision CsiClaims::unmount(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim) {
  auto change = moved_on(volume, claim, CsiClaimState::unmounted);
  if (is_node_gone(state(), claim.node_id)) return committed(now, std::move(change));
  Decision out =
      call_then_commit({.operation = wire::rpc::VolumeOperation::unmount, .alloc_id = claim.alloc_id}, change);
  out.call = [this, call = std::move(out.call), node_id = claim.node_id](Now at, const Decision::Resume& resume,
                                                                         Effects& effects) {
    unmounts_.emplace(++last_unmount_, OpenUnmount{node_id, resume});
    const auto answered = [this, number = last_unmount_](Now then, Decision next, Effects& later) {
      if (const auto open = unmounts_.extract(number)) open.mapped().resume(then, std::move(next), later);
    };
    call(at, answered, effects);
  };
  return out;
}

Decision CsiClaims::detach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim) const {
  auto change = moved_on(volume, claim, CsiClaimState::released);
  const auto on_node =
      std::ranges::count_if(volume.claims, [&](const auto& other) { return other.second.node_id == claim.node_id; });
  if (!claim.needs_controller || on_node > 1) return committed(now, std::move(change));
  const wire::csi::ControllerUnpublishRequest request{volume.remote_id(), claim.external_node_id, volume.secrets};
  return call_then_commit(wire::csi::controller_call(volume.plugin_id, "ControllerUnpublishVolume", request), change);
}

Decision CsiClaims::call_then_commit(const wire::rpc::VolumeCall& call, const state::ChangeCsiClaim& change) const {
  std::string node_id = change.claim.node_id;
  if (call.operation == wire::rpc::VolumeOperation::call_controller) {
    const auto plugin = state::csi_plugin(state(), call.plugin_id);
    if (!plugin || plugin->controller_node.empty())
      return failed(change, "no healthy controllers for CSI plugin: " + call.plugin_id);
    node_id = plugin->controller_node;
  }
  const auto answered = [this, change](Now at, const wire::rpc::VolumeResult& result) {
    if (change.claim.state != CsiClaimState::attached)
      return wire::csi::is_undone(result) ? committed(at, change) : failed(change, result.error());
    auto response = wire::csi::response_of<wire::csi::ControllerPublishResponse>(result);
    if (!response) return failed(change, response.error());
    state::ChangeCsiClaim attached = change;
    attached.claim.publish_context = std::move(response->publish_context);
    return committed(at, std::move(attached));
  };
  return {.call = [this, answered, request = wire::rpc::wrap(call, *state().node(node_id))](
                      Now, const Decision::Resume& resume, Effects& effects) {
    const auto then = [answered, resume](Now at, const wire::rpc::Body& answer, Effects& later) {
      resume(at, answered(at, wire::rpc::result_of(answer)), later);
    };
    leader().ask_region(leader().config().region, request, then, effects);
  }};
}

// The first few failures are expected while the node is still unmounting.
Decision CsiClaims::failed(const state::ChangeCsiClaim& change, const std::string& error) const {
  Decision out{.error = error};
  const std::string volume = state::pair_key(change.namespace_, change.volume_id);
  if (failure_of(state::pair_key(volume, change.claim.node_id)).backoff > 500ms)
    out.notes = {{world::LogLevel::warn,
                  "nomad.volumes_watcher",
                  "could not attach or release a volume, trying again",
                  {{"volume_id", change.volume_id},
                   {"namespace", change.namespace_},
                   {"alloc_id", change.claim.alloc_id},
                   {"error", error}}}};
  return out;
}

}  // namespace core::server
