#include "core/agent/upkeep/backups.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include "core/agent/world_calls.hpp"
#include "core/base/text.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/archive/archive_bytes.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/server/world_effects.hpp"

namespace core::agent {
namespace {

constexpr const char* backup_list_folder = "backups/.list";
constexpr const char* new_backup_folder = "backups/.new";
constexpr const char* new_backup_file = "backups/.new/archive";
// The Raft log shares the disk's queue, and waits for one such write at most.
constexpr std::size_t backup_write_bytes = 1 << 20;
constexpr Duration longest_backup = 10min;
constexpr Duration first_copy_pause = 5s;
constexpr Duration longest_copy_pause = 10min;
constexpr std::uint64_t max_copy_output_bytes = 4096;

class VerifyBackup final : public world::Work {
 public:
  explicit VerifyBackup(std::string bytes) : bytes_(std::move(bytes)) {}
  void run() override {
    const auto archive = server::open_archive(bytes_);
    std::string().swap(bytes_);
    const auto read = archive ? server::verify_snapshot(archive->snapshot) : std::unexpected(archive.error());
    if (!read) error_ = read.error();
  }
  const std::string& error() const { return error_; }

 private:
  std::string bytes_;
  std::string error_;
};

}  // namespace

void Backups::on(Turn& turn, const Started& /*started*/) {
  if (config_.backups && server_) look_at_ = turn.now.instant + 1s;
}

void Backups::on(Turn& turn, const RowsChanged& /*changed*/) {
  if (list_ && overdue_.empty() && list_->trust_index != trust_index())
    look_at_ = std::min(look_at_, turn.now.instant + 1s);
}

// A time in the future was taken from a wrong clock.
bool Backups::is_due(WallTime now) const {
  return !list_->scheduled_at.is_set() || std::chrono::abs(now - list_->scheduled_at) >= config_.backups->interval;
}

void Backups::wake(Turn& turn) {
  if (turn.now.instant >= copy_at_) copy(turn);
  if (turn.now.instant < look_at_) return;
  look_at_ = turn.now.instant + 1s;
  if (calls_.has_open() && turn.now.instant - began_at_ > longest_backup) report(turn, "it does not finish");
  if (calls_.has_open()) return;
  began_at_ = turn.now.instant;
  if (!list_) return read_list(turn);
  if (!copied_.empty()) return record_copy(turn);
  if (!server_->has_caught_up()) return;
  if (is_due(turn.now.wall) || list_->trust_index != trust_index()) return save(turn);
  look_at_ =
      turn.now.instant + std::min<Duration>(list_->scheduled_at + config_.backups->interval - turn.now.wall, 1min);
}

void Backups::read_list(Turn& turn) {
  ask(turn, calls_, world::ReadDirectory{{}, backup_list_folder}, no_limit,
      [this](Turn& later, const world::DirectoryRead& read) {
        if (!read.error.empty()) return fail(later, read.error);
        // Without a readable list, the existing backups are never deleted.
        boost::system::error_code ignored;
        list_ = describe::from_json<BackupList>(
                    boost::json::parse(read.files.empty() ? "{}" : read.files.front().bytes, ignored))
                    .value_or(BackupList{});
        if (config_.backups->copy_command.empty()) {
          list_->uncopied.reset();
        } else if (!list_->uncopied) {
          // A new command begins with the newest backup.
          list_->uncopied.emplace();
          if (!list_->extra.empty() || !list_->scheduled.empty())
            list_->uncopied->push_back(list_->extra.empty() ? list_->scheduled.back() : list_->extra);
        }
        look_at_ = copy_at_ = later.now.instant;
      });
}

void Backups::save(Turn& turn) {
  archive_trust_index_ = trust_index();
  server_.ask<server::SnapshotSaved>(
      turn, calls_, parts::Wait::without_limit("a backup"), server::SnapshotRequested{.in_pieces = true},
      [this](Turn& later, OrRefused<server::SnapshotSaved>& saved) {
        if (!saved) return fail(later, saved.error().error);
        archive_ = std::move(saved->pieces);
        write(later,
              {world::MakeDirectory{new_backup_folder}, world::MakeDirectory{backup_list_folder},
               world::SyncDirectory{""}, world::Remove{new_backup_file}},
              [this](Turn& next) { write_from(next, 0); });
      });
}

void Backups::write_from(Turn& turn, std::size_t offset) {
  if (offset >= archive_->bytes.size()) return verify(turn);
  write(turn,
        {world::WriteAt{new_backup_file, offset, archive_->bytes.read(offset, backup_write_bytes)},
         world::Sync{new_backup_file}},
        [this, offset](Turn& later) { write_from(later, offset + backup_write_bytes); });
}

void Backups::verify(Turn& turn) {
  archive_.reset();
  ask(turn, calls_, world::ReadDirectory{{}, new_backup_folder}, no_limit,
      [this](Turn& later, world::DirectoryRead& read) {
        if (!read.error.empty()) return fail(later, read.error);
        const auto work =
            std::make_shared<VerifyBackup>(read.files.empty() ? std::string() : std::move(read.files.front().bytes));
        ask(later, calls_, world::Compute{{}, "verify a backup", work}, no_limit,
            [this, work](Turn& next, const world::Computed&) {
              work->error().empty() ? publish(next) : fail(next, work->error() + ": the file is damaged");
            });
      });
}

void Backups::publish(Turn& turn) {
  std::string time = describe::wall_time_text(turn.now.wall).substr(0, sizeof "2006-01-02T15:04:05" - 1);
  std::erase(time, ':');
  const std::string name = fmt::format("nomad-{}Z.snap", time);
  BackupList next = *list_;
  next.trust_index = archive_trust_index_;
  std::vector<std::string> old{std::exchange(next.extra, name)};
  if (is_due(turn.now.wall)) {
    next.scheduled.push_back(std::exchange(next.extra, ""));
    next.scheduled_at = turn.now.wall;
  }
  for (; next.scheduled.size() > config_.backups->retain; next.scheduled.erase(next.scheduled.begin()))
    old.push_back(next.scheduled.front());
  if (next.uncopied) {
    std::erase_if(*next.uncopied,
                  [&](const std::string& file) { return file == name || std::ranges::count(old, file) != 0; });
    next.uncopied->push_back(name);
    if (copied_ == name) copied_.clear();
  }
  std::vector<world::DiskOp> ops{world::Rename{new_backup_file, "backups/" + name}, world::SyncDirectory{"backups"}};
  server::replace_file(ops, backup_list_folder, "list.json", boost::json::serialize(describe::to_json(next)));
  for (const std::string& file : old)
    if (file.ends_with(".snap") && file != name && std::ranges::count(next.scheduled, file) == 0)
      ops.emplace_back(world::Remove{"backups/" + file});
  write(turn, std::move(ops), [this, next, name](Turn& later) {
    list_ = next;
    copy_at_ = later.now.instant;
    later.log(world::LogLevel::info, "agent", "saved a backup", {{"file", "backups/" + name}});
    report(later, "");
  });
}

void Backups::copy(Turn& turn) {
  copy_at_ = Instant::never();
  if (copy_calls_.has_open() || !copied_.empty() || !list_->uncopied || list_->uncopied->empty()) return;
  const BackupSettings& settings = *config_.backups;
  const std::string name = list_->uncopied->back();
  world::RunProgram program{.argv = settings.copy_command,
                            .timeout = settings.copy_timeout,
                            .output_limit = max_copy_output_bytes,
                            .inherits_env = true};
  program.argv.push_back(settings.data_dir + "/backups/" + name);
  ask(turn, copy_calls_, std::move(program), settings.copy_timeout + 1min,
      [this, name](Turn& later, const world::ProgramRan& ran) { on_copy_ended(later, name, ran); });
}

// The output may contain secrets, so it goes to the log and not into the problem.
void Backups::on_copy_ended(Turn& turn, const std::string& name, const world::ProgramRan& ran) {
  if (ran.error.empty() && ran.exit_code == 0) {
    turn.log(world::LogLevel::info, "agent", "copied a backup", {{"file", "backups/" + name}});
    copied_ = name;
    copy_pause_ = {};
    copy_lost_its_file_ = false;
    look_at_ = turn.now.instant;
    return;
  }
  copy_at_ = turn.now.instant;
  // A newer backup may have replaced the file. That excuses only one failure in a row.
  const bool was_deleted = std::ranges::count(*list_->uncopied, name) == 0;
  if (was_deleted && !std::exchange(copy_lost_its_file_, true)) return;
  const std::string why = ran.error.empty() ? fmt::format("exit code {}", ran.exit_code) : ran.error;
  turn.log(world::LogLevel::error, "agent", "failed to copy a backup",
           {{"file", "backups/" + name},
            {"error", why},
            {"output", std::string(base::trimmed(ran.errors.empty() ? ran.output : ran.errors))}});
  turn.notify(WarningChanged{model::machine_warning::backup_not_copied, why});
  copy_pause_ = std::clamp(2 * copy_pause_, first_copy_pause, longest_copy_pause);
  copy_at_ = turn.now.instant + copy_pause_;
}

// If the write fails, the next one has this change too.
void Backups::record_copy(Turn& turn) {
  std::erase(*list_->uncopied, std::exchange(copied_, ""));
  if (list_->uncopied->empty()) turn.notify(WarningChanged{model::machine_warning::backup_not_copied, ""});
  copy_at_ = turn.now.instant;
  std::vector<world::DiskOp> ops;
  server::replace_file(ops, backup_list_folder, "list.json", boost::json::serialize(describe::to_json(*list_)));
  ask(turn, calls_, world::DiskBatch{{}, std::move(ops)}, no_limit, [](Turn&, const world::DiskBatchDone&) {});
}

void Backups::write(Turn& turn, std::vector<world::DiskOp> ops, std::function<void(Turn&)> then) {
  ask(turn, calls_, world::DiskBatch{{}, std::move(ops)}, no_limit,
      [this, then = std::move(then)](Turn& later, const world::DiskBatchDone& done) {
        done.error.empty() ? then(later) : fail(later, done.error);
      });
}

void Backups::fail(Turn& turn, const std::string& error) {
  constexpr std::size_t max_reason_bytes = 60;  // all gossip tags share 512
  archive_.reset();
  turn.log(world::LogLevel::error, "agent", "failed to save a backup", {{"error", error}});
  report(turn, error.substr(error.contains(": ") ? error.rfind(": ") + 2 : 0, max_reason_bytes));
  look_at_ = turn.now.instant + std::min<Duration>(config_.backups->interval, 5min);
  ask(turn, calls_, world::DiskBatch{{}, {world::Remove{new_backup_file}}}, no_limit,
      [](Turn&, const world::DiskBatchDone&) {});
}

void Backups::report(Turn& turn, const std::string& reason) {
  if (std::exchange(overdue_, reason) != reason)
    server_.feed(turn, server::SettingsChanged{.tags = {{"backup_overdue", reason}}});
}

void Backups::add_metrics(Now now, std::vector<base::Metric>& out) const {
  if (list_ && list_->scheduled_at.is_set())
    out.push_back(base::Metric::gauge_of("agent.backup.age_seconds",
                                         std::chrono::duration<double>(now.wall - list_->scheduled_at).count()));
}

}  // namespace core::agent
