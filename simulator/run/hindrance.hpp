// Why a group of a job does not run: a text for the report, and the facts from which `advice` derives scenario keys.
#pragma once

#include <string>

#include "core/state/state.hpp"
#include "simulator/report/job_words.hpp"
#include "simulator/rules/cluster/task_causes.hpp"
#include "simulator/scenario/lacks.hpp"

namespace simulator {

struct Hindrance {
  std::string text{};  // empty if none is known
  Symptoms symptoms{};
};

/// `job` may be null.
inline Hindrance hindrance_of_placement(const core::model::Job* job, const std::string& group,
                                        const core::model::AllocMetric& metric) {
  return {report::placement_failure_text(job, group, metric), {.placements = {metric}}};
}

inline Hindrance hindrance_of_tasks(const core::state::State& state, const core::model::Job& job,
                                    const std::string& group) {
  return {checkers::group_trouble(state, job, group), {.alloc = checkers::troubled_alloc(state, job, group)}};
}

}  // namespace simulator
