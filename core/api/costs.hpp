// What the work of a request costs, in the steps and bytes of base::Budget. The folder's own.
//
// Each function gives false if the work is to stop.
#pragma once

#include <optional>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/api/api.hpp"
#include "core/base/budget.hpp"

namespace core::api {

/// Pays for parsing a body and for building and validating what it describes, before any of that is done. The answer
/// refuses a body with too many values.
std::optional<Answer> spend_on_body(base::Budget& budget, std::string_view body);

/// Pays for a value that was built. `kept`: it stays in memory until the request is answered.
bool spend_on_json(base::Budget& budget, const boost::json::value& value, bool kept);

/// Pays for JSON text that was written straight from rows. A string that grows needs twice its size.
inline bool spend_on_text(base::Budget& budget, std::size_t bytes) { return budget.spend(bytes / 5, 2 * bytes); }

/// Pays for looking at one row of a table.
inline bool spend_on_row(base::Budget& budget) { return budget.spend(20); }

/// The answer to a request whose budget is used up.
Answer over_budget(const base::Budget& budget);

}  // namespace core::api
