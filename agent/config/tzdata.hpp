// The machine's time zones, for periodic jobs.
#pragma once

#include <cstdint>
#include <filesystem>

#include "core/cron/time_zones.hpp"

namespace agent::config {

/// Where tzdata is, unless the variable ZONEINFO names another folder.
inline constexpr const char* usual_tzdata_folder = "/usr/share/zoneinfo";

/// The zones of that folder that differ from the built-in ones, as of `now` in seconds since 1970. What cannot be read
/// is skipped: a machine without tzdata has the built-in zones.
core::cron::TimeZones read_tzdata(const std::filesystem::path& folder, std::int64_t now);

}  // namespace agent::config
