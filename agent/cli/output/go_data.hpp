// Converts the API's JSON to the shape of Nomad's Go structs. In Nomad, -json and -t print those structs, not the raw
// response.
#pragma once

#include "agent/cli/json.hpp"
#include "core/template/value.hpp"

namespace agent::cli {

/// Returns the input for -t. Distinguishes maps from structs, converts durations and times to Go's types, and replaces
/// null lists and maps with empty ones.
core::templates::Value template_data(const Json& value);

/// These functions restore the empty fields that the API omits from an allocation, an evaluation or a list of
/// evaluations.
Json with_all_alloc_fields(Json alloc);
Json with_all_eval_fields(Json evals);

}  // namespace agent::cli
