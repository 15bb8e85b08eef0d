// What outlasts garbage collection: the results of runs, and the history of changes. They begin at level 5.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/time.hpp"

namespace core::model {

enum class RunResult { succeeded, failed, timed_out, cancelled, skipped };
BOOST_DESCRIBE_ENUM(RunResult, succeeded, failed, timed_out, cancelled, skipped)

/// A finished run of a batch or sysbatch job, or consecutive periodic launches that were skipped.
struct JobRun {
  std::string job_id{};  // empty for skipped launches, but not for a child that was not needed
  RunResult result = RunResult::succeeded;
  std::string cause{};             // empty if it succeeded
  std::string alloc_id{};          // the allocation that decided the result, if any
  std::int64_t launch_time = 0;    // Unix nanoseconds; if skipped, of the first launch
  std::int64_t end_time = 0;       // if skipped, of the last launch
  std::uint64_t count = 1;         // above 1 only if skipped
  std::uint64_t launch_index = 0;  // identifies and orders the runs of one parent

  bool is_failure() const { return result == RunResult::failed || result == RunResult::timed_out; }
  friend bool operator==(const JobRun&, const JobRun&) = default;
};
BOOST_DESCRIBE_STRUCT(JobRun, (), (job_id, result, cause, alloc_id, launch_time, end_time, count, launch_index))

/// The runs that a periodic or parameterized job remembers.
struct RunHistory {
  std::string namespace_{};
  std::string job_id{};
  std::vector<JobRun> runs{};  // the last launch comes first
  std::optional<JobRun> last_success{};
  std::optional<JobRun> last_failure{};
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(RunHistory, (),
                      (namespace_, job_id, runs, last_success, last_failure, create_index, modify_index))

/// The API caller that asked for a change.
struct Author {
  std::string accessor_id{};  // empty without an ACL token
  std::string name{};         // of the token, workload or node at that time
};
BOOST_DESCRIBE_STRUCT(Author, (), (accessor_id, name))

enum class HistoryKind {
  submitted,
  scaled,
  stopped,
  purged,
  reverted,
  held,
  released,
  launched,
  alloc_stopped,
  deployed,
  deployment_failed,
  promoted,
  paused,
  resumed,
  rescheduled,
  preempted,
  drain_started,
  drain_completed,
  drain_cancelled,
  node_eligible,
  node_ineligible,
  node_down,
  node_disconnected,
  node_ready,
  node_purged,
  // Level 6: the end of a version's wait for its dependencies.
  dependencies_met,
  dependencies_failed,
  not_needed,
  discarded
};
BOOST_DESCRIBE_ENUM(HistoryKind, submitted, scaled, stopped, purged, reverted, held, released, launched, alloc_stopped,
                    deployed, deployment_failed, promoted, paused, resumed, rescheduled, preempted, drain_started,
                    drain_completed, drain_cancelled, node_eligible, node_ineligible, node_down, node_disconnected,
                    node_ready, node_purged, dependencies_met, dependencies_failed, not_needed, discarded)

/// One change of a job or a node. It holds names and numbers, but no other part of a job and no operator's message.
struct HistoryEntry {
  HistoryKind kind = HistoryKind::submitted;
  std::string namespace_{};   // empty for a node
  std::string subject_id{};   // of the job or node
  std::uint64_t version = 0;  // of the job
  std::string detail{};       // a node's name, a scaled group, a stopped allocation or why a deployment failed
  std::int64_t from = 0;      // the count before scaling
  std::int64_t to = 0;        // the count after scaling, the version reverted to, or a number of allocations
  std::shared_ptr<const Author> author{};  // null if the cluster acted by itself
  std::int64_t time = 0;                   // Unix nanoseconds
  std::uint64_t index = 0;
  std::uint64_t position = 0;  // among the entries with this index

  bool is_of_node() const { return namespace_.empty(); }
};
BOOST_DESCRIBE_STRUCT(HistoryEntry, (),
                      (kind, namespace_, subject_id, version, detail, from, to, author, time, index, position))

}  // namespace core::model
