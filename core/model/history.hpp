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
  std::string subject{};      // the `sub` claim of the login that made the token; level 6
};
BOOST_DESCRIBE_STRUCT(Author, (), (accessor_id, name, subject))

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
  discarded,
  // Level 6: the other topics.
  dispatched,
  variable_written,
  variable_deleted,
  logged_in,
  acl_bootstrapped,
  token_written,
  token_deleted,
  policy_written,
  policy_deleted,
  role_written,
  role_deleted,
  auth_method_written,
  auth_method_deleted,
  binding_rule_written,
  binding_rule_deleted
};
BOOST_DESCRIBE_ENUM(HistoryKind, submitted, scaled, stopped, purged, reverted, held, released, launched, alloc_stopped,
                    deployed, deployment_failed, promoted, paused, resumed, rescheduled, preempted, drain_started,
                    drain_completed, drain_cancelled, node_eligible, node_ineligible, node_down, node_disconnected,
                    node_ready, node_purged, dependencies_met, dependencies_failed, not_needed, discarded, dispatched,
                    variable_written, variable_deleted, logged_in, acl_bootstrapped, token_written, token_deleted,
                    policy_written, policy_deleted, role_written, role_deleted, auth_method_written,
                    auth_method_deleted, binding_rule_written, binding_rule_deleted)

/// Each topic has its own share of the history, so that frequent changes do not displace those of another topic.
enum class HistoryTopic { job, node, dispatch, variable, login, acl };
BOOST_DESCRIBE_ENUM(HistoryTopic, job, node, dispatch, variable, login, acl)
inline constexpr std::size_t history_topic_count = 6;

/// One change. It holds names and numbers, but no other part of an object, no secret and no operator's message.
struct HistoryEntry {
  HistoryKind kind = HistoryKind::submitted;
  std::string namespace_{};   // empty for a node, a login or an ACL object
  std::string subject_id{};   // of the job, node or ACL object, or a variable's path
  std::uint64_t version = 0;  // of the job
  std::string detail{};       // a name, a scaled group, a stopped allocation, a child, or why a deployment failed
  std::int64_t from = 0;      // the count before scaling, or the last modify index of a variable or ACL object
  std::int64_t to = 0;        // the count after scaling, the version reverted to, or a number of allocations
  std::shared_ptr<const Author> author{};  // null if the cluster acted by itself
  std::int64_t time = 0;                   // Unix nanoseconds
  std::uint64_t index = 0;
  std::uint64_t position = 0;  // among the entries with this index

  HistoryTopic topic() const {
    if (kind == HistoryKind::dispatched) return HistoryTopic::dispatch;
    if (kind == HistoryKind::variable_written || kind == HistoryKind::variable_deleted) return HistoryTopic::variable;
    if (kind == HistoryKind::logged_in) return HistoryTopic::login;
    if (kind >= HistoryKind::acl_bootstrapped && kind <= HistoryKind::binding_rule_deleted) return HistoryTopic::acl;
    return namespace_.empty() ? HistoryTopic::node : HistoryTopic::job;
  }
  bool is_of_node() const { return topic() == HistoryTopic::node; }
};
BOOST_DESCRIBE_STRUCT(HistoryEntry, (),
                      (kind, namespace_, subject_id, version, detail, from, to, author, time, index, position))

}  // namespace core::model
