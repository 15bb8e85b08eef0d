// How long tasks take to start, to stop and to finish, by the events of the cluster's own allocations.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/rehearse/capture.hpp"

namespace simulator::rehearse {

struct TaskSamples {
  std::vector<Duration> starts;  // from the task's setup until it runs and its group's checks pass
  std::vector<Duration> stops;   // from the kill signal to its end
  std::vector<Duration> runs;    // of those that ended by themselves, with success
};

class TaskTimes {
 public:
  explicit TaskTimes(const std::vector<model::Allocation>& allocs);

  /// Of this task in any version of its job; children of a job count as the job. Null: no allocation had the task.
  const TaskSamples* find(const model::Allocation& alloc, const std::string& task) const;
  /// Of all tasks together.
  const TaskSamples& all() const { return all_; }

 private:
  using Key = std::tuple<std::string, std::string, std::string, std::string>;  // namespace, job, group, task
  static Key key_of(const model::Allocation& alloc, const std::string& task);

  std::map<Key, TaskSamples> samples_;
  TaskSamples all_;
};

}  // namespace simulator::rehearse
