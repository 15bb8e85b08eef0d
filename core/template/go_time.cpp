#include "core/template/go_time.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <span>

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

/// Formats the part of the time that the layout element `name` stands for. Returns nullopt if `name` is not a layout
/// element.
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

/// Returns the length of the fractional seconds element, such as `.000` or `.999`, at the start of `layout`. Returns
/// nullopt if there is none.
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

/// Returns the element at the start of `layout`, or "" if it starts with literal text.
std::string_view first_element(std::string_view layout) {
  const auto* found = std::ranges::find_if(elements, [&](std::string_view name) { return layout.starts_with(name); });
  if (found == elements.end() || layout.starts_with("_2006")) return "";
  // "Jan" and "Mon" are literal text if a lowercase letter follows, as in "Month".
  const bool in_word =
      (*found == "Jan" || *found == "Mon") && layout.size() > 3 && layout[3] >= 'a' && layout[3] <= 'z';
  return in_word ? "" : *found;
}

std::string format_clock_fields(const ClockFields& at, std::string_view layout) {
  std::string out;
  while (!layout.empty()) {
    if (const auto length = fraction_length(layout)) {
      out += fraction(layout.substr(0, *length), at.nanoseconds);
      layout.remove_prefix(*length);
      continue;
    }
    const std::string_view name = first_element(layout);
    out += name.empty() ? std::string(1, layout[0]) : *element(name, at);
    layout.remove_prefix(std::max<std::size_t>(name.size(), 1));
  }
  return out;
}

class TimeReader {
 public:
  explicit TimeReader(std::string_view text) : rest_(text) {}

  std::optional<WallTime> run(std::string_view layout) {
    while (!layout.empty() && fits_) {
      const std::string_view name = first_element(layout);
      const std::size_t length = fraction_length(layout).value_or(std::max<std::size_t>(name.size(), 1));
      // Fractional seconds are accepted with any layout, and were already parsed with the seconds.
      if (!fraction_length(layout)) name.empty() ? expect(layout.substr(0, 1)) : read(name);
      layout.remove_prefix(length);
    }
    using namespace std::chrono;
    const year_month_day date{year(at_.year), month(static_cast<unsigned>(at_.month)),
                              day(static_cast<unsigned>(at_.day))};
    if (!fits_ || !rest_.empty() || !date.ok() || at_.year < 1678 || at_.year > 2261) return std::nullopt;
    const int hour = is_pm_ ? at_.hour % 12 + (*is_pm_ ? 12 : 0) : at_.hour;
    const auto moment =
        sys_days(date) + days(at_.day_of_year - 1) + hours(hour) + minutes(at_.minute) + seconds(at_.second - offset_);
    return WallTime{nanoseconds(moment.time_since_epoch()).count() + at_.nanoseconds};
  }

 private:
  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }
  void expect(std::string_view word) { fits_ = take(word) && fits_; }
  bool has_digit(std::size_t at) const { return at < rest_.size() && rest_[at] >= '0' && rest_[at] <= '9'; }

  int number(std::size_t min_digits, std::size_t max_digits, int highest) {
    int out = 0;
    std::size_t count = 0;
    for (; count < max_digits && has_digit(0); ++count, rest_.remove_prefix(1)) out = out * 10 + (rest_[0] - '0');
    fits_ = fits_ && count >= min_digits && out <= highest;
    return out;
  }

  int word_among(std::span<const std::string_view> words, std::size_t letters) {
    for (std::size_t i = 0; i < words.size(); ++i)
      if (take(words[i].substr(0, letters))) return static_cast<int>(i) + 1;
    fits_ = false;
    return 1;
  }

  void read_seconds(std::size_t min_digits) {
    at_.second = number(min_digits, 2, 59);
    if (!has_digit(1) || !(take(".") || take(","))) return;
    for (std::int64_t worth = 100'000'000; has_digit(0); worth /= 10, rest_.remove_prefix(1))
      at_.nanoseconds += worth * (rest_[0] - '0');
  }

  // Parses a zone offset for an element such as "Z07:00" or "-0700".
  void read_offset(std::string_view name) {
    if (name.starts_with('Z') && take("Z")) return;
    const int sign = take("-") ? -1 : 1;
    if (sign > 0) expect("+");
    name.remove_prefix(1);
    for (int worth = 3600; !name.empty(); worth /= 60, name.remove_prefix(2)) {
      if (name.starts_with(':')) {
        expect(":");
        name.remove_prefix(1);
      }
      offset_ += sign * worth * number(2, 2, 60);
    }
  }

  void read(std::string_view name) {
    const std::size_t minimum = name.starts_with('0') ? 2 : 1;
    while (name.starts_with('_') && take(" ")) {
    }
    if (name == "January" || name == "Jan")
      at_.month = word_among(months, name == "Jan" ? 3 : 9);
    else if (name == "Monday" || name == "Mon")
      word_among(weekdays, name == "Mon" ? 3 : 9);
    else if (name == "MST")
      rest_.remove_prefix(std::min(rest_.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ"), rest_.size()));
    else if (name == "PM" || name == "pm")
      is_pm_ = word_among(name == "PM" ? upper_halves : lower_halves, 2) == 2;
    else if (name.starts_with('Z') || name.starts_with('-'))
      read_offset(name);
    else if (name == "2006")
      at_.year = number(4, 4, 9999);
    else if (name == "06")
      at_.year = 1969 + (number(2, 2, 99) + 31) % 100;
    else if (name == "002" || name == "__2")
      at_.day_of_year = number(1, 3, 366);
    else if (name == "15")
      at_.hour = number(1, 2, 23);
    else if (name.ends_with('1'))
      at_.month = number(minimum, 2, 12);
    else if (name.ends_with('2'))
      at_.day = number(minimum, 2, 31);
    else if (name.ends_with('3'))
      at_.hour = number(minimum, 2, 12);
    else if (name.ends_with('4'))
      at_.minute = number(minimum, 2, 59);
    else
      read_seconds(minimum);
  }

  static constexpr std::array<std::string_view, 2> upper_halves{"AM", "PM"}, lower_halves{"am", "pm"};

  std::string_view rest_;
  ClockFields at_{0, 1, 1, 1, 0, 0, 0, 0, 0};
  std::optional<bool> is_pm_;
  int offset_ = 0;  // seconds east of UTC
  bool fits_ = true;
};

}  // namespace

std::string format_time(WallTime time, std::string_view layout) {
  return format_clock_fields(clock_fields(time), layout);
}

std::optional<WallTime> parse_time(std::string_view text, std::string_view layout) {
  return TimeReader(text).run(layout);
}

std::string format_zero_time(std::string_view layout) {
  return format_clock_fields({1, 1, 1, 1, 1, 0, 0, 0, 0}, layout);
}

}  // namespace core::templates
