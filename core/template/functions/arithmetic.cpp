// Arithmetic functions. The second argument is the left operand, so that pipes work: `5 | subtract 2`.
#include <fmt/format.h>

#include <cmath>

#include "core/template/function.hpp"
#include "core/template/print.hpp"

namespace core::templates {
namespace {

using Kind = Type::Kind;

bool is_number(const Value& value) {
  return value.kind() == Kind::integer || value.kind() == Kind::natural || value.kind() == Kind::real;
}

Fault unknown(std::string_view name, const Value& value) {
  return Fault(fmt::format("{}: unknown type for {} ({})", name,
                           value.is_nil() ? "nil" : print_formatted("%q", {&value, 1}, 1000),
                           value.is_nil() ? "<nil>" : value.type().name));
}

std::int64_t as_integer(const Value& value) {
  return value.kind() == Kind::natural ? static_cast<std::int64_t>(value.natural()) : value.integer();
}
double as_real(const Value& value) {
  if (value.kind() == Kind::real) return value.real();
  return value.kind() == Kind::natural ? static_cast<double>(value.natural()) : static_cast<double>(value.integer());
}

/// Integers wrap around, as Go's do.
std::int64_t wrapped(std::uint64_t value) { return static_cast<std::int64_t>(value); }
std::uint64_t bits(std::int64_t value) { return static_cast<std::uint64_t>(value); }

/// Computes in floating point if either operand is a float, unsigned if both are unsigned, and signed otherwise.
template <typename OnReals, typename OnIntegers, typename OnNaturals>
Result compute(std::string_view name, Arguments arguments, const OnReals& on_reals, const OnIntegers& on_integers,
               const OnNaturals& on_naturals) {
  const auto& left = arguments[1];
  const auto& right = arguments[0];
  if (!is_number(left)) return unknown(name, left);
  if (!is_number(right)) return unknown(name, right);
  if (left.kind() == Kind::real || right.kind() == Kind::real) return Value(on_reals(as_real(left), as_real(right)));
  if (left.kind() == Kind::natural && right.kind() == Kind::natural) {
    return Value(on_naturals(left.natural(), right.natural()));
  }
  return Value(on_integers(as_integer(left), as_integer(right)), types::int64);
}

Result add(Arguments arguments, Context&) {
  return compute(
      "add", arguments, [](double a, double b) { return a + b; },
      [](std::int64_t a, std::int64_t b) { return wrapped(bits(a) + bits(b)); },
      [](std::uint64_t a, std::uint64_t b) { return a + b; });
}
Result subtract(Arguments arguments, Context&) {
  return compute(
      "subtract", arguments, [](double a, double b) { return a - b; },
      [](std::int64_t a, std::int64_t b) { return wrapped(bits(a) - bits(b)); },
      [](std::uint64_t a, std::uint64_t b) { return a - b; });
}
Result multiply(Arguments arguments, Context&) {
  return compute(
      "multiply", arguments, [](double a, double b) { return a * b; },
      [](std::int64_t a, std::int64_t b) { return wrapped(bits(a) * bits(b)); },
      [](std::uint64_t a, std::uint64_t b) { return a * b; });
}

bool is_zero(const Value& value) { return value.kind() != Kind::real && is_number(value) && !truth(value); }

Result divide(Arguments arguments, Context&) {
  if (is_zero(arguments[0]) && is_number(arguments[1]) && arguments[1].kind() != Kind::real) {
    return Fault("runtime error: integer divide by zero");
  }
  return compute(
      "divide", arguments, [](double a, double b) { return a / b; },
      [](std::int64_t a, std::int64_t b) { return b == -1 ? wrapped(0 - bits(a)) : a / b; },
      [](std::uint64_t a, std::uint64_t b) { return a / b; });
}

Result modulo(Arguments arguments, Context&) {
  for (const auto* value : {&arguments[1], &arguments[0]}) {
    if (!is_number(*value) || value->kind() == Kind::real) return unknown("modulo", *value);
  }
  if (is_zero(arguments[0])) return Fault("runtime error: integer divide by zero");
  return compute(
      "modulo", arguments, [](double a, double b) { return std::fmod(a, b); },
      [](std::int64_t a, std::int64_t b) { return b == -1 ? 0 : a % b; },
      [](std::uint64_t a, std::uint64_t b) { return a % b; });
}

/// Implements `minimum` and `maximum`. Returns the smaller or larger argument, or the first if they are equal. A signed
/// integer is returned as an int64.
template <bool largest>
Result extreme(Arguments arguments, Context&) {
  constexpr auto name = largest ? "maximum" : "minimum";
  const auto& left = arguments[1];
  const auto& right = arguments[0];
  if (!is_number(left)) return unknown(name, left);
  if (!is_number(right)) return unknown(name, right);
  const bool reals = left.kind() == Kind::real || right.kind() == Kind::real;
  const bool naturals = left.kind() == Kind::natural && right.kind() == Kind::natural;
  const bool less = reals      ? as_real(left) < as_real(right)
                    : naturals ? left.natural() < right.natural()
                               : as_integer(left) < as_integer(right);
  const bool greater = reals      ? as_real(left) > as_real(right)
                       : naturals ? left.natural() > right.natural()
                                  : as_integer(left) > as_integer(right);
  const auto& out = (largest ? greater : less) ? left : right;
  return out.kind() == Kind::integer ? Value(out.integer(), types::int64) : out;
}

}  // namespace

void add_arithmetic(Functions& out) {
  const auto* any = &types::any;
  out["add"] = {{any, any}, nullptr, add};
  out["subtract"] = {{any, any}, nullptr, subtract};
  out["multiply"] = {{any, any}, nullptr, multiply};
  out["divide"] = {{any, any}, nullptr, divide};
  out["modulo"] = {{any, any}, nullptr, modulo};
  out["minimum"] = {{any, any}, nullptr, extreme<false>};
  out["maximum"] = {{any, any}, nullptr, extreme<true>};
}

}  // namespace core::templates
