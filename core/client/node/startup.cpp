// From nothing to a node: what the disk kept, what the host is, ids (client-internals.md §1).
#include <algorithm>

#include "core/client/impl.hpp"
#include "core/client/node/node.hpp"

namespace core::client {
namespace {

// A network of which nothing is known but that it is there. Most are the bridge's.
StoredNetwork left_behind() { return {.config = bridge_network({}), .path = {}, .result = {}, .is_up = false}; }

// What an agent that root does not run cannot do for tasks.
constexpr const char* missing_without_root[] = {
    "without root, tasks get no root folder of their own: the drivers exec and java are off",
    "without root, limits on processors and memory hold only where control groups are delegated to the agent",
    "without root, no volumes are mounted, but in containers",
    "without root, the secrets folders of tasks lie on the disk, not in memory",
    "without root, there are no networks of mode bridge or cni, but for containers",
    "without root, tasks run as the agent's own user, but in containers",
};

}  // namespace

void Client::Impl::start(Effects& effects) {
  stage_ = Stage::reading;
  if (store_.keeps()) {
    log(effects, world::LogLevel::info, "using state directory", {{"state_dir", config_.state_dir}});
    store_.read(effects.world);
  } else {
    loaded_ = std::make_unique<Store::Loaded>();
  }
  log(effects, world::LogLevel::info, "using alloc directory", {{"alloc_dir", config_.alloc_dir}});
  effects.world.push_back(world::FingerprintHost{world::HostToken{1}, {}, cni_.folders()});
}

void Client::Impl::on(Now now, const world::DirectoryRead& event, Effects& effects) {
  if (stage_ != Stage::reading || loaded_) return;
  if (!event.error.empty()) {
    // Ids made up while the old ones cannot be read would make this machine another node, and its tasks nobody's.
    stage_ = Stage::left;
    effects.broken = event.error;
    return;
  }
  loaded_ = std::make_unique<Store::Loaded>(store_.load(event));
  if (loaded_->is_foreign) {
    stage_ = Stage::left;
    effects.broken =
        config_.state_dir +
        "/state.db is the state of a client of HashiCorp's Nomad. This agent cannot take over its tasks, and "
        "would start them a second time. Drain the node and stop that client, then give this one an empty data_dir";
    return;
  }
  for (const std::string& refused : loaded_->refused)
    log(effects, world::LogLevel::error, "could not restore allocation state", {{"error", refused}});
  set_up(now, effects);
}

void Client::Impl::on(Now now, const world::HostFingerprinted& event, Effects& effects) {
  if (stage_ == Stage::up && CniHost::is_asked_by(event)) return plugins_judged(now, event, effects);
  if (stage_ == Stage::up) return drivers_.begin(now, event, DriverSet::Judging::by_probes, effects.world);
  if (stage_ != Stage::reading || host_) return;
  host_ = std::make_unique<world::HostFingerprinted>(event);
  set_up(now, effects);
}

void Client::Impl::set_up(Now now, Effects& effects) {
  if (!host_ || !loaded_) return;
  const bool known = !loaded_->node_id.empty() && !loaded_->secret_id.empty();
  if (!known) {
    loaded_->node_id = rng_.uuid();
    loaded_->secret_id = rng_.uuid();
  }
  node_ = make_node(config_, loaded_->node_id, loaded_->secret_id, *host_);
  metadata_ = Metadata(std::move(node_.meta), loaded_->metadata);
  node_.meta = metadata_.merged();
  node_.computed_class = computed_class(node_);
  for (const std::string& wrong : cni_.read_networks(*host_))
    log(effects, world::LogLevel::warn, "a CNI network was left out", {{"error", wrong}});
  if (!host_->is_root)
    for (const char* missing : missing_without_root) log(effects, world::LogLevel::warn, missing);
  network_namespaces_ = host_->network_namespaces;
  host_env_ = host_->environment;
  drivers_.begin(now, *host_, DriverSet::Judging::by_the_host, effects.world);
  hear_drivers(now, effects);
  host_.reset();
  if (!store_.keeps()) return come_up(now, effects);
  // The ids are on the disk before any server hears of them, and so is what an earlier process left unsynced.
  stage_ = Stage::keeping_ids;
  ids_write_ = known ? store_.settle(effects.world) : store_.put_ids(node_.id, node_.secret_id, effects.world);
}

void Client::Impl::come_up(Now now, Effects& effects) {
  stage_ = Stage::up;
  began_ = now.instant;
  while (life_ == 0) life_ = rng_.next();
  log(effects, world::LogLevel::info, "started client", {{"node_id", node_.id}});
  begin_consul();
  for (const auto& [name, vault] : config_.vaults) vaults_.push_back({vault::Presence(name), {}});
  const auto loaded = std::move(loaded_);
  restore_identity(now, std::move(loaded->identity));
  restore_volumes(now, loaded->volumes, effects);
  Turn turn = this->turn(now, effects);
  for (auto& [id, stored] : loaded->allocs) {
    stored.alloc.task_states.clear();  // as they were when the servers last said something
    const auto tasks = loaded->tasks.find(id);
    const StoredTasks nothing;
    // The machine may have been started anew: then nothing of it is there.
    if (tasks != loaded->tasks.end() && tasks->second.network)
      tasks->second.network->is_up &= std::ranges::find(network_namespaces_, id) != network_namespaces_.end();
    allocs_.emplace(id, std::make_unique<AllocRunner>(turn, std::move(stored.alloc),
                                                      tasks == loaded->tasks.end() ? &nothing : &tasks->second));
    report_later(now, id);
  }
  for (const std::string& id : network_namespaces_)
    if (!allocs_.contains(id)) strays_.emplace(id, AllocNetwork(id)).first->second.restore(left_behind());
  for (auto& [id, runner] : allocs_) hold_back(now, *runner, effects);
  if (can_call()) register_at_ = now.instant;
  // Programs take their time to say their version, and nobody who wants another driver waits for that.
  if (auto probes = drivers_.probes(); !probes.empty())
    effects.world.push_back(world::FingerprintHost{world::HostToken{2}, std::move(probes), {}});
  // On their own, because they answer sooner.
  effects.world.push_back(world::FingerprintHost{world::HostToken{3}, {cni_.probe()}, {}});
}

void Client::Impl::plugins_judged(Now now, const world::HostFingerprinted& host, Effects& effects) {
  if (!cni_.read_plugins(host)) return;
  const model::Node before = node_;
  cni_.describe(node_);
  node_.computed_class = computed_class(node_);
  tell_of_changes(now, before);
  Turn turn = this->turn(now, effects);
  for (auto& [id, runner] : allocs_) runner->wake(turn);
  for (auto& [id, stray] : strays_) stray.remove(turn);
}

}  // namespace core::client
