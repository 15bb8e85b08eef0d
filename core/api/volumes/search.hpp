// Finds volumes and plugins for prefix and fuzzy search.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>
#include "core/api/call.hpp"

namespace core::api::volumes {

struct Found {
  std::string namespace_;
  std::string id;
  std::string name;
};

// The volume functions return the volumes in the query's namespace that the caller may see. find_plugins() returns all
// plugins, so call may_search() first.
std::vector<Found> find_host_volumes(const Call& call);
std::vector<Found> find_csi_volumes(const Call& call);
std::vector<Found> find_plugins(const Call& call);

/// Whether the caller may search this context. Returns nullopt unless it is a volume or plugin context.
std::optional<bool> may_search(const Call& call, std::string_view context);

}  // namespace core::api::volumes
