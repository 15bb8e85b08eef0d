// Evaluates filter expressions (go-bexpr), as in the `filter` parameter and in the selectors of binding rules.
#pragma once

#include "simulator/rules/api/values.hpp"

namespace simulator::api_model {

/// The expression must be valid and fit the row's types. A regular expression is a literal with optional anchors.
bool passes_filter(std::string_view expression, const json::value& row);

}  // namespace simulator::api_model
