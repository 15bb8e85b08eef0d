// sprig's list functions. They return new lists and do not modify their arguments.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/template/containers.hpp"
#include "core/template/functions/sprig.hpp"

namespace core::templates::sprig {
namespace {

using List = std::vector<Value>;

constexpr Type lists{Type::Kind::list, "[][]interface {}", &types::list};

std::string_view kind_name(const Value& value) {
  switch (value.kind()) {
    case Type::Kind::any:
      return "invalid";
    case Type::Kind::text:
      return "string";
    case Type::Kind::list:
      return "slice";
    case Type::Kind::map:
      return "map";
    case Type::Kind::record:
      return value.type().name.starts_with('*') ? "ptr" : "struct";
    case Type::Kind::channel:
      return "chan";
    case Type::Kind::scratch:
      return "ptr";
    default:
      return value.type().name;
  }
}

Result kind_of(Arguments arguments, Context&) { return Value(kind_name(arguments[0])); }

/// Calls `work` with the list in the argument at index `place`. Returns an error if that argument is not a list.
template <std::size_t place, Result (*work)(const List&, Arguments, Context&), const char* const& verb>
Result on_list(Arguments arguments, Context& context) {
  const auto& list = arguments[place];
  if (!list.is_list()) return Fault(fmt::format("Cannot {} type {}", verb, kind_name(list)));
  if (!context.spend(list.list().size())) return Context::too_much();
  return work(list.list(), arguments, context);
}

Value list_of(List elements) { return {types::list, std::move(elements)}; }

Result append(const List& list, Arguments arguments, Context&) {
  List out = list;
  out.push_back(arguments[1]);
  return list_of(std::move(out));
}
Result prepend(const List& list, Arguments arguments, Context&) {
  List out{arguments[1]};
  out.insert(out.end(), list.begin(), list.end());
  return list_of(std::move(out));
}
Result first(const List& list, Arguments, Context&) { return list.empty() ? Value() : list.front(); }
Result last(const List& list, Arguments, Context&) { return list.empty() ? Value() : list.back(); }
Result rest(const List& list, Arguments, Context&) {
  return list_of(List(list.begin() + (list.empty() ? 0 : 1), list.end()));
}
Result initial(const List& list, Arguments, Context&) {
  return list_of(List(list.begin(), list.end() - (list.empty() ? 0 : 1)));
}
Result reverse(const List& list, Arguments, Context&) { return list_of(List(list.rbegin(), list.rend())); }
Result compact(const List& list, Arguments, Context&) {
  List out;
  std::ranges::copy_if(list, std::back_inserter(out), truth);
  return list_of(std::move(out));
}

/// Whether `list` contains `wanted`. Returns nullopt if the step budget runs out.
std::optional<bool> is_in(const Value& wanted, std::span<const Value> list, Context& context) {
  for (const auto& one : list) {
    if (const auto same = deep_equal(one, wanted, context); same != false) return same;
  }
  return false;
}

Result unique(const List& list, Arguments, Context& context) {
  List out;
  for (const auto& one : list) {
    const auto found = is_in(one, out, context);
    if (!found) return Context::too_much();
    if (!*found) out.push_back(one);
  }
  return list_of(std::move(out));
}
Result without(const List& list, Arguments arguments, Context& context) {
  List out;
  for (const auto& one : list) {
    const auto found = is_in(one, arguments.subspan(1), context);
    if (!found) return Context::too_much();
    if (!*found) out.push_back(one);
  }
  return list_of(std::move(out));
}
Result has(const List& list, Arguments arguments, Context& context) {
  const auto found = is_in(arguments[0], list, context);
  if (!found) return Context::too_much();
  return Value(*found);
}

Result chunk(const List& list, Arguments arguments, Context&) {
  const auto size = arguments[0].integer();
  if (size <= 0) return Fault("runtime error: makeslice: len out of range");
  List out;
  for (std::size_t at = 0; at < list.size();) {
    const auto count = std::min(static_cast<std::size_t>(size), list.size() - at);
    const auto begin = list.begin() + static_cast<std::ptrdiff_t>(at);
    out.push_back(list_of(List(begin, begin + static_cast<std::ptrdiff_t>(count))));
    at += count;
  }
  return Value(lists, std::move(out));
}

Result slice(const List& list, Arguments arguments, Context&) {
  if (list.empty()) return Value();
  const auto size = static_cast<std::int64_t>(list.size());
  const auto begin = arguments.size() > 1 ? integer_of(arguments[1]) : 0;
  const auto end = arguments.size() > 2 ? integer_of(arguments[2]) : size;
  if (begin < 0 || begin > end || end > size) return Fault("reflect.Value.Slice: slice index out of bounds");
  return Value(arguments[0].type(), List(list.begin() + begin, list.begin() + end));
}

Result concat(Arguments arguments, Context& context) {
  List out;
  for (const auto& list : arguments) {
    if (!list.is_list()) return Fault(fmt::format("Cannot concat type {} as list", kind_name(list)));
    if (!context.spend(list.list().size())) return Context::too_much();
    out.insert(out.end(), list.list().begin(), list.list().end());
  }
  return list_of(std::move(out));
}

/// Converts the non-nil elements of a list, or a single value, to strings.
std::vector<std::string> texts_of(const Value& value, Context& context) {
  std::vector<std::string> out;
  if (!value.is_list()) {
    if (!value.is_nil()) out.push_back(text_of(value, context));
    return out;
  }
  for (const auto& one : value.list()) {
    if (!context.spend(1)) return out;
    if (!one.is_nil()) out.push_back(text_of(one, context));
  }
  return out;
}

Result to_strings(Arguments arguments, Context& context) { return Value::of_texts(texts_of(arguments[0], context)); }
Result sort_alpha(Arguments arguments, Context& context) {
  auto out = texts_of(arguments[0], context);
  std::ranges::sort(out);
  return Value::of_texts(out);
}
Result join(Arguments arguments, Context& context) {
  std::string out;
  bool begun = false;
  for (const auto& one : texts_of(arguments[1], context)) {
    if (std::exchange(begun, true)) out += arguments[0].text();
    out += one;
    if (out.size() > context.room()) return Context::too_much();
  }
  return Value(std::move(out));
}

constexpr const char* push_on = "push on";
constexpr const char* prepend_on = "prepend on";
constexpr const char* find_first = "find first on";
constexpr const char* find_last = "find last on";
constexpr const char* find_rest = "find rest on";
constexpr const char* find_initial = "find initial on";
constexpr const char* find_reverse = "find reverse on";
constexpr const char* compact_on = "compact on";
constexpr const char* find_unique = "find uniq on";
constexpr const char* find_without = "find without on";
constexpr const char* find_has = "find has on";
constexpr const char* chunk_it = "chunk";
constexpr const char* slice_it = "slice";

}  // namespace

void add_lists(Functions& out) {
  const Function make{{}, any, [](Arguments a, Context&) -> Result { return list_of(List(a.begin(), a.end())); }};
  add(out, "list", make);
  add(out, "tuple", make);
  const Function appends{{any, any}, nullptr, on_list<0, append, push_on>};
  add_with_must(out, "append", appends);
  add_with_must(out, "push", appends);
  add_with_must(out, "prepend", {{any, any}, nullptr, on_list<0, prepend, prepend_on>});
  add_with_must(out, "first", {{any}, nullptr, on_list<0, first, find_first>});
  add_with_must(out, "last", {{any}, nullptr, on_list<0, last, find_last>});
  add_with_must(out, "rest", {{any}, nullptr, on_list<0, rest, find_rest>});
  add_with_must(out, "initial", {{any}, nullptr, on_list<0, initial, find_initial>});
  add_with_must(out, "reverse", {{any}, nullptr, on_list<0, reverse, find_reverse>});
  add_with_must(out, "compact", {{any}, nullptr, on_list<0, compact, compact_on>});
  add_with_must(out, "uniq", {{any}, nullptr, on_list<0, unique, find_unique>});
  add_with_must(out, "without", {{any}, any, on_list<0, without, find_without>});
  add_with_must(out, "has", {{any, any}, nullptr, [](Arguments a, Context& c) -> Result {
                               return a[1].is_nil() ? Result(Value(false)) : on_list<1, has, find_has>(a, c);
                             }});
  add_with_must(out, "chunk", {{integer, any}, nullptr, on_list<1, chunk, chunk_it>});
  add_with_must(out, "slice", {{any}, any, on_list<0, slice, slice_it>});
  add(out, "concat", {{}, any, concat});
  add(out, "toStrings", {{any}, nullptr, to_strings});
  add(out, "sortAlpha", {{any}, nullptr, sort_alpha});
  add(out, "join", {{&types::text, any}, nullptr, join});
  add(out, "kindOf", {{any}, nullptr, kind_of});
  add(out, "kindIs", {{&types::text, any}, nullptr, [](Arguments a, Context&) -> Result {
                        return Value(a[0].text() == kind_name(a[1]));
                      }});
}

}  // namespace core::templates::sprig
