// sprig's integer and float functions. Arguments are converted to numbers where possible.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "core/template/functions/sprig.hpp"
#include "core/template/literal.hpp"

namespace core::templates::sprig {
namespace {

std::uint64_t bits(const Value& value) { return static_cast<std::uint64_t>(integer_of(value)); }
Value whole(std::uint64_t value) { return Value(static_cast<std::int64_t>(value), types::int64); }
Value whole(std::int64_t value) { return Value(value, types::int64); }

/// Converts the arguments to integers and combines them with `step`, from left to right.
template <std::uint64_t (*step)(std::uint64_t, std::uint64_t)>
Result fold(Arguments arguments, Context&) {
  std::uint64_t out = arguments.empty() ? 0 : bits(arguments[0]);
  for (std::size_t i = 1; i < arguments.size(); ++i) out = step(out, bits(arguments[i]));
  return whole(out);
}
std::uint64_t plus(std::uint64_t a, std::uint64_t b) { return a + b; }
std::uint64_t minus(std::uint64_t a, std::uint64_t b) { return a - b; }
std::uint64_t times(std::uint64_t a, std::uint64_t b) { return a * b; }

template <bool remainder>
Result divide(Arguments arguments, Context&) {
  const auto left = integer_of(arguments[0]);
  const auto right = integer_of(arguments[1]);
  if (right == 0) return Fault("runtime error: integer divide by zero");
  // Dividing the minimum integer by -1 would overflow.
  if (right == -1) return remainder ? whole(std::int64_t{0}) : whole(std::uint64_t{0} - bits(arguments[0]));
  return whole(remainder ? left % right : left / right);
}

template <bool largest>
Result extreme(Arguments arguments, Context&) {
  auto out = integer_of(arguments[0]);
  for (const auto& one : arguments) out = largest ? std::max(out, integer_of(one)) : std::min(out, integer_of(one));
  return whole(out);
}
template <bool largest>
Result extreme_real(Arguments arguments, Context&) {
  double out = real_of(arguments[0]);
  for (const auto& one : arguments) out = largest ? std::max(out, real_of(one)) : std::min(out, real_of(one));
  return Value(out);
}

/// Rounds to 15 digits to match sprig's decimal arithmetic, in which 0.1 + 0.2 is 0.3.
double decimal(double value) { return read_real(fmt::format("{:.15g}", value)).value_or(value); }

template <double (*step)(double, double)>
Result fold_reals(Arguments arguments, Context&) {
  double out = arguments.empty() ? 0 : real_of(arguments[0]);
  for (std::size_t i = 1; i < arguments.size(); ++i) out = step(out, real_of(arguments[i]));
  return Value(out);
}
double add_reals(double a, double b) { return decimal(a + b); }
double subtract_reals(double a, double b) { return decimal(a - b); }
double multiply_reals(double a, double b) { return decimal(a * b); }
double divide_reals(double a, double b) { return a / b; }

Result round(Arguments arguments, Context&) {
  const double limit = arguments.size() > 2 ? arguments[2].real() : 0.5;
  const double power = std::pow(10, static_cast<double>(arguments[1].integer()));
  const double scaled = power * real_of(arguments[0]);
  double integral = 0;
  const double fraction = std::modf(scaled, &integral);
  return Value((fraction >= limit ? std::ceil(scaled) : std::floor(scaled)) / power);
}

Result steps(std::int64_t from, std::int64_t to, std::int64_t by, Context& context) {
  std::vector<Value> out;
  if ((to < from && by >= 0) || (to >= from && by <= 0)) return Value(types::integers, std::move(out));
  const auto distance =
      static_cast<std::uint64_t>(to < from ? from : to) - static_cast<std::uint64_t>(to < from ? to : from);
  const auto stride = by < 0 ? std::uint64_t{0} - static_cast<std::uint64_t>(by) : static_cast<std::uint64_t>(by);
  const auto count = distance / stride + (distance % stride == 0 ? 0 : 1);
  if (!context.spend(count)) return Context::too_much();
  for (std::uint64_t i = 0; i < count; ++i) out.emplace_back(from + static_cast<std::int64_t>(i) * by);
  return Value(types::integers, std::move(out));
}

/// `seq END`, `seq BEGIN END` or `seq BEGIN STEP END` returns the numbers as a string. END is inclusive.
Result seq(Arguments arguments, Context& context) {
  if (arguments.empty() || arguments.size() > 3) return Value("");
  const auto from = arguments.size() == 1 ? 1 : arguments[0].integer();
  const auto to = arguments.back().integer();
  const std::int64_t direction = to < from ? -1 : 1;
  const auto by = arguments.size() == 3 ? arguments[1].integer() : direction;
  if (direction < 0 && by > 0) return Value("");
  constexpr auto largest = std::int64_t{1} << 62;
  if (std::abs(from) > largest || std::abs(to) > largest) return Context::too_much();
  const auto numbers = steps(from, to + direction, by, context);
  if (!numbers) return numbers;
  std::string out;
  for (const auto& one : numbers->list()) out += (out.empty() ? "" : " ") + fmt::format("{}", one.integer());
  return Value(std::move(out));
}

void add_whole(Functions& out) {
  add(out, "add", {{}, any, fold<plus>});
  add(out, "add1", {{any}, nullptr, [](Arguments a, Context&) -> Result { return whole(bits(a[0]) + 1); }});
  add(out, "sub", {{any, any}, nullptr, fold<minus>});
  add(out, "mul", {{any}, any, fold<times>});
  add(out, "div", {{any, any}, nullptr, divide<false>});
  add(out, "mod", {{any, any}, nullptr, divide<true>});
  add(out, "max", {{any}, any, extreme<true>});
  add(out, "biggest", {{any}, any, extreme<true>});
  add(out, "min", {{any}, any, extreme<false>});
  add(out, "atoi", {{&types::text}, nullptr, [](Arguments a, Context&) -> Result {
                      return Value(read_integer(a[0].text(), 10).value_or(0));
                    }});
  add(out, "int", {{any}, nullptr, [](Arguments a, Context&) -> Result { return Value(integer_of(a[0])); }});
  add(out, "int64", {{any}, nullptr, [](Arguments a, Context&) -> Result { return whole(integer_of(a[0])); }});
  add(out, "toDecimal", {{any}, nullptr, [](Arguments a, Context& c) -> Result {
                           return whole(read_integer(text_of(a[0], c), 8).value_or(0));
                         }});
  add(out, "until", {{integer}, nullptr, [](Arguments a, Context& c) {
                       return steps(0, a[0].integer(), a[0].integer() < 0 ? -1 : 1, c);
                     }});
  add(out, "untilStep", {{integer, integer, integer}, nullptr, [](Arguments a, Context& c) {
                           return steps(a[0].integer(), a[1].integer(), a[2].integer(), c);
                         }});
  add(out, "seq", {{}, integer, seq});
}

}  // namespace

void add_numbers(Functions& out) {
  add_whole(out);
  add(out, "float64", {{any}, nullptr, [](Arguments a, Context&) -> Result { return Value(real_of(a[0])); }});
  add(out, "addf", {{}, any, fold_reals<add_reals>});
  add(out, "add1f",
      {{any}, nullptr, [](Arguments a, Context&) -> Result { return Value(decimal(real_of(a[0]) + 1)); }});
  add(out, "subf", {{any}, any, fold_reals<subtract_reals>});
  add(out, "mulf", {{any}, any, fold_reals<multiply_reals>});
  add(out, "divf", {{any}, any, fold_reals<divide_reals>});
  add(out, "maxf", {{any}, any, extreme_real<true>});
  add(out, "minf", {{any}, any, extreme_real<false>});
  add(out, "floor", {{any}, nullptr, [](Arguments a, Context&) -> Result { return Value(std::floor(real_of(a[0]))); }});
  add(out, "ceil", {{any}, nullptr, [](Arguments a, Context&) -> Result { return Value(std::ceil(real_of(a[0]))); }});
  add(out, "round", {{any, integer}, &types::float64, round});
}

}  // namespace core::templates::sprig
