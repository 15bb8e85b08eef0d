// The syntax tree of a filter. Internal to this folder.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/api/search/filter.hpp"

namespace re2 {
class RE2;
}

namespace core::describe {
struct JsonShape;
}

namespace core::api {

enum class FilterOperator : std::uint8_t { equal, in, matches, is_empty, is_nil };

struct Filter::Expression {
  enum class Kind : std::uint8_t { all_of, any_of, match, some, every };
  Kind kind = Kind::match;
  std::vector<Expression> parts;  // operands of all_of and any_of, or the body of some and every

  std::vector<std::string> selector;  // for example ["TaskStates", "web", "State"]
  FilterOperator op = FilterOperator::equal;
  bool negated = false;
  std::string value;
  std::shared_ptr<const re2::RE2> pattern;

  // The variables of `some` and `every`. One name binds the list element or map key; two bind the key and the value.
  std::string key_name;
  std::string value_name;

  /// Caches the members that a selector part matched in the most recent shape.
  struct Resolved {
    const describe::JsonShape* in = nullptr;
    std::vector<const describe::JsonShape*> members;
  };
  /// One entry per selector part. Used only by RowFilter, which does not share its expression.
  mutable std::vector<Resolved> resolved{};

  std::string selector_text() const {
    std::string out;
    for (const std::string& part : selector) out += (out.empty() ? "" : ".") + part;
    return out;
  }
};

}  // namespace core::api
