// Defines the `server` block of the agent configuration.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "agent/config/blocks/server_join.hpp"
#include "core/base/time.hpp"
#include "core/describe/type.hpp"
#include "core/model/scheduler_config.hpp"

namespace agent::config {

using core::Duration;
using namespace std::chrono_literals;

/// Settings for marking a node ineligible when plans for that node are rejected too often.
struct PlanRejectionTracker {
  bool enabled = false;
  std::int32_t node_threshold = 100;
  Duration node_window = 5min;
};
BOOST_DESCRIBE_STRUCT(PlanRejectionTracker, (), (enabled, node_threshold, node_window))

/// The initial scheduler configuration of a new region.
struct SchedulerDefaults {
  std::string scheduler_algorithm = "binpack";
  bool memory_oversubscription_enabled = true;
  bool reject_job_registration = false;
  bool pause_eval_broker = false;
  core::model::PreemptionConfig preemption_config{.system_scheduler_enabled = true};
};
BOOST_DESCRIBE_STRUCT(SchedulerDefaults, (),
                      (scheduler_algorithm, memory_oversubscription_enabled, reject_job_registration, pause_eval_broker,
                       preemption_config))

/// Controls whether new clients must present an introduction token.
struct ClientIntroduction {
  std::string enforcement = "none";  // none, warn, strict
  Duration default_identity_ttl = 5min;
  Duration max_identity_ttl = 30min;
};
BOOST_DESCRIBE_STRUCT(ClientIntroduction, (), (enforcement, default_identity_ttl, max_identity_ttl))

struct BackupConfig {
  std::optional<bool> enabled;  // default: in a managed cluster
  Duration interval = 12h;
  std::int32_t retain = 14;
  std::vector<std::string> copy_command{};
  Duration copy_timeout = 30min;
};
BOOST_DESCRIBE_STRUCT(BackupConfig, (), (enabled, interval, retain, copy_command, copy_timeout))

struct ServerConfig {
  bool enabled = false;
  std::string authoritative_region;
  std::int32_t bootstrap_expect = 0;
  std::string data_dir;  // default <data_dir>/server
  std::string encrypt;   // base64 of 16, 24 or 32 bytes
  std::int32_t raft_protocol = 3;
  std::int32_t raft_multiplier = 1;
  // Default 8192. Zero is invalid for this field, raft_snapshot_interval and raft_trailing_logs.
  std::optional<std::int64_t> raft_snapshot_threshold;
  std::optional<Duration> raft_snapshot_interval;  // default 120s
  std::optional<std::int64_t> raft_trailing_logs;  // default 10240
  std::optional<std::int32_t> num_schedulers;      // defaults to one per core
  std::vector<std::string> enabled_schedulers;
  Duration node_gc_threshold = 24h;
  Duration job_gc_interval = 5min;
  Duration job_gc_threshold = 4h;
  Duration eval_gc_threshold = 1h;
  Duration batch_eval_gc_threshold = 24h;
  Duration deployment_gc_threshold = 1h;
  Duration csi_volume_claim_gc_interval = 5min;
  Duration csi_volume_claim_gc_threshold = 5min;
  Duration csi_plugin_gc_threshold = 1h;
  Duration acl_token_gc_threshold = 1h;
  Duration root_key_gc_interval = 10min;
  Duration root_key_gc_threshold = 1h;
  Duration root_key_rotation_threshold = 720h;
  std::string oidc_issuer;
  Duration heartbeat_grace = 10s;
  Duration min_heartbeat_ttl = 10s;
  Duration failover_heartbeat_ttl{};  // zero: not set
  double max_heartbeats_per_second = 50.0;
  // start_join, retry_join, retry_max and retry_interval are legacy forms of the settings in server_join.
  std::vector<std::string> start_join;
  std::vector<std::string> retry_join;
  std::int32_t retry_max = 0;
  Duration retry_interval{};
  bool rejoin_after_leave = false;
  ServerJoin server_join;
  bool enable_event_broker = true;
  std::int32_t event_buffer_size = 100;
  std::int32_t job_default_priority = 50;
  std::int32_t job_max_priority = 100;
  std::optional<std::int32_t> job_max_count;  // default 50,000; 0 means unlimited
  std::string job_max_source_size = "1M";
  std::int32_t job_tracked_versions = 6;
  double deploy_query_rate_limit = 100;
  bool non_voting_server = false;
  std::string redundancy_zone;
  std::string upgrade_version;
  std::string license_path;
  SchedulerDefaults default_scheduler_config;
  PlanRejectionTracker plan_rejection_tracker;
  ClientIntroduction client_introduction;
  BackupConfig backup{};
  Duration unlist_after = 7s;

  Duration longest_failover_ttl() const { return failover_heartbeat_ttl == Duration{} ? 5min : failover_heartbeat_ttl; }
};
BOOST_DESCRIBE_STRUCT(ServerConfig, (),
                      (enabled, authoritative_region, bootstrap_expect, data_dir, encrypt, raft_protocol,
                       raft_multiplier, raft_snapshot_threshold, raft_snapshot_interval, raft_trailing_logs,
                       num_schedulers, enabled_schedulers, node_gc_threshold, job_gc_interval, job_gc_threshold,
                       eval_gc_threshold, batch_eval_gc_threshold, deployment_gc_threshold,
                       csi_volume_claim_gc_interval, csi_volume_claim_gc_threshold, csi_plugin_gc_threshold,
                       acl_token_gc_threshold, root_key_gc_interval, root_key_gc_threshold, root_key_rotation_threshold,
                       oidc_issuer, heartbeat_grace, min_heartbeat_ttl, failover_heartbeat_ttl,
                       max_heartbeats_per_second, start_join, retry_join, retry_max, retry_interval, rejoin_after_leave,
                       server_join, enable_event_broker, event_buffer_size, job_default_priority, job_max_priority,
                       job_max_count, job_max_source_size, job_tracked_versions, deploy_query_rate_limit,
                       non_voting_server, redundancy_zone, upgrade_version, license_path, default_scheduler_config,
                       plan_rejection_tracker, client_introduction, backup))

/// Boost.Describe supports at most 52 members, so this type describes the remaining members of ServerConfig.
struct MoreOfServerConfig : ServerConfig {};
BOOST_DESCRIBE_STRUCT(MoreOfServerConfig, (), (unlist_after))

}  // namespace agent::config

/// ServerConfig's field table merges both member lists (see config.cpp).
template <>
core::describe::Type& core::describe::detail::make_type(::agent::config::ServerConfig*);
