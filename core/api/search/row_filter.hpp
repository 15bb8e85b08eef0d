// Evaluates a filter (filter.hpp) directly on state rows, for one request. It reads only the selected members, and
// resolves each name in the row shape once.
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
  /// Parses a filter. The message for a syntax error includes its position in `text`.
  static std::expected<RowFilter, std::string> parse(std::string_view text, base::Budget& budget);

  /// Equivalent to Filter::matches on the row's JSON, except that the row's empty fields exist even if JSON omits them.
  /// `context` is passed to the shape's getters.
  std::expected<bool, std::string> matches(describe::JsonView row, const void* context, base::Budget& budget);

 private:
  explicit RowFilter(Filter::Expression root) : root_(std::move(root)) {}
  Filter::Expression root_;
};

}  // namespace core::api
