// The files of tzdata (TZif, RFC 8536) as data for Zone.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/cron/time_zones.hpp"

namespace core::cron {

/// The zone from a year before `now` on, in seconds since 1970. Periods that follow from its rule are left out.
/// Nothing: the bytes are no TZif file of version 2 or later, or a damaged one.
std::optional<ZoneData> parse_tzif(std::string_view bytes, std::int64_t now);

/// Adds the zone that a file of tzdata describes, unless the built-in table says the same or the file cannot be parsed.
void add_zone(TimeZones& zones, std::string_view name, std::string_view tzif, std::int64_t now);

}  // namespace core::cron
