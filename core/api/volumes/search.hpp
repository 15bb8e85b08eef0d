// Volumes and plugins for the two searches.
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

// All that the caller may see in the namespace of the query.
std::vector<Found> find_host_volumes(const Call& call);
std::vector<Found> find_csi_volumes(const Call& call);
std::vector<Found> find_plugins(const Call& call);

/// Whether the caller may search in this context. Nothing: it is none of these three.
std::optional<bool> may_search(const Call& call, std::string_view context);

}  // namespace core::api::volumes
