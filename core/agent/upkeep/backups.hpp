// Saves this server's state to `backups` in its data directory, on a schedule. A managed cluster also saves one when
// its servers, revocations or CAs change, so that the newest backup has them.
//
// The operator's command then copies each file off the machine, the newest first. No backup waits for a copy.
//
// Invariants:
//  - A file gets its name only after it was synced, read back and decoded. Old files are deleted after that.
//  - A file counts as copied only after the command has succeeded, so a crash can cause a second copy.
#pragma once

#include <memory>
#include "core/agent/halves/server_half.hpp"

namespace core::agent {

/// What has been saved. It is stored, because listing a folder would read every file in it.
struct BackupList {
  std::vector<std::string> scheduled;  // file names, oldest first
  std::string extra;                   // the latest unscheduled one, if it is the newest of all
  WallTime scheduled_at;
  std::uint64_t trust_index = 0;
  std::optional<std::vector<std::string>> uncopied{};  // oldest first; unset while there is no copy command
};
BOOST_DESCRIBE_STRUCT(BackupList, (), (scheduled, extra, scheduled_at, trust_index, uncopied))

class Backups {
 public:
  Backups(const Config& config, Calls& calls, ServerHalf& server)
      : config_(config), calls_(calls), copy_calls_(calls), server_(server) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Metrics, Started, RowsChanged>;
  void on(Turn& turn, const Started& /*started*/);
  void on(Turn& turn, const RowsChanged& /*changed*/);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(look_at_, copy_at_); }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  std::uint64_t trust_index() const { return server_->state().table_index(state::Table::cluster_trust); }
  bool is_due(WallTime now) const;
  void read_list(Turn& turn);
  void save(Turn& turn);
  void write_from(Turn& turn, std::size_t offset);
  void verify(Turn& turn);
  void publish(Turn& turn);
  void write(Turn& turn, std::vector<world::DiskOp> ops, std::function<void(Turn&)> then);
  void copy(Turn& turn);
  void on_copy_ended(Turn& turn, const std::string& name, const world::ProgramRan& ran);
  void record_copy(Turn& turn);
  void fail(Turn& turn, const std::string& error);
  void report(Turn& turn, const std::string& reason);

  const Config& config_;
  Calls::Owner calls_;  // has a call open exactly while a backup is being made, or the list is written
  Calls::Owner copy_calls_;
  ServerHalf& server_;
  std::optional<BackupList> list_;  // empty until it was read
  std::shared_ptr<const server::SavedArchive> archive_;
  std::uint64_t archive_trust_index_ = 0;
  std::string overdue_;  // the reason that was last gossiped
  Instant began_at_;
  Instant look_at_ = Instant::never();
  Instant copy_at_ = Instant::never();
  Duration copy_pause_{};  // after the last attempt; zero if that succeeded
  bool copy_lost_its_file_ = false;
  std::string copied_;  // a file that the list still has as uncopied
};

}  // namespace core::agent
