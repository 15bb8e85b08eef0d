#include "core/client/node/folder_gc.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace core::client {
namespace {

constexpr Duration remeasure_delay = 5s;     // delay before disk usage is measured again
constexpr Duration min_count_interval = 1s;  // rate limit, because a count visits every allocation

double percent(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

void collect_folder(Turn& turn, AllocRunner& of, const std::string& reason) {
  turn.log(world::LogLevel::info, "garbage collecting allocation", {{"alloc_id", of.alloc().id}, {"reason", reason}});
  of.remove_folder(turn);
}

}  // namespace

std::vector<AllocRunner*> FolderGc::candidates() const {
  std::vector<AllocRunner*> out;
  for (const auto& [id, runner] : allocs_.all())
    if (runner->may_remove_folder() && !reports_.is_unreported(id)) out.push_back(runner.get());
  std::ranges::stable_sort(out, {}, &AllocRunner::ended_at);
  return out;
}

void FolderGc::on(Turn& turn, const CollectionRequested& request) {
  for (const auto& [id, runner] : allocs_.all())
    if ((request.alloc_id.empty() || request.alloc_id == id) && runner->may_remove_folder())
      collect_folder(turn, *runner, "forced collection");
}

void FolderGc::on(Turn& turn, const AllocChanged&) {
  count_at_ = std::min(count_at_, turn.now.instant + min_count_interval);
}

// Enforces `gc_max_allocs`. As in Nomad, running allocations count toward the limit.
void FolderGc::count(Turn& turn) {
  count_at_ = Instant::never();
  std::ptrdiff_t too_many = -std::max<std::ptrdiff_t>(config_.gc_max_allocs, 0);
  bool awaits_report = false;
  std::size_t removable = 0;
  for (const auto& [id, runner] : allocs_.all()) {
    if (!runner->ended() || runner->folder().is_present()) ++too_many;
    if (runner->may_remove_folder()) ++removable;
    awaits_report = awaits_report || (runner->may_remove_folder() && reports_.is_unreported(id));
  }
  if (awaits_report && too_many > 0) count_at_ = turn.now.instant + min_count_interval;
  for (AllocRunner* const runner : too_many > 0 ? candidates() : std::vector<AllocRunner*>{}) {
    if (too_many-- <= 0) break;
    collect_folder(turn, *runner, "number of allocations is over gc_max_allocs");
    --removable;
  }
  if (removable == 0)
    measure_at_ = Instant::never();
  else if (measure_at_ == Instant::never() && config_.gc_interval > Duration{})
    measure_at_ = turn.now.instant + config_.gc_interval;
}

void FolderGc::wake(Turn& turn) {
  if (count_at_ <= turn.now.instant) count(turn);
  if (measure_at_ > turn.now.instant) return;
  measure_at_ = Instant::never();
  if (calls_.has_open()) return;
  send<world::HostMeasured>(
      turn, calls_, world::MeasureHost{}, "the disk usage of the allocation directory",
      [this](Turn& next, const world::HostMeasured& host) { disk_measured(next, host.alloc_dir); });
}

void FolderGc::disk_measured(Turn& turn, const world::DiskUse& disk) {
  const double used = percent(disk.used, disk.used + disk.available);
  const double inodes = percent(disk.inodes - std::min(disk.inodes, disk.inodes_free), disk.inodes);
  std::string reason;
  if (used > config_.gc_disk_usage_threshold)
    reason = fmt::format("disk usage of {:.0f} is over gc threshold of {:.0f}", used, config_.gc_disk_usage_threshold);
  else if (inodes > config_.gc_inode_usage_threshold)
    reason =
        fmt::format("inode usage of {:.0f} is over gc threshold of {:.0f}", inodes, config_.gc_inode_usage_threshold);
  const std::vector<AllocRunner*> ended = candidates();
  // count() restarts the timer if some terminal allocations have not been reported yet.
  if (ended.empty()) return count(turn);
  measure_at_ = turn.now.instant + (reason.empty() ? config_.gc_interval : remeasure_delay);
  // Collect one directory at a time. The next measurement shows how much space was freed.
  if (!reason.empty()) collect_folder(turn, *ended.front(), reason);
}

}  // namespace core::client
