// Which rights of root a container gets: a job's `cap_add` and `cap_drop` within the plugin's `allow_caps`.
#pragma once

#include <expected>
#include <string>

#include "core/drivers/engine/settings.hpp"

namespace core::drivers::engine {

/// Changes to the engine's own set, as sorted names such as "net_raw", or as "all" alone.
struct Capabilities {
  Words added;
  Words dropped;
};

/// What engines give unless told otherwise, but "net_raw".
Words usual_capabilities();

/// Names may have any letter case, and "CAP_" before them. An error names those of `add` that are not allowed.
std::expected<Capabilities, std::string> capabilities_of(const Words& add, const Words& drop, const Words& allowed);

}  // namespace core::drivers::engine
