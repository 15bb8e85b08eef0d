// Filter expressions for lists: `Status == "running" and "web" in Name`.
//
// The syntax is HashiCorp's go-bexpr, as in Nomad. Selectors refer to fields in the object's full API JSON.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include "core/base/budget.hpp"

#include <boost/json/value.hpp>

namespace core::api {

class Filter {
 public:
  /// Parses a filter. The message for a syntax error includes its position in `text`.
  static std::expected<Filter, std::string> parse(std::string_view text, base::Budget& budget);

  /// Whether the object matches. Fails if a field is missing or does not support the operator, or if the budget is
  /// exhausted.
  std::expected<bool, std::string> matches(const boost::json::value& object, base::Budget& budget) const;

  struct Expression;

 private:
  explicit Filter(std::shared_ptr<const Expression> root) : root_(std::move(root)) {}
  std::shared_ptr<const Expression> root_;
};

}  // namespace core::api
