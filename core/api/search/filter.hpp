// What a list is to hold, as its caller says: `Status == "running" and "web" in Name`.
//
// The language is that of HashiCorp's go-bexpr, which Nomad's lists understand. Selectors name members of the JSON that
// the API shows of a whole object.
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
  /// The error says where the text stops to make sense.
  static std::expected<Filter, std::string> parse(std::string_view text, base::Budget& budget);

  /// Whether the object is in the list. The error: it has no such member, or one that cannot be compared so; or the
  /// budget is used up.
  std::expected<bool, std::string> matches(const boost::json::value& object, base::Budget& budget) const;

  struct Expression;

 private:
  explicit Filter(std::shared_ptr<const Expression> root) : root_(std::move(root)) {}
  std::shared_ptr<const Expression> root_;
};

}  // namespace core::api
