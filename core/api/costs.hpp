// Functions that charge the work of a request to its base::Budget, in steps and bytes. Internal to this folder.
//
// The functions with a bool result return false when the work must stop.
#pragma once

#include <optional>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/api/api.hpp"
#include "core/base/budget.hpp"

namespace core::api {

/// Charges in advance for parsing a body and for building and validating its objects. Returns an error if the body has
/// too many values or exceeds the budget.
std::optional<Answer> spend_on_body(base::Budget& budget, std::string_view body);

/// Charges the budget for building a JSON value. Set `kept` if the value stays in memory until the response is sent.
bool spend_on_json(base::Budget& budget, const boost::json::value& value, bool kept);

/// Charges for JSON text written directly from rows. The memory charge is doubled, because a growing string can
/// allocate twice its length.
inline bool spend_on_text(base::Budget& budget, std::size_t bytes) { return budget.spend(bytes / 5, 2 * bytes); }

/// Charges for visiting one table row.
inline bool spend_on_row(base::Budget& budget) { return budget.spend(20); }

/// Returns the error response for a request that has exceeded its budget.
Answer over_budget(const base::Budget& budget);

}  // namespace core::api
