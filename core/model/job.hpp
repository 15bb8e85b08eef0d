// A job and all that a job file says of it (jobspec.md, http-api.md §11).
//
// Words that a user writes (types, modes, hooks) stay text here, so that validation can name what it found.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/model/resources.hpp"
#include "core/model/service.hpp"
#include "core/model/task.hpp"

namespace core::model {

enum class JobType { unknown, service, batch, system, sysbatch };

/// Reads the `type` of a job or an evaluation, which is stored as text.
constexpr JobType job_type(std::string_view type) {
  if (type == "service") return JobType::service;
  if (type == "batch") return JobType::batch;
  if (type == "system") return JobType::system;
  return type == "sysbatch" ? JobType::sysbatch : JobType::unknown;
}

struct ReschedulePolicy {
  std::int32_t attempts = 0;
  Duration interval{};
  Duration delay{};
  std::string delay_function;  // constant, exponential, fibonacci
  Duration max_delay{};
  bool unlimited = false;
};
BOOST_DESCRIBE_STRUCT(ReschedulePolicy, (), (attempts, interval, delay, delay_function, max_delay, unlimited))

struct MigrateStrategy {
  std::int32_t max_parallel = 1;
  std::string health_check;
  Duration min_healthy_time{};
  Duration healthy_deadline{};
  bool start_before_stop = false;  // level 4
};
BOOST_DESCRIBE_STRUCT(MigrateStrategy, (),
                      (max_parallel, health_check, min_healthy_time, healthy_deadline, start_before_stop))

struct UpdateStrategy {
  Duration stagger{};
  std::int32_t max_parallel = 0;
  std::string health_check;
  Duration min_healthy_time{};
  Duration healthy_deadline{};
  Duration progress_deadline{};
  bool auto_revert = false;
  bool auto_promote = false;
  std::int32_t canary = 0;
  bool start_before_stop = false;  // level 4
};
BOOST_DESCRIBE_STRUCT(UpdateStrategy, (),
                      (stagger, max_parallel, health_check, min_healthy_time, healthy_deadline, progress_deadline,
                       auto_revert, auto_promote, canary, start_before_stop))

struct EphemeralDisk {
  bool sticky = false;
  std::int32_t size_mb = 300;
  bool migrate = false;
};
BOOST_DESCRIBE_STRUCT(EphemeralDisk, (), (sticky, size_mb, migrate))

/// What becomes of allocations whose client the servers hear no more.
struct DisconnectStrategy {
  Duration lost_after{};                         // so long they are unknown rather than lost
  std::optional<Duration> stop_on_client_after;  // the client stops them itself
  std::optional<bool> replace;                   // absent: yes
  std::string reconcile;                         // best_score, keep_original, keep_replacement, longest_running
};
BOOST_DESCRIBE_STRUCT(DisconnectStrategy, (), (lost_after, stop_on_client_after, replace, reconcile))

struct VolumeMountOptions {
  std::string fs_type;
  std::vector<std::string> mount_flags;
};
BOOST_DESCRIBE_STRUCT(VolumeMountOptions, (), (fs_type, mount_flags))

struct VolumeRequest {
  std::string name;
  std::string type;
  std::string source;
  bool read_only = false;
  std::string access_mode;
  std::string attachment_mode;
  std::optional<VolumeMountOptions> mount_options;
  bool per_alloc = false;
  bool sticky = false;
};
BOOST_DESCRIBE_STRUCT(VolumeRequest, (),
                      (name, type, source, read_only, access_mode, attachment_mode, mount_options, per_alloc, sticky))

struct TaskGroup {
  std::string name;
  std::optional<std::int32_t> count;
  std::optional<UpdateStrategy> update;
  std::optional<MigrateStrategy> migrate;
  std::vector<Constraint> constraints;
  std::optional<ScalingPolicy> scaling;
  std::optional<RestartPolicy> restart_policy;
  std::vector<Task> tasks;
  std::optional<EphemeralDisk> ephemeral_disk;
  std::map<std::string, std::string> meta;
  std::optional<ReschedulePolicy> reschedule_policy;
  std::vector<Affinity> affinities;
  std::vector<Spread> spreads;
  std::vector<NetworkResource> networks;
  std::optional<Consul> consul;
  std::vector<Service> services;
  std::map<std::string, VolumeRequest> volumes;
  std::optional<Duration> shutdown_delay;
  std::optional<Duration> stop_after_client_disconnect;
  std::optional<Duration> max_client_disconnect;
  std::optional<DisconnectStrategy> disconnect;
  std::optional<Duration> max_run_duration;
  bool prevent_reschedule_on_lost = false;

  const Task* find_task(std::string_view task_name) const;
  /// The `disconnect` block's setting, or else its older name, unless the block has `lost_after`, which excludes it.
  std::optional<Duration> stop_on_client_after() const;
};
BOOST_DESCRIBE_STRUCT(TaskGroup, (),
                      (name, count, update, migrate, constraints, scaling, restart_policy, tasks, ephemeral_disk, meta,
                       reschedule_policy, affinities, spreads, networks, consul, services, volumes, shutdown_delay,
                       stop_after_client_disconnect, max_client_disconnect, disconnect, max_run_duration,
                       prevent_reschedule_on_lost))

struct MultiregionStrategy {
  std::int32_t max_parallel = 0;
  std::string on_failure;
};
BOOST_DESCRIBE_STRUCT(MultiregionStrategy, (), (max_parallel, on_failure))

struct MultiregionRegion {
  std::string name;
  std::int32_t count = 0;
  std::vector<std::string> datacenters;
  std::string node_pool;
  std::map<std::string, std::string> meta;
};
BOOST_DESCRIBE_STRUCT(MultiregionRegion, (), (name, count, datacenters, node_pool, meta))

struct Multiregion {
  std::optional<MultiregionStrategy> strategy;
  std::vector<MultiregionRegion> regions;
};
BOOST_DESCRIBE_STRUCT(Multiregion, (), (strategy, regions))

struct PeriodicConfig {
  bool enabled = true;
  std::string spec;
  std::vector<std::string> specs;
  std::string spec_type;
  bool prohibit_overlap = false;
  std::string time_zone;
  std::int32_t max_concurrent = 0;  // children that may run at once; 0: any number; level 5
};
BOOST_DESCRIBE_STRUCT(PeriodicConfig, (),
                      (enabled, spec, specs, spec_type, prohibit_overlap, time_zone, max_concurrent))

struct ParameterizedJobConfig {
  std::string payload;
  std::vector<std::string> meta_required;
  std::vector<std::string> meta_optional;
  std::int32_t max_concurrent = 0;  // children that may run at once; 0: any number; level 5
};
BOOST_DESCRIBE_STRUCT(ParameterizedJobConfig, (), (payload, meta_required, meta_optional, max_concurrent))

/// A job of the same namespace, and the status that it must reach.
struct JobDependency {
  std::string name;
  std::string status = "jobComplete";  // or jobFailed, jobRunning
  std::vector<std::string> match{};    // keys of `meta` in which its run must agree with this job; level 6
};
BOOST_DESCRIBE_STRUCT(JobDependency, (), (name, status, match))

struct JobDependencies {
  Duration timeout = std::chrono::hours(1);  // 0: none
  std::vector<JobDependency> jobs;
};
BOOST_DESCRIBE_STRUCT(JobDependencies, (), (timeout, jobs))

/// The run that has met a dependency.
struct DependencyRun {
  std::string job_id;  // of the other job, or of its launch
  std::uint64_t version = 0;
  std::int64_t end_time = 0;  // Unix nanoseconds; 0 if it was running
};
BOOST_DESCRIBE_STRUCT(DependencyRun, (), (job_id, version, end_time))

/// What the servers note about a version that has dependencies, or follows an update that never started. Level 6.
struct JobAdmission {
  bool unmet = false;                   // its dependencies have not been met
  bool is_update = false;               // it was stored beside a running version, and has never been the current one
  std::vector<DependencyRun> met_by{};  // in the order of the dependencies; empty if they were met below level 6
  std::uint64_t skipped_versions = 0;   // how many numbers directly below its own belong to such updates
};
BOOST_DESCRIBE_STRUCT(JobAdmission, (), (unmet, is_update, met_by, skipped_versions))

struct JobUiLink {
  std::string label;
  std::string url;
};
BOOST_DESCRIBE_STRUCT(JobUiLink, (), (label, url))

/// What web pages show of the job.
struct JobUiConfig {
  std::string description;
  std::vector<JobUiLink> links;
};
BOOST_DESCRIBE_STRUCT(JobUiConfig, (), (description, links))

/// A name that an operator gave to a version of the job.
struct JobVersionTag {
  std::string name;
  std::string description;
  std::int64_t tagged_time = 0;  // Unix nanoseconds
  bool kept = false;             // newer versions do not push this one out; release 0.1 kept none
};
BOOST_DESCRIBE_STRUCT(JobVersionTag, (), (name, description, tagged_time, kept))

enum class JobStatus { pending, running, dead };
BOOST_DESCRIBE_ENUM(JobStatus, pending, running, dead)

struct Job {
  std::string region;
  std::string namespace_;
  std::string id;
  std::string parent_id;
  std::string name;
  std::string type;  // service, batch, system, sysbatch
  std::int32_t priority = 0;
  bool all_at_once = false;
  std::vector<std::string> datacenters;
  std::string node_pool;
  std::vector<Constraint> constraints;
  std::vector<Affinity> affinities;
  std::vector<Spread> spreads;
  std::vector<TaskGroup> task_groups;
  std::optional<UpdateStrategy> update;
  std::optional<Multiregion> multiregion;
  std::optional<PeriodicConfig> periodic;
  std::optional<ParameterizedJobConfig> parameterized_job;
  bool dispatched = false;
  std::string dispatch_idempotency_token;
  Bytes payload;
  std::map<std::string, std::string> meta;
  std::string consul_token;
  std::string consul_namespace;
  std::string vault_token;
  std::string vault_namespace;
  std::string nomad_token_id;
  bool stop = false;
  JobStatus status = JobStatus::pending;
  std::string status_description;
  bool stable = false;
  std::uint64_t version = 0;
  std::int64_t submit_time = 0;  // Unix nanoseconds
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  std::uint64_t job_modify_index = 0;
  std::optional<JobUiConfig> ui;
  std::optional<JobVersionTag> version_tag;
  std::optional<JobDependencies> dependencies{};  // level 5
  /// The version that the last redeployment created. Allocations with another value are replaced. Level 5.
  std::uint64_t redeploy_version = 0;
  std::shared_ptr<const JobAdmission> admission{};

  /// Whether this is an update that waits for its dependencies, or did so in vain.
  bool is_unapplied_update() const { return admission != nullptr && admission->is_update; }
  /// The number of the version that was current before this one, which must not be the first.
  std::uint64_t previous_version() const { return version - 1 - (admission ? admission->skipped_versions : 0); }
  const TaskGroup* find_group(std::string_view group) const;
  bool is_service() const { return job_type(type) == JobType::service; }
  bool is_batch() const { return job_type(type) == JobType::batch; }
  bool is_system() const { return job_type(type) == JobType::system; }
  bool is_sysbatch() const { return job_type(type) == JobType::sysbatch; }
  bool is_per_node() const { return is_system() || is_sysbatch(); }
  bool runs_to_completion() const { return is_batch() || is_sysbatch(); }
  bool is_periodic() const { return periodic.has_value(); }
  bool is_parameterized() const { return parameterized_job.has_value() && !dispatched; }
};
BOOST_DESCRIBE_STRUCT(Job, (),
                      (region, namespace_, id, parent_id, name, type, priority, all_at_once, datacenters, node_pool,
                       constraints, affinities, spreads, task_groups, update, multiregion, periodic, parameterized_job,
                       dispatched, dispatch_idempotency_token, payload, meta, consul_token, consul_namespace,
                       vault_token, vault_namespace, nomad_token_id, stop, status, status_description, stable, version,
                       submit_time, create_index, modify_index, job_modify_index, ui, version_tag, dependencies,
                       redeploy_version, admission))

struct TaskGroupSummary {
  std::int32_t queued = 0;
  std::int32_t complete = 0;
  std::int32_t failed = 0;
  std::int32_t running = 0;
  std::int32_t starting = 0;
  std::int32_t lost = 0;
  std::int32_t unknown = 0;
};
BOOST_DESCRIBE_STRUCT(TaskGroupSummary, (), (queued, complete, failed, running, starting, lost, unknown))

struct JobChildrenSummary {
  std::int64_t pending = 0;
  std::int64_t running = 0;
  std::int64_t dead = 0;
};
BOOST_DESCRIBE_STRUCT(JobChildrenSummary, (), (pending, running, dead))

struct JobSummary {
  std::string job_id;
  std::string namespace_;
  std::map<std::string, TaskGroupSummary> summary;
  std::optional<JobChildrenSummary> children;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  bool held = false;  // nothing of the job is placed or launched, whatever its version; level 3
};
BOOST_DESCRIBE_STRUCT(JobSummary, (), (job_id, namespace_, summary, children, create_index, modify_index, held))

/// A group of a job was given another count, or an autoscaler tells why it was not.
struct ScalingEvent {
  std::string task_group;
  WallTime time;
  std::optional<std::int64_t> count;
  std::int64_t previous_count = 0;
  std::string message;
  bool error = false;
  boost::json::value meta;
  std::string eval_id;
  std::uint64_t create_index = 0;
};
BOOST_DESCRIBE_STRUCT(ScalingEvent, (),
                      (task_group, time, count, previous_count, message, error, meta, eval_id, create_index))

/// The last ones of a job, the newest first.
struct JobScalingEvents {
  std::string namespace_;
  std::string job_id;
  std::vector<ScalingEvent> events;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(JobScalingEvents, (), (namespace_, job_id, events, modify_index))

/// When a periodic job was launched last: the time it was launched for.
struct PeriodicLaunch {
  std::string namespace_;
  std::string id;
  WallTime launch;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(PeriodicLaunch, (), (namespace_, id, launch, create_index, modify_index))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::MigrateStrategy> {
  static constexpr std::array rules{JsonRule{.field = "start_before_stop", .omit_empty = true}};
};
template <>
struct JsonRules<model::UpdateStrategy> {
  static constexpr std::array rules{JsonRule{.field = "start_before_stop", .omit_empty = true}};
};
template <>
struct JsonRules<model::Job> {
  static constexpr std::array rules{JsonRule{"ui", "UI"}, JsonRule{.field = "dependencies", .omit_empty = true},
                                    JsonRule{.field = "redeploy_version", .omit_empty = true},
                                    JsonRule{.field = "admission", .omit_empty = true}};
};
template <>
struct JsonRules<model::JobDependency> {
  static constexpr std::array rules{JsonRule{.field = "match", .omit_empty = true}};
};
template <>
struct JsonRules<model::JobSummary> {
  static constexpr std::array rules{JsonRule{.field = "held", .omit_empty = true}};
};
template <>
struct JsonRules<model::PeriodicConfig> {
  static constexpr std::array rules{JsonRule{.field = "max_concurrent", .omit_empty = true}};
};
template <>
struct JsonRules<model::ParameterizedJobConfig> {
  static constexpr std::array rules{JsonRule{.field = "max_concurrent", .omit_empty = true}};
};
template <>
struct JsonRules<model::JobUiLink> {
  static constexpr std::array rules{JsonRule{"url", "Url"}};
};
template <>
struct JsonRules<model::VolumeMountOptions> {
  static constexpr std::array rules{JsonRule{"fs_type", "FSType"}};
};
}  // namespace core::describe

// Their tables are made once, in tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<model::Job>();
extern template const Type& type_of<model::TaskGroup>();
extern template const Type& type_of<model::JobSummary>();
extern template const Type& type_of<model::UpdateStrategy>();
extern template const Type& type_of<model::ReschedulePolicy>();
}  // namespace core::describe
