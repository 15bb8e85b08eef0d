// What the Consul agents of all machines know together: the catalogue and the keys, as templates read them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/world/calls.hpp"

namespace io_sim {

class World;

/// Nothing: the target is not of the catalogue or the keys.
std::optional<core::world::HttpAnswered> read_catalog(World& all, const std::string& target);
/// Grows with each change of what read_catalog() says.
std::uint64_t catalog_index(World& all);

}  // namespace io_sim
