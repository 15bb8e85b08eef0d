#include "core/template/go_values.hpp"

#include <chrono>
#include <cstdint>
#include <ratio>

#include "core/describe/text.hpp"
#include "core/template/go_time.hpp"
#include "core/template/literal.hpp"

namespace core::templates {
namespace {

std::string formatted_time(WallTime time, std::string_view layout) {
  return time.is_set() ? format_time(time, layout) : format_zero_time(layout);
}

template <class Unit>
Result since_unix_epoch(Arguments arguments, Context& /*context*/) {
  constexpr std::chrono::seconds zero_time{-62'135'596'800};
  const WallTime time = wall_time_in(arguments[0]);
  const Unit since = time.is_set() ? std::chrono::floor<Unit>(Duration{time.unix_ns}) : Unit(zero_time);
  return Value(std::int64_t{since.count()}, types::int64);
}

template <const std::string_view& layout>
Result time_field(Arguments arguments, Context& /*context*/) {
  return Value(read_integer(format_go_time(arguments[0], layout), 10).value_or(0));
}
constexpr std::string_view year_layout = "2006", day_layout = "2", year_day_layout = "002", hour_layout = "15",
                           minute_layout = "4", second_layout = "5";

template <class Period>
Result duration_in(Arguments arguments, Context& /*context*/) {
  return Value(std::chrono::duration<double, Period>(Duration{arguments[0].integer()}).count());
}

template <class Unit>
Result whole_duration_in(Arguments arguments, Context& /*context*/) {
  return Value(std::int64_t{std::chrono::duration_cast<Unit>(Duration{arguments[0].integer()}).count()}, types::int64);
}

}  // namespace

Value go_time_of(WallTime time) {
  return {types::go_time, Record{{{"wall", Value(time.unix_ns, types::int64)}},
                                 formatted_time(time, "2006-01-02 15:04:05.999999999 -0700 MST"),
                                 {}}};
}

WallTime wall_time_in(const Value& time) { return {time.record().fields.front().second.integer()}; }

std::string format_go_time(const Value& time, std::string_view layout) {
  return formatted_time(wall_time_in(time), layout);
}

const Functions& go_time_methods() {
  static const Functions all{
      {"Format",
       {{&types::text},
        nullptr,
        [](Arguments in, Context&) -> Result { return Value(format_go_time(in[0], in[1].text())); }}},
      {"IsZero", {{}, nullptr, [](Arguments in, Context&) -> Result { return Value(!wall_time_in(in[0]).is_set()); }}},
      {"String", {{}, nullptr, [](Arguments in, Context&) -> Result { return Value(*in[0].record().printed); }}},
      {"UTC", {{}, nullptr, [](Arguments in, Context&) -> Result { return in[0]; }}},
      {"Year", {{}, nullptr, time_field<year_layout>}},
      {"Month",
       {{}, nullptr, [](Arguments in, Context&) -> Result { return Value(format_go_time(in[0], "January")); }}},
      {"Day", {{}, nullptr, time_field<day_layout>}},
      {"YearDay", {{}, nullptr, time_field<year_day_layout>}},
      {"Weekday",
       {{}, nullptr, [](Arguments in, Context&) -> Result { return Value(format_go_time(in[0], "Monday")); }}},
      {"Hour", {{}, nullptr, time_field<hour_layout>}},
      {"Minute", {{}, nullptr, time_field<minute_layout>}},
      {"Second", {{}, nullptr, time_field<second_layout>}},
      {"Unix", {{}, nullptr, since_unix_epoch<std::chrono::seconds>}},
      {"UnixMilli", {{}, nullptr, since_unix_epoch<std::chrono::milliseconds>}},
      {"UnixNano",
       {{}, nullptr, [](Arguments in, Context&) -> Result { return in[0].record().fields.front().second; }}}};
  return all;
}

const Functions& go_duration_methods() {
  static const Functions all{{"Hours", {{}, nullptr, duration_in<std::ratio<3600>>}},
                             {"Minutes", {{}, nullptr, duration_in<std::ratio<60>>}},
                             {"Seconds", {{}, nullptr, duration_in<std::ratio<1>>}},
                             {"Milliseconds", {{}, nullptr, whole_duration_in<std::chrono::milliseconds>}},
                             {"Nanoseconds", {{}, nullptr, whole_duration_in<std::chrono::nanoseconds>}},
                             {"String", {{}, nullptr, [](Arguments in, Context&) -> Result {
                                           return Value(describe::duration_text(Duration{in[0].integer()}));
                                         }}}};
  return all;
}

}  // namespace core::templates
