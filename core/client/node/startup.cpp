#include "core/client/node/startup.hpp"

#include "core/client/node/node.hpp"

namespace core::client {
namespace {

constexpr Duration ids_write_retry = 15s;

// Task features that are unavailable when the agent does not run as root.
constexpr const char* missing_without_root[] = {
    "without root, tasks cannot use a chroot: the exec and java drivers are disabled",
    "without root, CPU and memory limits are enforced only if cgroups are delegated to the agent",
    "without root, volumes can be mounted only in containers",
    "without root, task secrets directories are stored on disk instead of in memory",
    "without root, the bridge and cni network modes are unavailable, except for containers",
    "without root, tasks run as the agent's user, except in containers",
};

}  // namespace

void Startup::begin(Turn& turn) {
  if (store_.keeps()) {
    turn.log(world::LogLevel::info, "using state directory", {{"state_dir", config_.state_dir}});
    send<world::DirectoryRead>(turn, calls_, world::ReadDirectory{{}, store_.directory()},
                               "the disk to read the client's state",
                               [this](Turn& next, const world::DirectoryRead& read) { state_read(next, read); });
  } else {
    base::get<Reading>(state_).stored = std::make_shared<const StoredState>();
  }
  turn.log(world::LogLevel::info, "using alloc directory", {{"alloc_dir", config_.alloc_dir}});
  send<world::HostFingerprinted>(
      turn, calls_, world::FingerprintHost{{}, {}, cni_.folders()}, "the host fingerprint",
      [this](Turn& next, const world::HostFingerprinted& host) {
        check(base::holds_alternative<Reading>(state_), "the first host fingerprint arrives only in state Reading");
        base::get<Reading>(state_).host = std::make_shared<const world::HostFingerprinted>(host);
        make_node_when_ready(next);
      });
}

void Startup::state_read(Turn& turn, const world::DirectoryRead& read) {
  check(base::holds_alternative<Reading>(state_), "the stored client state arrives only in state Reading");
  if (!read.error.empty()) {
    // Abort startup instead of generating new IDs, which would register a different node and orphan the running tasks.
    turn.effects.broken = read.error;
    return;
  }
  auto stored = std::make_shared<const StoredState>(load_state(read));
  for (const std::string& refused : stored->refused)
    turn.log(world::LogLevel::error, "could not restore allocation state", {{"error", refused}});
  base::get<Reading>(state_).stored = std::move(stored);
  make_node_when_ready(turn);
}

void Startup::make_node_when_ready(Turn& turn) {
  const auto [stored, host] = base::get<Reading>(state_);
  if (!stored || !host) return;
  const bool has_ids = !stored->node_id.empty() && !stored->secret_id.empty();
  const std::string id = has_ids ? stored->node_id : turn.rng.uuid();
  const std::string secret = has_ids ? stored->secret_id : turn.rng.uuid();
  node_.set(make_node(config_, id, secret, *host));
  if (!host->is_root)
    for (const char* missing : missing_without_root) turn.log(world::LogLevel::warn, missing);
  turn.tell(HostKnown{host, has_ids, stored});
  ClientStarted started{stored, host->network_namespaces};
  if (!store_.keeps()) {
    state_ = Ready{std::move(started)};
    return;
  }
  state_ = StoringIds{std::move(started)};
  // Store the new IDs. If IDs already exist, sync the state directory instead, because the previous agent process may
  // have left unsynced data.
  store_ids(turn, has_ids ? store_.settle() : store_.put_ids(id, secret));
}

void Startup::store_ids(Turn& turn, StoreChange change) {
  store_.write(turn, calls_, std::move(change),
               [this](Turn& next, const std::string& error) { ids_stored(next, error); });
}

void Startup::ids_stored(Turn& turn, const std::string& error) {
  auto* const storing = base::get_if<StoringIds>(&state_);
  check(storing != nullptr, "the node ID write completes only in state StoringIds");
  if (!error.empty()) {
    turn.log(world::LogLevel::error, "failed to write the node IDs, retrying", {{"error", error}});
    storing->retry_at = turn.now.instant + ids_write_retry;
    return;
  }
  state_ = Ready{std::move(storing->then)};
}

void Startup::release() {
  check(holds_ > 0, "each release() matches an earlier hold()");
  --holds_;
}

void Startup::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (auto* const storing = base::get_if<StoringIds>(&state_)) {
    storing->retry_at = Instant::never();
    return store_ids(turn, store_.put_ids(node_.get().id, node_.get().secret_id));
  }
  turn.log(world::LogLevel::info, "started client", {{"node_id", node_.get().id}});
  turn.tell(std::move(base::get<Ready>(state_).then));
  state_ = Done{};
}

Instant Startup::deadline() const {
  if (const auto* const storing = base::get_if<StoringIds>(&state_)) return storing->retry_at;
  return base::holds_alternative<Ready>(state_) && holds_ == 0 ? at_once : Instant::never();
}

}  // namespace core::client
