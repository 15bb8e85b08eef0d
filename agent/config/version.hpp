// The version numbers that the program reports.
#pragma once

#include "core/base/release.hpp"

namespace agent::config {

/// The release of HashiCorp's Nomad that this program is compatible with. Tools and version constraints check it.
inline constexpr const char* api_version = "2.0.5";
/// This program's own release. Reported in place of Nomad's commit hash in `Revision`, the `revision` tag and
/// `nomad.revision`.
inline constexpr const char* own_revision = "cpp-" NOMAD_VERSION;

}  // namespace agent::config
