// A leader launches periodic jobs when their time has come: each launch is a job of its own. Times that passed while
// nobody led are made up for by one launch (server-internals.md §19).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/cron/time_zones.hpp"
#include "core/server/duty.hpp"

namespace core::server {

/// The next time after that one for which a periodic job is to be launched. `zones` null: the built-in ones.
std::optional<WallTime> next_launch(const model::Job& job, WallTime after, const cron::TimeZones* zones = nullptr);
/// The id of the job that such a launch makes.
std::string child_id(const model::Job& job, WallTime launch);
/// The command that launches it for that time. Without `child` the time is only noted down.
state::LaunchJob launch_of(const model::Job& job, WallTime launch, bool child, Now now, Rng& rng);

class Launches {
 public:
  explicit Launches(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects);
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects);
  void wake(Now now, Effects& effects);
  Instant deadline() const { return look_at_; }

 private:
  using JobKey = std::pair<std::string, std::string>;  // namespace and id
  void take(Now now, const model::Job& job);
  void forget(const JobKey& key) { due_.erase(key); }
  void plan_next_look(Now now);
  void launch(Now now, const JobKey& key, WallTime due, Effects& effects);
  bool runs_still(const model::Job& job) const;

  Leader& leader_;
  std::map<JobKey, WallTime> due_;  // when each is to be launched next
  std::set<JobKey> proposing_;      // the next launch has to see what this one comes to
  Instant look_at_ = Instant::never();
  Instant not_before_{};  // after a launch that could not be written
};

}  // namespace core::server
