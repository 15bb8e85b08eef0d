// Times, spans and sizes as Nomad prints them. Points in time are nanoseconds since 1970.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace agent::cli {

/// "2026-11-22T12:16:28Z" in the zone of this machine; empty for nothing and for times before 1970.
std::string format_time(std::int64_t nanos);
/// The same in a zone that is so many seconds east of UTC.
std::string format_time_in_zone(std::int64_t nanos, std::int64_t seconds_east);
/// The two largest units of the distance: "9s ago", "3m12s ago", "5s from now"; empty for no time.
std::string ago(std::int64_t then, std::int64_t now);
/// "2026-11-22 12:16:28.5 +0000 UTC": Go's Time.String, of a time as the API writes it. The zero time for other text.
std::string go_time(std::string_view rfc3339);
/// Go's Duration.String: "1h17m58s", "13.69µs", "0s".
std::string go_duration(std::int64_t nanos);
/// RFC 3339 with any fraction and offset. Nothing for other text and for Go's zero time (year 1).
std::optional<std::int64_t> parse_time(std::string_view text);
inline constexpr double mib = 1024.0 * 1024.0;
/// "28 MiB", "4.0 KiB".
std::string binary_bytes(double bytes);

}  // namespace agent::cli
