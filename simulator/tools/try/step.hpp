// One step of a trial: what was planned, and what the run showed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/tools/try/job_view.hpp"

namespace simulator::trial {

struct Step {
  enum class Kind { deployment, update, drain, lost_node };

  Kind kind = Kind::deployment;
  core::Duration launched{};  // when the run of a batch job that the step is about was started
  core::Duration begins{};
  core::Duration ends{};              // a drained or lost node comes back then
  std::string node{};                 // that is drained or lost
  std::vector<std::string> groups{};  // that the step is about
  bool was_promoted = false;          // canaries waited, and the scenario promotes them
};

struct GroupRecord {
  std::int64_t fewest_serving = 0;
  core::Duration without_instance{};  // time during which no instance served
  core::Duration warming_up{};        // time during which an instance served before it could answer
  std::set<std::string> tasks_run{};  // that had a process at some time
  core::Duration unanswered{};        // like `without_instance`, but also while all that served were warming up
  // For a visitor that follows the servers' list of the group's serving instances (worlds/cluster/listed.hpp).
  core::Duration failed_requests{};
  std::optional<core::Duration> last_failed_request{};  // since the step began
};

struct StepRecord {
  JobView before{};
  JobView after{};
  std::map<std::string, GroupRecord> groups{};
  std::optional<core::Duration> noticed_after{};  // until the servers marked the lost node as down
  std::optional<core::Duration> drained_after{};  // until the drain was complete
};

}  // namespace simulator::trial
