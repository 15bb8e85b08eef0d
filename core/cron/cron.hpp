// Cron expressions for periodic jobs, such as "0 3 * * MON".
//
// The five fields are minute, hour, day of month, month and day of week. A sixth field adds the year. With seven
// fields, the first is seconds. If both day fields are restricted, either may match. A time that a daylight saving
// change skips does not match, and a time that it repeats matches twice.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/cron/zone.hpp"

namespace core::cron {

/// Maximum number of expressions per job. The leader evaluates them on its event loop.
inline constexpr std::size_t max_specs = 256;
inline constexpr std::size_t max_spec_bytes = 1024;

class Cron {
 public:
  /// Parses a cron expression. The error names the invalid field, if there is one.
  static std::expected<Cron, std::string> parse(std::string_view text);

  /// Returns the first matching Unix time after `after`, or nullopt if there is none before 2100.
  std::optional<std::int64_t> next(std::int64_t after, const Zone& zone) const;

 private:
  struct Date {
    int year = 0, month = 0, day = 0, weekday = 0, last = 0;  // `last` is the last day of the month
  };
  template <std::size_t Size>
  using Set = std::bitset<Size>;

  static Date date_of(std::int64_t day);
  static int workday(const Date& date, int day);
  bool matches(const Date& date) const;
  bool may_match_in_month(const Date& date) const;
  /// Returns the first matching second of the day at or after `from`.
  std::optional<std::int64_t> next_of_day(std::int64_t from) const;

  Set<60> seconds_, minutes_;
  Set<24> hours_;
  Set<32> days_, workdays_;
  bool last_day_ = false, last_workday_ = false, days_restricted_ = false;
  Set<13> months_;
  Set<7> weekdays_, last_weekdays_;
  std::array<Set<7>, 5> weekdays_of_week_;
  bool weekdays_restricted_ = false;
  Set<130> years_;  // bit 0 is 1970
};

}  // namespace core::cron
