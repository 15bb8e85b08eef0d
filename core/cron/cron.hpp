// When something is to be done again and again: "0 3 * * MON", as Nomad's periodic jobs have it (jobspec.md).
//
// Five fields: minute, hour, day of the month, month, day of the week. Six: and a year. Seven: seconds come first.
// Where both days are restricted, either will do. A time that clocks leave out on a day is left out; one that they have
// twice comes twice.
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

/// Of one job. The leader works out their next time on its event loop.
inline constexpr std::size_t max_specs = 256;
inline constexpr std::size_t max_spec_bytes = 1024;

class Cron {
 public:
  /// The error says which field is wrong.
  static std::expected<Cron, std::string> parse(std::string_view text);

  /// The first time after that one, in seconds since 1970; nothing when there is none until 2100.
  std::optional<std::int64_t> next(std::int64_t after, const Zone& zone) const;

 private:
  struct Date {
    int year = 0, month = 0, day = 0, weekday = 0, last = 0;  // last: day of the month
  };
  template <std::size_t Size>
  using Set = std::bitset<Size>;

  static Date date_of(std::int64_t day);
  static int workday(const Date& date, int day);
  bool matches(const Date& date) const;
  bool may_match_in_month(const Date& date) const;
  /// The first second of a day that is no earlier than `from` and matches.
  std::optional<std::int64_t> next_of_day(std::int64_t from) const;

  Set<60> seconds_, minutes_;
  Set<24> hours_;
  Set<32> days_, workdays_;
  bool last_day_ = false, last_workday_ = false, days_restricted_ = false;
  Set<13> months_;
  Set<7> weekdays_, last_weekdays_;
  std::array<Set<7>, 5> weekdays_of_week_;
  bool weekdays_restricted_ = false;
  Set<130> years_;  // since 1970
};

}  // namespace core::cron
