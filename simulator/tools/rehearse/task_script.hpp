// Task behaviour in a rehearsal. Tasks use the timings observed in the real cluster unless the scenario overrides them.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/replica.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::rehearse {

/// How the times that a run used for a group's tasks may differ from the real ones.
struct UsedTimes {
  bool has_unknown_start = false;
  bool has_unknown_pull = false;
  Duration longer_start{};  // than in the run, if a start takes a quarter longer than the slowest recorded one
  Duration longer_stop{};   // likewise; without a record, the task may take its `kill_timeout`
  bool is_stated = true;    // a scenario file gives the start times
  bool has_unknown_poststop = false;
  Duration longer_cleanup{};   // like `longer_stop`, for the sidecars and poststop tasks that follow the main tasks
  Duration longer_prestart{};  // like `longer_start`, for the run of a prestart task
};

class TaskScript {
 public:
  /// Replaces the world's task script. The previous script still supplies any behaviour that a scenario file sets.
  TaskScript(Cluster& cluster, const Replica& replica);
  TaskScript(const TaskScript&) = delete;
  TaskScript& operator=(const TaskScript&) = delete;
  ~TaskScript() = default;

  /// Before `at`, tasks start immediately, because they are already running in the real cluster.
  void story_begins_at(TrueTime at) { story_begins_ = at; }
  /// Returns the assumptions made for batch tasks that have no timing history.
  std::vector<std::string> assumptions() const;
  /// Has the groups that started a task during the story.
  const std::map<GroupKey, UsedTimes>& used_times() const { return used_times_; }

 private:
  io_sim::TaskLife life_of(NodeId node, const io_sim::Launch& launch);
  std::optional<Duration> run_time(const model::Allocation& alloc, const model::Task& task, const TaskSamples& own);
  Duration start_time(const model::Allocation& alloc, const model::Task& task, const TaskSamples& own);
  Duration one_of(const std::vector<Duration>& samples, Duration otherwise);

  const Cluster& cluster_;
  const Replica& replica_;
  io_sim::Stream chance_;
  std::function<io_sim::TaskLife(NodeId, const io_sim::Launch&)> of_scenario_;
  TrueTime story_begins_ = TrueTime::never();
  std::set<std::string> without_starts_;  // batch jobs with no recorded start time
  std::set<std::string> without_runs_;
  std::map<GroupKey, UsedTimes> used_times_;
};

}  // namespace simulator::rehearse
