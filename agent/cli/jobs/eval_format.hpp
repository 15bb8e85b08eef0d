// Evaluations as text.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

/// The elements by falling CreateIndex; equal ones keep their order.
std::vector<const Json*> newest_first(const Json& list);

/// `ID | Priority | Triggered By | Status | Placement Failures`, newest first.
std::string format_eval_table(const Json& evals, const Style& style);
/// The list in the order in which Nomad's commands print allocations and evaluations, with -json and -t, too.
Json sorted_newest_first(const Json& list);

/// The table of `eval list`.
std::string format_eval_list(const Json& evals, const Style& style);
/// All of `eval status`; `placed`: the allocations that came of the evaluation.
std::string format_eval(const Json& eval, const Json& placed, const Style& style);

}  // namespace agent::cli
