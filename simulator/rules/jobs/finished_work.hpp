// Tells from the processes on the hosts whether a batch allocation has done its work.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {

/// A rule passes on its three hooks for processes.
class FinishedWork {
 public:
  explicit FinishedWork(const Past& past) : past_(past) {}

  void starting() { plays_processes_ = true; }
  void signalled(const Process& process);
  void ended(const Process& process, bool well);

  /// Whether the allocation is complete, and the processes of its work exited with 0 by themselves.
  bool is_done(const Hosts& hosts, const model::Allocation& alloc) const;

 private:
  const Past& past_;
  bool plays_processes_ = false;                                     // model clients have none
  std::set<std::pair<std::string, std::string>> killed_, finished_;  // allocation and task
};

/// Returns how many instances a run of the job needs at least.
std::int64_t instances_of_run(const model::Job& job);

}  // namespace simulator::promises
