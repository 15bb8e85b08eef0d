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

/// Charges for a built value. Set `kept` if it stays in memory until the response is sent.
bool spend_on_json(base::Budget& budget, const boost::json::value& value, bool kept);

/// Charges for JSON text written directly from rows. A growing string needs twice its size.
inline bool spend_on_text(base::Budget& budget, std::size_t bytes) { return budget.spend(bytes / 5, 2 * bytes); }

/// Charges for visiting one table row.
inline bool spend_on_row(base::Budget& budget) { return budget.spend(20); }

/// The answer to a request whose budget is used up.
Answer over_budget(const base::Budget& budget);

}  // namespace core::api
