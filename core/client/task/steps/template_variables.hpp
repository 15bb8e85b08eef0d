// Nomad's variables as templates see them: `nomadVar`, `nomadVarList`, `nomadVarExists`.
#pragma once

#include <optional>
#include <string>

#include "core/client/servers/catalogue.hpp"
#include "core/template/source.hpp"

namespace core::client {

/// The value of a dependency on variables, as far as the task may read them; nil where there is none, nothing while the
/// servers have not said. `name_space` is the task's.
std::optional<templates::Value> find_variables(Catalogue& catalogue, const templates::Dependency& wanted,
                                               const std::string& name_space, const world::TaskKey& who);

}  // namespace core::client
