// The parsed flags of a rehearsal, validated as far as possible without the cluster.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "agent/cli/jobs/job_file.hpp"
#include "agent/cli/operator/rehearse.hpp"
#include "simulator/tools/rehearse/expected.hpp"

namespace simulator::rehearse {

struct Request {
  struct Run {
    std::string file;
    bool fails = false;
  };
  struct Addition {
    std::uint64_t count = 0;
    std::string like;
  };

  std::string from;
  std::string scenario_file;
  std::vector<std::string> kills;
  std::vector<std::string> drains;
  core::Duration drain_deadline = std::chrono::hours(1);
  std::vector<std::string> partitions;
  std::vector<Run> runs;
  agent::cli::JobFileFlags job_flags;
  std::vector<Addition> additions;
  bool survey = false;
  std::string rack_key = "rack";
  std::optional<core::Duration> length;
  std::uint64_t seed = 1;
  std::uint64_t seeds = 1;
  std::vector<Expected> expectations;
  bool json = false;
  bool verbose = false;
  std::string page_file;
  std::string baseline_file;
  std::uint64_t remedies = 20;  // the number of weak spots for which a survey searches for a remedy
  bool exhaustive = false;      // a survey also simulates losses that are alike
};

/// `arguments` are the positional arguments after the flags. Returns an error message on failure.
std::expected<Request, std::string> read_request(const agent::cli::RehearseFlags& flags,
                                                 const std::vector<std::string>& arguments);

}  // namespace simulator::rehearse
