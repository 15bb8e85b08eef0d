// The cluster-wide Consul catalog and KV store that templates read.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/world/calls.hpp"

namespace io_sim {

class World;

/// Returns nullopt if the target is not a catalog or KV path.
std::optional<core::world::HttpAnswered> read_catalog(World& all, const std::string& target);
/// Increases whenever the data behind read_catalog() changes.
std::uint64_t catalog_index(World& all);

}  // namespace io_sim
