// Names the scenario keys that a job needs and the scenario does not have.
#pragma once

#include <string>
#include <string_view>

#include "core/model/job.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

/// Returns text to append to a message about `job`, such as ". The scenario may need: `consul: true` in `cluster`", or
/// an empty string. It lists all that the job file shows, and what `cause` shows: the words of a scheduler, server or
/// client that refused the job.
std::string advice(const Scenario& scenario, const core::model::Job& job, std::string_view cause);

}  // namespace simulator
