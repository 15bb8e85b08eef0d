#include "core/template/go_time.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

#include <fmt/format.h>

namespace core::templates {
namespace {

constexpr std::array<std::string_view, 12> months{"January",   "February", "March",    "April",
                                                  "May",       "June",     "July",     "August",
                                                  "September", "October",  "November", "December"};
constexpr std::array<std::string_view, 7> weekdays{"Sunday",   "Monday", "Tuesday", "Wednesday",
                                                   "Thursday", "Friday", "Saturday"};

struct ClockFields {
  int year, month, day, day_of_year, weekday, hour, minute, second;
  std::int64_t nanoseconds;
};

ClockFields clock_fields(WallTime time) {
  using namespace std::chrono;
  const sys_time<nanoseconds> moment{nanoseconds(time.is_set() ? time.unix_ns : 0)};
  const auto day = floor<days>(moment);
  const year_month_day date(day);
  const hh_mm_ss clock(moment - day);
  const auto first = sys_days(date.year() / January / 1);
  return {static_cast<int>(date.year()),
          static_cast<int>(static_cast<unsigned>(date.month())),
          static_cast<int>(static_cast<unsigned>(date.day())),
          static_cast<int>((day - first).count()) + 1,
          static_cast<int>(weekday(day).c_encoding()),
          static_cast<int>(clock.hours().count()),
          static_cast<int>(clock.minutes().count()),
          static_cast<int>(clock.seconds().count()),
          clock.subseconds().count()};
}

/// What one element of a layout stands for; nothing for plain text. Longer elements come before their beginnings.
std::optional<std::string> element(std::string_view name, const ClockFields& at) {
  const int half_day = (at.hour + 11) % 12 + 1;
  if (name == "January") return std::string(months[static_cast<std::size_t>(at.month) - 1]);
  if (name == "Jan") return std::string(months[static_cast<std::size_t>(at.month) - 1].substr(0, 3));
  if (name == "Monday") return std::string(weekdays[static_cast<std::size_t>(at.weekday)]);
  if (name == "Mon") return std::string(weekdays[static_cast<std::size_t>(at.weekday)].substr(0, 3));
  if (name == "MST") return "UTC";
  if (name == "2006") return fmt::format("{:04}", at.year);
  if (name == "002") return fmt::format("{:03}", at.day_of_year);
  if (name == "__2") return fmt::format("{:3}", at.day_of_year);
  if (name == "_2") return fmt::format("{:2}", at.day);
  if (name == "01") return fmt::format("{:02}", at.month);
  if (name == "02") return fmt::format("{:02}", at.day);
  if (name == "03") return fmt::format("{:02}", half_day);
  if (name == "04") return fmt::format("{:02}", at.minute);
  if (name == "05") return fmt::format("{:02}", at.second);
  if (name == "06") return fmt::format("{:02}", at.year % 100);
  if (name == "15") return fmt::format("{:02}", at.hour);
  if (name == "PM") return at.hour < 12 ? "AM" : "PM";
  if (name == "pm") return at.hour < 12 ? "am" : "pm";
  if (name.starts_with("Z07")) return "Z";
  if (name == "-07:00:00") return "+00:00:00";
  if (name == "-070000") return "+000000";
  if (name == "-07:00") return "+00:00";
  if (name == "-0700") return "+0000";
  if (name == "-07") return "+00";
  if (name == "1") return fmt::format("{}", at.month);
  if (name == "2") return fmt::format("{}", at.day);
  if (name == "3") return fmt::format("{}", half_day);
  if (name == "4") return fmt::format("{}", at.minute);
  if (name == "5") return fmt::format("{}", at.second);
  return std::nullopt;
}

constexpr std::array<std::string_view, 33> elements{
    "Z07:00:00", "-07:00:00", "January", "Z070000", "-070000", "Monday", "Z07:00", "-07:00", "Z0700", "-0700", "2006",
    "Jan",       "Mon",       "MST",     "Z07",     "-07",     "002",    "__2",    "_2",     "01",    "02",    "03",
    "04",        "05",        "06",      "15",      "PM",      "pm",     "1",      "2",      "3",     "4",     "5"};

/// `.000` and `.999`: the second's fraction, the latter without zeros at its end.
std::optional<std::size_t> fraction_length(std::string_view layout) {
  if (layout.size() < 2 || (layout[0] != '.' && layout[0] != ',') || (layout[1] != '0' && layout[1] != '9'))
    return std::nullopt;
  const auto end = std::min(layout.find_first_not_of(layout[1], 1), layout.size());
  if (end < layout.size() && layout[end] >= '0' && layout[end] <= '9') return std::nullopt;
  return end;
}

std::string fraction(std::string_view format, std::int64_t nanoseconds) {
  auto digits = fmt::format("{:09}", nanoseconds).substr(0, format.size() - 1);
  if (format[1] == '9') digits.erase(digits.find_last_not_of('0') + 1);
  return digits.empty() ? digits : format[0] + digits;
}

std::string format_clock_fields(const ClockFields& at, std::string_view layout) {
  std::string out;
  while (!layout.empty()) {
    if (const auto length = fraction_length(layout)) {
      out += fraction(layout.substr(0, *length), at.nanoseconds);
      layout.remove_prefix(*length);
      continue;
    }
    const auto* found = std::ranges::find_if(elements, [&](std::string_view name) { return layout.starts_with(name); });
    // "Jan" and "Mon" within a word are text, as in "Month".
    const bool in_word = found != elements.end() && (*found == "Jan" || *found == "Mon") && layout.size() > 3 &&
                         layout[3] >= 'a' && layout[3] <= 'z';
    const bool year_follows = layout.starts_with("_2006");
    if (found == elements.end() || in_word || year_follows) {
      out += layout[0];
      layout.remove_prefix(1);
    } else {
      out += *element(*found, at);
      layout.remove_prefix(found->size());
    }
  }
  return out;
}

}  // namespace

std::string format_time(WallTime time, std::string_view layout) {
  return format_clock_fields(clock_fields(time), layout);
}

std::string format_zero_time(std::string_view layout) {
  return format_clock_fields({1, 1, 1, 1, 1, 0, 0, 0, 0}, layout);
}

}  // namespace core::templates
