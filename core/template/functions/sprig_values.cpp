// sprig functions for defaults, type inspection and JSON.
#include <algorithm>

#include "core/template/containers.hpp"
#include "core/template/functions/sprig.hpp"
#include "core/template/json.hpp"

namespace core::templates::sprig {
namespace {

Result or_default(Arguments arguments, Context&) {
  return arguments.size() > 1 && truth(arguments[1]) ? arguments[1] : arguments[0];
}
Result coalesce(Arguments arguments, Context&) {
  const auto found = std::ranges::find_if(arguments, truth);
  return found == arguments.end() ? Value() : *found;
}

std::string_view type_name(const Value& value) { return value.is_nil() ? "<nil>" : value.type().name; }

Result equal(Arguments arguments, Context& context) {
  const auto same = deep_equal(arguments[0], arguments[1], context);
  if (!same) return Context::too_much();
  return Value(*same);
}

/// Encodes the argument as JSON. If encoding fails, returns an error if `must` is set, and an empty string otherwise.
template <const JsonStyle& style, bool must>
Result to_json(Arguments arguments, Context& context) {
  auto out = write_json(arguments[0], style, context.room());
  if (!out && must) return Fault(out.error());
  return Value(out ? std::move(*out) : "");
}

template <bool must>
Result from_json_text(Arguments arguments, Context& context) {
  if (!context.spend(arguments[0].text().size() / 4)) return Context::too_much();
  auto out = parse_json(arguments[0].text());
  if (!out && must) return Fault(out.error());
  return out ? std::move(*out) : Value();
}

}  // namespace

void add_values(Functions& out) {
  add(out, "default", {{any}, any, or_default});
  add(out, "coalesce", {{}, any, coalesce});
  add(out, "empty", {{any}, nullptr, [](Arguments a, Context&) -> Result { return Value(!truth(a[0])); }});
  add(out, "all", {{}, any, [](Arguments a, Context&) -> Result { return Value(std::ranges::all_of(a, truth)); }});
  add(out, "any", {{}, any, [](Arguments a, Context&) -> Result { return Value(std::ranges::any_of(a, truth)); }});
  add(out, "ternary", {{any, any, &types::boolean}, nullptr, [](Arguments a, Context&) -> Result {
                         return a[2].boolean() ? a[0] : a[1];
                       }});
  add(out, "fail", {{text}, nullptr, [](Arguments a, Context&) -> Result { return Fault(a[0].text()); }});
  add(out, "hello", {{}, nullptr, [](Arguments, Context&) -> Result { return Value("Hello!"); }});
  add(out, "typeOf", {{any}, nullptr, [](Arguments a, Context&) -> Result { return Value(type_name(a[0])); }});
  add(out, "typeIs",
      {{text, any}, nullptr, [](Arguments a, Context&) -> Result { return Value(a[0].text() == type_name(a[1])); }});
  add(out, "typeIsLike", {{text, any}, nullptr, [](Arguments a, Context&) -> Result {
                            return Value(a[0].text() == type_name(a[1]) || "*" + a[0].text() == type_name(a[1]));
                          }});
  add(out, "deepEqual", {{any, any}, nullptr, equal});
  add(out, "toJson", {{any}, nullptr, to_json<compact_json, false>});
  add(out, "mustToJson", {{any}, nullptr, to_json<compact_json, true>});
  add(out, "toPrettyJson", {{any}, nullptr, to_json<pretty_json, false>});
  add(out, "mustToPrettyJson", {{any}, nullptr, to_json<pretty_json, true>});
  add(out, "toRawJson", {{any}, nullptr, to_json<unescaped_json, true>});
  add(out, "mustToRawJson", {{any}, nullptr, to_json<unescaped_json, true>});
  add(out, "fromJson", {{text}, nullptr, from_json_text<false>});
  add(out, "mustFromJson", {{text}, nullptr, from_json_text<true>});
}

}  // namespace core::templates::sprig
