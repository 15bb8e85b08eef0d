// Names the scenario keys that a job needs and the scenario does not have.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/allocation.hpp"
#include "core/model/job.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

/// What a run has shown of a job that does not run.
struct Symptoms {
  std::vector<core::model::AllocMetric> placements{};      // that have failed
  std::shared_ptr<const core::model::Allocation> alloc{};  // whose tasks wait or have failed; may be null
};

/// Returns text to append to a message about `job`, such as ". The scenario may need: `consul: true` in `cluster`", or
/// an empty string. It lists all that the job file shows, and what the symptoms show.
std::string advice(const Scenario& scenario, const core::model::Job& job, const Symptoms& symptoms = {});
/// For code of earlier releases. It lists what the job file shows, and does not read `cause`.
std::string advice(const Scenario& scenario, const core::model::Job& job, std::string_view cause);

}  // namespace simulator
