// The cost of request work, in base::Budget steps and bytes. Internal to this folder.
//
// The functions return false when the work must stop.
#pragma once

#include <optional>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/api/api.hpp"
#include "core/base/budget.hpp"

namespace core::api {

/// Charges in advance for parsing a body and for building and validating its objects. Returns an error if the body has
/// too many values.
std::optional<Answer> spend_on_body(base::Budget& budget, std::string_view body);

/// Charges the budget for building a JSON value. Set `kept` if the value stays in memory until the response is sent.
bool spend_on_json(base::Budget& budget, const boost::json::value& value, bool kept);

/// Charges for JSON text written directly from rows. A growing string needs twice its size.
inline bool spend_on_text(base::Budget& budget, std::size_t bytes) { return budget.spend(bytes / 5, 2 * bytes); }

/// Charges for visiting one table row.
inline bool spend_on_row(base::Budget& budget) { return budget.spend(20); }

/// Returns the error response for a request that has exceeded its budget.
Answer over_budget(const base::Budget& budget);

}  // namespace core::api
