// Implements sprig's map functions. `set`, `unset` and the merge functions modify their first argument in place.
#include <algorithm>

#include "core/template/containers.hpp"
#include "core/template/functions/sprig.hpp"

namespace core::templates::sprig {
namespace {

Result dict(Arguments arguments, Context& context) {
  Map out;
  for (std::size_t i = 0; i < arguments.size(); i += 2) {
    out.set(text_of(arguments[i], context), i + 1 < arguments.size() ? arguments[i + 1] : Value(""));
  }
  return Value(types::map, std::move(out));
}

Result get(Arguments arguments, Context&) {
  const auto* found = arguments[0].map().find(arguments[1].text());
  return found ? *found : Value("");
}

Result set(Arguments arguments, Context&) {
  if (reaches(arguments[2], arguments[0])) return Fault("a map cannot contain itself");
  arguments[0].map().set(arguments[1].text(), arguments[2]);
  return arguments[0];
}

Result unset(Arguments arguments, Context&) {
  auto& entries = arguments[0].map().entries;
  if (const auto found = entries.find(std::string_view(arguments[1].text())); found != entries.end())
    entries.erase(found);
  return arguments[0];
}

Result has_key(Arguments arguments, Context&) { return Value(arguments[0].map().find(arguments[1].text()) != nullptr); }

Result pluck(Arguments arguments, Context&) {
  std::vector<Value> out;
  for (const auto& one : arguments.subspan(1)) {
    if (const auto* found = one.map().find(arguments[0].text())) out.push_back(*found);
  }
  return Value(types::list, std::move(out));
}

/// Returns the keys sorted. In Go their order is unspecified.
Result keys(Arguments arguments, Context& context) {
  std::vector<Value> out;
  for (const auto& one : arguments) {
    if (!context.spend(one.map().entries.size())) return Context::too_much();
    for (const auto& [key, value] : one.map().entries) out.push_back(key);
  }
  return Value(types::texts, std::move(out));
}
Result values(Arguments arguments, Context& context) {
  std::vector<Value> out;
  if (!context.spend(arguments[0].map().entries.size())) return Context::too_much();
  for (const auto& [key, value] : arguments[0].map().entries) out.push_back(value);
  return Value(types::list, std::move(out));
}

template <bool picks>
Result select(Arguments arguments, Context& context) {
  Map out;
  const auto names = arguments.subspan(1);
  if (!context.spend(arguments[0].map().entries.size() * (1 + names.size()))) return Context::too_much();
  for (const auto& [key, value] : arguments[0].map().entries) {
    const bool named = std::ranges::any_of(names, [&](const Value& name) { return name.text() == key.text(); });
    if (named == picks) out.entries.emplace(key, value);
  }
  return Value(types::map, std::move(out));
}

template <bool override>
Result merge_all(Arguments arguments, Context& context) {
  for (const auto& from : arguments.subspan(1)) {
    if (!merge(arguments[0].map(), from.map(), override, context)) return Context::too_much();
  }
  return arguments[0];
}

/// `dig "a" "b" DEFAULT MAP` returns MAP["a"]["b"], or DEFAULT if either key is missing.
Result dig(Arguments arguments, Context&) {
  if (arguments.size() < 3) return Fault("dig needs at least three arguments");
  Value here = arguments.back();
  for (const auto& key : arguments.first(arguments.size() - 2)) {
    if (!here.is_map() || !key.is_text()) return Fault("dig requires nested maps and string keys");
    const auto* found = here.map().find(key.text());
    if (!found) return arguments[arguments.size() - 2];
    const Value next = *found;
    here = next;
  }
  return here;
}

Result copy(Arguments arguments, Context& context) {
  auto out = deep_copy(arguments[0], context);
  if (!out) return Context::too_much();
  return std::move(*out);
}

}  // namespace

void add_maps(Functions& out) {
  add(out, "dict", {{}, any, dict});
  add(out, "get", {{map, text}, nullptr, get});
  add(out, "set", {{map, text, any}, nullptr, set});
  add(out, "unset", {{map, text}, nullptr, unset});
  add(out, "hasKey", {{map, text}, nullptr, has_key});
  add(out, "pluck", {{text}, map, pluck});
  add(out, "keys", {{}, map, keys});
  add(out, "values", {{map}, nullptr, values});
  add(out, "pick", {{map}, text, select<true>});
  add(out, "omit", {{map}, text, select<false>});
  add_with_must(out, "merge", {{map}, map, merge_all<false>});
  add_with_must(out, "mergeOverwrite", {{map}, map, merge_all<true>});
  add(out, "dig", {{}, any, dig});
  add_with_must(out, "deepCopy", {{any}, nullptr, copy});
}

}  // namespace core::templates::sprig
