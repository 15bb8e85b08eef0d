// The tried job at one moment of a run: what the servers have stored, beside what is true on the hosts.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::trial {

struct Instance {
  core::state::Ref<core::model::Allocation> alloc;
  ServingTruth truth;
  std::set<std::string> processes{};  // the tasks that have a process on the host
  bool is_warming_up = false;         // a main task runs, but does not answer requests yet

  /// As in count_instances(), an allocation that the servers have told to stop gets no requests.
  bool serves() const { return !alloc->server_terminal() && truth.serves(); }
  bool runs_main_tasks() const {
    return !alloc->server_terminal() && truth.status != ServingTruth::Status::not_running;
  }
};

struct JobView {
  std::vector<Instance> instances{};
  core::state::Ref<core::model::Deployment> deployment{};  // the latest; may be null
  /// The time from which the earliest pending evaluation may run; never() if there is none.
  io_sim::TrueTime next_evaluation = io_sim::TrueTime::never();
  /// By group: why the latest evaluation could not place it.
  std::map<std::string, std::string> placement_failures{};
  /// The job that is looked at, which may be a child. Empty if there is none yet.
  std::string job_id{};
  std::string periodic_child{};  // the ID of a dispatched job that still has to be launched
  /// The facts behind `placement_failures`.
  std::map<std::string, core::model::AllocMetric> placement_metrics{};

  template <class Predicate>
  std::int64_t count(const std::string& group, Predicate matches) const {
    std::int64_t out = 0;
    for (const Instance& one : instances) out += one.alloc->task_group == group && std::invoke(matches, one) ? 1 : 0;
    return out;
  }
};

/// The leader's state; null while there is no leader.
const core::state::State* leader_state(const Cluster& cluster);

/// Of a batch job, the view has only the run that was launched at `launched`: the allocations that were created since,
/// and of a periodic or parameterized job only those of the first child since.
JobView view_of(const Cluster& cluster, const core::model::Job& job, core::Duration launched);

}  // namespace simulator::trial
