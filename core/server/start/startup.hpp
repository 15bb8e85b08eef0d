// Reads the server's ID, gossip files, log and snapshots, makes them durable, and then starts Raft and gossip.
//
// Everything is read before anything is written, so a failed read leaves the disk unchanged.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/server/consensus/levels.hpp"

namespace core::server {

class SnapshotLoader;

class Startup {
 public:
  using Hooks = parts::Hooks<>;

  Startup(const Config& config, Rng& rng, Calls& calls, Replica& replica, GossipPool& pool, Levels& levels)
      : config_(config), rng_(rng), calls_(calls), replica_(replica), pool_(pool), levels_(levels) {}

  /// Starts reading. It ends with Replica::has_raft() or a Broken output.
  void begin(Turn& turn);
  bool has_failed() const { return has_failed_; }
  /// Empty until it has been read or generated.
  const std::string& id() const { return id_; }

 private:
  // What was found on disk. It is freed once the server runs.
  struct Found {
    bool had_log = false;          // the log's marker file exists
    bool has_foreign_log = false;  // HashiCorp Nomad's raft.db exists
    world::DirectoryRead log, snapshots;
    std::shared_ptr<Snapshotting::Loaded> loaded;  // takes the place of `snapshots`
    GossipFiles gossip;
    std::optional<std::string> peers, recovery;  // peers.json and recovery.json
    std::string commit_mark, founders;
    std::string older_copy;  // why CommitWitness stopped this server the last time
  };

  void take_raft_files(const world::DirectoryRead& read);
  void check_what_was_read(Turn& turn);
  void cannot_start(Turn& turn, std::string reason);
  void take_identity(Turn& turn, const world::DirectoryRead& read);
  bool has_lost_its_log() const;
  std::expected<std::vector<world::DiskOp>, std::string> take_peers(Turn& turn);
  void sync_what_was_read(Turn& turn);
  std::vector<world::DiskOp> settle_identity(Turn& turn);
  void load_snapshot(Turn& turn);
  void go_on_loading(Turn& turn, const std::shared_ptr<SnapshotLoader>& loader, Instant since);
  void finish(Turn& turn);

  const Config& config_;
  Rng& rng_;
  Calls::Owner calls_;
  Replica& replica_;
  GossipPool& pool_;
  Levels& levels_;
  std::string id_;
  Found found_;
  std::optional<Recovery> recovery_;  // the configuration that an operator has forced
  bool has_failed_ = false;
};

}  // namespace core::server
