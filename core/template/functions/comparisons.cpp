// Implements the template functions eq, ne, lt, le, gt and ge. Operands must be of the same kind, but integers of any
// width can be mixed.
#include <compare>

#include <fmt/format.h>

#include "core/template/function.hpp"
#include "core/template/print.hpp"
#include "core/template/records.hpp"

namespace core::templates {
namespace {

using Kind = Type::Kind;

bool is_basic(const Value& value) { return value.kind() >= Kind::boolean && value.kind() <= Kind::text; }

Fault incompatible(const Value& left, const Value& right) {
  return Fault(fmt::format("incompatible types for comparison: {} and {}{}", left.type().name, right.type().name,
                           item_hint(is_basic(left) ? right : left)));
}

/// Compares a signed and an unsigned integer.
std::strong_ordering compare_mixed(const Value& left, const Value& right) {
  if (left.kind() == Kind::natural) return 0 <=> compare_mixed(right, left);
  if (left.integer() < 0) return std::strong_ordering::less;
  return static_cast<std::uint64_t>(left.integer()) <=> right.natural();
}
bool are_integers(const Value& left, const Value& right) {
  const auto is = [](const Value& value) { return value.kind() == Kind::integer || value.kind() == Kind::natural; };
  return is(left) && is(right);
}

std::expected<bool, std::string> equal(const Value& left, const Value& right) {
  if (left.kind() != right.kind() && (is_basic(left) || is_basic(right))) {
    if (are_integers(left, right)) return compare_mixed(left, right) == 0;
    if (left.is_nil() || right.is_nil()) return false;
    return incompatible(left, right);
  }
  switch (left.kind()) {
    case Kind::boolean:
      return left.boolean() == right.boolean();
    case Kind::integer:
      return left.integer() == right.integer();
    case Kind::natural:
      return left.natural() == right.natural();
    case Kind::real:
      return left.real() == right.real();
    case Kind::text:
      return left.text() == right.text();
    default:
      break;
  }
  if (left.is_nil() || right.is_nil()) return left.is_nil() == right.is_nil();
  std::string words;
  print(words, left, 1000);
  return Fault(fmt::format("non-comparable type {}: {}", words, left.type().name));
}

Result equals_any(Arguments arguments, Context&) {
  if (arguments.size() < 2) return Fault("missing argument for comparison");
  for (const auto& other : arguments.subspan(1)) {
    const auto same = equal(arguments[0], other);
    if (!same) return Fault(same.error());
    if (*same) return Value(true);
  }
  return Value(false);
}

Result differs(Arguments arguments, Context&) {
  const auto same = equal(arguments[0], arguments[1]);
  if (!same) return Fault(same.error());
  return Value(!*same);
}

std::expected<std::partial_ordering, std::string> compare(const Value& left, const Value& right) {
  if (!is_basic(left) || !is_basic(right))
    return Fault(fmt::format("invalid type for comparison{}", item_hint(is_basic(left) ? right : left)));
  if (left.kind() != right.kind()) {
    if (are_integers(left, right)) return compare_mixed(left, right);
    return incompatible(left, right);
  }
  switch (left.kind()) {
    case Kind::integer:
      return left.integer() <=> right.integer();
    case Kind::natural:
      return left.natural() <=> right.natural();
    case Kind::real:
      return left.real() <=> right.real();
    case Kind::text:
      return left.text() <=> right.text();
    default:
      return Fault("invalid type for comparison");
  }
}

template <bool (*holds)(std::partial_ordering)>
Result ordered(Arguments arguments, Context&) {
  const auto order = compare(arguments[0], arguments[1]);
  if (!order) return Fault(order.error());
  return Value(holds(*order));
}

bool less(std::partial_ordering order) { return order < 0; }
bool at_most(std::partial_ordering order) { return order <= 0; }
// As in Go, gt and ge are the negations of le and lt, so they are true if an operand is NaN.
bool greater(std::partial_ordering order) { return !at_most(order); }
bool at_least(std::partial_ordering order) { return !less(order); }

}  // namespace

void add_comparisons(Functions& out) {
  const auto* any = &types::reflected;
  out["eq"] = {{any}, any, equals_any};
  out["ne"] = {{any, any}, nullptr, differs};
  out["lt"] = {{any, any}, nullptr, ordered<less>};
  out["le"] = {{any, any}, nullptr, ordered<at_most>};
  out["gt"] = {{any, any}, nullptr, ordered<greater>};
  out["ge"] = {{any, any}, nullptr, ordered<at_least>};
}

}  // namespace core::templates
