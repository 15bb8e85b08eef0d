// CLAIMS: an allocation is placed only where the plugins of its CSI volumes are healthy, and its tasks start only with
// a claim. A volume's claims stay within their access modes. While the plugin works, a waiting allocation gets a free
// volume, and a claim is released after all of its allocation's tasks have ended, but never earlier.
#include <algorithm>

#include <fmt/format.h>

#include "core/model/event_reason.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class CsiClaims final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr) continue;
      const model::Allocation& placed = *after;
      if (!change.was_right([&](const State& state) { return can_mount(state, placed); }))
        return fmt::format("{} is placed on {} without its CSI volume or a healthy plugin for it", title_of(placed),
                           placed.node_name);
    }
    constexpr auto table = core::state::Table::csi_volumes;
    Wrong wrong;
    if (change.before.table_index(table) == change.after.table_index(table)) return wrong;
    change.before.rows<Volumes>("", [&](const Ref<model::CsiVolume>& before) {
      const auto after = change.after.row<Volumes>(Volumes::key(*before));
      if (after != before) wrong = judge_releases(change, *before, after.get());
      if (after != before && after != nullptr && !wrong) wrong = judge_claims(change.after, *after);
      return !wrong;
    });
    return wrong;
  }

  Wrong starting(const Moment& moment, const Process& process) override {
    const Alloc alloc = moment.state.alloc(process.alloc_id);
    // The client may not know yet that the servers have given the allocation up.
    if (alloc == nullptr || may_lose_claim(moment.state, alloc->id)) return std::nullopt;
    for (const auto& [id, volume] : csi_volumes_of(moment.state, *alloc))
      if (judged(!is_attached(volume.get(), alloc->id)))
        return fmt::format("task {} of {} starts without a claim on volume {}", process.task, title_of(*alloc), id);
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    if (moment.state.table_index(core::state::Table::csi_volumes) == 0) return;
    moment.state.rows<Volumes>("", [&](const Ref<model::CsiVolume>& volume) {
      for (const auto& [alloc_id, claim] : volume->claims) {
        const Alloc alloc = moment.state.alloc(alloc_id);
        const bool has_ended = alloc == nullptr || alloc->client_terminal();
        if (has_ended && alloc != nullptr && awaits_poststop(moment.state, *alloc)) continue;
        if ((has_ended || !is_attached(volume.get(), alloc_id)) && plugin_works(moment, *volume, claim.node_id))
          debts.push_back(fmt::format("the claim of allocation {} on volume {} is not {}", alloc_id, volume->id,
                                      has_ended ? "released" : "attached"));
      }
      return true;
    });
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs)
        if (is_settled(moment.state, *alloc)) owe_claim(moment, *alloc, debts);
  }

 private:
  using Volumes = core::state::CsiVolumes;

  static bool can_mount(const State& state, const model::Allocation& alloc) {
    return std::ranges::all_of(csi_volumes_of(state, alloc), [&](const auto& entry) {
      const auto node = state.node(alloc.node_id);
      return node != nullptr && entry.second != nullptr && has_healthy_plugin(node->csi_node_plugins, *entry.second);
    });
  }

  static bool is_attached(const model::CsiVolume* volume, const std::string& alloc_id) {
    return volume != nullptr && volume->claims.contains(alloc_id) &&
           volume->claims.at(alloc_id).state == model::CsiClaimState::attached;
  }

  // Whether the allocation has ended, or was stopped and its node has been down.
  static bool may_lose_claim(const State& state, const std::string& alloc_id) {
    const Alloc alloc = state.alloc(alloc_id);
    if (alloc == nullptr || alloc->client_terminal()) return true;
    const auto node = state.node(alloc->node_id);
    return alloc->server_terminal() &&
           (node == nullptr || node->create_index > alloc->create_index || node->status == model::NodeStatus::down ||
            node->last_missed_heartbeat_index > alloc->create_index);
  }

  // `after` is null if the volume was deregistered, which with -force drops the claims of stopped allocations.
  static Wrong judge_releases(const Change& change, const model::CsiVolume& before, const model::CsiVolume* after) {
    for (const auto& entry : before.claims) {
      const std::string& id = entry.first;
      if (!is_attached(&before, id) || is_attached(after, id)) continue;
      if (change.was_right([&](const State& state) { return state.alloc(id) != nullptr && may_lose_claim(state, id); }))
        continue;
      const Alloc alloc = change.before.alloc(id);
      if (alloc != nullptr && (after != nullptr || !alloc->terminal()))
        return fmt::format("{} loses its claim on volume {} before it has ended", title_of(*alloc), before.id);
    }
    return std::nullopt;
  }

  static Wrong judge_claims(const State& state, const model::CsiVolume& volume) {
    constexpr std::string_view shared = "multi-node-multi-writer";
    const bool is_shareable =
        std::ranges::count(volume.requested_capabilities, shared, &model::VolumeCapability::access_mode) > 0;
    const auto writers = std::ranges::count_if(volume.claims, [](const auto& one) { return !one.second.read_only; });
    for (const auto& [alloc_id, claim] : volume.claims) {
      const std::string& mode = claim.mode.access_mode;
      if ((mode.starts_with("single-node") && volume.claims.size() > 1) ||
          (!claim.read_only && writers > 1 && (mode != shared || !is_shareable)))
        return fmt::format("volume {} has {} claims and {} writers, which a claim with mode {} does not allow",
                           volume.id, volume.claims.size(), writers, mode);
      const Alloc alloc = state.alloc(alloc_id);
      if (alloc != nullptr && !was_requested(state, *alloc, volume, claim))
        return fmt::format("{} has a claim on volume {} that it did not request", title_of(*alloc), volume.id);
    }
    return std::nullopt;
  }

  static bool was_requested(const State& state, const model::Allocation& alloc, const model::CsiVolume& volume,
                            const model::CsiClaim& claim) {
    return alloc.node_id == claim.node_id && csi_volumes_of(state, alloc).contains(volume.id) &&
           std::ranges::any_of(spec_of(alloc).volumes, [&](const auto& entry) {
             return entry.second.access_mode == claim.mode.access_mode && entry.second.read_only == claim.read_only;
           });
  }

  // Whether every controller that the leader may choose answers, and so does the node plugin unless its node is down.
  bool plugin_works(const Moment& moment, const model::CsiVolume& volume, const std::string& node_id) const {
    // The leader's longest wait between attempts comes on top of the client's, which Terms::patience covers.
    constexpr Duration leader_backoff = 30s;
    bool has_controller = false;
    for (const Ref<model::Node>& node : moment.nodes) {
      if (node->status == model::NodeStatus::down) continue;
      const bool is_controller = has_healthy_plugin(node->csi_controller_plugins, volume);
      has_controller = has_controller || is_controller;
      if ((is_controller || node->id == node_id) && !moment.hosts.works(*node)) return false;
      if (node->id != node_id) continue;
      if (!has_healthy_plugin(node->csi_node_plugins, volume)) return false;
      const WallTime healthy_since = node->csi_node_plugins.at(volume.plugin_id).update_time;
      if (!is_over(moment.now, std::max(healthy_since, moment.calm_since), leader_backoff)) return false;
    }
    return has_controller;
  }

  static bool waits_for(const model::TaskState& task, const std::string& volume_id) {
    if (task.events.empty()) return false;
    const model::EventCause cause = model::event_cause(task.events.back().display_message);
    return cause.reason == model::EventReason::volume_awaited && cause.subject.starts_with(volume_id + ':');
  }

  void owe_claim(const Moment& moment, const model::Allocation& alloc, Debts& debts) const {
    for (const auto& [id, volume] : csi_volumes_of(moment.state, alloc)) {
      if (volume == nullptr || !volume->claims.empty() || !plugin_works(moment, *volume, alloc.node_id)) continue;
      for (const auto& [name, task] : alloc.task_states)
        if (waits_for(task, id))
          debts.push_back(fmt::format("{} waits for volume {}, which has no claims", title_of(alloc), id));
    }
  }
};

}  // namespace

std::unique_ptr<Promise> make_csi_claims(const Terms& terms, const Past& past) {
  return std::make_unique<CsiClaims>(terms, past);
}

}  // namespace simulator::promises
