// Namespaces and node pools are copied to other regions. Before one is deleted, those are asked whether they use it.
#pragma once

#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

/// Something that is to be deleted, and the lists that show its uses.
struct Deletion {
  struct Use {
    std::string what;  // "non-terminal jobs"
    std::string list;  // a target with a query, whose answer is empty where there is no such use
  };
  std::string subject;  // `namespace "web"`
  std::vector<Use> uses;
  Outcome (*carry_out)(Call&) = nullptr;  // deletes it, unless this region uses it
};

/// Reads each list in each other region with the caller's token. Fails if one is not empty, or a region does not
/// answer. A region that refuses the token is passed over: it need not copy from this one. Without ACLs no region
/// copies.
Outcome delete_unless_used_elsewhere(Call& call, Deletion deletion);

}  // namespace core::api
