// A time zone, which maps a time to its UTC offset.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cron/time_zones.hpp"

namespace core::cron {

/// Returns the built-in rule for a tz database zone, such as "CET-1CEST,M3.5.0,M10.5.0/3", or "" if the zone is
/// unknown. The names "" and "Local" mean UTC, because core has no local time zone.
std::string_view rule_of(std::string_view zone);

class Zone {
 public:
  /// Looks the zone up in `of_machine`, which may be null, and then in the built-in table. Returns nullopt if it is
  /// unknown.
  static std::optional<Zone> find(std::string_view name, const TimeZones* of_machine = nullptr);
  /// Parses a rule in the format that rule_of returns.
  static std::optional<Zone> parse(std::string_view rule);

  /// Returns the offset from UTC in seconds. `unix_seconds` must be between 1970 and 2100.
  std::int64_t offset_at(std::int64_t unix_seconds) const;
  /// All values that offset_at can return, in ascending order.
  std::vector<std::int64_t> offsets() const;

 private:
  /// A clock change such as "M3.5.0/2": month, week, weekday and time of day.
  struct Change {
    int month = 1, week = 1, weekday = 0;
    std::int64_t second = 7200;
    std::int64_t in_year(int year) const;  // the local time of the change in `year`, in seconds since 1970
  };
  struct Summer {
    std::int64_t offset = 0;
    Change begins, ends;
  };
  std::vector<ZonePeriod> periods_;  // the offsets that apply before the rule takes effect
  std::int64_t standard_ = 0;
  std::optional<Summer> summer_;
};

}  // namespace core::cron
