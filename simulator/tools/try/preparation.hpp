// Derives everything that has to exist before the job is registered.
#pragma once

#include <expected>
#include <vector>

#include <boost/json/object.hpp>

#include "core/model/node.hpp"
#include "simulator/scenario/needs/draft.hpp"
#include "simulator/tools/try/refusal.hpp"
#include "simulator/tools/try/request.hpp"

namespace simulator::trial {

/// The IDs of the jobs that `try` adds. They are in the namespace of the user's job.
inline constexpr const char* csi_plugin_job = "try-csi-plugins";
inline constexpr const char* stand_in_job = "try-stand-ins";

struct Preparation {
  Draft draft;                                 // without a timeline
  std::vector<boost::json::object> jobs{};     // actions that register the added jobs
  std::vector<boost::json::object> volumes{};  // actions that create volumes, once those jobs run
  bool has_csi_plugin = false;
  bool has_stand_ins = false;
};

/// Returns a scenario with one client that has the settings that the job needs. Its node is the `ordinary` below.
Draft one_ordinary_client(const Request& request);

std::expected<Preparation, Refusal> prepare(const Request& request, const core::model::Node& ordinary);

/// How long the main tasks of a batch job run.
core::Duration batch_run_time(const core::model::Job& job);

}  // namespace simulator::trial
