// How the tasks of a rehearsal live: as those of the real cluster did, unless the story says otherwise.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "simulator/cluster/cluster.hpp"
#include "simulator/rehearse/replica.hpp"

namespace simulator::rehearse {

class TaskScript {
 public:
  /// Takes the place of the world's script of tasks, and asks that one for what a scenario file says.
  TaskScript(Cluster& cluster, const Replica& replica);
  TaskScript(const TaskScript&) = delete;
  TaskScript& operator=(const TaskScript&) = delete;
  ~TaskScript() = default;

  /// Until then tasks start at once: they are those that already run in the real cluster.
  void story_begins_at(TrueTime at) { story_begins_ = at; }
  /// About tasks that were started and have no history.
  std::vector<std::string> assumptions() const;

 private:
  io_sim::TaskLife life_of(NodeId node, const io_sim::Launch& launch);
  std::optional<Duration> run_time(const model::Allocation& alloc, const model::Task& task, const TaskSamples& own);
  Duration one_of(const std::vector<Duration>& samples, Duration otherwise);

  const Cluster& cluster_;
  const Replica& replica_;
  io_sim::Stream chance_;
  std::function<io_sim::TaskLife(NodeId, const io_sim::Launch&)> of_scenario_;
  TrueTime story_begins_ = TrueTime::never();
  std::set<std::string> without_starts_;  // jobs
  std::set<std::string> without_runs_;
};

}  // namespace simulator::rehearse
