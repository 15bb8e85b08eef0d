// LISTED: all through a run, Consul lists the services of the job file, with their port and tags, while their task or
// group is up, and not otherwise. CATALOG asks that of both providers at the end.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "simulator/checkers/service_facts.hpp"

namespace simulator::checkers {

/// Of one allocation.
class Listings {
 public:
  /// Returns what is wrong.
  std::optional<std::string> look(const AllocSight& sight);

 private:
  std::map<std::string, io_sim::TrueTime> faults_;  // those of the last look, and since when each is there
};

}  // namespace simulator::checkers
