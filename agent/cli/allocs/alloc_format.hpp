// One allocation as text.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

struct AllocView {
  bool brief = false;  // -short
  bool stats = false;  // -stats: detailed resource use
  Json checks{};       // of its services, from /v1/client/allocation/ID/checks
  Json followup{};     // the evaluation that will place it anew, from /v1/evaluation/ID
};

/// All of `alloc status`, from /v1/allocation/ID and, where it runs, /v1/client/allocation/ID/stats (or null).
std::string format_alloc(const Json& alloc, const Json& stats, const AllocView& view, const Style& style);

/// A table of the checks in the answer of /v1/client/allocation/ID/checks, below an empty line; empty: there are none.
std::string format_service_checks(const Json& checks, const Style& style);

/// The names of the tasks it has, sorted.
std::vector<std::string> task_names(const Json& alloc);

}  // namespace agent::cli
