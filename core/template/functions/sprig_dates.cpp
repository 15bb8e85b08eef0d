// Implements sprig's duration and date functions. Times are in UTC.
#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/template/functions/sprig.hpp"
#include "core/template/go_time.hpp"
#include "core/template/go_values.hpp"
#include "core/template/literal.hpp"

namespace core::templates::sprig {
namespace {

constexpr std::int64_t ns_a_second = 1'000'000'000;
constexpr std::int64_t max_seconds = 9'000'000'000;  // larger values overflow as nanoseconds

Duration whole_seconds(std::int64_t seconds) {
  return Duration(std::clamp(seconds, -max_seconds, max_seconds) * ns_a_second);
}

// Returns the time elapsed since `time`. For Go's zero time the result would overflow, so it is capped.
Duration time_since(const Value& time, const Context& context) {
  const WallTime then = wall_time_in(time);
  if (!then.is_set()) return whole_seconds(max_seconds);
  return whole_seconds(context.request.now.unix_ns / ns_a_second - then.unix_ns / ns_a_second);
}

Result ago(Arguments arguments, Context& context) {
  const Value& date = arguments[0];
  Duration since{};
  if (&date.type() == &types::go_time) since = time_since(date, context);
  if (date.kind() == Type::Kind::integer)
    since = whole_seconds(context.request.now.unix_ns / ns_a_second -
                          std::clamp(date.integer(), -max_seconds, max_seconds));
  return Value(describe::duration_text(since));
}

// The only numeric type that sprig accepts is int64, so an int literal counts as 0.
Result duration_of_seconds(Arguments arguments, Context&) {
  const Value& given = arguments[0];
  const std::int64_t seconds = given.is_text()                  ? read_integer(given.text(), 10).value_or(0)
                               : &given.type() == &types::int64 ? given.integer()
                                                                : 0;
  return Value(describe::duration_text(whole_seconds(seconds)));
}

Result duration_round(Arguments arguments, Context& context) {
  const Value& given = arguments[0];
  Duration length{};
  if (given.is_text()) length = describe::parse_duration(given.text()).value_or(Duration{});
  if (&given.type() == &types::int64) length = Duration(std::max(given.integer(), -max_seconds * ns_a_second));
  if (&given.type() == &types::go_time) length = time_since(given, context);
  constexpr std::int64_t day = 86'400;
  constexpr std::pair<std::int64_t, std::string_view> units[] = {{365 * day, "y"}, {30 * day, "mo"}, {day, "d"},
                                                                 {3600, "h"},      {60, "m"},        {1, "s"}};
  for (const auto& [seconds, name] : units)
    if (std::chrono::abs(length) > whole_seconds(seconds))
      return Value(fmt::format("{}{}", std::chrono::abs(length) / whole_seconds(seconds), name));
  return Value("0s");
}

template <bool must>
Result to_date(Arguments arguments, Context&) {
  const auto time = parse_time(arguments[1].text(), arguments[0].text());
  if (!time && must)
    return Fault(fmt::format("parsing time {} as {}: the value does not match the layout", quote(arguments[1].text()),
                             quote(arguments[0].text())));
  return go_time_of(time.value_or(WallTime{}));
}

Result date_modify(Arguments arguments, Context&) {
  const auto shift = describe::parse_duration(arguments[0].text());
  if (!shift) return Fault("time: invalid duration " + quote(arguments[0].text()));
  const WallTime time = wall_time_in(arguments[1]);
  std::int64_t shifted = 0;
  if (!time.is_set() || __builtin_add_overflow(time.unix_ns, shift->count(), &shifted))
    return Fault("the time is not between the years 1678 and 2262");
  return go_time_of(WallTime{shifted});
}

Result unix_epoch(Arguments arguments, Context& context) {
  const Result seconds = go_time_methods().at("Unix").call(arguments, context);
  return Value(fmt::format("{}", seconds->integer()));
}

}  // namespace

void add_dates(Functions& out) {
  const Type* const time = &types::go_time;
  add(out, "ago", {{any}, nullptr, ago});
  add(out, "duration", {{any}, nullptr, duration_of_seconds});
  add(out, "durationRound", {{any}, nullptr, duration_round});
  add(out, "toDate", {{text, text}, nullptr, to_date<false>});
  add(out, "mustToDate", {{text, text}, nullptr, to_date<true>});
  add(out, "mustDateModify", {{text, time}, nullptr, date_modify});
  add(out, "must_date_modify", {{text, time}, nullptr, date_modify});
  add(out, "unixEpoch", {{time}, nullptr, unix_epoch});
}

}  // namespace core::templates::sprig
