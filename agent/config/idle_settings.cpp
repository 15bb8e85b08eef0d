#include "agent/config/idle_settings.hpp"

#include <algorithm>

#include "core/template/text.hpp"

namespace agent::config {
namespace {

constexpr IdleSettings idle_rows[] = {
    {"it is a Nomad Enterprise setting",
     "sentinel reporting server.license_path server.non_production server.non_voting_server=false "
     "server.redundancy_zone server.upgrade_version autopilot.enable_redundancy_zones=false "
     "autopilot.disable_upgrade_migration autopilot.enable_custom_upgrades=false"},
    {"it applies only to Windows", "eventlog client.client_min_port client.client_max_port"},
    {"Nomad 2.0 does not use it either",
     "server.protocol_version server.log_file client.log_file client.stats vault.task_token_ttl "
     "vault.allow_unauthenticated consul.allow_unauthenticated"},
    {"tasks log in with workload identities. Only a `keyring \"transit\"` block without a token uses it",
     "vault.token"},
    {"the agent never checks for updates", "disable_update_check=true disable_anonymous_signature=true"},
    {"log lines include the module name instead of the source location", "log_include_location=false"},
    {"the servers never read the key ID that it would change", "keyring.key_id_prefix"},
    {"this agent uses its own Raft log format", "server.raft_boltdb server.raft_logstore"},
    {"this agent uses its own RPC protocol", "rpc"},
    {"a server always stores its data in the `server` subdirectory of the top-level `data_dir`", "server.data_dir"},
    {"the servers have no such limit",
     "server.deploy_query_rate_limit server.plan_apply_pipeline server.start_timeout"},
    {"the event stream is always enabled and buffers up to 100 changes",
     "server.enable_event_broker=true server.event_buffer_size=100"},
    {"six versions of a job are kept, plus tagged versions", "server.job_tracked_versions=6"},
    {"fuzzy search is always on, and returns up to 100 matches in each context", "server.search"},
    {"a node's ID is always random", "client.no_host_uuid=true"},
    {"the client does not fingerprint with dmidecode", "client.cpu_disable_dmidecode=true"},
    {"the client reads cloud metadata only if `client.cloud` is set, and then retries until it succeeds",
     "client.fingerprint"},
    {"the number of directories removed in parallel is not configurable", "client.gc_parallel_destroys"},
    {"the agent follows no artifact's symlink out of the allocation directory",
     "client.artifact.disable_artifact_inspection=false"},
    {"the timing of template queries is not configurable",
     "client.template.max_stale client.template.block_query_wait"},
    {"extra claims are not supported for Consul identities",
     "consul.service_identity.extra_claims consul.task_identity.extra_claims"},
    {"a service's identity token is sent only to Consul",
     "consul.service_identity.env consul.service_identity.file consul.service_identity.filepath"},
    {"if a task has no Consul identity, its templates always use the agent's Consul token",
     "client.template.use_client_consul_token=true"},
    {"CSI claims are released immediately, and CSI plugins are not stored in the cluster state",
     "server.csi_volume_claim_gc_interval server.csi_volume_claim_gc_threshold server.csi_plugin_gc_threshold"},
    {"metrics are not sent to Circonus", "telemetry.circonus_*"},
    {"quotas are not supported", "telemetry.disable_quota_utilization_metrics"},
};

struct IdleKey {
  std::string_view pattern;
  IdleSetting setting;
};

std::vector<IdleKey> idle_keys() {
  std::vector<IdleKey> out;
  for (const IdleSettings& row : idle_rows) {
    for (std::string_view rest = row.keys; !rest.empty();) {
      const std::string_view entry = rest.substr(0, rest.find(' '));
      const std::string_view pattern = entry.substr(0, entry.find('='));
      out.push_back({pattern, {row.why, entry.substr(std::min(pattern.size() + 1, entry.size()))}});
      rest.remove_prefix(std::min(entry.size() + 1, rest.size()));
    }
  }
  return out;
}

}  // namespace

std::span<const IdleSettings> idle_settings() { return idle_rows; }

IdleSetting find_idle_setting(std::string_view key) {
  for (const IdleKey& idle : idle_keys())
    if (core::templates::matches_pattern(key, idle.pattern)) return idle.setting;
  return {};
}

std::vector<std::string_view> idle_keys_in(std::string_view block) {
  std::vector<std::string_view> out;
  for (const IdleKey& idle : idle_keys())
    if (idle.pattern.starts_with(block) && !idle.pattern.substr(block.size()).contains('.'))
      out.push_back(idle.pattern.substr(block.size()));
  return out;
}

}  // namespace agent::config
