// Functions that search, group, merge and count lists and maps, and the `scratch` map.
#include <algorithm>

#include <fmt/format.h>

#include "core/template/consul_records.hpp"
#include "core/template/containers.hpp"
#include "core/template/evaluator.hpp"
#include "core/template/function.hpp"
#include "core/template/functions/sprig.hpp"
#include "core/template/go_values.hpp"
#include "core/template/literal.hpp"
#include "core/template/print.hpp"
#include "core/template/records.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

bool same(const Value& left, const Value& right) {
  if (left.kind() != right.kind()) return false;
  switch (left.kind()) {
    case Type::Kind::integer:
      return left.integer() == right.integer();
    case Type::Kind::real:
      return left.real() == right.real();
    case Type::Kind::text:
      return left.text() == right.text();
    default:
      return false;
  }
}

bool holds(const Value& where, const Value& what) {
  if (where.is_text()) return what.is_text() && where.text().find(what.text()) != std::string::npos;
  return where.is_list() && std::ranges::any_of(where.list(), [&](const Value& one) { return same(one, what); });
}

std::size_t size_of(const Value& value) { return length(value).value_or(1) + 1; }

Result in(Arguments arguments, Context& context) {
  if (!context.spend(size_of(arguments[0]) / 8)) return Context::too_much();
  return Value(holds(arguments[0], arguments[1]));
}
Result contains(Arguments arguments, Context& context) {
  if (!context.spend(size_of(arguments[1]) / 8)) return Context::too_much();
  return Value(holds(arguments[1], arguments[0]));
}

/// Looks for an element of the first argument that is present in the second argument (or absent from it, if
/// `looks_for_present` is false). Returns `found` if there is such an element, and `!found` otherwise.
template <bool looks_for_present, bool found>
Result contains_some(Arguments arguments, Context& context) {
  if (!context.spend(size_of(arguments[0]) * (1 + size_of(arguments[1]) / 8))) return Context::too_much();
  for (const auto& wanted : arguments[0].list()) {
    if (holds(arguments[1], wanted) == looks_for_present) return Value(found);
  }
  return Value(!found);
}

std::string text_of(const Value& record, std::string_view field) {
  const auto* found = record.kind() == Type::Kind::record ? record.record().find(field) : nullptr;
  return found && found->is_text() ? found->text() : "";
}

/// Groups the elements by key. `keys_of` returns the keys of an element.
template <typename KeysOf>
Result grouped(const Value& elements, const Type& type, const KeysOf& keys_of) {
  std::map<Value, std::vector<Value>, KeyOrder> groups;
  for (const auto& element : elements.list()) {
    for (const auto& key : keys_of(element)) groups[key].push_back(element);
  }
  Map out;
  for (auto& [key, group] : groups) out.entries.emplace(key, Value(types::list, std::move(group)));
  return Value(type, std::move(out));
}

constexpr Type by_text{Type::Kind::map, "map[string][]interface {}", &types::list, &types::text};
constexpr Type by_integer{Type::Kind::map, "map[int][]interface {}", &types::list, &types::integer};

bool are_records(const Value& value) {
  return value.is_list() && value.type().element && value.type().element->kind == Type::Kind::record;
}

Result by_tag(Arguments arguments, Context&) {
  if (arguments[0].is_nil()) return Value::zero(by_text);
  if (!are_records(arguments[0])) return Fault(fmt::format("byTag: wrong argument type {}", arguments[0].type().name));
  return grouped(arguments[0], by_text, [](const Value& one) {
    const auto* tags = one.record().find("Tags");
    return tags && tags->is_list() ? tags->list() : std::vector<Value>();
  });
}

Result by_port(Arguments arguments, Context&) {
  if (arguments[0].is_nil()) return Value::zero(by_integer);
  if (!are_records(arguments[0])) return Fault(fmt::format("byPort: wrong argument type {}", arguments[0].type().name));
  return grouped(arguments[0], by_integer, [](const Value& one) {
    const auto* port = one.record().find("Port");
    return port ? std::vector{*port} : std::vector<Value>();
  });
}

/// Returns a service's metadata value for a key. If the key ends in `|int`, the value is padded with zeros so that
/// string order matches numeric order.
std::expected<std::string, std::string> metadata(const Value& service, std::string_view key) {
  const bool number = key.ends_with("|int");
  if (number) key.remove_suffix(4);
  const auto* all = service.kind() == Type::Kind::record ? service.record().find("ServiceMeta") : nullptr;
  const auto* found = all && all->is_map() ? all->map().find(key) : nullptr;
  const auto text = found && found->is_text() ? found->text() : "";
  if (!number) return text.empty() ? fmt::format("_no_{}_", key) : text;
  const auto value = read_integer(text.empty() ? "0" : text, 10);
  if (!value)
    return Fault(fmt::format("cannot parse {} as number : {}", text, unreadable("Atoi", text, value.error())));
  return fmt::format("{:05}", *value);
}

bool is_plain(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte < 0x80 && (is_letter(byte) || is_digit(byte) || c == '_' || c == '-');
}

Result by_meta(Arguments arguments, Context&) {
  std::map<std::string, std::vector<Value>> groups;
  for (const auto& service : arguments[1].list()) {
    std::string key;
    for (const auto& part : split(arguments[0].text(), ",")) {
      auto value = metadata(service, part);
      if (!value) return Fault(value.error());
      std::ranges::replace_if(*value, [](char c) { return !is_plain(c); }, '_');
      key += (key.empty() ? "" : "_") + *value;
    }
    groups[key].push_back(service);
  }
  Map out;
  for (auto& [key, group] : groups) out.set(key, Value(types::list, std::move(group)));
  return Value(by_text, std::move(out));
}

constexpr Type pair_map{Type::Kind::map, "map[string]*dependency.KeyPair", &types::pair, &types::text};
constexpr Type pair_maps{Type::Kind::map, "map[string]map[string]*dependency.KeyPair", &pair_map, &types::text};

/// Groups Consul KV pairs by the first segment of their keys.
Result by_key(Arguments arguments, Context&) {
  std::map<std::string, Map> groups;
  for (const auto& pair : arguments[0].list()) {
    const auto key = text_of(pair, "Key");
    const auto slash = key.find('/');
    if (slash == std::string::npos || slash + 1 == key.size()) continue;
    auto fields = pair.record().fields;
    for (auto& [name, field] : fields) {
      if (name == "Key") field = Value(key.substr(slash + 1));
    }
    groups[key.substr(0, slash)].set(key.substr(slash + 1), Value(types::pair, Record{std::move(fields), {}, {}}));
  }
  Map out;
  for (auto& [key, group] : groups) out.set(key, Value(pair_map, std::move(group)));
  return Value(pair_maps, std::move(out));
}

constexpr std::size_t max_parts = 200;  // limit on the segments of a key that is expanded into nested maps

/// Stores `value` in nested maps, at the path given by a slash-separated key.
std::optional<std::string> place(const Value& root, const std::string& key, const Value& value) {
  const auto parts = split(key, "/");
  if (parts.size() > max_parts) return "a key has too many path segments";
  Value here = root;
  for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
    const auto* found = here.map().find(parts[i]);
    const auto next = found ? *found : Value::zero(types::map);
    if (!next.is_map()) {
      // The error shows the key starting from the parent segment.
      auto from = i == 0 ? 0 : i - 1;
      std::string rest = parts[from];
      while (++from < parts.size()) rest += "/" + parts[from];
      return fmt::format("not a map: {}: {} already has value {}", quote(rest), quote(parts[i]),
                         print_formatted("%q", {&next, 1}, 1000));
    }
    if (!found) here.map().set(parts[i], next);
    here = next;
  }
  if (!parts.back().empty()) here.map().set(parts.back(), value);
  return std::nullopt;
}

Result explode(Arguments arguments, Context& context) {
  auto out = Value::zero(types::map);
  for (const auto& pair : arguments[0].list()) {
    const auto key = text_of(pair, "Key");
    if (!context.spend(1 + key.size())) return Context::too_much();
    if (const auto wrong = place(out, key, Value(text_of(pair, "Value")))) return Fault("explode: " + *wrong);
  }
  return out;
}

Result explode_map(Arguments arguments, Context& context) {
  auto out = Value::zero(types::map);
  for (const auto& [key, value] : arguments[0].map().entries) {
    if (!context.spend(1 + key.text().size())) return Context::too_much();
    if (const auto wrong = place(out, key.text(), value)) return Fault("explodeMap: " + *wrong);
  }
  return out;
}

std::expected<std::int64_t, std::string> bound(const Value& value) {
  if (value.kind() == Type::Kind::integer) return value.integer();
  if (value.kind() == Type::Kind::natural) return static_cast<std::int64_t>(value.natural());
  if (!value.is_text())
    return Fault(fmt::format("loop: bad argument type: {}", value.is_nil() ? "<nil>" : value.type().name));
  if (value.text().empty()) return 0;
  const auto number = read_integer(value.text(), 10);
  if (!number) return Fault("parseInt: " + unreadable("ParseInt", value.text(), number.error()));
  return *number;
}

Result loop(Arguments arguments, Context&) {
  if (arguments.empty() || arguments.size() > 2) {
    return Fault(fmt::format("loop: wrong number of arguments, expected 1 or 2, but got {}", arguments.size()));
  }
  const auto first = arguments.size() == 2 ? bound(arguments[0]) : 0;
  const auto end = bound(arguments.back());
  if (!first) return Fault(first.error());
  if (!end) return Fault(end.error());
  return Value(Counter{*first, *end});
}

template <bool override>
Result merge_maps(Arguments arguments, Context& context) {
  if (!merge(arguments[0].map(), arguments[1].map(), override, context)) return Context::too_much();
  return arguments[0];
}

// Methods of `scratch`. The first argument is the receiver.

Result scratch(Arguments, Context&) { return Value::scratch(); }
Result scratch_has(Arguments arguments, Context& context) {
  return Value(context.scratch.find(arguments[1].text()) != nullptr);
}
Result scratch_get(Arguments arguments, Context& context) {
  const auto* found = context.scratch.find(arguments[1].text());
  return found ? *found : Value();
}
template <bool replaces>
Result scratch_set(Arguments arguments, Context& context) {
  const auto& key = arguments[1].text();
  if (replaces || !context.scratch.find(key)) context.scratch.set(key, arguments[2]);
  return Value("");
}
template <bool replaces>
Result scratch_map_set(Arguments arguments, Context& context) {
  const auto& name = arguments[1].text();
  if (!context.scratch.find(name)) context.scratch.set(name, Value::zero(types::map));
  const auto& held = *context.scratch.find(name);
  if (&held.type() != &types::map) return Fault(quote(name) + " is not a map");
  if (reaches(arguments[3], held)) return Fault("a map cannot contain itself");
  const auto& key = arguments[2].text();
  if (replaces || !held.map().find(key)) held.map().set(key, arguments[3]);
  return Value("");
}
Result scratch_map_values(Arguments arguments, Context& context) {
  const auto* held = context.scratch.find(arguments[1].text());
  std::vector<Value> out;
  if (held && held->is_map()) {
    if (!context.spend(held->map().entries.size())) return Context::too_much();
    for (const auto& [key, value] : held->map().entries) out.push_back(value);
  }
  return Value(types::list, std::move(out));
}

Functions scratch_methods() {
  const auto* text = &types::text;
  const auto* any = &types::any;
  Functions out;
  out["Key"] = {{text}, nullptr, scratch_has};
  out["Get"] = {{text}, nullptr, scratch_get};
  out["Set"] = {{text, any}, nullptr, scratch_set<true>};
  out["SetX"] = {{text, any}, nullptr, scratch_set<false>};
  out["MapSet"] = {{text, text, any}, nullptr, scratch_map_set<true>};
  out["MapSetX"] = {{text, text, any}, nullptr, scratch_map_set<false>};
  out["MapValues"] = {{text}, nullptr, scratch_map_values};
  return out;
}

}  // namespace

const Functions& methods_of(const Type& type) {
  static const Functions none;
  static const Functions of_scratch = scratch_methods();
  static const Functions of_tags{{"Contains", {{&types::text}, nullptr, in}}};
  static const Functions of_checks{{"AggregatedStatus", {{}, nullptr, [](Arguments given, Context&) -> Result {
                                                           return Value(aggregated_status(given[0]));
                                                         }}}};
  if (&type == &types::health_checks) return of_checks;
  if (&type == &types::go_time) return go_time_methods();
  if (&type == &sprig::semver_type) return sprig::semver_methods();
  if (&type == &types::go_duration) return go_duration_methods();
  return type.kind == Type::Kind::scratch ? of_scratch : &type == &types::tags ? of_tags : none;
}

void add_collections(Functions& out) {
  const auto* text = &types::text;
  const auto* any = &types::any;
  const auto* map = &types::map;
  out["in"] = {{any, any}, nullptr, in};
  out["contains"] = {{any, any}, nullptr, contains};
  out["containsAll"] = {{&types::list, any}, nullptr, contains_some<false, false>};
  out["containsAny"] = {{&types::list, any}, nullptr, contains_some<true, true>};
  out["containsNone"] = {{&types::list, any}, nullptr, contains_some<true, false>};
  out["containsNotAll"] = {{&types::list, any}, nullptr, contains_some<false, true>};
  out["byKey"] = {{&types::pairs}, nullptr, by_key};
  out["byTag"] = {{any}, nullptr, by_tag};
  out["byPort"] = {{any}, nullptr, by_port};
  out["byMeta"] = {{text, &types::health_services}, nullptr, by_meta};
  out["explode"] = {{&types::pairs}, nullptr, explode};
  out["explodeMap"] = {{map}, nullptr, explode_map};
  out["mergeMap"] = {{map, map}, nullptr, merge_maps<false>};
  out["mergeMapWithOverride"] = {{map, map}, nullptr, merge_maps<true>};
  out["loop"] = {{}, any, loop};
  out["scratch"] = {{}, nullptr, scratch};
}

}  // namespace core::templates
