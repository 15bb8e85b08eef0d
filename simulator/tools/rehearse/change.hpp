// A change to a cluster that may remove a weak spot: its parts, their words, and how they alter a capture.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/survey.hpp"

namespace simulator::rehearse {

/// The machines that a loss removes.
struct Site {
  LossScope scope = LossScope::machine;
  std::string rack_key;
  std::string name;               // of the rack or datacenter
  std::set<std::string> nodes;    // IDs
  std::set<std::size_t> servers;  // indexes into Capture::servers
};

/// The value of a datacenter or rack that the cluster does not have yet.
inline constexpr const char* new_location = "rehearsal-new";

struct SpareNodes {
  model::Node like;  // already moved out of the site
  std::int64_t count = 0;
};

struct GroupChange {
  enum class Placement { unchanged, spread, distinct };
  enum class Restarts { unchanged, in_turns, signalled };

  std::optional<std::int32_t> count;
  Placement placement = Placement::unchanged;
  std::int32_t most_at_site = 0;  // with a changed `placement`, further instances at the site are placed again
  Restarts restarts = Restarts::unchanged;
  std::string datacenter;  // to add to the job's
  std::vector<model::Constraint> dropped;
};

struct Change {
  std::vector<std::size_t> replaced_servers;         // dead ones, as indexes into Capture::servers
  std::map<std::size_t, std::string> moved_servers;  // each with its new datacenter
  std::vector<std::string> added_servers;            // their datacenters
  std::vector<SpareNodes> nodes;
  std::map<GroupKey, GroupChange> groups;
};

/// Returns one instruction for each part, such as "add 1 node like n7".
std::vector<std::string> instructions_of(const Change& change, const Site& site, const Capture& capture);

/// Returns the cluster just after the change. The simulated servers place the new instances during the warm-up.
Capture changed_capture(const Change& change, const Site& site, Capture capture);

}  // namespace simulator::rehearse
