#include "core/cron/cron.hpp"
#include "core/base/text.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace core::cron {
namespace {

constexpr std::int64_t seconds_a_day = 86400;
constexpr int first_year = 1970;
constexpr int last_year = 2099;

struct Field {
  const char* name;
  int first, last;
  std::string_view words;  // concatenated three-letter names of the values, starting at `first`
};
constexpr Field second_field{"second", 0, 59, ""};
constexpr Field minute_field{"minute", 0, 59, ""};
constexpr Field hour_field{"hour", 0, 23, ""};
constexpr Field day_field{"day-of-month", 1, 31, ""};
constexpr Field month_field{"month", 1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"};
constexpr Field weekday_field{"day-of-week", 0, 7, "sunmontuewedthufrisat"};
constexpr Field year_field{"year", first_year, last_year, ""};

constexpr std::array<std::pair<std::string_view, std::string_view>, 7> named_times{{{"@yearly", "0 0 1 1 *"},
                                                                                    {"@annually", "0 0 1 1 *"},
                                                                                    {"@monthly", "0 0 1 * *"},
                                                                                    {"@weekly", "0 0 * * 0"},
                                                                                    {"@daily", "0 0 * * *"},
                                                                                    {"@midnight", "0 0 * * *"},
                                                                                    {"@hourly", "0 * * * *"}}};

constexpr std::array<std::string_view, 12> month_names{"january",   "february", "march",    "april",
                                                       "may",       "june",     "july",     "august",
                                                       "september", "october",  "november", "december"};
constexpr std::array<std::string_view, 7> weekday_names{"sunday",   "monday", "tuesday", "wednesday",
                                                        "thursday", "friday", "saturday"};

std::optional<int> whole_number(std::string_view text) {
  return text.starts_with('-') ? std::nullopt : base::parse_number<int>(text);
}

/// Parses a number, or a month or weekday name, either in full or as three letters.
std::optional<int> value_of(const Field& field, std::string_view text) {
  if (const auto number = whole_number(text))
    return *number >= field.first && *number <= field.last ? number : std::nullopt;
  if (text.size() < 3) return std::nullopt;
  const auto at = field.words.find(text.substr(0, 3));
  if (at == std::string_view::npos || at % 3 != 0) return std::nullopt;
  const std::size_t index = at / 3;
  const std::string_view whole = field.last == 12 ? month_names.at(index) : weekday_names.at(index);
  return text.size() == 3 || text == whole ? std::optional(static_cast<int>(index) + field.first) : std::nullopt;
}

struct Span {
  int first, last, step;
  bool all;  // true for "*" or "?" without a step
};

/// Parses "*", "?", a value or a range such as "5-20", with an optional step such as "/2". Returns nullopt for anything
/// else.
std::optional<Span> span_of(const Field& field, std::string_view text) {
  Span out{field.first, field.last, 1, false};
  const auto slash = text.find('/');
  const std::string_view range = text.substr(0, slash);
  if (slash != std::string_view::npos) {
    const auto step = whole_number(text.substr(slash + 1));
    if (!step || *step < 1 || *step > field.last) return std::nullopt;
    out.step = *step;
  }
  if (range == "*" || range == "?") {
    out.all = slash == std::string_view::npos;
    return out;
  }
  const bool is_weekday = field.words.starts_with("sun");
  const auto hyphen = range.find('-');
  const auto first = value_of(field, range.substr(0, hyphen));
  if (!first) return std::nullopt;
  out.first = *first;
  if (hyphen != std::string_view::npos) {
    const auto last = value_of(field, range.substr(hyphen + 1));
    if (!last) return std::nullopt;
    out.last = *last;
    if (is_weekday && out.last == 0) out.last = 7;                    // Sunday is 7 in "fri-sun"
    if (is_weekday && out.first == 7 && out.last < 7) out.first = 0;  // and 0 in "7-2"
    if (out.last < out.first) return std::nullopt;
  } else if (slash == std::string_view::npos) {
    out.last = out.first;
  } else if (is_weekday) {
    out.last = std::max(out.first, 6);  // "mon/2" ends with Saturday
  }
  return out;
}

/// Adds the field's values to `set`. Entries that span_of() cannot parse are passed to `special`. Returns true if the
/// field is restricted, meaning that no entry is a plain "*" or "?".
template <class Set, class Special>
std::expected<bool, std::string> read(const Field& field, std::string_view text, int shift, Set& set,
                                      const Special& special) {
  bool restricted = true;
  const auto entries = base::split(text, ",");
  if (entries.empty()) return std::unexpected(fmt::format("{} field: missing directive", field.name));
  for (const std::string_view entry : entries) {
    if (const auto span = span_of(field, entry)) {
      if (span->all) restricted = false;
      for (int value = span->first; value <= span->last; value += span->step)
        set.set(static_cast<std::size_t>(value - shift) % set.size());
    } else if (!special(entry)) {
      return std::unexpected(fmt::format("syntax error in {} field: '{}'", field.name, entry));
    }
  }
  return restricted;
}

constexpr auto nothing_special = [](std::string_view) { return false; };

}  // namespace

std::expected<Cron, std::string> Cron::parse(std::string_view text) {
  std::string lower(text);
  for (char& c : lower)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  for (const auto& [name, meaning] : named_times)
    if (base::split(lower, " \t\r\n") == std::vector{name}) lower = meaning;
  const auto fields = base::split(lower, " \t\r\n");
  if (fields.size() < 5) return std::unexpected("missing field(s)");
  if (fields.size() > 7) return std::unexpected("too many fields");

  Cron out;
  std::size_t at = 0;
  std::expected<bool, std::string> done = true;
  const auto take = [&](const Field& field, int shift, auto& set, const auto& special) {
    if (done) done = read(field, fields[at], shift, set, special);
    ++at;
    return done.value_or(false);
  };
  if (fields.size() == 7)
    take(second_field, 0, out.seconds_, nothing_special);
  else
    out.seconds_.set(0);
  take(minute_field, 0, out.minutes_, nothing_special);
  take(hour_field, 0, out.hours_, nothing_special);
  out.days_restricted_ = take(day_field, 0, out.days_, [&](std::string_view entry) {
    if (entry == "l") return out.last_day_ = true;
    if (entry == "lw") return out.last_workday_ = true;
    if (!entry.ends_with('w')) return false;
    const auto day = value_of(day_field, entry.substr(0, entry.size() - 1));
    if (day) out.workdays_.set(static_cast<std::size_t>(*day));
    return day.has_value();
  });
  take(month_field, 0, out.months_, nothing_special);
  out.weekdays_restricted_ = take(weekday_field, 0, out.weekdays_, [&](std::string_view entry) {
    const auto hash = entry.find('#');
    const bool last = hash == std::string_view::npos && entry.ends_with('l');
    const auto day = value_of(weekday_field, last ? entry.substr(0, entry.size() - 1) : entry.substr(0, hash));
    if (!day) return false;
    if (last) {
      out.last_weekdays_.set(static_cast<std::size_t>(*day % 7));
      return true;
    }
    const auto week = hash == std::string_view::npos ? std::nullopt : whole_number(entry.substr(hash + 1));
    if (!week || *week < 1 || *week > 5) return false;
    out.weekdays_of_week_.at(static_cast<std::size_t>(*week - 1)).set(static_cast<std::size_t>(*day % 7));
    return true;
  });
  if (fields.size() > 5)
    take(year_field, first_year, out.years_, nothing_special);
  else
    out.years_.set();
  if (!done) return std::unexpected(done.error());
  return out;
}

Cron::Date Cron::date_of(std::int64_t day) {
  using namespace std::chrono;
  const sys_days date{days{day}};
  const year_month_day parts{date};
  const year_month_day_last end{parts.year() / parts.month() / last};
  return {static_cast<int>(parts.year()), static_cast<int>(static_cast<unsigned>(parts.month())),
          static_cast<int>(static_cast<unsigned>(parts.day())), static_cast<int>(weekday{date}.c_encoding()),
          static_cast<int>(static_cast<unsigned>(end.day()))};
}

/// Returns the working day of the month that is nearest to `day`.
int Cron::workday(const Date& date, int day) {
  const int weekday = ((date.weekday + day - date.day) % 7 + 7) % 7;
  if (weekday == 6) return day > 1 ? day - 1 : day + 2;
  if (weekday == 0) return day < date.last ? day + 1 : day - 2;
  return day;
}

bool Cron::matches(const Date& date) const {
  if (!years_.test(static_cast<std::size_t>(date.year - first_year))) return false;
  if (!months_.test(static_cast<std::size_t>(date.month))) return false;
  if (!days_restricted_ && !weekdays_restricted_) return true;
  if (days_restricted_) {
    if (days_.test(static_cast<std::size_t>(date.day))) return true;
    if (last_day_ && date.day == date.last) return true;
    if (last_workday_ && date.day == workday(date, date.last)) return true;
    for (int day = 1; day <= date.last; ++day)
      if (workdays_.test(static_cast<std::size_t>(day)) && date.day == workday(date, day)) return true;
  }
  if (!weekdays_restricted_) return false;
  const auto weekday = static_cast<std::size_t>(date.weekday);
  return weekdays_.test(weekday) || (last_weekdays_.test(weekday) && date.day > date.last - 7) ||
         weekdays_of_week_.at(static_cast<std::size_t>((date.day - 1) / 7)).test(weekday);
}

bool Cron::may_match_in_month(const Date& date) const {
  if (!years_.test(static_cast<std::size_t>(date.year - first_year))) return false;
  if (!months_.test(static_cast<std::size_t>(date.month))) return false;
  if (!days_restricted_ || weekdays_restricted_ || last_day_ || last_workday_) return true;
  return ((days_ | workdays_) << (days_.size() - 1 - static_cast<std::size_t>(date.last))).any();
}

std::optional<std::int64_t> Cron::next_of_day(std::int64_t from) const {
  const auto first_of = [](const auto& set, std::int64_t minimum) -> std::optional<std::int64_t> {
    for (auto value = static_cast<std::size_t>(minimum); value < set.size(); ++value)
      if (set.test(value)) return static_cast<std::int64_t>(value);
    return std::nullopt;
  };
  for (auto hour = first_of(hours_, from / 3600); hour; hour = first_of(hours_, *hour + 1)) {
    const std::int64_t in_hour = std::max<std::int64_t>(0, from - *hour * 3600);
    for (auto minute = first_of(minutes_, in_hour / 60); minute; minute = first_of(minutes_, *minute + 1)) {
      const std::int64_t in_minute = std::max<std::int64_t>(0, in_hour - *minute * 60);
      if (const auto second = first_of(seconds_, in_minute)) return *hour * 3600 + *minute * 60 + *second;
    }
  }
  return std::nullopt;
}

std::optional<std::int64_t> Cron::next(std::int64_t after, const Zone& zone) const {
  const std::int64_t minimum = after + 1;
  const std::vector<std::int64_t> offsets = zone.offsets();
  for (std::int64_t day = (minimum + offsets.front()) / seconds_a_day;; ++day) {
    const Date date = date_of(day);
    if (date.year > last_year) return std::nullopt;
    if (date.year < first_year || !may_match_in_month(date)) {
      day += date.last - date.day;
      continue;
    }
    if (!matches(date)) continue;
    const std::int64_t midnight = day * seconds_a_day;
    std::optional<std::int64_t> found;
    // On the day of a clock change, a local time may occur once, twice or not at all.
    for (const std::int64_t ahead : offsets) {
      const auto holds = [&](std::int64_t second) { return zone.offset_at(midnight + second - ahead) == ahead; };
      auto time = next_of_day(std::max<std::int64_t>(0, minimum + ahead - midnight));
      // Clocks change at most once a day. If this offset does not apply at `time`, search for the point later in the
      // day at which it takes effect, if any.
      if (time && !holds(*time)) {
        const auto later = std::views::iota(*time, seconds_a_day);
        const auto from = std::ranges::partition_point(later, [&](std::int64_t second) { return !holds(second); });
        time = from == later.end() ? std::nullopt : next_of_day(*from);
      }
      if (time && (!found || midnight + *time - ahead < *found)) found = midnight + *time - ahead;
    }
    if (found) return found;
  }
}

}  // namespace core::cron
