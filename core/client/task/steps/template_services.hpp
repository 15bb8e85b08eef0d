// Nomad's services as templates see them: `nomadService`, `nomadServices`.
#pragma once

#include <optional>
#include <string>

#include "core/client/servers/catalogue.hpp"
#include "core/template/source.hpp"

namespace core::client {

/// The value of a dependency on services; nothing while the servers have not said. `name_space` is the task's.
std::optional<templates::Value> find_services(Catalogue& catalogue, const templates::Dependency& wanted,
                                              const std::string& name_space, const world::TaskKey& who);

}  // namespace core::client
