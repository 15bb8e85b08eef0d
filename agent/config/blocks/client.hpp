// Defines the `client` block of the agent configuration.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "agent/config/blocks/server_join.hpp"
#include "core/base/time.hpp"
#include "core/describe/type.hpp"

namespace agent::config {

using core::Duration;
using namespace std::chrono_literals;

/// Resources reserved for the host, in MHz and MB. Ports are written as "22,80,8000-8100".
struct Reserved {
  std::int32_t cpu = 0;
  std::string cores;
  std::int32_t memory = 0;
  std::int32_t disk = 0;
  std::string reserved_ports;
};
BOOST_DESCRIBE_STRUCT(Reserved, (), (cpu, cores, memory, disk, reserved_ports))

struct HostVolume {
  std::string path;
  bool read_only = false;
};
BOOST_DESCRIBE_STRUCT(HostVolume, (), (path, read_only))

struct HostNetwork {
  std::string cidr;
  std::string interface;
  std::string reserved_ports;
};
BOOST_DESCRIBE_STRUCT(HostNetwork, (), (cidr, interface, reserved_ports))

/// Artifact download settings. Sizes are parsed by parse_byte_size().
struct ArtifactConfig {
  Duration http_read_timeout = 30min;
  std::string http_max_size = "100GB";
  Duration gcs_timeout = 30min;
  Duration git_timeout = 30min;
  Duration hg_timeout = 30min;
  Duration s3_timeout = 30min;
  std::int32_t decompression_file_count_limit = 4096;
  std::string decompression_size_limit = "100GB";
  bool disable_artifact_inspection = false;
  bool disable_filesystem_isolation = false;
  std::vector<std::string> filesystem_isolation_extra_paths;
  std::string set_environment_variables;
};
BOOST_DESCRIBE_STRUCT(ArtifactConfig, (),
                      (http_read_timeout, http_max_size, gcs_timeout, git_timeout, hg_timeout, s3_timeout,
                       decompression_file_count_limit, decompression_size_limit, disable_artifact_inspection,
                       disable_filesystem_isolation, filesystem_isolation_extra_paths, set_environment_variables))

/// Settings for draining a client when it leaves the cluster.
struct DrainOnShutdown {
  std::optional<Duration> deadline;  // default 1m
  std::optional<bool> force;         // defaults to true only if no other field is set
  bool ignore_system_jobs = false;
};
BOOST_DESCRIBE_STRUCT(DrainOnShutdown, (), (deadline, force, ignore_system_jobs))

/// Minimum and maximum time to wait before rendering a template again. In `wait_bounds`, zero means no bound.
struct TemplateWait {
  Duration min{};
  Duration max{};
};
BOOST_DESCRIBE_STRUCT(TemplateWait, (), (min, max))

struct TemplateRetry {
  std::optional<std::int64_t> attempts;
  std::optional<Duration> backoff;
  std::optional<Duration> max_backoff;
};
BOOST_DESCRIBE_STRUCT(TemplateRetry, (), (attempts, backoff, max_backoff))

struct TemplateConfig {
  std::optional<std::vector<std::string>> function_denylist;  // an empty list allows all functions
  std::optional<std::vector<std::string>> function_blacklist;
  bool disable_file_sandbox = false;
  TemplateWait wait{5s, 4min};
  TemplateWait wait_bounds;
  TemplateRetry consul_retry;
  TemplateRetry nomad_retry;
  TemplateRetry vault_retry;
  Duration vault_default_lease_duration = 5min;
};
BOOST_DESCRIBE_STRUCT(TemplateConfig, (),
                      (function_denylist, function_blacklist, disable_file_sandbox, wait, wait_bounds, consul_retry,
                       nomad_retry, vault_retry, vault_default_lease_duration))

struct ClientDns {
  bool enabled = false;
  std::string address;
  std::int32_t port = 53;
  std::string domain = "nomad";
  Duration ttl{};
  std::vector<std::string> recursors;
  std::vector<std::string> allow_from;
};
BOOST_DESCRIBE_STRUCT(ClientDns, (), (enabled, address, port, domain, ttl, recursors, allow_from))

struct ClientPrivateServices {
  bool enabled = false;
  std::vector<std::string> allow_from;
};
BOOST_DESCRIBE_STRUCT(ClientPrivateServices, (), (enabled, allow_from))

struct ClientUsers {
  std::int32_t dynamic_user_min = 80'000;
  std::int32_t dynamic_user_max = 89'999;
};
BOOST_DESCRIBE_STRUCT(ClientUsers, (), (dynamic_user_min, dynamic_user_max))

struct ClientConfig {
  bool enabled = false;
  std::string state_dir;  // default <data_dir>/client
  std::string alloc_dir;  // default <data_dir>/alloc
  std::vector<std::string> servers;
  ServerJoin server_join;
  std::string node_class;
  std::string node_pool = "default";
  std::map<std::string, std::string> meta;
  std::map<std::string, std::string> options;
  std::map<std::string, std::string> chroot_env;
  std::string network_interface;
  std::int32_t network_speed = 0;
  std::int32_t cpu_total_compute = 0;  // MHz; 0 uses the detected value
  std::int32_t memory_total_mb = 0;
  std::int32_t disk_total_mb = 0;
  std::int32_t disk_free_mb = 0;
  std::string reservable_cores;
  Reserved reserved;
  Duration max_kill_timeout = 30s;
  std::int32_t client_min_port = 14000;
  std::int32_t client_max_port = 14512;
  std::int32_t min_dynamic_port = 20000;
  std::int32_t max_dynamic_port = 32000;
  Duration gc_interval = 1min;
  std::int32_t gc_parallel_destroys = 2;
  double gc_disk_usage_threshold = 80;
  double gc_inode_usage_threshold = 70;
  std::int32_t gc_max_allocs = 50;
  bool no_host_uuid = true;
  bool disable_remote_exec = false;
  bool nomad_service_discovery = true;
  bool bind_wildcard_default_host_network = true;
  std::string cni_path = "/opt/cni/bin";
  std::string cni_config_dir = "/opt/cni/config";
  std::string bridge_network_name = "nomad";
  std::string bridge_network_subnet = "172.26.64.0/20";
  std::string bridge_network_subnet_ipv6;
  bool bridge_network_hairpin_mode = false;
  std::string cgroup_parent;
  std::map<std::string, HostVolume> host_volume;
  std::map<std::string, HostNetwork> host_network;
  TemplateConfig template_;
  ArtifactConfig artifact;
  DrainOnShutdown drain_on_shutdown;
  std::string intro_token;
  std::string preferred_address_family;
  bool default_ineligible = false;
  std::string alloc_mounts_dir;
  std::string host_volumes_dir;
  std::string host_volume_plugin_dir;
  bool gc_volumes_on_node_gc = false;
  std::string common_plugin_dir;
  std::int32_t node_max_allocs = 0;
  ClientDns dns{};
  std::string cloud{};
  std::string cloud_metadata_url{};
  ClientUsers users{};
  std::optional<Duration> stop_grace{};
  ClientPrivateServices private_services{};
};
BOOST_DESCRIBE_STRUCT(ClientConfig, (),
                      (enabled, state_dir, alloc_dir, servers, server_join, node_class, node_pool, meta, options,
                       chroot_env, network_interface, network_speed, cpu_total_compute, memory_total_mb, disk_total_mb,
                       disk_free_mb, reservable_cores, reserved, max_kill_timeout, client_min_port, client_max_port,
                       min_dynamic_port, max_dynamic_port, gc_interval, gc_parallel_destroys, gc_disk_usage_threshold,
                       gc_inode_usage_threshold, gc_max_allocs, no_host_uuid, disable_remote_exec,
                       nomad_service_discovery, bind_wildcard_default_host_network, cni_path, cni_config_dir,
                       bridge_network_name, bridge_network_subnet, bridge_network_subnet_ipv6,
                       bridge_network_hairpin_mode, cgroup_parent, host_volume, host_network, template_, artifact,
                       drain_on_shutdown, intro_token, preferred_address_family, default_ineligible, alloc_mounts_dir,
                       host_volumes_dir, host_volume_plugin_dir, gc_volumes_on_node_gc, common_plugin_dir))

/// Boost.Describe supports at most 52 members, so this type describes the remaining members of ClientConfig.
struct MoreOfClientConfig : ClientConfig {};
BOOST_DESCRIBE_STRUCT(MoreOfClientConfig, (),
                      (node_max_allocs, dns, cloud, cloud_metadata_url, users, stop_grace, private_services))

}  // namespace agent::config

/// ClientConfig's field table merges both member lists (see config.cpp).
template <>
core::describe::Type& core::describe::detail::make_type(::agent::config::ClientConfig*);
