// An allocation: one task group of a job, placed on one node (http-api.md §11).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/model/compact_containers.hpp"
#include "core/model/job.hpp"
#include "core/model/scores.hpp"

namespace core::model {

enum class DesiredStatus { run, stop, evict };
BOOST_DESCRIBE_ENUM(DesiredStatus, run, stop, evict)

enum class ClientStatus { pending, running, complete, failed, lost, unknown };
BOOST_DESCRIBE_ENUM(ClientStatus, pending, running, complete, failed, lost, unknown)

enum class TaskRunState { pending, running, dead };
BOOST_DESCRIBE_ENUM(TaskRunState, pending, running, dead)

/// How one task ended, or why it waits; `type` is one of Nomad's words ("Started", "Terminated", ...).
struct TaskEvent {
  std::string type;
  std::int64_t time = 0;  // Unix nanoseconds
  std::string message;
  std::string display_message;
  std::map<std::string, std::string> details;
  bool fails_task = false;
  std::string restart_reason;
  std::string setup_error;
  std::string driver_error;
  std::int32_t exit_code = 0;
  std::int32_t signal = 0;
  Duration kill_timeout{};
  std::string kill_error;
  std::string kill_reason;
  std::int64_t start_delay = 0;  // nanoseconds
  std::string download_error;
  std::string validation_error;
  std::int64_t disk_limit = 0;
  std::string failed_sibling;
  std::string vault_error;
  std::string task_signal_reason;
  std::string task_signal;
  std::string driver_message;
  std::string generic_source;
};
BOOST_DESCRIBE_STRUCT(TaskEvent, (),
                      (type, time, message, display_message, details, fails_task, restart_reason, setup_error,
                       driver_error, exit_code, signal, kill_timeout, kill_error, kill_reason, start_delay,
                       download_error, validation_error, disk_limit, failed_sibling, vault_error, task_signal_reason,
                       task_signal, driver_message, generic_source))

struct TaskState {
  TaskRunState state = TaskRunState::pending;
  bool failed = false;
  std::uint64_t restarts = 0;
  WallTime last_restart;
  WallTime started_at;
  WallTime finished_at;
  CompactList<TaskEvent> events;
  /// Nonzero while the task waits for a RestartTurn: the lowest `max_parallel` of its changed templates. Level 4.
  std::int32_t restart_max_parallel = 0;
  bool prefetched = false;  // it fetched its image and artifacts for a Handover without overlap; level 4
  bool timed_out = false;   // its allocation was ended by `max_run_duration`; level 5, so ask has_timed_out()
};
BOOST_DESCRIBE_STRUCT(TaskState, (),
                      (state, failed, restarts, last_restart, started_at, finished_at, events, restart_max_parallel,
                       prefetched, timed_out))

/// The leader's answer to tasks that wait for a rolling restart.
struct RestartTurn {
  /// The tasks that may restart, each with its TaskState::restarts. A turn is thus valid for one run of a task.
  std::map<std::string, std::uint64_t> tasks{};
  std::string halted{};  // why no turn is given
  friend bool operator==(const RestartTurn&, const RestartTurn&) = default;
};
BOOST_DESCRIBE_STRUCT(RestartTurn, (), (tasks, halted))

struct DesiredTransition {
  std::optional<bool> migrate;
  std::optional<bool> reschedule;
  std::optional<bool> force_reschedule;
  std::optional<bool> no_shutdown_delay;
  /// The only node that may get the replacement. A rebalance sets it, and it is always written with `migrate`. Level 4.
  std::string migrate_to{};
  std::shared_ptr<const RestartTurn> restart_turn{};  // in a command, an empty turn removes the stored one; level 4
  bool cut_off = false;  // a drain's deadline ends this attempt of a batch job, which makes it a failure; level 6

  /// From the leader's permission to restart until the allocation has served again for `min_healthy_time`.
  bool has_restart_turn() const { return restart_turn != nullptr && !restart_turn->tasks.empty(); }
};
BOOST_DESCRIBE_STRUCT(DesiredTransition, (),
                      (migrate, reschedule, force_reschedule, no_shutdown_delay, migrate_to, restart_turn, cut_off))

struct RescheduleEvent {
  std::int64_t reschedule_time = 0;  // Unix nanoseconds
  std::string prev_alloc_id;
  std::string prev_node_id;
  Duration delay{};
};
BOOST_DESCRIBE_STRUCT(RescheduleEvent, (), (reschedule_time, prev_alloc_id, prev_node_id, delay))

struct RescheduleTracker {
  std::vector<RescheduleEvent> events;
};
BOOST_DESCRIBE_STRUCT(RescheduleTracker, (), (events))

struct AllocDeploymentStatus {
  std::optional<bool> healthy;
  WallTime timestamp;
  bool canary = false;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(AllocDeploymentStatus, (), (healthy, timestamp, canary, modify_index))

struct NodeScore {
  std::string node_id;
  Scores scores;
  double norm_score = 0;
};
BOOST_DESCRIBE_STRUCT(NodeScore, (), (node_id, scores, norm_score))

/// How the scheduler came to its choice.
struct AllocMetric {
  std::int32_t nodes_evaluated = 0;
  std::int32_t nodes_filtered = 0;
  std::int32_t nodes_in_pool = 0;
  std::map<std::string, std::int32_t> nodes_available;  // by datacenter
  std::map<std::string, std::int32_t> class_filtered;
  std::map<std::string, std::int32_t> constraint_filtered;
  std::int32_t nodes_exhausted = 0;
  std::map<std::string, std::int32_t> class_exhausted;
  std::map<std::string, std::int32_t> dimension_exhausted;
  std::vector<std::string> quota_exhausted;
  std::map<std::string, Resources> resources_exhausted;
  std::map<std::string, double> scores;
  std::vector<NodeScore> score_meta_data;
  Duration allocation_time{};
  std::int32_t coalesced_failures = 0;
  std::vector<std::string> volume_waits{};  // which instance waits for which sticky volume; level 4
};
BOOST_DESCRIBE_STRUCT(AllocMetric, (),
                      (nodes_evaluated, nodes_filtered, nodes_in_pool, nodes_available, class_filtered,
                       constraint_filtered, nodes_exhausted, class_exhausted, dimension_exhausted, quota_exhausted,
                       resources_exhausted, scores, score_meta_data, allocation_time, coalesced_failures, volume_waits))

/// Where an allocation with a network of its own is reached from its host.
struct AllocNetworkStatus {
  std::string interface_name;
  std::string address;
  std::string address_ipv6;
  std::optional<DnsConfig> dns;
};
BOOST_DESCRIBE_STRUCT(AllocNetworkStatus, (), (interface_name, address, address_ipv6, dns))

/// A change of one field over time, such as when an allocation was lost.
struct AllocStateChange {
  std::string field;
  std::string value;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(AllocStateChange, (), (field, value, time))

/// A Nomad or Consul check that does not pass.
struct UnhealthyCheck {
  std::string service;
  std::string check;
  bool pending = false;  // it has not passed since its task started
  // The rest is level 5.
  bool ignored = false;      // it has `on_update = "ignore"`, so it counts only for its own service
  bool flapping = false;     // its results alternate, so it may well pass at the moment
  std::string service_id{};  // set only if several services of the group have this name
  friend bool operator==(const UnhealthyCheck&, const UnhealthyCheck&) = default;
};
BOOST_DESCRIBE_STRUCT(UnhealthyCheck, (), (service, check, pending, ignored, flapping, service_id))

/// Marks a replacement that was placed while the old allocation keeps running (`start_before_stop`). Level 4.
struct Handover {
  std::string from;       // the ID of the old allocation
  bool migrates = false;  // the cause is a migration, not an update
  /// Why the two cannot run at the same time, or empty if they can. If they cannot, the replacement only fetches its
  /// images and artifacts before the old allocation is stopped.
  std::string obstacle{};

  bool overlaps() const { return obstacle.empty(); }
};
BOOST_DESCRIBE_STRUCT(Handover, (), (from, migrates, obstacle))

struct Allocation {
  std::string id;
  std::string namespace_;
  std::string eval_id;
  std::string name;  // job.group[index]
  std::string node_id;
  std::string node_name;
  std::string job_id;
  std::shared_ptr<const Job> job;  // as it was when placed
  std::string task_group;
  AllocatedResources allocated_resources;
  CompactPointer<AllocMetric> metrics;
  DesiredStatus desired_status = DesiredStatus::run;
  std::string desired_description;
  DesiredTransition desired_transition;
  ClientStatus client_status = ClientStatus::pending;
  std::string client_description;
  std::map<std::string, TaskState> task_states;
  std::vector<AllocStateChange> alloc_states;
  std::string previous_allocation;
  std::string next_allocation;
  std::string deployment_id;
  std::optional<AllocDeploymentStatus> deployment_status;
  std::optional<RescheduleTracker> reschedule_tracker;
  std::string followup_eval_id;
  std::vector<std::string> preempted_allocations;
  std::string preempted_by_allocation;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  std::uint64_t alloc_modify_index = 0;
  std::int64_t create_time = 0;  // Unix nanoseconds
  std::int64_t modify_time = 0;
  std::vector<ServiceInstance> services;  // that it offers, by its client's last word
  CompactOptional<AllocNetworkStatus> network_status;
  std::vector<UnhealthyCheck> unhealthy_checks{};  // as last reported by its client; level 4
  /// Why it starts without its instance's data, or with another's. Its client turns these into task events. Level 4.
  std::vector<std::string> data_warnings{};
  bool tasks_stopping = false;  // its client is about to stop or restart a main task; level 4
  CompactOptional<Handover> handover{};

  /// It is running and should run. This ignores its checks and its node: see is_serving() in serving.hpp.
  bool serves() const { return desired_status == DesiredStatus::run && client_status == ClientStatus::running; }
  /// Its `services` are in the catalog. A client marks all of a pending allocation's instances, or none.
  bool lists_services() const {
    return serves() || (desired_status == DesiredStatus::run && client_status == ClientStatus::pending &&
                        !services.empty() && services.front().while_pending);
  }
  /// The servers want it stopped.
  bool server_terminal() const { return desired_status != DesiredStatus::run; }
  /// The client says it has ended (or is gone with its node).
  bool client_terminal() const {
    return client_status == ClientStatus::complete || client_status == ClientStatus::failed ||
           client_status == ClientStatus::lost;
  }
  bool terminal() const { return server_terminal() || client_terminal(); }
  bool is_migrating() const { return desired_transition.migrate == true; }
  /// The verdict of its client or an operator, if there is one.
  std::optional<bool> health() const { return deployment_status ? deployment_status->healthy : std::nullopt; }
  /// The number in its name, or -1.
  std::int32_t index() const;
};
BOOST_DESCRIBE_STRUCT(Allocation, (),
                      (id, namespace_, eval_id, name, node_id, node_name, job_id, job, task_group, allocated_resources,
                       metrics, desired_status, desired_description, desired_transition, client_status,
                       client_description, task_states, alloc_states, previous_allocation, next_allocation,
                       deployment_id, deployment_status, reschedule_tracker, followup_eval_id, preempted_allocations,
                       preempted_by_allocation, create_index, modify_index, alloc_modify_index, create_time,
                       modify_time, services, network_status, unhealthy_checks, data_warnings, tasks_stopping,
                       handover))

/// Whether `next` is taking over from `old`: a plan has placed it for that, and no plan has stopped either since.
inline bool is_taking_over(const Allocation& next, const Allocation& old) {
  return next.handover && next.handover->from == old.id && old.next_allocation == next.id && !old.server_terminal() &&
         !next.server_terminal();
}

/// The attribute of nodes whose clients understand Handover.
inline constexpr const char* handover_attribute = "nomad.start_before_stop";

/// "web.api[3]"
std::string alloc_name(std::string_view job_id, std::string_view group, std::int32_t index);

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::DesiredTransition> {
  static constexpr std::array rules{JsonRule{.field = "migrate_to", .omit_empty = true},
                                    JsonRule{.field = "restart_turn", .omit_empty = true},
                                    JsonRule{.field = "cut_off", .omit_empty = true}};
};
template <>
struct JsonRules<model::UnhealthyCheck> {
  static constexpr std::array rules{JsonRule{.field = "ignored", .omit_empty = true},
                                    JsonRule{.field = "flapping", .omit_empty = true},
                                    JsonRule{.field = "service_id", .omit_empty = true}};
};
template <>
struct JsonRules<model::TaskState> {
  static constexpr std::array rules{JsonRule{.field = "restart_max_parallel", .omit_empty = true},
                                    JsonRule{.field = "prefetched", .omit_empty = true},
                                    JsonRule{.field = "timed_out", .omit_empty = true}};
};
template <>
struct JsonRules<model::AllocNetworkStatus> {
  static constexpr std::array rules{JsonRule{"address_ipv6", "AddressIPv6"}};
};
template <>
struct JsonRules<model::AllocMetric> {
  static constexpr std::array rules{JsonRule{.field = "volume_waits", .omit_empty = true}};
};
template <>
struct JsonRules<model::TaskEvent> {
  static constexpr std::array rules{JsonRule{.field = "details", .empty_not_null = true}};
};
template <>
struct JsonRules<model::Allocation> {
  static constexpr std::array rules{JsonRule{.field = "followup_eval_id", .name = "FollowupEvalID", .omit_empty = true},
                                    JsonRule{.field = "desired_description", .omit_empty = true},
                                    JsonRule{.field = "desired_transition", .omit_empty = true},
                                    JsonRule{.field = "alloc_states", .omit_empty = true},
                                    JsonRule{.field = "data_warnings", .omit_empty = true},
                                    JsonRule{.field = "previous_allocation", .omit_empty = true},
                                    JsonRule{.field = "next_allocation", .omit_empty = true},
                                    JsonRule{.field = "handover", .omit_empty = true},
                                    JsonRule{.field = "deployment_id", .omit_empty = true},
                                    JsonRule{.field = "deployment_status", .omit_empty = true},
                                    JsonRule{.field = "reschedule_tracker", .omit_empty = true},
                                    JsonRule{.field = "preempted_allocations", .omit_empty = true},
                                    JsonRule{.field = "preempted_by_allocation", .omit_empty = true},
                                    JsonRule{.field = "services", .omit_empty = true},
                                    JsonRule{.field = "unhealthy_checks", .omit_empty = true},
                                    JsonRule{.field = "tasks_stopping", .omit_empty = true}};
};
}  // namespace core::describe

// Their tables are made once, in tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<model::Allocation>();
extern template const Type& type_of<model::AllocMetric>();
extern template const Type& type_of<model::TaskState>();
extern template const Type& type_of<std::vector<model::TaskEvent>>();
extern template const Type& type_of<model::DesiredTransition>();
}  // namespace core::describe
