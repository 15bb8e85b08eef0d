// Prepares the state of a running cluster to seed a new cluster, while the old one keeps running.
//
// An import keeps allocations as they are, and their nodes are awaited (core/state/arrivals.hpp). If the old cluster
// was not paused, it may still launch periodic jobs and place what is missing. The jobs for which that is unsafe are
// then held.
//
// An export marks nodes down and allocations lost. Service jobs are evaluated and wait for nodes. Jobs that are unsafe
// to run in both clusters do not start automatically: periodic jobs, unfinished batch jobs, and jobs that write to a
// volume.
#pragma once

#include <string>
#include <vector>

#include "core/state/state.hpp"

namespace core::migration {

enum class Destination {
  here,   // this implementation, which puts jobs on hold if they are unsafe to run twice
  nomad,  // Nomad cannot put jobs on hold, so unsafe jobs are disabled (if periodic) or stopped
};

struct WaitingJob {
  std::string namespace_;
  std::string id;
  std::string why;
};

struct PausedDeployment {
  std::string namespace_;
  std::string job_id;
  std::string id;
};

struct HandedOver {
  state::State state;
  std::vector<WaitingJob> waiting;
  std::vector<std::string> left_behind;  // formatted as "object: reason"; in an import, only locks
  // The rest is set only by an import.
  bool was_paused = false;  // the old cluster processed no evaluations when it was saved
  std::vector<PausedDeployment> paused_deployments{};
};

HandedOver hand_over(const state::State& running, Destination destination, WallTime now);

}  // namespace core::migration
