// The schemas of a task's `config` and of `plugin "docker" { config { } }`, with Nomad's names and defaults.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/describe/type.hpp"
#include "core/drivers/engine/settings.hpp"

namespace core::drivers::docker {

using engine::Pairs;
using engine::Words;

struct Device {
  std::string host_path;
  std::string container_path;
  std::string cgroup_permissions;
};
BOOST_DESCRIBE_STRUCT(Device, (), (host_path, container_path, cgroup_permissions))

struct Healthchecks {
  bool disable = false;
};
BOOST_DESCRIBE_STRUCT(Healthchecks, (), (disable))

struct Logging {
  std::string type;
  std::string driver;  // legacy alias of `type`
  Pairs config;
};
BOOST_DESCRIBE_STRUCT(Logging, (), (type, driver, config))

struct BindOptions {
  std::string propagation;
};
BOOST_DESCRIBE_STRUCT(BindOptions, (), (propagation))

struct TmpfsOptions {
  std::int64_t size = 0;  // bytes
  std::int64_t mode = 0;
};
BOOST_DESCRIBE_STRUCT(TmpfsOptions, (), (size, mode))

struct VolumeDriver {
  std::string name;
  Pairs options;
};
BOOST_DESCRIBE_STRUCT(VolumeDriver, (), (name, options))

struct VolumeOptions {
  bool no_copy = false;
  Pairs labels;
  VolumeDriver driver_config;
};
BOOST_DESCRIBE_STRUCT(VolumeOptions, (), (no_copy, labels, driver_config))

struct Mount {
  std::string type = "volume";
  std::string target;
  std::string source;
  bool readonly = false;
  BindOptions bind_options;
  TmpfsOptions tmpfs_options;
  VolumeOptions volume_options;
};
BOOST_DESCRIBE_STRUCT(Mount, (), (type, target, source, readonly, bind_options, tmpfs_options, volume_options))

/// The task settings for the container's command, image, logging and networking.
struct ProgramConfig {
  std::optional<std::string> image;
  bool advertise_ipv6_address = false;
  Words args;
  engine::RegistryLogin auth;
  bool auth_soft_fail = false;
  std::string command;
  std::uint32_t container_exists_attempts = 0;  // 0 uses the plugin's setting
  Words dns_search_domains;
  Words dns_options;
  Words dns_servers;
  Words entrypoint;
  Words extra_hosts;
  bool force_pull = false;
  Healthchecks healthchecks;
  std::string hostname;
  bool init = false;
  bool interactive = false;
  std::string ipv4_address;
  std::string ipv6_address;
  Pairs labels;
  std::string load;
  Logging logging;
  std::string mac_address;
  Words network_aliases;
  std::string network_mode;
  Words ports;
  std::map<std::string, std::int32_t> port_map;
  std::optional<Duration> image_pull_timeout;
  bool tty = false;
  std::string work_dir;
};
BOOST_DESCRIBE_STRUCT(ProgramConfig, (),
                      (image, advertise_ipv6_address, args, auth, auth_soft_fail, command, container_exists_attempts,
                       dns_search_domains, dns_options, dns_servers, entrypoint, extra_hosts, force_pull, healthchecks,
                       hostname, init, interactive, ipv4_address, ipv6_address, labels, load, logging, mac_address,
                       network_aliases, network_mode, ports, port_map, image_pull_timeout, tty, work_dir))

/// The task settings that control the container's access to host resources.
struct HostAccessConfig {
  Words cap_add;
  Words cap_drop;
  std::string cgroupns;
  std::string cpuset_cpus;  // accepted but ignored, as in Nomad since 0.12
  bool cpu_hard_limit = false;
  std::int64_t cpu_cfs_period = 100'000;
  std::vector<Device> devices;
  Words group_add;
  std::string ipc_mode;
  std::string isolation;
  std::int64_t memory_hard_limit = 0;  // MB
  std::vector<Mount> mount;
  std::vector<Mount> mounts;
  std::int32_t oom_score_adj = 0;
  std::string runtime;
  std::int64_t pids_limit = 0;
  std::string pid_mode;
  bool privileged = false;
  bool readonly_rootfs = false;
  Words security_opt;
  std::int64_t shm_size = 0;
  Pairs storage_opt;
  Pairs sysctl;
  Pairs ulimit;
  std::string uts_mode;
  std::string userns_mode;
  Words volumes;
  std::string volume_driver;
};
BOOST_DESCRIBE_STRUCT(HostAccessConfig, (),
                      (cap_add, cap_drop, cgroupns, cpuset_cpus, cpu_hard_limit, cpu_cfs_period, devices, group_add,
                       ipc_mode, isolation, memory_hard_limit, mount, mounts, oom_score_adj, runtime, pids_limit,
                       pid_mode, privileged, readonly_rootfs, security_opt, shm_size, storage_opt, sysctl, ulimit,
                       uts_mode, userns_mode, volumes, volume_driver))

/// A task's complete `config`. It is split into two structs because Boost.Describe limits the number of members.
struct TaskConfig : ProgramConfig, HostAccessConfig {};
BOOST_DESCRIBE_STRUCT(TaskConfig, (), ())

struct TlsConfig {
  std::string cert;
  std::string key;
  std::string ca;
};
BOOST_DESCRIBE_STRUCT(TlsConfig, (), (cert, key, ca))

struct VolumesConfig {
  bool enabled = false;
  std::string selinuxlabel;
};
BOOST_DESCRIBE_STRUCT(VolumesConfig, (), (enabled, selinuxlabel))

struct AllowedModes {
  Words pid;
  Words ipc;
  Words userns;
  Words uts;
};
BOOST_DESCRIBE_STRUCT(AllowedModes, (), (pid, ipc, userns, uts))

struct PluginConfig {
  std::string endpoint;  // defaults to the agent's DOCKER_HOST, then to Docker's standard socket
  engine::AuthConfig auth;
  TlsConfig tls;
  Words extra_labels;
  std::optional<Logging> logging;  // defaults to json-file with two files of 2 MB
  engine::GcConfig gc;
  VolumesConfig volumes;
  bool allow_privileged = false;
  std::optional<Words> allow_caps;  // defaults to Docker's capabilities without net_raw
  std::string nvidia_runtime = "nvidia";
  std::optional<Words> allow_runtimes;  // defaults to runc and nvidia
  std::string infra_image;
  Duration infra_image_pull_timeout = 5min;
  Duration image_pull_timeout = 5min;
  std::uint32_t container_exists_attempts = 5;
  std::int32_t oom_score_adj = 0;  // accepted but ignored; as in Nomad, only the task's value applies
  Duration pull_activity_timeout = 2min;
  std::int64_t pids_limit = 0;
  bool disable_log_collection = false;
  bool windows_allow_insecure_container_admin = false;  // accepted but ignored; applies only to Windows
  AllowedModes allowed_modes;
};
BOOST_DESCRIBE_STRUCT(PluginConfig, (),
                      (endpoint, auth, tls, extra_labels, logging, gc, volumes, allow_privileged, allow_caps,
                       nvidia_runtime, allow_runtimes, infra_image, infra_image_pull_timeout, image_pull_timeout,
                       container_exists_attempts, oom_score_adj, pull_activity_timeout, pids_limit,
                       disable_log_collection, windows_allow_insecure_container_admin, allowed_modes))

}  // namespace core::drivers::docker

namespace core::describe {
template <>
const Type& type_of<drivers::docker::TaskConfig>();
}  // namespace core::describe
