// Parses tzdata files (TZif, RFC 8536) for Zone.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/cron/time_zones.hpp"

namespace core::cron {

/// Parses the zone, starting one year before the Unix time `now`. Periods implied by the zone's rule are omitted.
/// Returns nullopt if the bytes are not a valid TZif file of version 2 or later.
std::optional<ZoneData> parse_tzif(std::string_view bytes, std::int64_t now);

/// Adds the zone from a tzdata file, unless it equals the built-in zone or the file cannot be parsed.
void add_zone(TimeZones& zones, std::string_view name, std::string_view tzif, std::int64_t now);

}  // namespace core::cron
