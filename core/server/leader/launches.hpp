// The leader launches periodic jobs on schedule, each time as a child job. Launches missed while there was no leader
// are combined into one.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/cron/time_zones.hpp"
#include "core/server/leader/duty.hpp"

namespace core::server {

/// Returns the job's first launch time after `after`. If `zones` is null, the built-in time zones are used.
std::optional<WallTime> next_launch(const model::Job& job, WallTime after, const cron::TimeZones* zones = nullptr);
/// Returns the ID of the child job for this launch.
std::string child_id(const model::Job& job, WallTime launch);
/// Builds the launch command. If `child` is false, it only records the launch time.
state::LaunchJob launch_of(const model::Job& job, WallTime launch, bool child, Now now, Rng& rng);

class Launches : public Duty {
 public:
  explicit Launches(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return look_at_; }

 private:
  using JobKey = std::pair<std::string, std::string>;  // namespace and id
  void take(Now now, const model::Job& job);
  void plan_next_look(Now now);
  void launch(Now now, const JobKey& key, WallTime due, Effects& effects);
  bool runs_still(const model::Job& job) const;

  Leader& leader_;
  std::map<JobKey, WallTime> due_;  // each job's next launch time
  std::set<JobKey> proposing_;      // jobs with a pending launch, which the next launch must wait for
  Instant look_at_ = Instant::never();
  Instant not_before_{};  // retry time after a failed launch
};

}  // namespace core::server
