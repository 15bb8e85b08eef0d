// The API's JSON as Nomad's own commands see it: decoded into Go structs. -json and -t print those, not the bytes that
// came.
#pragma once

#include "agent/cli/json.hpp"
#include "core/template/value.hpp"

namespace agent::cli {

/// What -t works on: with maps told from structs, durations and times as Go has them, and empty lists and maps for
/// null.
core::templates::Value template_data(const Json& value);

/// An allocation or an evaluation, or a list of evaluations, with the empty fields that the API leaves out.
Json with_all_alloc_fields(Json alloc);
Json with_all_eval_fields(Json evals);

}  // namespace agent::cli
