#include "core/client/volumes/volumes.hpp"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

namespace core::client {
namespace {

constexpr Duration volumes_write_retry = 5s;
constexpr std::size_t max_relayed_calls = 64;

void answer_leader(Turn& turn, world::HostToken token, wire::rpc::VolumeResult result) {
  turn.effects.volume_answers.push_back({token, std::move(result)});
}

}  // namespace

Volumes::Volumes(const Config& config, Calls& calls, const Store& store, LocalNode& node, const ServerLink& link)
    : config_(config),
      store_(store),
      node_(node),
      calls_(calls),
      write_call_(calls),
      host_(config.volumes, calls, records_),
      mounts_(config.volumes, calls, link, records_) {
  if (!store.keeps()) records_.saved = std::numeric_limits<std::uint64_t>::max();
}

bool Volumes::needs_plugin_of(const model::TaskGroup& group, const model::Allocation& alloc,
                              const std::function<bool(const std::string&)>& is_ending) const {
  // During a drain, the plugin may be told to stop before the allocations that use it.
  const auto will_unmount = [&](const std::string& user) { return alloc.is_migrating() || is_ending(user); };
  for (const model::Task& task : group.tasks) {
    // Do not keep a plugin running if its own allocation has mounted volumes. Otherwise two plugins that use each
    // other's volumes would deadlock.
    if (!task.csi_plugin_config || !mounts_.still_mounted(alloc.id).empty()) continue;
    const RunningPlugin* const plugin = plugins_.find(task.csi_plugin_config->id, CsiPlugins::Service::node);
    if (plugin != nullptr && plugin->info.alloc_id == alloc.id &&
        std::ranges::any_of(mounts_.users_of(plugin->info.plugin_id), will_unmount))
      return true;
  }
  return false;
}

void Volumes::on(Turn& turn, const ClientStarted& started) {
  has_started_ = true;
  host_.restore(started.stored->volumes.host_volumes);
  mounts_.restore(started.stored->volumes.mounts);
  describe(turn);
  host_.fingerprint(turn);
}

void Volumes::describe(Turn& turn) {
  node_.change(turn, [&](model::Node& node) {
    node.gc_volumes_on_node_gc = config_.volumes.gc_on_node_gc;
    node.host_volumes = config_.host_volumes;
    host_.describe(node);
    plugins_.describe(node);
  });
}

void Volumes::on(Turn& turn, const LookAtHostAgain&) {
  if (has_started_) host_.fingerprint(turn);
}

void Volumes::on(Turn& turn, const VolumeCalled& called) {
  using enum wire::rpc::VolumeOperation;
  if (!has_started_) return answer_leader(turn, called.token, std::unexpected("the client is starting"));
  const auto call = wire::rpc::unwrap(called.body, node_.get());
  if (!call) return answer_leader(turn, called.token, std::unexpected(call.error()));
  if (call->operation == call_controller || call->operation == expand) return relay(turn, called.token, *call);
  if (call->operation == unmount) {
    const std::string why = mounts_.still_mounted(call->alloc_id);
    return answer_leader(turn, called.token, why.empty() ? wire::rpc::VolumeResult() : std::unexpected(why));
  }
  if (call->host_volume == nullptr || !is_file_safe(call->host_volume->id))
    return answer_leader(turn, called.token, std::unexpected("invalid volume ID"));
  host_.call(called.token, call->operation, *call->host_volume);
}

void Volumes::relay(Turn& turn, world::HostToken token, const wire::rpc::VolumeCall& call) {
  const bool expands = call.operation == wire::rpc::VolumeOperation::expand && call.csi_volume != nullptr;
  const RunningPlugin* const plugin =
      plugins_.find(call.plugin_id, expands ? CsiPlugins::Service::node : CsiPlugins::Service::controller);
  if (plugin == nullptr)
    return answer_leader(
        turn, token,
        std::unexpected(fmt::format("CSI plugin {} is not running on node {}", call.plugin_id, node_.get().id)));
  if (relayed_ >= max_relayed_calls)
    return answer_leader(turn, token, std::unexpected("too many concurrent CSI plugin calls"));
  auto request = expands ? mounts_.expand_request(call.alloc_id, *call.csi_volume, *plugin) : call.request.data;
  if (!request) return answer_leader(turn, token, {});
  const std::string method = expands ? "Node/NodeExpandVolume" : call.method;
  ++relayed_;
  send<world::ProgramRan>(turn, calls_, csi_call(plugin->socket, method, std::move(*request)),
                          fmt::format("the CSI plugin {} to respond to {}", call.plugin_id, method),
                          [this, token](Turn& next, const world::ProgramRan& ran) {
                            --relayed_;
                            answer_leader(next, token, helper_result(ran));
                          });
}

void Volumes::remove_plugin_socket(Turn& turn, const std::string& socket) {
  send<world::ProgramRan>(turn, calls_, volume_helper({"prune", config_.volumes.csi_dir + "/plugins", socket}),
                          "the removal of " + socket, [](Turn&, const world::ProgramRan&) {});
}

void Volumes::wake(Turn& turn) {
  host_.advance(turn);
  mounts_.advance(turn, plugins_);
  write(turn);
  VolumesChanged changed{host_.take_news(), mounts_.take_changed()};
  const bool node_changed = plugins_.take_news() || changed.host_volumes;
  if (node_changed) describe(turn);
  if (node_changed || !changed.csi_mounts_of.empty()) turn.tell(std::move(changed));
}

Instant Volumes::deadline() const {
  return plugins_.has_news() ? at_once : std::min(mounts_.deadline(), write_again_at_);
}

void Volumes::write(Turn& turn) {
  if (write_again_at_ <= turn.now.instant) write_again_at_ = Instant::never();
  if (records_.changed <= records_.saved || write_call_.has_open() || write_again_at_ != Instant::never()) return;
  store_.write(turn, write_call_, store_.put_volumes({host_.stored(), mounts_.stored()}),
               [this, written = records_.changed](Turn& next, const std::string& error) {
                 if (error.empty()) {
                   records_.saved = written;
                   return;
                 }
                 next.log(world::LogLevel::error, "failed to persist volume state, retrying", {{"error", error}});
                 write_again_at_ = next.now.instant + volumes_write_retry;
               });
}

}  // namespace core::client
