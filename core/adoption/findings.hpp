// The checks that come before an adoption changes anything.
#pragma once

#include <string>
#include <vector>

#include "core/adoption/machine.hpp"

namespace core::adoption {

struct Findings {
  std::vector<std::string> blockers;
  std::vector<std::string> changes;  // differences from the snapshot, to which the operator must agree
  std::vector<std::string> warnings;
};

/// Returns a name such as "web.app[0] (8f1c2d3e)".
std::string label_of(const std::string& alloc_id, const std::string& name);

/// Checks that the stage of the directory allows an adoption, and that its parts can be moved.
void check_folders(const Machine& machine, Findings& out);
/// Checks that our client can go on with Nomad's allocations and volumes.
void check_client(const Machine& machine, Findings& out);
/// Compares the client's allocations with what the new cluster expects of them.
void check_cluster(const Machine& machine, const ClusterView& cluster, Findings& out);

}  // namespace core::adoption
