// A task and its nested blocks.
//
// User-supplied keywords (types, modes, hooks) are stored as strings, so that validation can report invalid values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/model/resources.hpp"
#include "core/model/service.hpp"

namespace core::model {

struct RestartPolicy {
  std::int32_t attempts = 0;
  Duration interval{};
  Duration delay{};
  std::string mode;  // fail, delay
  bool render_templates = false;
};
BOOST_DESCRIBE_STRUCT(RestartPolicy, (), (attempts, interval, delay, mode, render_templates))

struct LogConfig {
  std::int32_t max_files = 10;
  std::int32_t max_file_size_mb = 10;
  bool disabled = false;
};
BOOST_DESCRIBE_STRUCT(LogConfig, (), (max_files, max_file_size_mb, disabled))

struct DispatchPayload {
  std::string file;
};
BOOST_DESCRIBE_STRUCT(DispatchPayload, (), (file))

struct Artifact {
  std::string getter_source;
  std::map<std::string, std::string> getter_options;
  std::map<std::string, std::string> getter_headers;
  std::string getter_mode;
  std::string relative_dest;
  bool getter_insecure = false;  // TLS certificates are not verified
  bool chown = false;            // make the task's user the owner of the downloaded files
};
BOOST_DESCRIBE_STRUCT(Artifact, (),
                      (getter_source, getter_options, getter_headers, getter_mode, relative_dest, getter_insecure,
                       chown))

struct ChangeScript {
  std::string command;
  std::vector<std::string> args;
  Duration timeout{};
  bool fail_on_error = false;
  bool run_on_first_render = false;
};
BOOST_DESCRIBE_STRUCT(ChangeScript, (), (command, args, timeout, fail_on_error, run_on_first_render))

struct WaitConfig {
  std::optional<Duration> min;
  std::optional<Duration> max;
};
BOOST_DESCRIBE_STRUCT(WaitConfig, (), (min, max))

struct Template {
  std::string source_path;
  std::string dest_path;
  std::string embedded_tmpl;
  std::string change_mode;
  std::optional<ChangeScript> change_script;
  std::string change_signal;
  Duration splay{};
  std::string perms;
  std::optional<std::int32_t> uid;
  std::optional<std::int32_t> gid;
  std::string left_delim;
  std::string right_delim;
  bool envvars = false;
  Duration vault_grace{};
  std::optional<WaitConfig> wait;
  bool err_missing_key = false;
  bool once = false;              // render only once, when the task starts
  std::int32_t max_parallel = 0;  // allocations of the group that a change restarts at once; 0: all; level 4
};
BOOST_DESCRIBE_STRUCT(Template, (),
                      (source_path, dest_path, embedded_tmpl, change_mode, change_script, change_signal, splay, perms,
                       uid, gid, left_delim, right_delim, envvars, vault_grace, wait, err_missing_key, once,
                       max_parallel))

struct Vault {
  std::vector<std::string> policies;
  std::string namespace_;
  bool env = true;
  bool disable_file = false;
  std::string change_mode;
  std::string change_signal;
  std::string role;
  std::string cluster = "default";
  bool allow_token_expiration = false;
};
BOOST_DESCRIBE_STRUCT(Vault, (),
                      (policies, namespace_, env, disable_file, change_mode, change_signal, role, cluster,
                       allow_token_expiration))

/// Selects the Consul cluster that a group or task uses.
struct Consul {
  std::string namespace_;
  std::string cluster = "default";
  std::string partition;
};
BOOST_DESCRIBE_STRUCT(Consul, (), (namespace_, cluster, partition))

struct VolumeMount {
  std::string volume;
  std::string destination;
  bool read_only = false;
  std::string propagation_mode;
  std::string selinux_label;
};
BOOST_DESCRIBE_STRUCT(VolumeMount, (), (volume, destination, read_only, propagation_mode, selinux_label))

struct ScalingPolicy {
  std::string id;
  std::string namespace_;
  std::string type;
  std::map<std::string, std::string> target;
  std::optional<std::int64_t> min;
  std::int64_t max = 0;
  boost::json::value policy;
  bool enabled = true;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(ScalingPolicy, (),
                      (id, namespace_, type, target, min, max, policy, enabled, create_index, modify_index))

/// Makes the task a CSI plugin.
struct CsiPluginConfig {
  std::string id;
  std::string type;  // node, controller, monolith
  std::string mount_dir;
  std::string stage_publish_base_dir;
  Duration health_timeout{};
};
BOOST_DESCRIBE_STRUCT(CsiPluginConfig, (), (id, type, mount_dir, stage_publish_base_dir, health_timeout))

/// A named command that operators can run inside the task.
struct Action {
  std::string name;
  std::string command;
  std::vector<std::string> args;
};
BOOST_DESCRIBE_STRUCT(Action, (), (name, command, args))

/// A secret from a provider, referenced as `${secret.NAME.KEY}`.
struct Secret {
  std::string name;
  std::string provider;
  std::string path;
  boost::json::value config;  // a provider-specific object
  std::map<std::string, std::string> env;
};
BOOST_DESCRIBE_STRUCT(Secret, (), (name, provider, path, config, env))

struct TaskScheduleCron {
  std::string start;
  std::string end;
  std::string timezone;
};
BOOST_DESCRIBE_STRUCT(TaskScheduleCron, (), (start, end, timezone))

/// The times at which the task runs. It is paused otherwise.
struct TaskSchedule {
  std::optional<TaskScheduleCron> cron;
};
BOOST_DESCRIBE_STRUCT(TaskSchedule, (), (cron))

struct Task {
  std::string name;
  std::string driver;
  std::string user;
  boost::json::value config;  // a driver-specific object
  std::map<std::string, std::string> env;
  std::vector<Service> services;
  std::optional<Vault> vault;
  std::vector<Template> templates;
  std::vector<Constraint> constraints;
  std::vector<Affinity> affinities;
  std::optional<Resources> resources;
  std::optional<RestartPolicy> restart_policy;
  std::optional<DispatchPayload> dispatch_payload;
  std::optional<TaskLifecycle> lifecycle;
  std::map<std::string, std::string> meta;
  std::optional<Duration> kill_timeout;
  std::optional<LogConfig> log_config;
  std::vector<Artifact> artifacts;
  bool leader = false;
  Duration shutdown_delay{};
  std::vector<VolumeMount> volume_mounts;
  std::vector<ScalingPolicy> scaling_policies;
  std::string kill_signal;
  std::string kind;
  std::optional<WorkloadIdentity> identity;  // the default identity, which is unnamed or named "default"
  std::vector<WorkloadIdentity> identities;  // additional named identities
  std::optional<Consul> consul;
  std::vector<Secret> secrets;
  std::optional<CsiPluginConfig> csi_plugin_config;
  std::vector<Action> actions;
  std::optional<TaskSchedule> schedule;
};
BOOST_DESCRIBE_STRUCT(Task, (),
                      (name, driver, user, config, env, services, vault, templates, constraints, affinities, resources,
                       restart_policy, dispatch_payload, lifecycle, meta, kill_timeout, log_config, artifacts, leader,
                       shutdown_delay, volume_mounts, scaling_policies, kill_signal, kind, identity, identities, consul,
                       secrets, csi_plugin_config, actions, schedule))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::Template> {
  static constexpr std::array rules{JsonRule{.field = "max_parallel", .omit_empty = true}};
};
template <>
struct JsonRules<model::Task> {
  static constexpr std::array rules{JsonRule{"scaling_policies", "ScalingPolicies"},
                                    JsonRule{.field = "csi_plugin_config", .omit_empty = true}};
};
template <>
struct JsonRules<model::VolumeMount> {
  static constexpr std::array rules{JsonRule{"selinux_label", "SELinuxLabel"}};
};

// The type tables are instantiated once, in tables.cpp, because a large one takes seconds to compile.
extern template const Type& type_of<model::Task>();
extern template const Type& type_of<model::RestartPolicy>();
}  // namespace core::describe
