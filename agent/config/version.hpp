// What the program says that it is.
#pragma once

#include "core/base/release.hpp"

namespace agent::config {

/// The release of HashiCorp's Nomad whose commands and API this program has. Tools and constraints compare it.
inline constexpr const char* api_version = "2.0.5";
/// This program's own release. It stands where Nomad has its commit: `Revision`, the tag `revision`, `nomad.revision`.
inline constexpr const char* own_revision = "cpp-" NOMAD_VERSION;

}  // namespace agent::config
