#include "core/api/search/filter.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/api/query.hpp"
#include "core/api/search/filter_expression.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using Error = std::unexpected<std::string>;
using Operator = FilterOperator;

/// Names that `any` and `all` give to what they go over.
struct Binding {
  std::string name;
  const json::value* value;
  const Binding* outer;
};

struct FoundMember {
  const json::value* value = nullptr;
  bool may_lack = false;  // it is a key that a map does not have
};

std::string type_name(const json::value& value) {
  if (value.is_object()) return "map";
  if (value.is_array()) return "slice";
  if (value.is_string()) return "string";
  if (value.is_bool()) return "bool";
  return value.is_double() ? "float64" : "int64";
}

std::expected<FoundMember, std::string> find_member(const std::vector<std::string>& path, const json::value& object,
                                                    const Binding* bindings) {
  const json::value* at = &object;
  std::size_t part = 0;
  for (const Binding* one = bindings; one != nullptr; one = one->outer)
    if (one->name == path.front()) {
      at = one->value;
      part = 1;
      break;
    }
  for (; part < path.size(); ++part) {
    const json::value* next = nullptr;
    if (const auto* members = at->if_object()) {
      next = members->if_contains(path[part]);
    } else if (const auto* list = at->if_array()) {
      std::size_t index = 0;
      const char* const end = path[part].data() + path[part].size();
      const auto [stopped, error] = std::from_chars(path[part].data(), end, index);
      if (error == std::errc{} && stopped == end && index < list->size()) next = &(*list)[index];
    }
    if (next == nullptr && part == 0)
      return Error(fmt::format("error finding value in datum: there is no field \"{}\"", path[part]));
    if (next == nullptr) return FoundMember{nullptr, true};
    at = next;
  }
  return FoundMember{at};
}

template <class T>
std::optional<T> as_number(std::string_view text) {
  T out{};
  const auto [stopped, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc{} && stopped == text.data() + text.size() ? std::optional(out) : std::nullopt;
}

std::expected<bool, std::string> equal(const json::value& value, const std::string& wanted) {
  std::optional<bool> out;
  if (value.is_string()) return value.get_string() == wanted;
  if (value.is_null()) return false;
  if (value.is_bool()) {
    if (const auto parsed = boolean_of(wanted)) out = *parsed == value.get_bool();
  } else if (value.is_int64()) {
    if (const auto parsed = as_number<std::int64_t>(wanted)) out = *parsed == value.get_int64();
  } else if (value.is_uint64()) {
    if (const auto parsed = as_number<std::uint64_t>(wanted)) out = *parsed == value.get_uint64();
  } else if (value.is_double()) {
    if (const auto parsed = as_number<double>(wanted)) out = *parsed == value.get_double();
  } else {
    return Error("unable to find suitable primitive comparison function for matching");
  }
  if (out) return *out;
  return Error(fmt::format("error getting match value in expression: \"{}\" is no {}", wanted, type_name(value)));
}

std::expected<bool, std::string> contains(const json::value& value, const std::string& wanted,
                                          const std::string& selector) {
  if (value.is_null()) return false;
  if (const auto* members = value.if_object()) return members->contains(wanted);
  if (const auto* text = value.if_string()) return std::string_view(*text).find(wanted) != std::string_view::npos;
  if (const auto* list = value.if_array()) {
    for (const json::value& one : *list) {
      const auto same = equal(one, wanted);
      if (!same || *same) return same;
    }
    return false;
  }
  return Error(
      fmt::format("cannot perform in/contains operations on type {} for selector: \"{}\"", type_name(value), selector));
}

std::expected<bool, std::string> is_empty(const json::value& value, const std::string& selector) {
  if (value.is_null()) return true;
  if (const auto* members = value.if_object()) return members->empty();
  if (const auto* list = value.if_array()) return list->empty();
  if (const auto* text = value.if_string()) return text->empty();
  return Error(
      fmt::format("cannot perform is-empty operations on type {} for selector: \"{}\"", type_name(value), selector));
}

std::expected<bool, std::string> compare(const Filter::Expression& match, const json::value& value) {
  switch (match.op) {
    case Operator::equal:
      return equal(value, match.value);
    case Operator::in:
      return contains(value, match.value, match.selector_text());
    case Operator::matches: {
      const auto* text = value.if_string();
      if (text == nullptr) return Error(fmt::format("value of type {} is not convertible to []byte", type_name(value)));
      return re2::RE2::PartialMatch(re2::StringPiece(text->data(), text->size()), *match.pattern);
    }
    case Operator::is_empty:
      return is_empty(value, match.selector_text());
    case Operator::is_nil:
      return value.is_null();
  }
  return false;
}

// At the worst. A pattern that RE2's automaton does not hold is tried state by state.
std::uint64_t steps_of(const Filter::Expression& match, const json::value& value) {
  const std::uint64_t size = value.is_string()  ? value.get_string().size()
                             : value.is_array() ? value.get_array().size()
                                                : 0;
  if (match.op == Operator::matches)
    return 10 + size * (1 + static_cast<std::uint64_t>(match.pattern->ProgramSize()) / 4);
  return match.op == Operator::in ? size * (1 + match.value.size() / 256) : match.value.size() / 16;
}

class Evaluation {
 public:
  Evaluation(const json::value& object, base::Budget& budget) : object_(object), budget_(budget) {}

  std::expected<bool, std::string> evaluate(const Filter::Expression& one, const Binding* bindings) const {
    using Kind = Filter::Expression::Kind;
    // Names are hashed, copied and looked up among the bindings.
    std::uint64_t name_bytes = one.key_name.size() + one.value_name.size();
    for (const std::string& part : one.selector) name_bytes += 16 + part.size();
    if (!budget_.spend(8 + name_bytes / 4)) return Error(too_expensive);
    switch (one.kind) {
      case Kind::all_of:
      case Kind::any_of: {
        const bool ends = one.kind == Kind::any_of;  // the answer that needs no further look
        for (const Filter::Expression& part : one.parts) {
          const auto said = evaluate(part, bindings);
          if (!said || *said == ends) return said;
        }
        return !ends;
      }
      case Kind::match: {
        const auto found = find_member(one.selector, object_, bindings);
        if (!found) return Error(found.error());
        // What a map does not have equals nothing, contains nothing, and is empty.
        if (found->may_lack) return (one.op == Operator::is_empty || one.op == Operator::is_nil) != one.negated;
        if (!budget_.spend(steps_of(one, *found->value))) return Error(too_expensive);
        const auto said = compare(one, *found->value);
        return said ? std::expected<bool, std::string>(*said != one.negated) : said;
      }
      case Kind::some:
      case Kind::every:
        return over_all(one, bindings);
    }
    return false;
  }

 private:
  std::expected<bool, std::string> over_all(const Filter::Expression& one, const Binding* bindings) const {
    const bool ends = one.kind == Filter::Expression::Kind::some;
    const auto found = find_member(one.selector, object_, bindings);
    if (!found) return Error(found.error());
    if (found->may_lack || found->value->is_null()) return !ends;
    const auto* members = found->value->if_object();
    const auto* list = found->value->if_array();
    if (members == nullptr && list == nullptr)
      return Error(fmt::format("{} has type {}, which has no elements", one.selector_text(), type_name(*found->value)));
    const std::size_t count = members != nullptr ? members->size() : list->size();
    for (std::size_t i = 0; i < count; ++i) {
      const json::value key = members != nullptr ? json::value((members->begin() + i)->key()) : json::value(i);
      const json::value& value = members != nullptr ? (members->begin() + i)->value() : (*list)[i];
      const std::size_t key_bytes = key.is_string() ? key.get_string().size() : 0;
      if (!budget_.spend((key_bytes + one.key_name.size() + one.value_name.size()) / 16)) return Error(too_expensive);
      // One name is that of a list's element, or of a map's key.
      const bool is_key = one.value_name.empty() && members != nullptr;
      const Binding first{one.key_name, one.value_name.empty() && !is_key ? &value : &key, bindings};
      const Binding second{one.value_name, &value, &first};
      const auto said = evaluate(one.parts.front(), one.value_name.empty() ? &first : &second);
      if (!said || *said == ends) return said;
    }
    return !ends;
  }

  static constexpr const char* too_expensive = "the filter is too expensive";

  const json::value& object_;
  base::Budget& budget_;
};

}  // namespace

std::expected<bool, std::string> Filter::matches(const json::value& object, base::Budget& budget) const {
  return Evaluation(object, budget).evaluate(*root_, nullptr);
}

}  // namespace core::api
