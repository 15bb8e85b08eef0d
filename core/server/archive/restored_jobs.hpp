// Finds the work in a snapshot that may have been done since it was saved.
//
// A periodic launch that has become due since then is skipped, because the restore erases the record of whether it ran.
// An unfinished batch job stays as it is, because nothing else would bring its payload back. The operator is told of
// both. Held jobs are left out: nothing of them runs until they are released.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "core/cron/time_zones.hpp"
#include "core/state/state.hpp"

namespace core::server {

class RestoredJobs {
 public:
  /// If `zones` is null, the built-in time zones are used.
  explicit RestoredJobs(std::shared_ptr<const cron::TimeZones> zones) : zones_(std::move(zones)) {}

  /// Takes the snapshot's records in their order.
  void add(const state::Record& record);
  /// Returns the rows that skip every launch up to `now`, to be restored after all other records. A later call returns
  /// those for the launches that have become due in between.
  std::vector<state::SnapshotEntry> skip_launches(WallTime now);
  /// The rows of `periodic_launches` that skip a launch, and the rows of `jobs` that are unfinished.
  std::vector<state::Touched> doubtful_rows() const;

 private:
  struct Schedule {
    state::Ref<model::Job> job;
    state::Ref<model::PeriodicLaunch> last{};
    std::optional<WallTime> due{};
    bool is_skipped = false;
  };
  void find_due(Schedule& schedule) const;

  std::shared_ptr<const cron::TimeZones> zones_;
  std::map<std::string, Schedule> schedules_;  // by job key
  std::set<std::string> unfinished_;
};

/// Returns `SkippedLaunches` and `UnfinishedJobs`, each a list of jobs by `Namespace` and `ID`.
boost::json::object restore_report(std::span<const state::Touched> doubtful_rows);

}  // namespace core::server
