#include "core/client/node/folder_gc.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/model/killed_tasks.hpp"
#include "core/model/one_off.hpp"
#include "core/model/run_result.hpp"

namespace core::client {
namespace {

constexpr Duration remeasure_delay = 5s;     // delay before disk usage is measured again
constexpr Duration min_count_interval = 1s;  // directories are collected in batches

double percent(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

}  // namespace

void FolderGc::follow(const std::string& alloc_id) {
  if (const auto known = counted_.find(alloc_id); known != counted_.end()) removable_.erase({known->second, alloc_id});
  if (const auto known = launch_of_.extract(alloc_id)) launches_.erase(launches_.find(known.mapped()));
  const AllocRunner* const runner = allocs_.find(alloc_id);
  if (runner == nullptr || (runner->ended() && !runner->folder().is_present())) {
    counted_.erase(alloc_id);
    return;
  }
  WallTime& ended_at = counted_[alloc_id];
  if (!runner->may_remove_folder()) return;
  ended_at = runner->ended_at();
  removable_.emplace(ended_at, alloc_id);
  const model::Allocation& alloc = runner->alloc();
  if (const auto crash = model::last_crash(alloc)) {
    launch_of_[alloc_id] = *launches_.emplace(
        fmt::format("crash {} {} {}", alloc.namespace_, alloc.job_id, alloc.task_group), crash->unix_ns);
    return;
  }
  if (alloc.job == nullptr || alloc.job->parent_id.empty()) return;
  const model::RunResult result = model::attempt_result(alloc);
  if (result == model::RunResult::cancelled) return;
  launch_of_[alloc_id] = *launches_.emplace(
      fmt::format("{} {} {}", result == model::RunResult::succeeded, alloc.namespace_, alloc.job->parent_id),
      alloc.job->create_index);
}

bool FolderGc::is_of_last_run(const std::string& alloc_id) const {
  const auto own = launch_of_.find(alloc_id);
  if (own == launch_of_.end()) return false;
  const auto next = launches_.upper_bound(own->second);
  return next == launches_.end() || next->first != own->second.first;
}

void FolderGc::collect(Turn& turn, AllocRunner& runner, const std::string& reason) {
  const std::string& id = runner.alloc().id;
  turn.log(world::LogLevel::info, "garbage collecting allocation", {{"alloc_id", id}, {"reason", reason}});
  runner.remove_folder(turn);
  follow(id);
}

std::vector<AllocRunner*> FolderGc::candidates(std::size_t limit) const {
  std::vector<AllocRunner*> out;
  std::vector<AllocRunner*> last_runs;
  std::size_t unreported = 0;  // these will soon make room, so no last run goes in their place
  for (auto one = removable_.begin(); one != removable_.end() && out.size() < limit; ++one) {
    // The notice of the runner's last change may still be queued.
    AllocRunner* const runner = allocs_.find(one->second);
    if (runner == nullptr || !runner->may_remove_folder()) continue;
    if (!reports_.is_unreported(one->second))
      (is_of_last_run(one->second) ? last_runs : out).push_back(runner);
    else if (!is_of_last_run(one->second))
      ++unreported;
  }
  for (AllocRunner* const runner : last_runs)
    if (out.size() + unreported < limit) out.push_back(runner);
  return out;
}

void FolderGc::on(Turn& turn, const CollectionRequested& request) {
  for (const auto& [id, runner] : allocs_.all())
    if ((request.alloc_id.empty() || request.alloc_id == id) && runner->may_remove_folder())
      collect(turn, *runner, "forced collection");
}

void FolderGc::on(Turn& turn, const AllocChanged& changed) {
  follow(changed.alloc_id);
  if (AllocRunner* const runner = allocs_.find(changed.alloc_id); runner != nullptr && runner->may_remove_folder() &&
                                                                  runner->alloc().job &&
                                                                  model::is_one_off(*runner->alloc().job))
    collect(turn, *runner, "its one-off command has ended");
  count_at_ = std::min(count_at_, turn.now.instant + min_count_interval);
}

// Enforces `gc_max_allocs`. As in Nomad, running allocations count toward the limit.
void FolderGc::count(Turn& turn) {
  count_at_ = Instant::never();
  const auto allowed = static_cast<std::size_t>(std::max<std::ptrdiff_t>(config_.gc_max_allocs, 0));
  for (AllocRunner* const runner : candidates(counted_.size() - std::min(counted_.size(), allowed)))
    collect(turn, *runner, "number of allocations is over gc_max_allocs");
  // Those that are left have not been reported yet.
  if (counted_.size() > allowed && !removable_.empty()) count_at_ = turn.now.instant + min_count_interval;
  if (removable_.empty())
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
  const std::vector<AllocRunner*> ended = candidates(1);
  // count() restarts the timer if some terminal allocations have not been reported yet.
  if (ended.empty()) return count(turn);
  measure_at_ = turn.now.instant + (reason.empty() ? config_.gc_interval : remeasure_delay);
  // Collect one directory at a time. The next measurement shows how much space was freed.
  if (!reason.empty()) collect(turn, *ended.front(), reason);
}

}  // namespace core::client
