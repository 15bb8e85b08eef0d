#include "core/cron/zone.hpp"

#include <algorithm>
#include <chrono>

namespace core::cron {
namespace {

constexpr std::int64_t hour = 3600;

/// Parses a POSIX TZ rule from left to right.
class Reader {
 public:
  explicit Reader(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }
  bool take(char wanted) {
    if (rest_.empty() || rest_.front() != wanted) return false;
    rest_.remove_prefix(1);
    return true;
  }
  /// Skips a zone abbreviation such as "CET" or "<+0330>".
  bool skip_name() {
    const bool quoted = take('<');
    std::size_t length = 0;
    while (length < rest_.size() && (quoted ? rest_[length] != '>' : is_letter(rest_[length]))) ++length;
    rest_.remove_prefix(length);
    return length > 0 && (!quoted || take('>'));
  }
  std::optional<std::int64_t> number() {
    std::size_t length = 0;
    std::int64_t out = 0;
    for (; length < rest_.size() && rest_[length] >= '0' && rest_[length] <= '9' && length < 4; ++length)
      out = out * 10 + (rest_[length] - '0');
    rest_.remove_prefix(length);
    return length > 0 ? std::optional(out) : std::nullopt;
  }
  /// Parses an offset such as "-3:30" into seconds.
  std::optional<std::int64_t> seconds() {
    const bool negative = take('-');
    if (!negative) take('+');
    const auto hours = number();
    if (!hours) return std::nullopt;
    std::int64_t out = *hours * hour;
    for (const std::int64_t unit : {std::int64_t{60}, std::int64_t{1}}) {
      if (!take(':')) break;
      const auto part = number();
      if (!part) return std::nullopt;
      out += *part * unit;
    }
    return negative ? -out : out;
  }

 private:
  static bool is_letter(char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z'); }
  std::string_view rest_;
};

}  // namespace

std::optional<Zone> Zone::find(std::string_view name, const TimeZones* of_machine) {
  if (of_machine != nullptr)
    if (const auto data = of_machine->by_name.find(std::string(name)); data != of_machine->by_name.end()) {
      auto zone = parse(data->second.rule);
      if (zone) zone->periods_ = data->second.periods;
      return zone;
    }
  const std::string_view rule = rule_of(name);
  return rule.empty() ? std::nullopt : parse(rule);
}

std::optional<Zone> Zone::parse(std::string_view rule) {
  Reader reader(rule);
  Zone zone;
  // POSIX offsets are positive west of Greenwich.
  if (!reader.skip_name()) return std::nullopt;
  const auto west = reader.seconds();
  if (!west) return std::nullopt;
  zone.standard_ = -*west;
  if (reader.at_end()) return zone;
  Summer summer;
  if (!reader.skip_name()) return std::nullopt;
  summer.offset = zone.standard_ + hour;
  if (!reader.take(',')) {
    const auto summer_west = reader.seconds();
    if (!summer_west || !reader.take(',')) return std::nullopt;
    summer.offset = -*summer_west;
  }
  const auto read = [&](Change& change) {
    if (!reader.take('M')) return false;
    for (int* const part : {&change.month, &change.week, &change.weekday}) {
      if (part != &change.month && !reader.take('.')) return false;
      const auto number = reader.number();
      if (!number) return false;
      *part = static_cast<int>(*number);
    }
    if (change.month < 1 || change.month > 12 || change.week < 1 || change.week > 5 || change.weekday > 6) return false;
    if (!reader.take('/')) return true;
    const auto second = reader.seconds();
    if (second) change.second = *second;
    return second.has_value();
  };
  if (!read(summer.begins) || !reader.take(',') || !read(summer.ends) || !reader.at_end()) return std::nullopt;
  zone.summer_ = summer;
  return zone;
}

std::int64_t Zone::Change::in_year(int year) const {
  using namespace std::chrono;
  const auto of_month = std::chrono::year{year} / std::chrono::month{static_cast<unsigned>(month)};
  const std::chrono::weekday day{static_cast<unsigned>(weekday)};
  const sys_days date =
      week == 5 ? sys_days{of_month / day[last]} : sys_days{of_month / day[static_cast<unsigned>(week)]};
  return std::int64_t{date.time_since_epoch().count()} * 86400 + second;
}

std::vector<std::int64_t> Zone::offsets() const {
  std::vector<std::int64_t> out{standard_};
  if (summer_) out.push_back(summer_->offset);
  for (const ZonePeriod& period : periods_) out.push_back(period.offset);
  std::ranges::sort(out);
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::int64_t Zone::offset_at(std::int64_t unix_seconds) const {
  const auto period = std::ranges::upper_bound(periods_, unix_seconds, {}, &ZonePeriod::until);
  if (period != periods_.end()) return period->offset;
  if (!summer_) return standard_;
  using namespace std::chrono;
  const year_month_day date{floor<days>(sys_seconds{seconds{unix_seconds + standard_}})};
  const int year = static_cast<int>(date.year());
  const std::int64_t begins = summer_->begins.in_year(year) - standard_;
  const std::int64_t ends = summer_->ends.in_year(year) - summer_->offset;
  // In the southern hemisphere, summer spans the new year.
  const bool summer =
      begins < ends ? unix_seconds >= begins && unix_seconds < ends : unix_seconds >= begins || unix_seconds < ends;
  return summer ? summer_->offset : standard_;
}

}  // namespace core::cron
