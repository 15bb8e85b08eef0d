// Tests that a run's text summary and the report's job timelines concisely show versions, deployments, drains, restarts
// and health.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "simulator/report/job_lanes.hpp"
#include "simulator/report/narrator.hpp"
#include "simulator/report/task_reasons.hpp"
#include "simulator/run/run.hpp"
#include "tests/support/paths.hpp"

namespace simulator::report {
namespace {

using namespace std::chrono_literals;

Timeline timeline_of(const std::string& text) {
  const auto scenario = read_scenario(tests::source_dir() + "/scenarios/test.yaml", text);
  if (!scenario) throw std::runtime_error(scenario.error());
  Timeline out;
  const RunResult result = run_once(*scenario, {.timeline = &out});
  EXPECT_EQ(result.error, "");
  return out;
}

testing::AssertionResult tells_in_order(const std::vector<StoryLine>& story, const std::vector<std::string>& parts) {
  std::string text;
  for (const StoryLine& line : story) text += line.text + "\n";
  std::size_t at = 0;
  for (const std::string& part : parts)
    if (at = text.find(part, at); at == std::string::npos)
      return testing::AssertionFailure() << "wanted \"" << part << "\" in its turn in:\n" << text;
  return testing::AssertionSuccess();
}

std::ptrdiff_t marks_of(const JobLane& lane, const std::string& kind) {
  return std::ranges::count(lane.marks, kind, &JobMark::kind);
}

TEST(JobStory, TellsACanaryDeploymentAndADrain) {
  const Timeline run = timeline_of(R"(
cluster: {servers: 1, clients: 2}
timeline:
  - {at: 32s, run: jobs/canary.nomad}
  - {at: 40s, run: jobs/canary.nomad, memory_mb: 120}
  - {at: 55s, drain: client-1, deadline: 10s, for: 20s}
  - {at: 80s, drain: client-2, deadline: 10s, for: 20s}
until: 105s
)");
  EXPECT_TRUE(tells_in_order(
      run.story, {"job canary is registered: 3 allocations wanted\n", "job canary: 3 allocations placed\n",
                  "became healthy", "job canary: deployment of version 0 is successful",
                  "job canary is registered: 3 allocations wanted (version 1)",
                  "job canary: deployment of version 1 started, with 1 canary", "1 canary of version 1 is healthy",
                  "job canary: version 1 is promoted", "(2 replacements)", "deployment of version 1 is successful",
                  "drain of client-1 started", "drain of client-1 is complete"}));
  ASSERT_EQ(run.jobs.size(), 1U) << "the simulator's own job has no lane";
  const JobLane& lane = run.jobs[0];
  EXPECT_EQ(lane.name, "canary");
  EXPECT_EQ(marks_of(lane, "version"), 2);
  EXPECT_EQ(marks_of(lane, "successful"), 2);
  EXPECT_GE(marks_of(lane, "drain"), 1);
  EXPECT_EQ(marks_of(lane, "drained"), marks_of(lane, "drain"));
  EXPECT_TRUE(std::ranges::any_of(lane.counts, [](const JobCounts& at) { return at.running == 4 && at.healthy == 4; }))
      << "the canary serves beside the three";
  EXPECT_EQ(lane.counts.back().healthy, 3);
}

TEST(JobStory, TellsRestartsFailuresAndARollback) {
  const std::string job = testing::TempDir() + "story-rollback.nomad";
  std::ofstream(job) << R"(job "canary" {
  update {
    auto_revert       = true
    min_healthy_time  = "5s"
    progress_deadline = "0s"
  }
  group "canary" {
    restart {
      attempts = 1
      delay    = "1s"
      mode     = "fail"
    }
    task "broken" {
      driver = "raw_exec"
      config {
        command = "/bin/false"
      }
    }
  }
})";
  const Timeline run = timeline_of(
      "cluster: {servers: 1, clients: 1}\ntasks: {canary/broken: {runs: 1s, exit_code: 7}}\nuntil: 70s\n"
      "timeline: [{at: 32s, run: jobs/canary.nomad, count: 1}, {at: 40s, run: " +
      job + "}]\n");
  std::filesystem::remove(job);
  EXPECT_TRUE(tells_in_order(
      run.story,
      {"job canary: 1 task restart (Exit Code: 7)", "1 task failed (Exit Code: 7)", "1 allocation became unhealthy (",
       "deployment of version 1 failed (Failed due to unhealthy allocations",
       "job canary is rolled back to version 0 (version 2)", "deployment of version 2 started"}));
  ASSERT_EQ(run.jobs.size(), 1U);
  for (const char* kind : {"restart", "task-failed", "unhealthy", "failed"})
    EXPECT_EQ(marks_of(run.jobs[0], kind), 1) << kind;
}

TEST(JobLanes, QuietJobsShareTheLastLane) {
  const Timeline run = timeline_of(R"(
cluster: {servers: 1, clients: 1, machine: {cpu_mhz: 100000, memory_mb: 100000}}
timeline:
  - {every: 100ms, from: 32s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
  - {at: 36s, run: jobs/rolling.nomad, count: 12}
until: 40s
)");
  ASSERT_EQ(run.jobs.size(), JobLanes::most_lanes);
  EXPECT_EQ(run.jobs[JobLanes::most_lanes - 2].name, "rolling") << "it came last, and is the largest";
  const JobLane& others = run.jobs.back();
  EXPECT_EQ(others.name, std::to_string(others.counts.back().running) + " other jobs");
}

TEST(EventDigest, SumsUpWhatKeepsComing) {
  std::vector<StoryLine> lines;
  Story story(nullptr, &lines);
  EventDigest digest(story);
  constexpr std::uint64_t restarts = 6000;
  TrueTime at;
  for (std::uint64_t i = 0; i < restarts; ++i) {
    at = at + 100ms;
    digest.add(at, "web", {.kind = ClusterEvent::Kind::task_restarted, .text = "Exit Code: " + std::to_string(i % 9)});
    digest.tell_due(at);
  }
  digest.add(at, "web", {.kind = ClusterEvent::Kind::stop, .text = "is stopped"});
  ASSERT_LE(lines.size(), 20U) << "for ten minutes";
  EXPECT_EQ(lines.front().text, "job web: 1 task restart (Exit Code: 0)");
  EXPECT_EQ(lines.front().at, TrueTime{} + 100ms) << "the first is told at once";
  EXPECT_EQ(lines.back().text, "job web is stopped");
  lines.pop_back();
  std::uint64_t told = 0;
  for (const StoryLine& line : lines) told += std::stoull(line.text.substr(std::string("job web: ").size()));
  EXPECT_EQ(told, restarts);
  EXPECT_TRUE(tells_in_order(lines, {"; other reasons) since "}));
}

TEST(TaskReasons, ARestartIsExplainedByTheFirstBadEventOfItsRun) {
  core::model::TaskState task;
  for (const auto& [type, message] : {std::pair{"Terminated", "Exit Code: 1"},
                                      {"Restarting", ""},
                                      {"Started", ""},
                                      {"Restart Signaled", "check failed"},
                                      {"Terminated", "Exit Code: 130"},
                                      {"Restarting", ""},
                                      {"Driver Failure", "no such\nimage"}}) {
    task.events.emplace_back().type = type;
    task.events.back().display_message = message;
  }
  EXPECT_EQ(restart_reason(task), "check failed");
  EXPECT_EQ(failure_reason(task), "no such image");
}

}  // namespace
}  // namespace simulator::report
