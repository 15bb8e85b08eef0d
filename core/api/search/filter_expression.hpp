// A filter as it was parsed. The folder's own.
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
  std::vector<Expression> parts;  // of all_of and any_of; what some and every ask of each element

  std::vector<std::string> selector;  // ["TaskStates", "web", "State"]
  FilterOperator op = FilterOperator::equal;
  bool negated = false;
  std::string value;
  std::shared_ptr<const re2::RE2> pattern;

  // What some and every call a list's element or a map's key; with two names, the key and the value.
  std::string key_name;
  std::string value_name;

  /// The members that a part of the selector names in the shape that it met last.
  struct Resolved {
    const describe::JsonShape* in = nullptr;
    std::vector<const describe::JsonShape*> members;
  };
  /// By part. Only a RowFilter, which has its expression to itself, meets shapes.
  mutable std::vector<Resolved> resolved{};

  std::string selector_text() const {
    std::string out;
    for (const std::string& part : selector) out += (out.empty() ? "" : ".") + part;
    return out;
  }
};

}  // namespace core::api
