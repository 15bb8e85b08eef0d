// The order that a request asks for with `sort` and `sort_first`, and the fields that they name. Internal to core/api.
//
//     ?sort=-CreateIndex,Name        by these fields; "-" reverses one
//     ?sort_first=Status == "down"   rows that match this filter come before the others; may be repeated
//
// Text is compared without regard to case, and its numbers by value, so "node-2" comes before "node-10".
#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/api/query.hpp"
#include "core/api/search/row_filter.hpp"
#include "core/base/budget.hpp"
#include "core/describe/json_shape.hpp"

namespace core::api {

/// A field of a row, such as "Meta.rack". "*" adds up the numbers of all entries, as in "TaskStates.*.Restarts".
class RowField {
 public:
  static std::expected<RowField, std::string> parse(std::string_view text);

  /// Returns a string, a number or a boolean, or null if the row has no such value. A name that is not a field of the
  /// row is an error.
  std::expected<boost::json::value, std::string> of(describe::JsonView row, const void* context,
                                                    base::Budget& budget) const;

 private:
  boost::json::value follow(std::size_t part, describe::JsonView view, const void* context, base::Budget& budget) const;

  std::vector<std::string> path_;
};

/// Returns bytes whose order is that of the values: null, then booleans and numbers, then text.
std::string sort_key(const boost::json::value& value);

class RowOrder {
 public:
  /// Returns nullopt if the request asks for no order.
  static std::expected<std::optional<RowOrder>, std::string> parse(const Query& query, base::Budget& budget);

  /// Returns bytes whose order is that of the rows. Rows may have equal ranks.
  std::expected<std::string, std::string> rank(describe::JsonView row, const void* context, base::Budget& budget);
  /// The filters of `sort_first`.
  const std::vector<RowFilter>& first() const { return first_; }

 private:
  struct Term {
    RowField field;
    bool is_descending = false;
  };

  std::vector<RowFilter> first_;
  std::vector<Term> terms_;
};

}  // namespace core::api
