#include "core/client/node/startup.hpp"

#include "core/client/node/node.hpp"

namespace core::client {
namespace {

constexpr Duration ids_write_retry = 15s;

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

void Startup::begin(Turn& turn) {
  if (store_.keeps()) {
    turn.log(world::LogLevel::info, "using state directory", {{"state_dir", config_.state_dir}});
    send<world::DirectoryRead>(turn, calls_, world::ReadDirectory{{}, store_.directory()},
                               "the disk to read the client's state",
                               [this](Turn& next, const world::DirectoryRead& read) { state_read(next, read); });
  } else {
    std::get<Reading>(state_).stored = std::make_shared<const StoredState>();
  }
  turn.log(world::LogLevel::info, "using alloc directory", {{"alloc_dir", config_.alloc_dir}});
  send<world::HostFingerprinted>(
      turn, calls_, world::FingerprintHost{{}, {}, cni_.folders()}, "the fingerprint of the host",
      [this](Turn& next, const world::HostFingerprinted& host) {
        check(std::holds_alternative<Reading>(state_), "the host is fingerprinted first");
        std::get<Reading>(state_).host = std::make_shared<const world::HostFingerprinted>(host);
        make_node_when_ready(next);
      });
}

void Startup::state_read(Turn& turn, const world::DirectoryRead& read) {
  check(std::holds_alternative<Reading>(state_), "the state is read first");
  if (!read.error.empty()) {
    // New IDs beside old ones that cannot be read would make this machine another node, and its tasks nobody's.
    turn.effects.broken = read.error;
    return;
  }
  auto stored = std::make_shared<const StoredState>(load_state(read));
  if (stored->is_foreign) {
    turn.effects.broken =
        config_.state_dir +
        "/state.db is the state of a client of HashiCorp's Nomad. This agent cannot take over its tasks, and "
        "would start them a second time. Drain the node and stop that client, then give this one an empty data_dir";
    return;
  }
  for (const std::string& refused : stored->refused)
    turn.log(world::LogLevel::error, "could not restore allocation state", {{"error", refused}});
  std::get<Reading>(state_).stored = std::move(stored);
  make_node_when_ready(turn);
}

void Startup::make_node_when_ready(Turn& turn) {
  const auto [stored, host] = std::get<Reading>(state_);
  if (!stored || !host) return;
  const bool has_ids = !stored->node_id.empty() && !stored->secret_id.empty();
  const std::string id = has_ids ? stored->node_id : turn.rng.uuid();
  const std::string secret = has_ids ? stored->secret_id : turn.rng.uuid();
  node_.set(make_node(config_, id, secret, *host));
  if (!host->is_root)
    for (const char* missing : missing_without_root) turn.log(world::LogLevel::warn, missing);
  turn.tell(HostKnown{host, has_ids});
  ClientStarted started{stored, host->network_namespaces};
  if (!store_.keeps()) {
    state_ = Ready{std::move(started)};
    return;
  }
  state_ = StoringIds{std::move(started)};
  // What an earlier process left unsynced is synced now, too.
  store_ids(turn, has_ids ? store_.settle() : store_.put_ids(id, secret));
}

void Startup::store_ids(Turn& turn, StoreChange change) {
  store_.write(turn, calls_, std::move(change),
               [this](Turn& next, const std::string& error) { ids_stored(next, error); });
}

void Startup::ids_stored(Turn& turn, const std::string& error) {
  auto* const storing = std::get_if<StoringIds>(&state_);
  check(storing != nullptr, "the IDs are stored once");
  if (!error.empty()) {
    turn.log(world::LogLevel::error, "could not write the node's ids, trying again", {{"error", error}});
    storing->retry_at = turn.now.instant + ids_write_retry;
    return;
  }
  state_ = Ready{std::move(storing->then)};
}

void Startup::release() {
  check(holds_ > 0, "the start is released by a part that holds it");
  --holds_;
}

void Startup::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (auto* const storing = std::get_if<StoringIds>(&state_)) {
    storing->retry_at = Instant::never();
    return store_ids(turn, store_.put_ids(node_.get().id, node_.get().secret_id));
  }
  turn.log(world::LogLevel::info, "started client", {{"node_id", node_.get().id}});
  turn.tell(std::move(std::get<Ready>(state_).then));
  state_ = Done{};
}

Instant Startup::deadline() const {
  if (const auto* const storing = std::get_if<StoringIds>(&state_)) return storing->retry_at;
  return std::holds_alternative<Ready>(state_) && holds_ == 0 ? at_once : Instant::never();
}

}  // namespace core::client
