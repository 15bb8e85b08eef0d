// Computes a job's health and problems from the server state.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// A child of a periodic or parameterized job that has ended.
struct FinishedRun {
  std::string job_id{};
  std::string_view result{};  // "complete", "failed", "stopped" or "skipped"; empty if no child has ended
  std::int64_t time = 0;      // of its launch, in Unix nanoseconds
};

struct JobHealth {
  /// "failing", "degraded", "deploying", "starting", "healthy", "scheduled", "held", "complete" or "stopped".
  std::string_view health;
  std::int64_t desired = 0;
  // Counts of the allocations that have not been stopped or replaced. Each allocation is in only one of the counts. One
  // that has failed and whose replacement cannot be placed is only in `failing`.
  std::int64_t running = 0;
  std::int64_t starting = 0;
  std::int64_t failing = 0;
  std::int64_t complete = 0;
  std::int64_t unplaced = 0;
  /// One problem per kind, group and root cause. Periodic and parameterized jobs report their children's problems.
  std::vector<Problem> problems;
  std::int64_t serving = 0;  // by model::is_serving(); overlaps with the other counts
  /// The word for people: `health`, or a more exact one: "failed", "reverted", "unstable", "ready" or "running".
  std::string_view label{};
  FinishedRun last_run{};
  std::int64_t failed_runs = 0;  // the finished children whose failure is among the problems
};

/// Computes the job's health, and charges the call's budget for each row read.
JobHealth job_health(const Call& call, const model::Job& job);
/// The same, for a request that judges many jobs.
JobHealth job_health(const Call& call, const model::Job& job, ClusterFacts& cluster);
/// Returns only JobHealth::health, which mostly follows from totals. For a request that judges all jobs.
std::string_view health_word(const Call& call, const model::Job& job, ClusterFacts& cluster);

/// Whether the job's summary alone shows that its health is "complete", without a problem.
bool has_completed_cleanly(const Call& call, const model::Job& job);

/// Returns 0 for a failing job, and higher numbers for less urgent states.
int urgency_rank(const JobHealth& health);

/// Whether lists show the job itself. Children are shown through their parent, unless it is gone, or it is stopped
/// while they still run.
bool is_listed_itself(const Call& call, const model::Job& job);

}  // namespace core::api
