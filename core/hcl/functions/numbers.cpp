// Functions of numbers.
#include <cmath>

#include "core/hcl/function.hpp"

namespace core::hcl {
namespace {

CallResult real(double number) {
  if (!std::isfinite(number)) return call_error("the result is not a finite number");
  return Value(number);
}

CallResult ceiling(Arguments arguments, Budget&) { return Value(arguments[0].as_number().ceiling()); }
CallResult floor(Arguments arguments, Budget&) { return Value(arguments[0].as_number().floor()); }

CallResult absolute(Arguments arguments, Budget&) {
  const Number& number = arguments[0].as_number();
  return Value(number < Number(0) ? number.negated() : number);
}

// These two are computed by doubles, in cty as well.
CallResult logarithm(Arguments arguments, Budget&) {
  return real(std::log(arguments[0].as_double()) / std::log(arguments[1].as_double()));
}

CallResult power(Arguments arguments, Budget&) {
  return real(std::pow(arguments[0].as_double(), arguments[1].as_double()));
}

CallResult signum(Arguments arguments, Budget&) {
  const auto whole = arguments[0].as_int();
  if (!whole) return call_error("value must be a whole number", 0);
  return Value(*whole < 0 ? -1 : *whole > 0 ? 1 : 0);
}

template <bool largest>
CallResult extreme(Arguments arguments, Budget&) {
  Value best = arguments[0];
  for (const Value& number : arguments.subspan(1))
    if (largest ? best < number : number < best) best = number;
  return best;
}

CallResult parse_int(Arguments arguments, Budget& budget) {
  if (!arguments[0].is_string()) return call_error("first argument must be a string", 0);
  const auto base = arguments[1].as_int();
  if (!base || *base < 2 || *base > 62) return call_error("base must be a whole number between 2 and 62 inclusive", 1);
  const std::string& text = arguments[0].as_string();
  if (!budget.spend(text.size() * 16)) return too_much();
  auto number = Number::parse_whole(text, static_cast<int>(*base));
  if (!number)
    return call_error("cannot parse \"" + text.substr(0, 100) + "\" as a base " + std::to_string(*base) + " integer",
                      0);
  return Value(std::move(*number));
}

// range(end), range(start, end), range(start, end, step).
CallResult range(Arguments arguments, Budget&) {
  if (arguments.size() > 3) return call_error("expected one to three arguments");
  const Number start = arguments.size() > 1 ? arguments[0].as_number() : Number(0);
  const Number end = arguments[arguments.size() > 1 ? 1 : 0].as_number();
  const Number step = arguments.size() > 2 ? arguments[2].as_number() : Number(end < start ? -1 : 1);
  const bool falls = step < Number(0);
  if (step == Number(0)) return call_error("step must not be zero", 2);
  if (start != end && (end < start) != falls)
    return call_error("step must be positive if end is greater than start, and negative if end is less than start", 2);
  Value::List out;
  for (Number at = start; falls ? at > end : at < end;) {
    if (out.size() == max_range_items)
      return call_error(
          "more than 1024 values were generated; either decrease the difference between start and end or use a larger "
          "step");
    out.emplace_back(at);
    auto next = add(at, step);
    if (!next || *next == at) return call_error("the step is too small");
    at = std::move(*next);
  }
  return Value(std::move(out));
}

}  // namespace

void add_number_functions(Functions& out) {
  const Parameter number{"num", ParameterKind::number};
  out["abs"] = {{number}, {}, absolute};
  out["ceil"] = {{number}, {}, ceiling};
  out["floor"] = {{number}, {}, floor};
  out["log"] = {{number, {"base", ParameterKind::number}}, {}, logarithm};
  out["max"] = {{{"numbers", ParameterKind::number}}, Parameter{"numbers", ParameterKind::number}, extreme<true>};
  out["min"] = {{{"numbers", ParameterKind::number}}, Parameter{"numbers", ParameterKind::number}, extreme<false>};
  out["parseint"] = {{{"number", ParameterKind::not_null}, {"base", ParameterKind::number}}, {}, parse_int};
  out["pow"] = {{number, {"power", ParameterKind::number}}, {}, power};
  out["range"] = {{{"params", ParameterKind::number}}, Parameter{"params", ParameterKind::number}, range};
  out["signum"] = {{number}, {}, signum};
}

}  // namespace core::hcl
