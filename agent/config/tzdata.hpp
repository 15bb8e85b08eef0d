// Loads the machine's time zone database for periodic jobs.
#pragma once

#include <cstdint>
#include <filesystem>

#include "core/cron/time_zones.hpp"

namespace agent::config {

/// The default tzdata directory. The ZONEINFO environment variable overrides it.
inline constexpr const char* usual_tzdata_folder = "/usr/share/zoneinfo";

/// Returns the zones in `folder` that differ from the built-in ones as of `now` (Unix seconds). Unreadable files are
/// skipped, so a machine without tzdata uses the built-in zones.
core::cron::TimeZones read_tzdata(const std::filesystem::path& folder, std::int64_t now);

}  // namespace agent::config
