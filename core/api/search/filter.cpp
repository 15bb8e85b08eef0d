#include "core/api/search/filter.hpp"

#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>
#include <algorithm>

#include "core/api/costs.hpp"
#include "core/api/query.hpp"
#include "core/api/search/filter_expression.hpp"
#include "core/api/search/filter_value.hpp"
#include "core/api/search/row_filter.hpp"
#include "core/base/text.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using Error = std::unexpected<std::string>;
using Operator = FilterOperator;
using Judgement = std::expected<bool, std::string>;

/// A variable bound by `any` or `all`.
struct Binding {
  std::string_view name;
  describe::JsonView value;
  const Binding* outer;
};

Judgement equal(const FilterValue& given, const std::string& wanted) {
  if (const auto text = given.text()) return *text == wanted;
  if (given.is_list() || given.has_keys())
    return Error("unable to find suitable primitive comparison function for matching");
  const json::value& value = *given.tree();
  if (value.is_null()) return false;
  if (value.is_bool()) {
    if (const auto parsed = boolean_of(wanted)) return *parsed == value.get_bool();
  } else if (value.is_int64()) {
    if (const auto parsed = base::parse_number<std::int64_t>(wanted)) return *parsed == value.get_int64();
  } else if (value.is_uint64()) {
    if (const auto parsed = base::parse_number<std::uint64_t>(wanted)) return *parsed == value.get_uint64();
  } else if (const auto parsed = base::parse_number<double>(wanted)) {
    return *parsed == value.get_double();
  }
  return Error(
      fmt::format("error getting match value in expression: \"{}\" is not a valid {}", wanted, given.type_name()));
}

// Returns the worst-case cost of one comparison. For a regular expression, the cost grows with the pattern's size,
// because RE2 falls back to NFA simulation if its DFA runs out of memory.
std::uint64_t steps_of(const Filter::Expression& match, const FilterValue& value) {
  if (match.op != Operator::matches && match.op != Operator::in) return match.value.size() / 16;
  const std::uint64_t size = value.is_list() ? value.size() : value.text().value_or("").size();
  if (match.op == Operator::in) return size * (1 + match.value.size() / 256);
  return 10 + size * (1 + static_cast<std::uint64_t>(match.pattern->ProgramSize()) / 4);
}

class Evaluation {
 public:
  Evaluation(describe::JsonView row, const void* context, base::Budget& budget)
      : row_(row), context_(context), budget_(budget) {}

  Judgement evaluate(const Filter::Expression& one, const Binding* bindings) const {
    using Kind = Filter::Expression::Kind;
    // Charge for the length of the names, because they are hashed and compared with the bound variables.
    std::uint64_t name_bytes = one.key_name.size() + one.value_name.size();
    for (const std::string& part : one.selector) name_bytes += 16 + part.size();
    if (!budget_.spend(8 + name_bytes / 4)) return Error(too_expensive);
    if (one.kind == Kind::all_of || one.kind == Kind::any_of) {
      const bool ends = one.kind == Kind::any_of;  // an operand with this result ends the evaluation
      for (const Filter::Expression& part : one.parts)
        if (auto said = evaluate(part, bindings); !said || *said == ends) return said;
      return !ends;
    }
    for (const Binding* bound = bindings; bound != nullptr; bound = bound->outer)
      if (bound->name == one.selector.front()) return follow(one, 1, bound->value, bindings);
    return follow(one, 0, row_, bindings);
  }

 private:
  // Follows the selector from index `part` and evaluates the value found. Each recursive call has its own `scratch`,
  // which keeps a computed value alive during the deeper calls.
  Judgement follow(const Filter::Expression& one, std::size_t part, describe::JsonView view,
                   const Binding* bindings) const {
    const bool is_match = one.kind == Filter::Expression::Kind::match;
    describe::JsonScratch scratch{context_};
    const FilterValue value(view, scratch);
    if (part == one.selector.size()) return is_match ? match(one, value) : over_all(one, value, bindings);
    const std::string& name = one.selector[part];
    describe::JsonView next;
    if (value.has_form(describe::JsonShape::Form::object)) {
      next = member_named(one, part, value.view(), scratch);
    } else if (value.has_keys()) {
      next = entry_named(value, name);
    } else if (const auto index = base::parse_number<std::size_t>(name);
               index && value.is_list() && *index < value.size()) {
      next = value.item(*index);
    }
    if (next.shape != nullptr) return follow(one, part + 1, next, bindings);
    if (part == 0) return Error(fmt::format("error finding value in datum: there is no field \"{}\"", name));
    // A missing key or index counts as an empty value, which never equals or contains anything.
    if (is_match) return (one.op == Operator::is_empty || one.op == Operator::is_nil) != one.negated;
    return one.kind == Filter::Expression::Kind::every;
  }

  // Looks up the object member that a selector part names. A shape may have two members with the same name, provided
  // that only one is present in any given row.
  describe::JsonView member_named(const Filter::Expression& one, std::size_t part, describe::JsonView object,
                                  describe::JsonScratch& scratch) const {
    const std::vector<describe::JsonShape>& members = object.shape->parts;
    if (one.resolved.size() <= part) one.resolved.resize(part + 1);
    Filter::Expression::Resolved& resolved = one.resolved[part];
    if (resolved.in != object.shape) {
      budget_.spend(members.size());
      resolved = {object.shape, {}};
      for (const describe::JsonShape& each : members)
        if (each.name == one.selector[part]) resolved.members.push_back(&each);
    }
    for (const describe::JsonShape* const each : resolved.members) {
      const describe::JsonView found = describe::member_view(*each, object.at, scratch);
      if (found.at == &scratch.tree) spend_on_json(budget_, scratch.tree, false);
      if (found.shape != nullptr) return found;
    }
    // A field of the row that JSON omits when it is empty still exists.
    if (part != 0 || resolved.members.empty() || resolved.members.front()->get != nullptr) return {};
    return {resolved.members.front(), static_cast<const char*>(object.at) + resolved.members.front()->offset};
  }

  // Looks up a key in a map or a JSON tree.
  describe::JsonView entry_named(const FilterValue& value, std::string_view name) const {
    describe::JsonView found;
    if (value.tree() != nullptr) {
      if (const json::value* const held = value.tree()->get_object().if_contains(name))
        found = describe::view_of(*held);
      return found;
    }
    each_member(value, [&](std::string_view key, describe::JsonView held) {
      if (key == name) found = held;
      return found.shape == nullptr;
    });
    return found;
  }

  // Charges the budget for all members and then visits them. A map in a model row is iterated to the end even if
  // `visit` returns false.
  void each_member(const FilterValue& value,
                   base::FunctionRef<bool(std::string_view, describe::JsonView)> visit) const {
    const describe::JsonView view = value.view();
    if (value.has_form(describe::JsonShape::Form::map)) budget_.spend(view.shape->type->map_size(view.at));
    if (value.has_form(describe::JsonShape::Form::object)) budget_.spend(4 * view.shape->parts.size());
    value.each_member(context_, visit);
  }

  Judgement match(const Filter::Expression& one, const FilterValue& value) const {
    if (!budget_.spend(steps_of(one, value))) return Error(too_expensive);
    Judgement said = compare(one, value);
    if (said) *said = *said != one.negated;
    return said;
  }

  Judgement compare(const Filter::Expression& one, const FilterValue& value) const {
    switch (one.op) {
      case Operator::equal:
        return equal(value, one.value);
      case Operator::in:
        return contains(one, value);
      case Operator::matches: {
        const auto text = value.text();
        if (!text) return Error(fmt::format("value of type {} is not convertible to []byte", value.type_name()));
        return re2::RE2::PartialMatch(re2::StringPiece(text->data(), text->size()), *one.pattern);
      }
      case Operator::is_empty:
        return is_empty(one, value);
      case Operator::is_nil:
        return value.is_null();
    }
    return false;
  }

  Judgement contains(const Filter::Expression& one, const FilterValue& value) const {
    if (const auto text = value.text()) return text->contains(one.value);
    if (value.is_null()) return false;
    if (value.has_keys()) return entry_named(value, one.value).shape != nullptr;
    if (!value.is_list())
      return Error(fmt::format("cannot perform in/contains operations on type {} for selector: \"{}\"",
                               value.type_name(), one.selector_text()));
    describe::JsonScratch scratch{context_};
    for (std::size_t i = 0, count = value.size(); i < count; ++i)
      if (auto same = equal({value.item(i), scratch}, one.value); !same || *same) return same;
    return false;
  }

  Judgement is_empty(const Filter::Expression& one, const FilterValue& value) const {
    if (const auto text = value.text()) return text->empty();
    if (value.is_null()) return true;
    if (value.is_list()) return value.size() == 0;
    if (!value.has_keys())
      return Error(fmt::format("cannot perform is-empty operations on type {} for selector: \"{}\"", value.type_name(),
                               one.selector_text()));
    bool empty = true;
    each_member(value, [&](std::string_view, describe::JsonView) { return empty = false; });
    return empty;
  }

  Judgement over_all(const Filter::Expression& one, const FilterValue& value, const Binding* bindings) const {
    const bool ends = one.kind == Filter::Expression::Kind::some;
    Judgement said = !ends;
    const auto goes_on_after = [&](const json::value& key, describe::JsonView element) {
      const std::size_t key_bytes = key.is_string() ? key.get_string().size() : 0;
      budget_.spend((key_bytes + one.key_name.size() + one.value_name.size()) / 16);
      // If only one variable is given, it is bound to the element for a list, and to the key for a map.
      const bool is_element = one.value_name.empty() && !key.is_string();
      const Binding first{one.key_name, is_element ? element : describe::view_of(key), bindings};
      const Binding second{one.value_name, element, &first};
      said = evaluate(one.parts.front(), one.value_name.empty() ? &first : &second);
      return said && *said != ends;
    };
    if (value.has_keys()) {
      each_member(value, [&](std::string_view key, describe::JsonView element) {
        if (value.has_form(describe::JsonShape::Form::object) && element.shape->form == describe::JsonShape::Form::tree)
          spend_on_json(budget_, *static_cast<const json::value*>(element.at), false);
        return goes_on_after(json::string(key), element);
      });
    } else if (value.is_list()) {
      for (std::size_t i = 0; i < value.size() && goes_on_after(json::value(i), value.item(i));) ++i;
    } else if (!value.is_null()) {
      return Error(fmt::format("{} has type {}, which has no elements", one.selector_text(), value.type_name()));
    }
    return said;
  }

  static constexpr const char* too_expensive = "the filter is too expensive";

  describe::JsonView row_;
  const void* context_;
  base::Budget& budget_;
};

bool all_comparisons_pass(const Filter::Expression& one, RowFilter::ComparisonTest passes) {
  using Kind = Filter::Expression::Kind;
  if (one.kind == Kind::match) return passes(one);
  return (one.kind == Kind::all_of || one.kind == Kind::any_of) &&
         std::ranges::all_of(one.parts, [&](const auto& part) { return all_comparisons_pass(part, passes); });
}

}  // namespace

std::expected<bool, std::string> Filter::matches(const json::value& object, base::Budget& budget) const {
  return Evaluation(describe::view_of(object), nullptr, budget).evaluate(*root_, nullptr);
}

std::expected<bool, std::string> RowFilter::matches(describe::JsonView row, const void* context, base::Budget& budget) {
  return Evaluation(row, context, budget).evaluate(root_, nullptr);
}

bool RowFilter::compares_only(ComparisonTest passes) const { return all_comparisons_pass(root_, passes); }

}  // namespace core::api
