#include "core/server/start/startup.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>

#include "core/base/text.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/start/snapshot_loader.hpp"
#include "core/storage/frame.hpp"
#include "core/storage/snapshots.hpp"
#include "core/storage/wal.hpp"

namespace core::server {
namespace {

constexpr const char* identity_file = "node-id";
constexpr const char* log_marker = "has-log";
constexpr std::uint64_t segment_bytes = 16 << 20;
constexpr std::uint64_t dev_segment_bytes = 256 << 10;
constexpr std::uint64_t small_snapshot_bytes = 64 << 10;

// The disk of a dev agent is in memory, where reserved space is not free.
std::uint64_t log_segment_bytes(const Config& config) {
  if (config.log_segment_bytes != 0) return config.log_segment_bytes;
  return config.dev ? dev_segment_bytes : segment_bytes;
}

// People edit this file, so case and surrounding space are ignored, as in Nomad.
std::string identity_of(std::string_view file) {
  constexpr std::string_view space = " \t\r\n";
  return base::lower_case(base::trimmed(file, space));
}

// 8-4-4-4-12 digits of base 16.
bool is_uuid(std::string_view text) {
  if (text.size() != 36) return false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool dash = at == 8 || at == 13 || at == 18 || at == 23;
    const bool digit = (text[at] >= '0' && text[at] <= '9') || (text[at] >= 'a' && text[at] <= 'f');
    if (dash ? text[at] != '-' : !digit) return false;
  }
  return true;
}

// Recovery removes a segment that has no header: nothing was promised on it.
bool holds_a_finished_segment(const world::DirectoryRead& read) {
  return storage::Wal::holds_a_log(read) && std::ranges::any_of(read.files, [](const world::FileContents& file) {
           return storage::decode_segment_header(file.bytes).has_value();
         });
}

std::string log_directory(const Config& config) { return config.directory + "/raft/wal"; }
std::string raft_directory(const Config& config) { return config.directory + "/raft"; }
std::string snapshot_directory(const Config& config) { return config.directory + "/raft/snapshots"; }

}  // namespace

void Startup::begin(Turn& turn) {
  using Read = world::DirectoryRead;
  const auto read = [&](std::string path, auto take) {
    const auto then = [this, take](Turn& later, Read& done) {
      // A failed read is not an empty directory: without its log, the server would start a new cluster.
      if (!done.error.empty()) return cannot_start(later, done.error);
      take(later, done);
      if (!has_failed_ && !calls_.has_open()) check_what_was_read(later);
    };
    turn.out.emplace_back(world::ReadDirectory{{open_call<Read>(calls_, then)}, std::move(path)});
  };
  read(config_.directory, [this](Turn& later, const Read& done) { take_identity(later, done); });
  read(Membership::snapshot_directory(config_), [this](Turn&, const Read& done) {
    for (const world::FileContents& file : done.files)
      if (file.name == Membership::snapshot_file) found_.gossip.snapshot = file.bytes;
  });
  read(raft_directory(config_), [this](Turn&, const Read& done) { take_raft_files(done); });
  read(log_directory(config_), [this](Turn&, Read& done) { found_.log = std::move(done); });
  read(snapshot_directory(config_), [this](Turn&, Read& done) { found_.snapshots = std::move(done); });
}

void Startup::take_raft_files(const world::DirectoryRead& read) {
  for (const world::FileContents& file : read.files) {
    if (file.name == peers_file) found_.peers = file.bytes;
    if (file.name == recovery_file) found_.recovery = file.bytes;
    if (file.name == "raft.db") found_.has_foreign_log = true;
    if (file.name == CommitWitness::mark_file) found_.commit_mark = file.bytes;
    if (file.name == CommitWitness::older_copy_file) found_.older_copy = file.bytes.substr(0, file.bytes.find('\n'));
  }
}

void Startup::check_what_was_read(Turn& turn) {
  // With peers.json, an operator accepts the older copy.
  if (!found_.older_copy.empty() && !found_.peers && !found_.recovery) return cannot_start(turn, found_.older_copy);
  if (found_.has_foreign_log && !storage::Wal::holds_a_log(found_.log))
    return cannot_start(turn,
                        fmt::format("{0}/raft/raft.db is the state of a server of HashiCorp's Nomad, which this agent "
                                    "cannot read. Give this server an empty data_dir, or move {0} away",
                                    config_.directory));
  sync_what_was_read(turn);
}

void Startup::cannot_start(Turn& turn, std::string reason) {
  has_failed_ = true;
  turn.output(Broken{std::move(reason)});
}

// An error is fatal, because with another ID or other keys this would be a different server.
void Startup::take_identity(Turn& turn, const world::DirectoryRead& read) {
  for (const world::FileContents& file : read.files) {
    if (file.name == identity_file) id_ = identity_of(file.bytes);
    if (file.name == log_marker) found_.had_log = true;
    if (file.name == Levels::founders_file) found_.founders = file.bytes;
    if (file.name == Membership::keyring_file) found_.gossip.keyring = file.bytes;
  }
  if (!id_.empty() && !is_uuid(id_))
    return cannot_start(
        turn,
        fmt::format(
            "{}/{}: found {}, expected a UUID such as 9a1b6b4e-6a37-4f3e-9d0c-0d6b8c6f1a2e: restore this server's ID "
            "from "
            "the Raft configuration (`nomad operator raft list-peers`), or move {} away and let it join again as a new "
            "server",
            config_.directory, identity_file, boost::json::serialize(boost::json::string(id_.substr(0, 80))),
            config_.directory));
  if (!found_.gossip.keyring) return;
  if (const auto keys = Membership::read_keyring(*found_.gossip.keyring); !keys)
    return cannot_start(turn, "failed to read the gossip keyring: " + keys.error());
  if (!config_.gossip_key.empty() && !config_.is_managed)
    turn.log(world::LogLevel::warn, "nomad", "keyring exists but -encrypt given, using keyring");
}

// A server that has forgotten its votes and acknowledgements could help to elect two leaders in one term, or a leader
// that lacks committed entries. A server that stopped before its first record left no marker and keeps its ID, because
// the others may have bootstrapped with it and need its vote.
bool Startup::has_lost_its_log() const {
  return found_.had_log && !storage::Wal::holds_a_log(found_.log) &&
         !storage::SnapshotStore::holds_a_snapshot(found_.snapshots) && !found_.peers && !found_.recovery;
}

// Loads the configuration that an operator has forced, now (peers.json) or at an earlier start, and returns the writes
// that must precede any contact with peers. An error is fatal, because another set of servers could split the cluster.
std::expected<std::vector<world::DiskOp>, std::string> Startup::take_peers(Turn& turn) {
  std::vector<world::DiskOp> ops;
  const std::string folder = raft_directory(config_);
  const auto at = [&](const char* name) { return folder + "/" + name; };
  if (found_.recovery) {
    auto earlier = read_recovery(*found_.recovery);
    if (!earlier) return std::unexpected(at(recovery_file) + ": " + earlier.error());
    recovery_ = std::move(*earlier);
  }
  const bool may_be_founder = config_.is_managed && !found_.had_log && !storage::Wal::holds_a_log(found_.log);
  if (!recovery_ && !found_.peers && !may_be_founder) return ops;
  // Consensus::recover reports a damaged log or snapshot.
  auto wal = storage::Wal({.directory = log_directory(config_)}).recover(found_.log);
  auto snapshot = storage::SnapshotStore({.directory = snapshot_directory(config_)}).recover(found_.snapshots);
  if (!wal || !snapshot) return ops;
  std::optional<raft::SnapshotMeta> meta;
  if (snapshot->snapshot) meta = snapshot->snapshot->meta;
  if (found_.peers) {
    auto peers = read_peers(*found_.peers);
    if (!peers) return std::unexpected(at(peers_file) + ": " + peers.error());
    if (!peers->contains(id_)) return std::unexpected(at(peers_file) + ": no entry has this server's ID, " + id_);
    Recovery forced = recover_with(std::move(*peers), wal->state.entries, meta);
    if (forced.entries.empty() && !forced.snapshot) {
      turn.log(
          world::LogLevel::warn, "nomad.raft",
          "ignoring peers.json because this server was never part of a cluster: it will get its peers from the leader");
      ops.emplace_back(world::SyncDirectory{folder});
    } else {
      turn.log(world::LogLevel::warn, "nomad.raft", "overriding the Raft configuration with peers.json",
               {{"servers", forced.configuration.text()}});
      replace_file(ops, folder, recovery_file, write_recovery(forced));
      recovery_ = std::move(forced);
    }
    ops.emplace_back(world::Rename{at(peers_file), at(used_peers_file)});
    ops.emplace_back(world::SyncDirectory{folder});
  } else if (!recovery_) {
    // `nomad cluster` gives the first server a snapshot that names only itself. It has had no log to lose.
    if (meta && meta->configuration.servers.size() == 1 && meta->configuration.contains(id_))
      recovery_ = recover_with(meta->configuration, {}, meta);
  } else if (!concerns(*recovery_, wal->state.entries, meta)) {
    recovery_.reset();
    ops.emplace_back(world::Remove{at(recovery_file)});
    if (!found_.older_copy.empty()) ops.emplace_back(world::Remove{at(CommitWitness::older_copy_file)});
    ops.emplace_back(world::SyncDirectory{folder});
  }
  return ops;
}

// Data that an earlier process wrote but did not sync is read from the page cache, and a power failure would lose it.
// So it is synced before the server relies on it.
void Startup::sync_what_was_read(Turn& turn) {
  world::DiskBatch batch{{}, settle_identity(turn)};
  batch.ops.emplace_back(world::Sync{config_.directory + "/" + identity_file});
  batch.ops.emplace_back(world::SyncDirectory{config_.directory});
  batch.ops.emplace_back(world::SyncDirectory{""});
  const auto sync = [&](const std::string& directory, const world::DirectoryRead& read) {
    for (const world::FileContents& file : read.files) batch.ops.emplace_back(world::Sync{directory + "/" + file.name});
    if (!read.files.empty()) batch.ops.emplace_back(world::SyncDirectory{directory});
  };
  sync(log_directory(config_), found_.log);
  sync(snapshot_directory(config_), found_.snapshots);
  auto peers = take_peers(turn);
  if (!peers) return cannot_start(turn, peers.error());
  batch.ops.insert(batch.ops.end(), peers->begin(), peers->end());
  batch.token = {open_call<world::DiskBatchDone>(calls_, [this](Turn& later, const world::DiskBatchDone& done) {
    done.error.empty() ? load_snapshot(later) : cannot_start(later, done.error);
  })};
  turn.out.emplace_back(std::move(batch));
}

// Generates a new ID if one is needed, and returns the writes that store it before it is announced.
std::vector<world::DiskOp> Startup::settle_identity(Turn& turn) {
  std::vector<world::DiskOp> ops;
  const std::string marker = config_.directory + "/" + log_marker;
  const std::string old = id_;
  const bool lost = has_lost_its_log();
  if (lost || old.empty()) {
    id_ = rng_.uuid();
    ops.emplace_back(world::MakeDirectory{config_.directory});
    replace_file(ops, config_.directory, identity_file, id_);
    ops.emplace_back(world::SyncDirectory{""});  // which names the folder
  }
  if (lost && !old.empty())
    turn.log(world::LogLevel::warn, "nomad.raft",
             "found a node ID but no Raft log or snapshot: the server has lost its Raft state and starts with a new ID",
             {{"old_id", old}, {"new_id", id_}, {"log", log_directory(config_)}});
  if (lost)
    ops.emplace_back(world::Remove{marker});
  else if (!found_.had_log && holds_a_finished_segment(found_.log))  // after a crash, or from an older release
    storage::Wal::make_marker(marker, ops);
  return ops;
}

// Consensus::recover opens a small snapshot itself, and reports any that cannot be opened.
void Startup::load_snapshot(Turn& turn) {
  found_.loaded = std::make_shared<Snapshotting::Loaded>(
      Snapshotting::Loaded{Snapshotting::store_in(snapshot_directory(config_), config_.snapshot_chunk_bytes)});
  const auto& found = found_.loaded->found = found_.loaded->store.recover(std::exchange(found_.snapshots, {}));
  if (!found || !found->snapshot || found->snapshot->bytes() < small_snapshot_bytes ||
      level_of(*found->snapshot).level > known_level(config_.level))
    return finish(turn);
  go_on_loading(turn, std::make_shared<SnapshotLoader>(found->snapshot), turn.now.instant);
}

void Startup::go_on_loading(Turn& turn, const std::shared_ptr<SnapshotLoader>& loader, Instant since) {
  while (const auto work = loader->next()) {
    const auto then = [this, loader, work, since](Turn& later, const world::Computed&) {
      loader->finished(*work);
      go_on_loading(later, loader, since);
    };
    turn.out.emplace_back(
        world::Compute{{open_call<world::Computed>(calls_, then)}, "load a snapshot", work, world::Pool::startup});
  }
  if (!loader->is_done()) return;
  found_.loaded->state = loader->take();
  found_.loaded->plain_bytes = loader->plain_bytes();
  found_.loaded->took = turn.now.instant - since;
  finish(turn);
}

void Startup::finish(Turn& turn) {
  replica_.open({.self = id_,
                 .address = config_.rpc_advertise.text(),
                 .directory = log_directory(config_),
                 .marker = config_.directory + "/" + log_marker,
                 .raft_multiplier = static_cast<int>(config_.raft_multiplier),
                 .segment_bytes = log_segment_bytes(config_),
                 .trailing_logs = config_.trailing_logs,
                 .append_entries = config_.append_entries,
                 .append_bytes = config_.append_bytes,
                 .snapshot_bytes_per_second = config_.snapshot_bytes_per_second,
                 .level = config_.level,
                 .version = config_.version,
                 .snapshots = {.directory = snapshot_directory(config_),
                               .threshold = config_.snapshot_threshold,
                               .interval = config_.snapshot_interval,
                               .chunk_bytes = config_.snapshot_chunk_bytes,
                               .level = config_.level,
                               .loaded = found_.loaded},
                 .commit_mark = found_.commit_mark,
                 .pure_results = config_.pure_results},
                rng_.fork());
  replica_.run(turn, &Consensus::recover, found_.log, found_.snapshots, recovery_);
  pool_.open(id_, found_.gossip, rng_.fork());
  if (replica_.has_raft()) levels_.begin(turn, found_.founders);
  found_ = {};
}

}  // namespace core::server
