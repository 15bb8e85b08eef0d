// The command line of `nomad-sim try`, and the job that it names.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "agent/cli/call.hpp"
#include "agent/cli/jobs/job_file.hpp"
#include "core/model/device.hpp"
#include "core/model/job.hpp"
#include "simulator/tools/try/refusal.hpp"

namespace simulator::trial {

struct TryFlags {
  bool json = false;
  bool verbose = false;
  bool substitute = false;
  std::string scenario_file;  // "-": standard output
  std::int64_t seed = 1;
  core::Duration start_time = std::chrono::seconds(3);
  agent::cli::JobFileFlags job_file;
  std::vector<std::string> devices{};
  bool accepts_single_instance = false;

  /// Adds the options that only `try` has.
  void add_own(agent::config::Flags& flags);
  /// Adds the options of `job run`. Those about the registration itself have no effect.
  void add_those_of_job_run(agent::config::Flags& flags);
};

struct Request {
  core::model::Job job;         // canonical and valid
  boost::json::object run{};    // the timeline action that registers it
  boost::json::object files{};  // what `run` reads that is not on the disk, by name
  std::vector<std::string> assumptions{};
  /// The path under which the scenario is loaded. Paths in the scenario are relative to its folder.
  std::string scenario_file{};
  std::uint64_t seed = 1;
  core::Duration start_time{};
  std::vector<std::string> doubts{};                    // each makes the trial unproven
  std::vector<std::string> drivers{};                   // the external ones
  std::vector<core::model::NodeDeviceGroup> devices{};  // of each client
};

/// Reads the job that `call.args[0]` names, exactly as `job run` does.
std::expected<Request, Refusal> read_request(agent::cli::Call& call, const TryFlags& flags);

}  // namespace simulator::trial
