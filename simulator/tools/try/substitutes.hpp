// Replaces the parts of a job that cannot be played as they are written.
#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/model/job.hpp"

namespace simulator::trial {

struct Substitutes {
  std::vector<std::string> drivers{};      // the external drivers that the machines need
  std::vector<std::string> assumptions{};  // not empty if the job was changed
  std::vector<std::string> doubts{};
};

/// Only the real plugin knows the schema of its `config`, so tasks of external drivers get that of the simulated
/// plugin. `written` is `job` in the API's JSON.
Substitutes replace_external_configs(const core::model::Job& job, boost::json::value& written);
/// Turns tasks of external drivers into raw_exec tasks, and removes all `device` blocks.
Substitutes remove_plugins(const core::model::Job& job, boost::json::value& written);

}  // namespace simulator::trial
