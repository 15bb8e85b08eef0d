// Explains placement and task failures in one sentence, based on scheduler metrics and task events.
//
// A cause is chosen by the types and fields of events and by the keys of metrics. Messages are quoted, never parsed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/allocation.hpp"
#include "core/model/node.hpp"
#include "core/model/problem_kinds.hpp"

namespace core::api {

class ClusterFacts;

/// Formats a count with its noun, such as "1 node" or "3 nodes".
std::string counted(std::int64_t count, std::string_view noun);

/// What a cause's sentence says, as data. A field that does not apply is empty.
struct CauseFacts {
  /// Refines the problem's kind, such as "out-of-memory" or "constraint". docs/operating/problems.md lists them.
  std::string_view reason{};
  std::string advice{};
  /// Equal for the problems of all jobs that have this very cause. Empty if the cause lies in one job.
  std::string shared_key{};
  /// The cause without the names of one job, for a group of jobs. Set together with `shared_key`.
  std::string shared_text{};

  std::string waiting_task{};  // a main task that cannot start because of the problem's task
  std::optional<std::int64_t> exit_code{};
  std::optional<std::int64_t> failures{};  // recent ones of a task that runs again
  std::string driver{};
  std::string image{};
  std::string variable{};
  std::string variable_namespace{};
  std::string service{};
  std::string check{};

  std::string node_pool{};
  std::string constraint{};
  std::string volume{};
  std::string dimension{};  // "memory", "cpu", "disk", "cores" or "allocations"
  // In MiB or MHz: what the group needs, what the largest node has, and the most that one node has free.
  std::optional<std::int64_t> needed{};
  std::optional<std::int64_t> largest{};
  std::optional<std::int64_t> most_free{};

  std::string deployment_id{};
  std::optional<std::int64_t> failed_version{};
  std::vector<std::string> alloc_ids{};  // the failed allocations of a reverted version
  std::string log_task{};                // for a problem of a whole group, the task whose log may have the cause
  std::string notes{};                   // the sentences that follow the cause itself
};

// placement_causes.cpp

/// Explains why the scheduler found no node for this group.
std::string placement_cause(const model::Job& job, const model::TaskGroup& group, const model::AllocMetric& metric);
/// Returns the main reason among those of placement_cause().
CauseFacts placement_facts(const model::Job& job, const model::TaskGroup& group, const model::AllocMetric& metric,
                           ClusterFacts& cluster);
/// Replaces the metrics of an evaluation that has been garbage collected, by testing the constraints, drivers,
/// networks, host volumes and free resources of today's nodes. Returns nullopt if these do not exclude every node.
std::optional<model::AllocMetric> present_obstacles(const model::Job& job, const model::TaskGroup& group,
                                                    ClusterFacts& cluster);
/// Returns a draining, ineligible or impaired node that meets the group's constraints and is large enough, or null.
const model::Node* suitable_withdrawn_node(const model::Job& job, const model::TaskGroup& group, ClusterFacts& cluster);

// task_causes.cpp

struct TaskCause {
  std::string_view kind;   // such as "start-failure", "crash-loop", "task-failed" or "template-blocked"
  std::string_view title;  // display name of `kind`
  std::string task;
  std::string text;
  std::int64_t time = 0;  // Unix nanoseconds
  CauseFacts facts{};
  std::optional<model::ProblemKind> row{};  // of `kind` and `title`; it gives the problem's severity
};

TaskCause cause_of(model::ProblemKind kind, std::string task, std::string text, std::int64_t time,
                   CauseFacts facts = {});
/// Adds a sentence to the cause and its notes.
void add_note(TaskCause& cause, std::string_view sentence);
/// For a task that waits for `facts.variable`: returns the sentence, and sets `facts.shared_text`.
std::string word_variable_wait(const model::Task* spec, std::string_view task, std::string_view finding,
                               CauseFacts& facts);
/// The words with which a cause names the variable that a task waits for.
std::string variable_need(std::string_view path);
/// Returns the current problem of a task in this allocation, or nullopt if all tasks are running or starting normally.
/// Tasks are considered in the order in which they start, so a prestart task is named before those that wait for it.
std::optional<TaskCause> task_cause(const model::Allocation& alloc, WallTime now);
/// Returns the last failure of a task, even if the task has been restarted or stopped since.
std::optional<TaskCause> past_task_cause(const model::Allocation& alloc);
/// Returns the times at which tasks ended without being asked to, as far as their events reach back.
std::vector<WallTime> failure_times(const model::Allocation& alloc);
/// Names the prestart task that is still running while the main tasks wait for it.
std::optional<TaskCause> prestart_wait(const model::Allocation& alloc);

/// A task that has run for this long since its last failure is considered to have recovered.
inline constexpr Duration recovery_time = 30s;

}  // namespace core::api
