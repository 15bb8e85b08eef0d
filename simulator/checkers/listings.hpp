// LISTED: throughout a run, Consul lists a job's services, with their ports and tags, exactly while their task or group
// is up. CATALOG checks the same for both providers at the end of the run.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "simulator/checkers/service_facts.hpp"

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
