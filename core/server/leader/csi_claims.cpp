#include "core/server/leader/csi_claims.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "core/base/backoff.hpp"
#include "core/model/volume_use.hpp"
#include "core/state/csi_plugins.hpp"
#include "core/wire/csi/csi.hpp"

namespace core::server {
namespace {

using model::CsiClaimState;

constexpr base::Backoff claim_backoff{100ms, 30s};

bool is_node_gone(const state::State& state, const std::string& node_id) {
  const auto node = state.node(node_id);
  return node == nullptr || node->status == model::NodeStatus::down;
}

state::ChangeCsiClaim moved_on(const model::CsiVolume& volume, model::CsiClaim claim, CsiClaimState to) {
  claim.state = to;
  return {volume.namespace_, volume.id, std::move(claim), {}};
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
  const state::State& state = leader_.state();
  const auto deny = [&](std::string_view why) { refuse(caller, wire::rpc::FailureCode::refused, why, effects); };
  const auto node = state.node(body.node_id);
  if (node == nullptr) return refuse(caller, wire::rpc::FailureCode::node_not_found, "node not found", effects);
  if (auto why = leader_.credentials().refusal(state, *node, body.secret_id, now.wall))
    return reply(caller, std::move(*why), effects);
  const auto alloc = state.alloc(body.alloc_id);
  if (alloc == nullptr || alloc->node_id != node->id) return deny("Unknown allocation");
  const auto volume = state.row<state::CsiVolumes>(state::pair_key(alloc->namespace_, body.volume_id));
  if (volume == nullptr) return deny("volume not found: " + body.volume_id);

  const auto held = volume->claims.find(alloc->id);
  if (held == volume->claims.end() ? alloc->terminal() : is_claim_over(state, held->second))
    return deny("the allocation has been stopped");
  if (held == volume->claims.end()) {
    auto claim = new_claim(state, *volume, *node, *alloc);
    if (!claim) return deny(claim.error());
    leader_.propose(now, state::ChangeCsiClaim{volume->namespace_, volume->id, std::move(*claim), now.wall},
                    {.then = [](Now, const Outcome&, Effects&) {}}, effects);
  } else if (held->second.state == CsiClaimState::attached) {
    auto granted = std::make_shared<model::CsiVolume>(*volume);
    granted->claims = {*held};
    return reply(caller, wire::rpc::CsiClaimGranted{std::move(granted)}, effects);
  }
  const auto progress = progress_.find({state::CsiVolumes::key(*volume), node->id});
  refuse(caller, wire::rpc::FailureCode::unavailable,
         progress == progress_.end() || progress->second.error.empty()
             ? "the volume is being attached"
             : "controller publish: " + progress->second.error,
         effects);
}

void CsiClaims::applied(Now now, const state::Command& command, const state::Applied& result, Effects&) {
  const state::State& state = leader_.state();
  if (state.table_index(state::Table::csi_volumes) == 0) return;
  const auto* const status = base::get_if<state::UpdateNodeStatus>(&command);
  if ((status != nullptr && status->status == model::NodeStatus::down) ||
      base::holds_alternative<state::DeregisterNodes>(command) || base::holds_alternative<state::DeleteEvals>(command))
    return look_at_all(now);
  for (const state::Touched& touched : result.touched) {
    if (touched.table == state::Table::csi_volumes) look_at(now, state.row<state::CsiVolumes>(touched.key));
    const auto alloc = touched.table == state::Table::allocs ? state.alloc(touched.key) : nullptr;
    if (alloc == nullptr || !alloc->terminal()) continue;
    for (const auto& [id, request] : model::volume_uses(*alloc, "csi"))
      look_at(now, state.row<state::CsiVolumes>(state::pair_key(alloc->namespace_, id)));
  }
}

void CsiClaims::look_at(Now now, const state::Ref<model::CsiVolume>& volume) {
  if (volume == nullptr) return;
  for (const auto& [alloc_id, claim] : volume->claims) {
    if (claim.state == CsiClaimState::attached && !is_claim_over(leader_.state(), claim)) continue;
    Progress& progress = progress_[{state::CsiVolumes::key(*volume), claim.node_id}];
    if (progress.due != Instant::never()) progress.due = now.instant;
  }
}

void CsiClaims::look_at_all(Now now) {
  leader_.state().rows<state::CsiVolumes>("", [&](const auto& volume) {
    look_at(now, volume);
    return true;
  });
}

Instant CsiClaims::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& [key, progress] : progress_) earliest = std::min(earliest, progress.due);
  return earliest;
}

void CsiClaims::wake(Now now, Effects& effects) {
  std::vector<Key> due;
  for (auto& [key, progress] : progress_) {
    if (progress.due > now.instant) continue;
    progress.due = Instant::never();
    due.push_back(key);
  }
  for (const Key& key : due)
    if (!take_step(now, key, effects)) progress_.erase(key);
}

bool CsiClaims::take_step(Now now, const Key& key, Effects& effects) {
  const auto volume = leader_.state().row<state::CsiVolumes>(key.first);
  if (volume == nullptr) return false;
  const model::CsiClaim* over = nullptr;
  for (const auto& [alloc_id, claim] : volume->claims) {
    if (claim.node_id != key.second) continue;
    if (is_claim_over(leader_.state(), claim)) {
      over = &claim;
    } else if (claim.state == CsiClaimState::taken) {
      attach(now, *volume, claim, effects);
      return true;
    }
  }
  if (over == nullptr) return false;
  if (over->state == CsiClaimState::unmounted)
    detach(now, *volume, *over, effects);
  else
    unmount(now, *volume, *over, effects);
  return true;
}

void CsiClaims::attach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects) {
  auto change = moved_on(volume, claim, CsiClaimState::attached);
  if (!claim.needs_controller) return commit(now, std::move(change), effects);
  // CSI allows `readonly` only if the controller advertises support for it.
  const auto plugin = state::csi_plugin(leader_.state(), volume.plugin_id);
  const wire::csi::ControllerPublishRequest request{
      .volume_id = volume.remote_id(),
      .node_id = claim.external_node_id,
      .volume_capability = wire::csi::access_of(claim.mode, volume.mount_options),
      .readonly = claim.read_only && plugin && plugin->controller.supports_read_only_attach,
      .secrets = volume.secrets,
      .volume_context = volume.context};
  call_then_commit(now, wire::csi::controller_call(volume.plugin_id, "ControllerPublishVolume", request),
                   std::move(change), effects);
}

void CsiClaims::unmount(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects) {
  auto change = moved_on(volume, claim, CsiClaimState::unmounted);
  if (is_node_gone(leader_.state(), claim.node_id)) return commit(now, std::move(change), effects);
  call_then_commit(now, {.operation = wire::rpc::VolumeOperation::unmount, .alloc_id = claim.alloc_id},
                   std::move(change), effects);
}

void CsiClaims::detach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects) {
  auto change = moved_on(volume, claim, CsiClaimState::released);
  const auto on_node =
      std::ranges::count_if(volume.claims, [&](const auto& other) { return other.second.node_id == claim.node_id; });
  if (!claim.needs_controller || on_node > 1) return commit(now, std::move(change), effects);
  const wire::csi::ControllerUnpublishRequest request{volume.remote_id(), claim.external_node_id, volume.secrets};
  call_then_commit(now, wire::csi::controller_call(volume.plugin_id, "ControllerUnpublishVolume", request),
                   std::move(change), effects);
}

void CsiClaims::call_then_commit(Now now, const wire::rpc::VolumeCall& call, state::ChangeCsiClaim change,
                                 Effects& effects) {
  std::string node_id = change.claim.node_id;
  if (call.operation == wire::rpc::VolumeOperation::call_controller) {
    const auto plugin = state::csi_plugin(leader_.state(), call.plugin_id);
    if (!plugin || plugin->controller_node.empty())
      return step_ended(now, change, "no healthy controllers for CSI plugin: " + call.plugin_id, effects);
    node_id = plugin->controller_node;
  }
  auto then = [this, change = std::move(change)](Now at, const wire::rpc::Body& answer, Effects& out) mutable {
    const wire::rpc::VolumeResult result = wire::rpc::result_of(answer);
    if (change.claim.state == CsiClaimState::attached) {
      auto response = wire::csi::response_of<wire::csi::ControllerPublishResponse>(result);
      if (!response) return step_ended(at, change, response.error(), out);
      change.claim.publish_context = std::move(response->publish_context);
    } else if (!wire::csi::is_undone(result)) {
      return step_ended(at, change, result.error(), out);
    }
    commit(at, std::move(change), out);
  };
  leader_.ask_region(leader_.config().region, wire::rpc::wrap(call, *leader_.state().node(node_id)), std::move(then),
                     effects);
}

void CsiClaims::commit(Now now, state::ChangeCsiClaim change, Effects& effects) {
  change.time = now.wall;
  const auto then = [this, change](Now at, const Outcome& outcome, Effects& out) {
    step_ended(at, change, outcome.error, out);
  };
  leader_.propose(now, std::move(change), {.then = then}, effects);
}

void CsiClaims::step_ended(Now now, const state::ChangeCsiClaim& change, const std::string& error, Effects& effects) {
  Progress& progress = progress_[{state::pair_key(change.namespace_, change.volume_id), change.claim.node_id}];
  progress.error = error;
  progress.backoff = error.empty() ? Duration{} : claim_backoff.next(progress.backoff);
  progress.due = now.instant + progress.backoff;
  // The first few failures are expected while the node is still unmounting.
  if (progress.backoff > 1s)
    log(effects, world::LogLevel::warn, "nomad.volumes_watcher", "could not attach or release a volume, trying again",
        {{"volume_id", change.volume_id},
         {"namespace", change.namespace_},
         {"alloc_id", change.claim.alloc_id},
         {"error", error}});
}

}  // namespace core::server
