// Measures how long tasks take to start, stop and finish, from the task events of the real cluster.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {

struct TaskSamples {
  std::vector<Duration> starts;          // time from the task's setup until it runs and its group's checks pass
  std::vector<Duration> stops;           // time from the kill signal until the task exits
  std::vector<Duration> runs;            // run times of tasks that completed successfully
  std::vector<Duration> partial_starts;  // until it runs, where the time for its checks is unknown
  bool includes_checks = false;          // one of `starts` is of a version with checks
  bool includes_pull = false;            // one of `starts` includes the download of an image
};

class TaskTimes {
 public:
  explicit TaskTimes(const std::vector<model::Allocation>& allocs);

  /// Returns the task's samples across all versions and children of its job, or null if no allocation had the task.
  const TaskSamples* find(const model::Allocation& alloc, const std::string& task) const;
  /// The combined samples of all tasks.
  const TaskSamples& all() const { return all_; }

 private:
  using Key = std::tuple<std::string, std::string, std::string, std::string>;  // namespace, job, group, task
  static Key key_of(const model::Allocation& alloc, const std::string& task);

  std::map<Key, TaskSamples> samples_;
  TaskSamples all_;
};

}  // namespace simulator::rehearse
