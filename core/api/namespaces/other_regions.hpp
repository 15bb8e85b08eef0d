// Namespaces and node pools are replicated, so deleting one first checks that no other region uses it.
#pragma once

#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

/// An object to delete, and the list queries that find its uses.
struct Deletion {
  struct Use {
    std::string what;  // for example "non-terminal jobs"
    std::string list;  // the path and query of the API request that lists these uses
  };
  std::string subject;  // for example `namespace "web"`
  std::vector<Use> uses;
  Outcome (*carry_out)(Call&) = nullptr;  // deletes the object unless this region uses it
};

/// Deletes the object after running each list query in every other region with the caller's token. Fails if a list is
/// not empty or a query fails. Ignores 403 and 404 responses, because that region may not replicate from this one. If
/// ACLs are disabled, nothing is replicated and no other region is checked.
Outcome delete_unless_used_elsewhere(Call& call, Deletion deletion);

}  // namespace core::api
