// How a server begins: its id, its gossip's files, its log and its snapshots are read, in that order, and made certain
// before anything is promised on them.
#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>

#include "core/server/impl.hpp"
#include "core/storage/frame.hpp"
#include "core/storage/snapshots.hpp"
#include "core/storage/wal.hpp"

namespace core::server {
namespace {

constexpr const char* identity_file = "node-id";
constexpr const char* log_marker = "has-log";
constexpr std::uint64_t segment_bytes = 16 << 20;
constexpr std::uint64_t dev_segment_bytes = 256 << 10;

// A disk in memory pays for what is reserved.
std::uint64_t log_segment_bytes(const Config& config) {
  if (config.log_segment_bytes != 0) return config.log_segment_bytes;
  return config.dev ? dev_segment_bytes : segment_bytes;
}

// As people edit it: Nomad takes the case and the space around it for nothing, too.
std::string identity_of(std::string_view file) {
  constexpr std::string_view space = " \t\r\n";
  const auto begin = file.find_first_not_of(space);
  if (begin == std::string_view::npos) return "";
  std::string out(file.substr(begin, file.find_last_not_of(space) - begin + 1));
  for (char& c : out)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return out;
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

// All is read before anything is written: a start that ends because something cannot be read leaves the disk as it was.
void Server::Impl::start(Effects& effects) {
  if (!reading_.empty() || syncing_ || consensus_) return;
  const auto read = [&](Folder folder, std::string path) {
    const world::DiskToken token{2 * ++last_disk_token_};
    reading_.emplace(token, folder);
    effects.world.push_back(world::ReadDirectory{token, std::move(path)});
  };
  read(Folder::identity, config_.directory);
  read(Folder::gossip, Membership::snapshot_directory(config_));
  read(Folder::raft, raft_directory(config_));
  read(Folder::log, log_directory(config_));
  read(Folder::snapshots, snapshot_directory(config_));
}

// What cannot be read is not nothing: without its log a server would begin another cluster in the old one's place.
void Server::Impl::directory_read(const world::DirectoryRead& read, Effects& effects) {
  const auto found = reading_.find(read.token);
  if (found == reading_.end()) return;
  const Folder folder = found->second;
  reading_.erase(found);
  if (!read.error.empty()) return cannot_start(read.error, effects);
  switch (folder) {
    case Folder::identity:
      if (std::string wrong = take_identity(read, effects); !wrong.empty())
        return cannot_start(std::move(wrong), effects);
      break;
    case Folder::gossip:
      for (const world::FileContents& file : read.files)
        if (file.name == Membership::snapshot_file) gossip_files_.snapshot = file.bytes;
      break;
    case Folder::raft:
      for (const world::FileContents& file : read.files) {
        if (file.name == peers_file) peers_read_ = file.bytes;
        if (file.name == recovery_file) recovery_read_ = file.bytes;
        if (file.name == "raft.db") has_foreign_log_ = true;
        if (file.name == CommitWitness::mark_file) commit_mark_read_ = file.bytes;
        if (file.name == CommitWitness::older_copy_file) older_copy_read_ = file.bytes.substr(0, file.bytes.find('\n'));
      }
      break;
    case Folder::log:
      log_read_ = read;
      break;
    case Folder::snapshots:
      snapshots_read_ = read;
      break;
  }
  if (!reading_.empty()) return;
  // With peers.json an operator says that what is left has to do.
  if (!older_copy_read_.empty() && !peers_read_ && !recovery_read_) return cannot_start(older_copy_read_, effects);
  if (has_foreign_log_ && !storage::Wal::holds_a_log(log_read_))
    return cannot_start(fmt::format("{0}/raft/raft.db is the state of a server of HashiCorp's Nomad, which this agent "
                                    "cannot read. Give this server an empty data_dir, or move {0} away",
                                    config_.directory),
                        effects);
  sync_what_was_read(effects);
}

void Server::Impl::cannot_start(std::string reason, Effects& effects) {
  broken_ = true;
  effects.outputs.push_back(Broken{std::move(reason)});
}

// The error ends the server: under another id, or with other keys, it would be another one.
std::string Server::Impl::take_identity(const world::DirectoryRead& read, Effects& effects) {
  for (const world::FileContents& file : read.files) {
    if (file.name == identity_file) id_ = identity_of(file.bytes);
    if (file.name == log_marker) had_log_ = true;
    if (file.name == Membership::keyring_file) gossip_files_.keyring = file.bytes;
  }
  if (!id_.empty() && !is_uuid(id_))
    return fmt::format(
        "{}/{}: found {}, expected a UUID such as 9a1b6b4e-6a37-4f3e-9d0c-0d6b8c6f1a2e: restore this server's ID from "
        "the Raft configuration (`nomad operator raft list-peers`), or move {} away and let it join again as a new "
        "server",
        config_.directory, identity_file, boost::json::serialize(boost::json::string(id_.substr(0, 80))),
        config_.directory);
  if (!gossip_files_.keyring) return "";
  if (const auto keys = Membership::read_keyring(*gossip_files_.keyring); !keys)
    return "failed to read the gossip keyring: " + keys.error();
  if (!config_.gossip_key.empty())
    log(effects, world::LogLevel::warn, "nomad", "keyring exists but -encrypt given, using keyring");
  return "";
}

std::vector<world::DiskOp> Server::Impl::identity_ops() const {
  const std::string path = config_.directory + "/" + identity_file;
  std::vector<world::DiskOp> ops{world::MakeDirectory{config_.directory}, world::Remove{path + ".new"},
                                 world::WriteAt{path + ".new", 0, id_},   world::Sync{path + ".new"},
                                 world::Rename{path + ".new", path},      world::SyncDirectory{config_.directory}};
  ops.emplace_back(world::SyncDirectory{""});  // which names the folder
  return ops;
}

// Whom an earlier life voted for and what it acknowledged is forgotten: as a voter it could help to elect two leaders
// of one term, or one that lacks what was committed. A life that ended before it promised anything left no marker, and
// keeps its id: the others may have begun a cluster with it, and need its vote.
bool Server::Impl::has_lost_its_log() const {
  return had_log_ && !storage::Wal::holds_a_log(log_read_) &&
         !storage::SnapshotStore::holds_a_snapshot(snapshots_read_) && !peers_read_ && !recovery_read_;
}

// The id and what was read are on the disk.
void Server::Impl::start_written(Now now, const world::DiskBatchDone& done, Effects& effects) {
  if (syncing_ != done.token) return;
  syncing_.reset();
  done.error.empty() ? finish_boot(now, effects) : cannot_start(done.error, effects);
}

// What an operator forces upon this server, now (peers.json) or at an earlier start; and what is to be written for it
// before anybody hears of this server. The error ends it: to start with another set of servers than was asked for could
// make two clusters of one.
std::expected<std::vector<world::DiskOp>, std::string> Server::Impl::take_peers(Effects& effects) {
  std::vector<world::DiskOp> ops;
  const std::string folder = raft_directory(config_);
  const auto at = [&](const char* name) { return folder + "/" + name; };
  if (recovery_read_) {
    auto earlier = read_recovery(*recovery_read_);
    if (!earlier) return std::unexpected(at(recovery_file) + ": " + earlier.error());
    recovery_ = std::move(*earlier);
  }
  if (!recovery_ && !peers_read_) return ops;
  // The log as it is; whether it is sound is told where it is taken into use.
  auto wal = storage::Wal({.directory = log_directory(config_)}).recover(log_read_);
  auto snapshot = storage::SnapshotStore({.directory = snapshot_directory(config_)}).recover(snapshots_read_);
  if (!wal || !snapshot) return ops;
  std::optional<raft::SnapshotMeta> meta;
  if (snapshot->snapshot) meta = snapshot->snapshot->meta;
  if (peers_read_) {
    auto peers = read_peers(*peers_read_);
    if (!peers) return std::unexpected(at(peers_file) + ": " + peers.error());
    if (!peers->contains(id_)) return std::unexpected(at(peers_file) + ": no entry has this server's ID, " + id_);
    Recovery forced = recover_with(std::move(*peers), wal->state.entries, meta);
    if (forced.entries.empty() && !forced.snapshot) {
      log(effects, world::LogLevel::warn, "nomad.raft",
          "ignoring peers.json because this server was never part of a cluster: it will get its peers from the leader");
    } else {
      log(effects, world::LogLevel::warn, "nomad.raft", "overriding the Raft configuration with peers.json",
          {{"servers", forced.configuration.text()}});
      const std::string fresh = at(recovery_file) + ".new";
      ops.emplace_back(world::Remove{fresh});
      ops.emplace_back(world::WriteAt{fresh, 0, write_recovery(forced)});
      ops.emplace_back(world::Sync{fresh});
      ops.emplace_back(world::Rename{fresh, at(recovery_file)});
      recovery_ = std::move(forced);
    }
    ops.emplace_back(world::SyncDirectory{folder});
    ops.emplace_back(world::Rename{at(peers_file), at(used_peers_file)});
    ops.emplace_back(world::SyncDirectory{folder});
  } else if (!concerns(*recovery_, wal->state.entries, meta)) {
    recovery_.reset();
    ops.emplace_back(world::Remove{at(recovery_file)});
    if (!older_copy_read_.empty()) ops.emplace_back(world::Remove{at(CommitWitness::older_copy_file)});
    ops.emplace_back(world::SyncDirectory{folder});
  }
  return ops;
}

// What an earlier process wrote and did not live to sync is read back from the system's cache, and is gone with the
// power. Before anything is promised on it, it is synced.
void Server::Impl::sync_what_was_read(Effects& effects) {
  world::DiskBatch batch{world::DiskToken{2 * ++last_disk_token_}, settle_identity(effects)};
  batch.ops.emplace_back(world::Sync{config_.directory + "/" + identity_file});
  batch.ops.emplace_back(world::SyncDirectory{config_.directory});
  batch.ops.emplace_back(world::SyncDirectory{""});
  const auto sync = [&](const std::string& directory, const world::DirectoryRead& read) {
    for (const world::FileContents& file : read.files) batch.ops.emplace_back(world::Sync{directory + "/" + file.name});
    if (!read.files.empty()) batch.ops.emplace_back(world::SyncDirectory{directory});
  };
  sync(log_directory(config_), log_read_);
  sync(snapshot_directory(config_), snapshots_read_);
  auto peers = take_peers(effects);
  if (!peers) return cannot_start(peers.error(), effects);
  batch.ops.insert(batch.ops.end(), peers->begin(), peers->end());
  syncing_ = batch.token;
  effects.world.push_back(std::move(batch));
}

// Whether this server begins under a new id, and what is to be written for that. A server keeps its id for ever, so it
// is on disk before anybody hears of it.
std::vector<world::DiskOp> Server::Impl::settle_identity(Effects& effects) {
  std::vector<world::DiskOp> ops;
  const std::string marker = config_.directory + "/" + log_marker;
  const std::string old = id_;
  const bool lost = has_lost_its_log();
  if (lost || old.empty()) {
    id_ = rng_.uuid();
    ops = identity_ops();
  }
  if (lost && !old.empty())
    log(effects, world::LogLevel::warn, "nomad.raft",
        "found a node ID but no Raft log or snapshot: the server has lost its Raft state and starts with a new ID",
        {{"old_id", old}, {"new_id", id_}, {"log", log_directory(config_)}});
  if (lost)
    ops.emplace_back(world::Remove{marker});
  else if (!had_log_ && holds_a_finished_segment(log_read_))  // killed before it was written, or of an older version
    storage::Wal::make_marker(marker, ops);
  return ops;
}

void Server::Impl::finish_boot(Now now, Effects& effects) {
  consensus_.emplace(Consensus::Config{.self = id_,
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
                                                     .level = config_.level},
                                       .commit_mark = commit_mark_read_,
                                       .pure_results = config_.pure_results},
                     rng_.fork());
  std::vector<Consensus::Output> outputs;
  consensus_->recover(now, log_read_, snapshots_read_, recovery_, outputs, effects.world);
  membership_.emplace(config_, id_, own_cluster(), gossip_files_, rng_.fork());
  gossip_files_ = {};
  log_read_ = {};
  snapshots_read_ = {};
  running_ = consensus_->raft() != nullptr;
  if (running_) look_at_levels(effects);
  digest(now, std::move(outputs), effects);
  if (!running_) return;
  if (auto write = membership_->first_write()) write_gossip_file(std::move(*write), effects);
  gossip_event(now, gossip::Woken{}, effects);
  try_bootstrap(now, effects);
  for (const Event& event : std::exchange(early_, {})) handle(now, event, effects);
}

}  // namespace core::server
