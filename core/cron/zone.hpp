// A time zone: how far its clocks are from UTC at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cron/time_zones.hpp"

namespace core::cron {

/// The built-in rule of a zone of the tz database, "CET-1CEST,M3.5.0,M10.5.0/3"; empty when there is no such zone. ""
/// and "Local" are UTC, as core knows of no place.
std::string_view rule_of(std::string_view zone);

class Zone {
 public:
  /// As the machine has it, or else as it is built in. `of_machine` may be null. Nothing when there is no such zone.
  static std::optional<Zone> find(std::string_view name, const TimeZones* of_machine = nullptr);
  /// Of a rule as rule_of has them.
  static std::optional<Zone> parse(std::string_view rule);

  /// What is to be added to UTC, in seconds. `unix_seconds` is between 1970 and 2100.
  std::int64_t offset_at(std::int64_t unix_seconds) const;
  /// All that offset_at gives, from the least on.
  std::vector<std::int64_t> offsets() const;

 private:
  /// "M3.5.0/2": a day of the year, by week, and the second of that day.
  struct Change {
    int month = 1, week = 1, weekday = 0;
    std::int64_t second = 7200;
    std::int64_t in_year(int year) const;  // local seconds since 1970
  };
  struct Summer {
    std::int64_t offset = 0;
    Change begins, ends;
  };
  std::vector<ZonePeriod> periods_;  // before the rule holds
  std::int64_t standard_ = 0;
  std::optional<Summer> summer_;
};

}  // namespace core::cron
