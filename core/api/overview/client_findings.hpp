// Turns what clients have found out about their tasks (core/model/task_findings.hpp) into causes.
#pragma once

#include <optional>

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// Returns a problem if the container engine of a task that has not ended does not respond.
std::optional<Problem> engine_problem(const Call& call, const model::Allocation& alloc);
/// For an allocation without another problem: returns a finding that is a mistake even if its task runs.
std::optional<Problem> finding_warning(const model::Allocation& alloc);
/// Adds the findings that may explain a failed task or check.
void add_findings(const Call& call, Problem& problem);

}  // namespace core::api
