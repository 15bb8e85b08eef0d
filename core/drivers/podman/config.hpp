// The schemas of a task's `config` and of `plugin "nomad-driver-podman" { config { } }`, with the names and defaults of
// HashiCorp's plugin.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/json/value.hpp>

#include "core/base/time.hpp"
#include "core/drivers/engine/settings.hpp"

namespace core::drivers::podman {

using engine::Pairs;
using engine::Words;

struct TaskAuth {
  std::string username;
  std::string password;
  std::optional<bool> tls_verify;  // defaults to the setting in Podman's registries.conf
};
BOOST_DESCRIBE_STRUCT(TaskAuth, (), (username, password, tls_verify))

struct Logging {
  std::string driver;  // "nomad" or "journald"
  Pairs options;
};
BOOST_DESCRIBE_STRUCT(Logging, (), (driver, options))

struct TaskConfig {
  std::optional<std::string> image;
  std::string arch;
  std::string os;
  std::string variant;
  TaskAuth auth;
  bool auth_soft_fail = false;
  bool force_pull = false;
  Duration image_pull_timeout = 5min;
  std::string socket = "default";

  boost::json::value entrypoint;  // a list of strings, or a single string in older job files
  std::string command;
  Words args;
  std::string working_dir;
  bool init = false;
  std::string init_path;
  bool tty = false;
  Pairs labels;
  Logging logging;

  std::string hostname;
  std::string network_mode;
  Words ports;
  std::map<std::string, std::int32_t> port_map;
  Words extra_hosts;
  std::string ipv4_address;
  std::string ipv6_address;
  Words static_ips;
  std::string static_mac;

  Words volumes;
  Words tmpfs;
  Words devices;
  bool readonly_rootfs = false;

  bool cpu_hard_limit = false;
  std::int64_t cpu_cfs_period = 100'000;
  std::string memory_reservation;
  std::string memory_swap;
  std::int64_t memory_swappiness = 0;
  std::int32_t oom_score_adj = 0;
  std::int64_t pids_limit = 0;
  std::string shm_size;
  Pairs ulimit;

  bool privileged = false;
  Words cap_add;
  Words cap_drop;
  std::string apparmor_profile;
  Words selinux_opts;
  Words security_opt;
  Pairs sysctl;
  std::string ipc_mode;
  std::string userns;
};
BOOST_DESCRIBE_STRUCT(TaskConfig, (),
                      (image, arch, os, variant, auth, auth_soft_fail, force_pull, image_pull_timeout, socket,
                       entrypoint, command, args, working_dir, init, init_path, tty, labels, logging, hostname,
                       network_mode, ports, port_map, extra_hosts, ipv4_address, ipv6_address, static_ips, static_mac,
                       volumes, tmpfs, devices, readonly_rootfs, cpu_hard_limit, cpu_cfs_period, memory_reservation,
                       memory_swap, memory_swappiness, oom_score_adj, pids_limit, shm_size, ulimit, privileged, cap_add,
                       cap_drop, apparmor_profile, selinux_opts, security_opt, sysctl, ipc_mode, userns))

struct SocketConfig {
  std::string name = "default";
  std::string socket_path;
};
BOOST_DESCRIBE_STRUCT(SocketConfig, (), (name, socket_path))

struct VolumesConfig {
  bool enabled = true;
  std::string selinuxlabel;
};
BOOST_DESCRIBE_STRUCT(VolumesConfig, (), (enabled, selinuxlabel))

struct GcConfig {
  bool container = true;
};
BOOST_DESCRIBE_STRUCT(GcConfig, (), (container))

struct NetworkingConfig {
  std::string default_rootless_mode;  // defaults to pasta since Podman 5, and slirp4netns before
};
BOOST_DESCRIBE_STRUCT(NetworkingConfig, (), (default_rootless_mode))

struct PluginConfig {
  std::string socket_path;
  std::vector<SocketConfig> socket;
  Duration client_http_timeout = 5min;
  engine::AuthConfig auth;
  VolumesConfig volumes;
  GcConfig gc;
  bool recover_stopped = false;  // has no effect; `true` logs a warning
  Words extra_labels;
  Logging logging;
  bool disable_log_collection = false;
  NetworkingConfig networking;
  Words dns_servers;
  // HashiCorp's Podman plugin lacks the next two settings and allows privileged mode and all capabilities. The defaults
  // match that behavior.
  bool allow_privileged = true;
  std::optional<Words> allow_caps;  // defaults to all capabilities
};
BOOST_DESCRIBE_STRUCT(PluginConfig, (),
                      (socket_path, socket, client_http_timeout, auth, volumes, gc, recover_stopped, extra_labels,
                       logging, disable_log_collection, networking, dns_servers, allow_privileged, allow_caps))

}  // namespace core::drivers::podman
