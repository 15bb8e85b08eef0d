// LISTED: Consul lists a job's services, with the correct ports and tags, while their task or group is running and at
// no other time. CATALOG checks the listings of both Consul and Nomad at the end of the run.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "simulator/rules/tasks/service_facts.hpp"

namespace simulator::checkers {

/// Checks the LISTED rule for one allocation.
class Listings {
 public:
  /// Returns the violation, if any.
  std::optional<std::string> look(const AllocSight& sight);

 private:
  std::map<std::string, io_sim::TrueTime> faults_;  // maps each current mismatch to the time it was first seen
};

}  // namespace simulator::checkers
