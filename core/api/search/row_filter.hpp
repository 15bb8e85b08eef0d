// A filter (filter.hpp) over rows as they lie in the state, for one request. It reads only the members that it names.
// Each name is looked up in the rows' shape once.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include "core/api/search/filter_expression.hpp"
#include "core/describe/json_shape.hpp"

namespace core::api {

class RowFilter {
 public:
  /// The error says where the text stops to make sense.
  static std::expected<RowFilter, std::string> parse(std::string_view text, base::Budget& budget);

  /// As Filter::matches says of the row's JSON. `context` is for the shape's getters.
  std::expected<bool, std::string> matches(describe::JsonView row, const void* context, base::Budget& budget);

 private:
  explicit RowFilter(Filter::Expression root) : root_(std::move(root)) {}
  Filter::Expression root_;
};

}  // namespace core::api
