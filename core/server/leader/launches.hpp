// The leader launches periodic jobs on schedule, each time as a child job. Launches missed while there was no leader
// are combined into one.
#pragma once

#include <optional>
#include <string>

#include "core/cron/time_zones.hpp"
#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// Returns the job's first launch time after `after`. If `zones` is null, the built-in time zones are used.
std::optional<WallTime> next_launch(const model::Job& job, WallTime after, const cron::TimeZones* zones = nullptr);
/// Returns the ID of the child job for this launch.
std::string child_id(const model::Job& job, WallTime launch);
/// Whether a launch of the job is not dead or still stops its tasks, which is what `prohibit_overlap` asks.
bool has_running_child(const state::State& state, const model::Job& job);
/// Returns a copy of a periodic or parameterized job as a new child of it.
model::Job child_of(const model::Job& parent, const std::string& id, WallTime now);
/// Builds the launch command. If `child` is false, it only records the launch time.
state::LaunchJob launch_of(const model::Job& job, WallTime launch, bool child, Now now, Rng& rng);

/// Its keys are those of periodic jobs.
class Launches : public Reconciler {
 public:
  explicit Launches(Leader& leader) : Reconciler(leader, {.gathering = {}}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
