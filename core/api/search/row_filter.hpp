// Evaluates a filter (filter.hpp) directly on state rows, for one request. It reads only the selected members, and
// resolves each name in the row shape once.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include "core/api/search/filter_expression.hpp"
#include "core/base/function_ref.hpp"
#include "core/describe/json_shape.hpp"

namespace core::api {

class RowFilter {
 public:
  /// Parses a filter. The message for a syntax error includes its position in `text`.
  static std::expected<RowFilter, std::string> parse(std::string_view text, base::Budget& budget);

  /// Equivalent to Filter::matches on the row's JSON, except that the row's empty fields exist even if JSON omits them.
  /// `context` is passed to the shape's getters.
  std::expected<bool, std::string> matches(describe::JsonView row, const void* context, base::Budget& budget);

  using ComparisonTest = base::FunctionRef<bool(const Filter::Expression&)>;
  /// Whether the filter consists of comparisons that pass this test. One with `any` or `all` does not.
  bool compares_only(ComparisonTest passes) const;

 private:
  explicit RowFilter(Filter::Expression root) : root_(std::move(root)) {}
  Filter::Expression root_;
};

}  // namespace core::api
