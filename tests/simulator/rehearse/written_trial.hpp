// A fixture for trials that a test writes itself: one server, and two clients of 1,000 MB over which jobs are spread.
#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/simulator/rehearse/full_run.hpp"

namespace tests::rehearse {

struct JobParts {
  std::string id = "web";
  std::string job{};
  std::string group = "count = 2";
  std::string task{};
  int memory_mb = 100;

  std::string text() const {
    return fmt::format(
        "job \"{}\" {{\n{}\ngroup \"g\" {{\n{}\ntask \"main\" {{\ndriver = \"raw_exec\"\n"
        "config {{\ncommand = \"/bin/app\"\n}}\nresources {{\nmemory = {}\n}}\n{}\n}}\n}}\n}}\n",
        id, job, group, memory_mb, task);
  }
};

inline constexpr const char* checked_service =
    "network {\nport \"http\" {}\n}\nservice {\nname = \"web\"\nprovider = \"nomad\"\nport = \"http\"\n"
    "check {\ntype = \"tcp\"\ninterval = \"5s\"\ntimeout = \"1s\"\n}\n}\n";
inline constexpr const char* new_version = "env {\nREVISION = \"2\"\n}";

class WrittenTrial : public testing::Test {
 protected:
  WrittenTrial() {
    trial_.cluster =
        "cluster:\n  servers: 1\n  clients: 2\n  machine: {memory_mb: 1000}\n  config:\n    default_scheduler_config:\n"
        "      {scheduler_algorithm: spread, preemption_config: {service_scheduler_enabled: true}}\n";
    trial_.length = std::chrono::minutes(3);
    trial_.expectations = {"leader", "recovered", "web >= 1", "web >= 2"};
  }

  void run(const JobParts& job, std::size_t at_second = 60) {
    trial_.jobs[job.id] = job.text();
    trial_.setup.push_back(fmt::format("{{at: {}s, run: {}.nomad}}", at_second + trial_.jobs.size(), job.id));
  }
  void update(const JobParts& job) {
    trial_.updated = job.id;
    trial_.update = job.text();
  }

  simulator::rehearse::Capture captured() const {
    Trial without_story = trial_;
    without_story.length = {};
    auto full = run_in_full(without_story);
    if (!full) throw std::runtime_error(full.error());
    return std::move(full->capture);
  }

  Trial trial_;
  const Agents first_client_{"client-1", "client-1"};
};

}  // namespace tests::rehearse
