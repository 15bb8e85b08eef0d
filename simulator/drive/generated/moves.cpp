#include "simulator/drive/generated/moves.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/migration/hand_over.hpp"
#include "core/server/archive/archive.hpp"
#include "core/state/arrivals.hpp"

namespace simulator::generated {
namespace {

bool has_live_allocs(const core::state::State& state, const core::model::Node& node) {
  bool found = false;
  state.live_allocs_of_node(node.id, [&](const auto&) { return !std::exchange(found, true); });
  return found;
}

Step import_own_state(const Scene& scene) {
  // A scene has no clock, so the time of the latest change of an allocation stands in for it.
  core::WallTime now;
  scene.state.allocs("", [&](const core::state::Ref<core::model::Allocation>& alloc) {
    now = std::max(now, core::WallTime{alloc->modify_time});
    return true;
  });
  core::state::State old = scene.state;
  core::state::SetSchedulerConfig pause{old.scheduler_config(), std::nullopt, now};
  pause.config.pause_eval_broker = true;
  core::check(old.apply(old.log_index() + 1, pause).error.empty(), "a cluster can be paused");
  core::raft::SnapshotMeta meta;
  meta.index = {old.index()};
  meta.term = {1};
  meta.configuration.servers.push_back({"imported", "nowhere"});
  core::server::SaveArchive save(core::migration::hand_over(old, core::migration::Destination::here, now).state,
                                 std::move(meta), now);
  save.run();
  auto archive = save.take();
  core::check(archive.has_value(), "an imported state can be saved");
  return {"import the state, and wait for every machine",
          Requests{{"PUT", "/v1/operator/snapshot", std::move(*archive)}}};
}

}  // namespace

Drawn move_cluster(Scene& scene) {
  Nodes awaited, present, absent;
  for (const auto& node : scene.nodes) {
    const bool is_away = scene.desk.away.contains(node->name);
    if (core::state::is_awaited(*node)) {
      if (is_away) awaited.push_back(node);
    } else if (node->status == core::model::NodeStatus::ready && has_live_allocs(scene.state, *node)) {
      (is_away ? absent : present).push_back(node);
    }
  }
  if (!awaited.empty()) {
    if (!scene.dice.chance(8)) return std::nullopt;
    const core::model::Node& node = *scene.dice.pick(awaited);
    return put("give up " + node.name, "/v1/node/" + node.id + "/purge");
  }
  if (!absent.empty() && (present.empty() || scene.dice.chance(70))) return import_own_state(scene);
  if (present.empty() || !scene.dice.chance(absent.empty() ? 40 : 100)) return std::nullopt;
  const std::string& name = scene.dice.pick(present)->name;
  scene.desk.away.insert(name);
  return Step{name + " stays in the old cluster", NodeEvent{NodeEvent::Kind::cut, name}};
}

}  // namespace simulator::generated
