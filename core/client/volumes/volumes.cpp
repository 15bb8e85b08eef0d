#include "core/client/volumes/volumes.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <limits>
#include <set>
#include "core/client/impl.hpp"
#include "core/client/node/node.hpp"

namespace core::client {
namespace {

constexpr Duration volumes_write_retry = 5s;
constexpr std::size_t max_relayed_calls = 64;

void relay_call(Volumes& volumes, VolumeTurn& turn, world::HostToken token, const wire::rpc::VolumeCall& call) {
  const bool expands = call.operation == wire::rpc::VolumeOperation::expand && call.csi_volume != nullptr;
  const RunningPlugin* const plugin =
      volumes.plugins.find(call.plugin_id, expands ? CsiPlugins::Service::node : CsiPlugins::Service::controller);
  if (plugin == nullptr)
    return turn.answer(
        token, std::unexpected(fmt::format("CSI plugin {} is not running on node {}", call.plugin_id, turn.node.id)));
  if (volumes.relayed.size() >= max_relayed_calls)
    return turn.answer(token, std::unexpected("too many calls of CSI plugins are under way"));
  auto request = expands ? volumes.mounts.expand_request(call.alloc_id, *call.csi_volume, *plugin) : call.request.data;
  if (!request) return turn.answer(token, {});
  volumes.relayed.emplace(turn.run(csi_call(turn.next_token(), plugin->socket,
                                            expands ? "Node/NodeExpandVolume" : call.method, std::move(*request))),
                          token);
}

}  // namespace

bool Volumes::needs_plugin_of(const model::TaskGroup& group, const model::Allocation& alloc) const {
  // In a drain, the word that stops the plugin may come before the one that stops its users.
  const auto will_unmount = [&](const std::string& user) {
    return alloc.desired_transition.migrate.value_or(false) || is_ending(user);
  };
  for (const model::Task& task : group.tasks) {
    // Two plugins that use each other's volumes must not wait for each other.
    if (!task.csi_plugin_config || !mounts.still_mounted(alloc.id).empty()) continue;
    const RunningPlugin* const plugin = plugins.find(task.csi_plugin_config->id, CsiPlugins::Service::node);
    if (plugin != nullptr && plugin->info.alloc_id == alloc.id &&
        std::ranges::any_of(mounts.users_of(plugin->info.plugin_id), will_unmount))
      return true;
  }
  return false;
}

void Client::Impl::restore_volumes(Now now, const StoredVolumes& stored, Effects& effects) {
  volumes_.is_ending = [this](const std::string& id) {
    const auto found = allocs_.find(id);
    return leaving_ == Leaving::killing_tasks || found == allocs_.end() || found->second->alloc().terminal();
  };
  volumes_.host.restore(stored.host_volumes);
  volumes_.mounts.restore(stored.mounts);
  node_.gc_volumes_on_node_gc = config_.volumes.gc_on_node_gc;
  describe_volumes();
  on(now, VolumePluginsChanged{}, effects);
}

void Client::Impl::describe_volumes() {
  node_.host_volumes = config_.host_volumes;
  volumes_.host.describe(config_.volumes, node_);
  volumes_.plugins.describe(node_);
  node_.computed_class = computed_class(node_);
}

void Client::Impl::on(Now now, const VolumePluginsChanged&, Effects& effects) {
  VolumeTurn turn = volume_turn(now, effects);
  if (stage_ == Stage::up) volumes_.host.fingerprint(turn);
}

void Client::Impl::on(Now now, const VolumeCalled& event, Effects& effects) {
  using enum wire::rpc::VolumeOperation;
  VolumeTurn turn = volume_turn(now, effects);
  if (stage_ != Stage::up) return turn.answer(event.token, std::unexpected("the client is starting"));
  const auto call = wire::rpc::unwrap(event.body, node_);
  if (!call) return turn.answer(event.token, std::unexpected(call.error()));
  if (call->operation == call_controller || call->operation == expand)
    return relay_call(volumes_, turn, event.token, *call);
  if (call->operation == unmount) {
    const std::string why = volumes_.mounts.still_mounted(call->alloc_id);
    return turn.answer(event.token, why.empty() ? wire::rpc::VolumeResult() : std::unexpected(why));
  }
  if (call->host_volume == nullptr || !is_file_safe(call->host_volume->id))
    return turn.answer(event.token, std::unexpected("invalid volume ID"));
  volumes_.host.call(event.token, call->operation, *call->host_volume);
}

bool Client::Impl::ran_for_volumes(Now now, const world::ProgramRan& ran, Effects& effects) {
  VolumeTurn turn = volume_turn(now, effects);
  const auto relayed = volumes_.relayed.extract(ran.token);
  if (relayed) turn.answer(relayed.mapped(), helper_result(ran));
  return relayed || volumes_.host.ran(turn, ran) || volumes_.mounts.ran(turn, ran);
}

// Tasks that hear of a change may want more, so this goes on until nothing changes.
void Client::Impl::settle_volumes(Now now, Effects& effects) {
  for (;;) {
    advance_volumes(now, effects);
    const bool host_changed = volumes_.host.take_news();
    const bool node_changed = volumes_.plugins.take_news() || host_changed;
    const std::set<std::string> changed = volumes_.mounts.take_changed();
    if (node_changed) {
      const model::Node before = node_;
      describe_volumes();
      tell_of_node(now, before);
    } else if (changed.empty()) {
      return;
    }
    Turn turn = this->turn(now, effects);
    for (auto& [id, runner] : allocs_)
      if (runner->volumes_changed(turn, host_changed || changed.contains(id))) report_later(now, id);
    hear_drivers(now, effects);
  }
}

void Client::Impl::advance_volumes(Now now, Effects& effects) {
  VolumeRecords& records = volumes_.records;
  if (!store_.keeps()) records.saved = std::numeric_limits<std::uint64_t>::max();
  VolumeTurn turn = volume_turn(now, effects);
  if (!volumes_.host.is_idle()) volumes_.host.advance(turn);
  if (!volumes_.mounts.empty()) {
    volumes_.mounts.release([this](const std::string& id) { return !allocs_.contains(id) || allocs_.at(id)->ended(); });
    volumes_.mounts.advance(turn, volumes_.plugins, [&](const StoredMount& mount) {
      ++last_call_;
      if (can_call())
        effects.calls.push_back({last_call_, servers_.empty() ? Address{} : servers_.first(),
                                 wire::rpc::CsiClaimWanted{node_.id, credential(), mount.alloc_id, mount.volume_id}});
      return last_call_;
    });
  }
  if (volumes_.write_again_at <= now.instant) volumes_.write_again_at = Instant::never();
  if (records.changed <= records.saved || volumes_.write || volumes_.write_again_at != Instant::never()) return;
  volumes_.written = records.changed;
  volumes_.write = store_.put_volumes({volumes_.host.stored(), volumes_.mounts.stored()}, effects.world);
}

void Client::Impl::volumes_saved(Now now, const std::string& error, Effects& effects) {
  volumes_.write.reset();
  if (error.empty()) {
    volumes_.records.saved = volumes_.written;
    return;
  }
  log(effects, world::LogLevel::error, "could not store the state of volumes, trying again", {{"error", error}});
  volumes_.write_again_at = now.instant + volumes_write_retry;
}

bool AllocRunner::volumes_changed(Turn& turn, bool are_its_own) {
  if (group_ == nullptr || tasks_ended()) return false;
  const bool is_plugin =
      std::ranges::any_of(group_->tasks, [](const model::Task& task) { return task.csi_plugin_config.has_value(); });
  if (!is_plugin && (!are_its_own || group_->volumes.empty())) return false;
  const WorkAnswer news = VolumesChanged{};
  for (auto& [name, task] : tasks_)
    if (!task.runner.dead()) go_on_preparing(turn, name, task, &news);
  settle(turn);
  return true;
}

}  // namespace core::client
