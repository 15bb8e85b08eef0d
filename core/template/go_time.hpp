// Formats and parses times with Go layouts, such as "2006-01-02T15:04:05Z07:00".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.hpp"

namespace core::templates {

inline constexpr std::string_view rfc3339 = "2006-01-02T15:04:05Z07:00";

/// Formats `time` in UTC with a Go layout.
std::string format_time(WallTime time, std::string_view layout);
/// Formats Go's zero time, the start of year 1.
std::string format_zero_time(std::string_view layout);
/// Returns nullopt if the text does not match the layout, or the year is not between 1678 and 2261.
std::optional<WallTime> parse_time(std::string_view text, std::string_view layout);

}  // namespace core::templates
