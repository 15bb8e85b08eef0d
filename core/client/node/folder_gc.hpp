// Garbage collects the directories and logs of terminal allocations, oldest first, when disk space or inodes run low or
// there are more than `gc_max_allocs` allocations. Unless an operator forces collection, a directory is kept until the
// servers know that the allocation has ended. The last success and the last failure that a periodic or
// parameterized job had on this client go after all others, and so does the last crash of a group. The directory of a
// one-off job goes at once.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/alloc_reports.hpp"

namespace core::client {

class FolderGc {
 public:
  FolderGc(const Config& config, Calls& calls, Allocations& allocs, const AllocReports& reports)
      : config_(config), calls_(calls), allocs_(allocs), reports_(reports) {}

  using Hooks = parts::Hooks<parts::Timer, AllocChanged, AllocRemoved, CollectionRequested>;
  void on(Turn& turn, const AllocChanged& changed);
  void on(Turn&, const AllocRemoved& removed) { follow(removed.alloc_id); }
  void on(Turn& turn, const CollectionRequested& request);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(measure_at_, count_at_); }

 private:
  /// Returns at most `limit` allocations whose directories can be collected, oldest first.
  std::vector<AllocRunner*> candidates(std::size_t limit) const;
  void follow(const std::string& alloc_id);
  bool is_of_last_run(const std::string& alloc_id) const;
  void collect(Turn& turn, AllocRunner& runner, const std::string& reason);
  void count(Turn& turn);
  void disk_measured(Turn& turn, const world::DiskUse& disk);

  const Config& config_;
  Calls::Owner calls_;
  Allocations& allocs_;
  const AllocReports& reports_;
  /// The allocations that count toward `gc_max_allocs`, each with the time under which `removable_` may list it.
  std::map<std::string, WallTime> counted_;
  std::set<std::pair<WallTime, std::string>> removable_;  // by the time at which they ended
  /// Of removable allocations of child jobs: the parent with the outcome, and the child's create index. Of
  /// those with a crash: the group, and the time.
  using Launch = std::pair<std::string, std::uint64_t>;
  std::map<std::string, Launch> launch_of_;
  std::multiset<Launch> launches_;
  Instant count_at_ = Instant::never();
  Instant measure_at_ = Instant::never();
};

}  // namespace core::client
