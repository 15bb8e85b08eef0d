// Allocations that have ended keep their folders, with their logs, for as long as there is room: the oldest go first.
#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/client/impl.hpp"

namespace core::client {
namespace {

constexpr Duration until_removed = 5s;  // before the disk is looked at again

double percent(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

bool is_collectable(const AllocRunner& runner) {
  return !runner.lost_folder() && runner.has_folder() && runner.may_lose_folder();
}

}  // namespace

std::vector<AllocRunner*> Client::Impl::ended_with_folders() const {
  std::vector<AllocRunner*> out;
  for (const auto& [id, runner] : allocs_)
    if (is_collectable(*runner) && !unreported_.contains(id)) out.push_back(runner.get());
  std::ranges::stable_sort(out, {}, &AllocRunner::ended_at);
  return out;
}

void Client::Impl::remove_folder(AllocRunner& of, const std::string& reason, Effects& effects) {
  log(effects, world::LogLevel::info, "garbage collecting allocation",
      {{"alloc_id", of.alloc().id}, {"reason", reason}});
  of.lose_folder();
  effects.world.push_back(world::RemoveAllocDir{of.alloc().id});
}

bool Client::can_collect(const std::string& alloc_id) const {
  const auto found = impl_->allocs_.find(alloc_id);
  return found != impl_->allocs_.end() && is_collectable(*found->second);
}

void Client::Impl::on(Now, const CollectionRequested& event, Effects& effects) {
  for (const auto& [id, runner] : allocs_)
    if ((event.alloc_id.empty() || event.alloc_id == id) && is_collectable(*runner))
      remove_folder(*runner, "forced collection", effects);
}

// Counted with those that run, as Nomad counts them.
void Client::Impl::collect_folders(Now now, Effects& effects) {
  std::ptrdiff_t too_many = -std::max<std::ptrdiff_t>(config_.gc_max_allocs, 0);
  for (const auto& [id, runner] : allocs_)
    if (!runner->lost_folder() && !(runner->ended() && !runner->has_folder())) ++too_many;
  const std::vector<AllocRunner*> ended = ended_with_folders();
  for (AllocRunner* const runner : ended) {
    if (too_many-- <= 0) break;
    remove_folder(*runner, "number of allocations is over gc_max_allocs", effects);
  }
  if (ended.empty())
    measure_disk_at_ = Instant::never();
  else if (measure_disk_at_ == Instant::never() && config_.gc_interval > Duration{})
    measure_disk_at_ = now.instant + config_.gc_interval;
}

void Client::Impl::on(Now now, const world::HostMeasured& event, Effects& effects) {
  const world::DiskUse& disk = event.alloc_dir;
  const double used = percent(disk.used, disk.used + disk.available);
  const double inodes = percent(disk.inodes - std::min(disk.inodes, disk.inodes_free), disk.inodes);
  std::string reason;
  if (used > config_.gc_disk_usage_threshold)
    reason = fmt::format("disk usage of {:.0f} is over gc threshold of {:.0f}", used, config_.gc_disk_usage_threshold);
  else if (inodes > config_.gc_inode_usage_threshold)
    reason =
        fmt::format("inode usage of {:.0f} is over gc threshold of {:.0f}", inodes, config_.gc_inode_usage_threshold);
  const std::vector<AllocRunner*> ended = ended_with_folders();
  if (ended.empty()) return;
  measure_disk_at_ = now.instant + (reason.empty() ? config_.gc_interval : until_removed);
  // One at a time: what it frees is known by the next look.
  if (!reason.empty()) remove_folder(*ended.front(), reason, effects);
}

}  // namespace core::client
