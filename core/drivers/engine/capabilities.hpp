// Computes a container's Linux capabilities from the job's `cap_add` and `cap_drop`, limited by the plugin's
// `allow_caps`.
#pragma once

#include <expected>
#include <string>

#include "core/drivers/engine/settings.hpp"

namespace core::drivers::engine {

/// Changes to the engine's default set: sorted names such as "net_raw", or just "all".
struct Capabilities {
  Words added;
  Words dropped;
};

/// Returns the engines' default capabilities without "net_raw".
Words usual_capabilities();

/// Names are case-insensitive and may have a "CAP_" prefix. The error lists the disallowed capabilities in `add`.
std::expected<Capabilities, std::string> capabilities_of(const Words& add, const Words& drop, const Words& allowed);

}  // namespace core::drivers::engine
