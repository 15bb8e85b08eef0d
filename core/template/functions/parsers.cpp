// Functions that parse strings. An empty string yields the zero value of the target type.
#include <algorithm>
#include <array>

#include "core/template/function.hpp"
#include "core/template/json.hpp"
#include "core/template/literal.hpp"
#include "core/template/yaml.hpp"

namespace core::templates {
namespace {

Result parse_bool(Arguments arguments, Context&) {
  const auto& text = arguments[0].text();
  constexpr std::array<std::string_view, 6> yes{"1", "t", "T", "true", "TRUE", "True"};
  constexpr std::array<std::string_view, 7> no{"", "0", "f", "F", "false", "FALSE", "False"};
  if (std::ranges::find(yes, text) != yes.end()) return Value(true);
  if (std::ranges::find(no, text) != no.end()) return Value(false);
  return Fault("parseBool: " + unreadable("ParseBool", text, Unreadable::syntax));
}

Result parse_float(Arguments arguments, Context&) {
  const auto& text = arguments[0].text();
  if (text.empty()) return Value(0.0);
  const auto number = read_real(text);
  if (!number) return Fault("parseFloat: " + unreadable("ParseFloat", text, number.error()));
  return Value(*number);
}

Result parse_int(Arguments arguments, Context&) {
  const auto& text = arguments[0].text();
  if (text.empty()) return Value(std::int64_t{0}, types::int64);
  const auto number = read_integer(text, 10);
  if (!number) return Fault("parseInt: " + unreadable("ParseInt", text, number.error()));
  return Value(*number, types::int64);
}

Result parse_uint(Arguments arguments, Context&) {
  const auto& text = arguments[0].text();
  if (text.empty()) return Value(std::uint64_t{0});
  const auto number = read_natural(text, 10);
  if (!number) return Fault("parseUint: " + unreadable("ParseUint", text, number.error()));
  return Value(*number);
}

Result parse_json_text(Arguments arguments, Context& context) {
  const auto& text = arguments[0].text();
  if (text.empty()) return Value::zero(types::map);
  if (!context.spend(text.size() / 4)) return Context::too_much();
  auto out = parse_json(text);
  if (!out) return Fault(out.error());
  return std::move(*out);
}

Result parse_yaml_text(Arguments arguments, Context& context) {
  const auto& text = arguments[0].text();
  if (text.empty()) return Value::zero(types::map);
  if (!context.spend(text.size() / 4)) return Context::too_much();
  auto out = parse_yaml(text, context);
  if (!out) return Fault(out.error());
  return std::move(*out);
}

}  // namespace

void add_parsers(Functions& out) {
  const auto* text = &types::text;
  out["parseBool"] = {{text}, nullptr, parse_bool};
  out["parseFloat"] = {{text}, nullptr, parse_float};
  out["parseInt"] = {{text}, nullptr, parse_int};
  out["parseUint"] = {{text}, nullptr, parse_uint};
  out["parseJSON"] = {{text}, nullptr, parse_json_text};
  out["parseYAML"] = {{text}, nullptr, parse_yaml_text};
}

}  // namespace core::templates
