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
    std::string list;  // path and query; an empty result means unused
  };
  std::string subject;  // for example `namespace "web"`
  std::vector<Use> uses;
  Outcome (*carry_out)(Call&) = nullptr;  // deletes the object unless this region uses it
};

/// Runs each list query in every other region with the caller's token. Fails if a list is not empty or a region does
/// not respond. Skips regions that reject the token, because they may not replicate from this one. Without ACLs nothing
/// is replicated.
Outcome delete_unless_used_elsewhere(Call& call, Deletion deletion);

}  // namespace core::api
