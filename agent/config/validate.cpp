#include "agent/config/validate.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/config/audit.hpp"
#include "agent/config/byte_size.hpp"
#include "agent/config/cluster_network.hpp"
#include "agent/config/dns.hpp"
#include "agent/config/host_values.hpp"
#include "agent/config/keyring.hpp"
#include "agent/config/telemetry.hpp"
#include "agent/config/tls.hpp"
#include "agent/config/value_forms.hpp"
#include "agent/config/vault.hpp"
#include "core/artifact/url.hpp"
#include "core/base/discovery_query.hpp"
#include "core/base/subnet.hpp"
#include "core/cloud/metadata.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/model/unresponsive.hpp"

namespace agent::config {
namespace {

using Texts = std::vector<std::string>;

constexpr std::int32_t highest_port = std::numeric_limits<std::uint16_t>::max();

// The sources become a header.
void check_ui(const ContentSecurityPolicy& policy, Texts& out) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' '; };
  for (const Texts* sources : {&policy.connect_src, &policy.default_src, &policy.form_action, &policy.frame_ancestors,
                               &policy.img_src, &policy.script_src, &policy.style_src})
    for (const std::string& source : *sources)
      if (std::ranges::any_of(source, is_control))
        out.emplace_back("ui.content_security_policy: a source must not contain line breaks or control characters");
}

void check_names(const AgentConfig& config, Texts& out) {
  if (config.datacenter.contains('\0') || config.datacenter.contains('*'))
    out.emplace_back("Datacenter contains invalid characters (null or '*')");
  if (config.datacenter.empty()) out.emplace_back("Datacenter must not be empty");
  if (config.region.contains('\0')) out.emplace_back("Region contains invalid characters");
  if (config.region.empty()) out.emplace_back("Missing region");
  static constexpr std::array levels{"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF"};
  std::string level = config.log_level;
  for (char& c : level)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  if (std::ranges::find(levels, level) == levels.end())
    out.push_back(fmt::format("Invalid log level: {}. Valid log levels are: [TRACE DEBUG INFO WARN ERROR OFF]",
                              config.log_level));
  if (config.enable_syslog && !parse_syslog_facility(config.syslog_facility))
    out.push_back("syslog_facility: unknown facility " + config.syslog_facility);
}

void check_directories(const AgentConfig& config, Texts& out) {
  const std::pair<const char*, const std::string&> directories[] = {
      {"data-dir", config.data_dir},
      {"plugin-dir", config.plugin_dir},
      {"alloc-dir", config.client.alloc_dir},
      {"alloc-mounts-dir", config.client.alloc_mounts_dir},
      {"state-dir", config.client.state_dir},
      {"host-volumes-dir", config.client.host_volumes_dir},
      {"host-volume-plugin-dir", config.client.host_volume_plugin_dir},
      {"client.common_plugin_dir", config.client.common_plugin_dir},
      {"server data-dir", config.server.data_dir},
  };
  for (const auto& [name, path] : directories)
    if (!path.empty() && path[0] != '/')
      out.push_back(fmt::format("{} must be given as an absolute path: got {}", name, path));
  if (config.dev_mode || !config.data_dir.empty()) return;
  if (config.server.enabled || !config.client.enabled)
    out.emplace_back("Must specify \"data_dir\" config option or \"data-dir\" CLI flag");
  else if (config.client.alloc_dir.empty() || config.client.state_dir.empty() || config.plugin_dir.empty())
    out.emplace_back("Must specify the state, alloc dir, and plugin dir if data-dir is omitted.");
}

void check_users(const ClientUsers& users, Texts& out) {
  if (users.dynamic_user_min == -1 || users.dynamic_user_max == -1) return;
  if (users.dynamic_user_min < 1)
    out.emplace_back("client.users.dynamic_user_min must be positive, or -1 to disable dynamic users");
  else if (users.dynamic_user_max < users.dynamic_user_min)
    out.emplace_back("client.users.dynamic_user_max must not be less than dynamic_user_min");
}

void check_port(const char* key, std::int32_t port, Texts& out) {
  if (port < 0 || port > highest_port)
    out.push_back(fmt::format("Invalid port for {}: {} is not between 0 and {}", key, port, highest_port));
}

void check_network(const AgentConfig& config, Texts& out) {
  check_port("ports.http", config.ports.http, out);
  check_port("ports.rpc", config.ports.rpc, out);
  check_port("ports.serf", config.ports.serf, out);
  for (std::string& text : check_host_values(config)) out.push_back(std::move(text));
  const auto& limits = config.limits;
  const std::int32_t rpc = limits.rpc_max_conns_per_client.value_or(100);
  if (limits.http_max_conns_per_client.value_or(100) < 0)
    out.emplace_back("limits.http_max_conns_per_client must be >= 0");
  if (limits.http_max_requests_per_second < 0) out.emplace_back("limits.http_max_requests_per_second must be >= 0");
  if (rpc < 0 || (rpc > 0 && rpc <= 20)) out.emplace_back("limits.rpc_max_conns_per_client must be > 20 or 0");
  if (limits.https_handshake_timeout < Duration{}) out.emplace_back("limits.https_handshake_timeout must be >= 0");
  if (limits.rpc_handshake_timeout.value_or(5s) < Duration{})
    out.emplace_back("limits.rpc_handshake_timeout must be >= 0");
}

void check_join(const ServerConfig& server, Texts& out) {
  const ServerJoin& join = server.server_join;
  if (!join.retry_join.empty()) {
    const std::pair<const char*, bool> old_keys[] = {
        {"retry_join", !server.retry_join.empty()},
        {"start_join", !server.start_join.empty()},
        {"retry_max", server.retry_max != 0},
        {"retry_interval", server.retry_interval != Duration{}},
    };
    for (const auto& [name, given] : old_keys)
      if (given)
        out.push_back(
            fmt::format("server_join and {} cannot both be defined; prefer setting the server_join block", name));
  }
  if (!join.start_join.empty() && !join.retry_join.empty())
    out.emplace_back("retry_join and start_join cannot both be defined");
}

// Warnings, since the other entries may do.
void check_discovery(const char* key, const Texts& entries, bool takes_queries, Texts& warnings) {
  for (const std::string& entry : entries) {
    if (!core::base::is_discovery_query(entry)) continue;
    const auto query = core::base::DiscoveryQuery::parse(entry);
    std::string why;
    if (!takes_queries)
      why = "provider= and exec= are supported only in retry_join";
    else if (!query)
      why = query.error();
    else if (std::ranges::count(core::base::discovery_providers, query->provider) == 0)
      why = fmt::format("provider \"{}\" is not one of {}", query->provider,
                        fmt::join(core::base::discovery_providers, ", "));
    if (!why.empty()) warnings.push_back(fmt::format("WARNING: {} has an entry that is ignored: {}", key, why));
  }
}

// Zero is a mistake here, as in Nomad, where it is the default of other settings.
void check_snapshots(const ServerConfig& server, Texts& out) {
  const auto at_least_one = [&](const char* name, std::optional<std::int64_t> value) {
    if (value.value_or(1) < 1) out.push_back(fmt::format("server.{} must be at least 1, got {}", name, *value));
  };
  at_least_one("raft_snapshot_threshold", server.raft_snapshot_threshold);
  at_least_one("raft_trailing_logs", server.raft_trailing_logs);
  if (const Duration interval = server.raft_snapshot_interval.value_or(5ms); interval < 5ms)
    out.push_back(fmt::format("server.raft_snapshot_interval must be at least 5ms, got {}",
                              core::describe::duration_text(interval)));
}

void check_server(const AgentConfig& config, Problems& out) {
  const ServerConfig& server = config.server;
  if (server.bootstrap_expect != 0 && !server.enabled)
    out.errors.emplace_back("Bootstrap requires server mode to be enabled");
  if (server.bootstrap_expect < 0) out.errors.emplace_back("bootstrap_expect cannot be negative");
  if (!server.enabled) return;
  if (!config.dev_mode && server.bootstrap_expect == 1)
    out.warnings.emplace_back("WARNING: Bootstrap mode enabled! Potentially unsafe operation.");
  if (server.bootstrap_expect > 0 && server.bootstrap_expect % 2 == 0)
    out.warnings.emplace_back("WARNING: Number of bootstrap servers should ideally be set to an odd number.");
  if (!server.encrypt.empty()) {
    const auto key = core::describe::from_base64(server.encrypt);
    if (!key)
      out.errors.emplace_back("Invalid encryption key: illegal base64 data");
    else if (key->size() != 16 && key->size() != 24 && key->size() != 32)
      out.errors.emplace_back("Invalid encryption key: key size must be 16, 24 or 32 bytes");
  }
  const std::pair<const char*, bool> rules[] = {
      {"raft_protocol must be 3", server.raft_protocol != 3},
      {"raft_multiplier must be between 1 and 10", server.raft_multiplier < 1 || server.raft_multiplier > 10},
      {"autopilot.last_contact_threshold cannot be negative", config.autopilot.last_contact_threshold < Duration{}},
      {"autopilot.max_trailing_logs cannot be negative", config.autopilot.max_trailing_logs < 0},
      {"autopilot.min_quorum cannot be negative", config.autopilot.min_quorum < 0},
      {"autopilot.server_stabilization_time cannot be negative",
       config.autopilot.server_stabilization_time < Duration{}},
      {"num_schedulers cannot be negative", server.num_schedulers.value_or(0) < 0},
      {"default_scheduler_config.scheduler_algorithm must be binpack or spread",
       server.default_scheduler_config.scheduler_algorithm != "binpack" &&
           server.default_scheduler_config.scheduler_algorithm != "spread"},
      {"client_introduction.enforcement must be one of none, warn, strict",
       server.client_introduction.enforcement != "none" && server.client_introduction.enforcement != "warn" &&
           server.client_introduction.enforcement != "strict"},
      {"backup.interval must be at least 1s", server.backup.interval < 1s},
      {"backup.copy_timeout must be positive", server.backup.copy_timeout <= 0s},
      {"backup.copy_command must begin with a program",
       !server.backup.copy_command.empty() && server.backup.copy_command.front().empty()},
      {"backup.retain must be positive", server.backup.retain <= 0},
      {"plan_rejection_tracker.node_threshold must be positive", server.plan_rejection_tracker.node_threshold <= 0},
      {"heartbeat_grace cannot be negative", server.heartbeat_grace < Duration{}},
      {"min_heartbeat_ttl must be positive", server.min_heartbeat_ttl <= Duration{}},
      {"failover_heartbeat_ttl must be positive", server.failover_heartbeat_ttl < Duration{}},
      {"unlist_after must be 0, or between 3s and 1h",
       server.unlist_after != Duration{} && (server.unlist_after < 3s || server.unlist_after > 1h)},
      {"max_heartbeats_per_second must be positive", !(server.max_heartbeats_per_second > 0)},
      {"event_buffer_size cannot be negative", server.event_buffer_size < 0},
      {"job_max_priority must be between 100 and 32766",
       server.job_max_priority < 100 || server.job_max_priority > 32766},
      {"job_default_priority must be between 1 and job_max_priority",
       server.job_default_priority < 1 || server.job_default_priority > server.job_max_priority},
      {"job_max_count cannot be negative", server.job_max_count.value_or(0) < 0},
      {"job_tracked_versions must be at least 1", server.job_tracked_versions < 1},
      {"job_max_source_size is not a valid size", !parse_byte_size(server.job_max_source_size)},
  };
  for (const auto& [text, broken] : rules)
    if (broken) out.errors.emplace_back(text);
  static constexpr std::array schedulers{"service", "batch", "system", "sysbatch", "_core"};
  for (const std::string& name : server.enabled_schedulers)
    if (std::ranges::find(schedulers, name) == schedulers.end())
      out.errors.push_back(fmt::format("invalid scheduler \"{}\" in enabled_schedulers", name));
  check_snapshots(server, out.errors);
  check_join(server, out.errors);
}

bool is_meta_key(std::string_view key) {
  return !key.empty() && !key.contains('\0') && key.front() != '.' && key.back() != '.' && !key.contains("..");
}

void check_artifact(const ArtifactConfig& artifact, Texts& out) {
  const std::pair<const char*, Duration> times[] = {{"http_read_timeout", artifact.http_read_timeout},
                                                    {"gcs_timeout", artifact.gcs_timeout},
                                                    {"git_timeout", artifact.git_timeout},
                                                    {"hg_timeout", artifact.hg_timeout},
                                                    {"s3_timeout", artifact.s3_timeout}};
  for (const auto& [name, time] : times)
    if (time < Duration{}) out.push_back(fmt::format("client.artifact.{} must be > 0", name));
  const std::pair<const char*, const std::string&> sizes[] = {
      {"http_max_size", artifact.http_max_size}, {"decompression_size_limit", artifact.decompression_size_limit}};
  for (const auto& [name, size] : sizes)
    if (!parse_byte_size(size)) out.push_back(fmt::format("client.artifact.{} not a valid size: {}", name, size));
  if (artifact.decompression_file_count_limit < 0)
    out.push_back(fmt::format("client.artifact.decompression_file_count_limit must be >= 0 but found {}",
                              artifact.decompression_file_count_limit));
  for (const std::string& path : artifact.filesystem_isolation_extra_paths) {
    const auto end = path.find(":/");
    const bool known = (path.starts_with("d:") || path.starts_with("f:")) && end != std::string::npos && end > 2;
    if (!known || path.find_first_not_of("rwxc", 2) != end)
      out.push_back(
          fmt::format("client.artifact.filesystem_isolation_extra_paths contains invalid lockdown path \"{}\"", path));
  }
}

void check_cloud(const ClientConfig& client, Texts& out) {
  if (!client.cloud.empty() && core::cloud::find_cloud(client.cloud) == nullptr)
    out.push_back(
        fmt::format("client.cloud must be \"aws\", \"azure\", \"digitalocean\" or \"gce\"; got \"{}\"", client.cloud));
  if (client.cloud_metadata_url.empty()) return;
  if (client.cloud.empty()) out.emplace_back("client.cloud_metadata_url requires client.cloud");
  const core::artifact::Url url = core::artifact::parse_url(client.cloud_metadata_url);
  if ((url.scheme != "http" && url.scheme != "https") || url.host.empty() || url.path.size() > 1 || !url.query.empty())
    out.push_back(fmt::format("client.cloud_metadata_url must have the form http://HOST[:PORT]; got \"{}\"",
                              client.cloud_metadata_url));
}

void check_client(const ClientConfig& client, Texts& out) {
  if (!client.enabled) return;
  check_artifact(client.artifact, out);
  check_cloud(client, out);
  check_dns(client.dns, out);
  for (const std::string& text : client.private_services.allow_from)
    if (!core::base::Subnet::parse(text))
      out.push_back(
          fmt::format(R"(client.private_services.allow_from must be IP addresses or CIDR ranges; got "{}")", text));
  if (client.node_max_allocs < 0)
    out.push_back(fmt::format("client.node_max_allocs must not be negative; got {}", client.node_max_allocs));
  if (client.min_dynamic_port < 0 || client.max_dynamic_port > highest_port ||
      client.min_dynamic_port > client.max_dynamic_port)
    out.push_back(fmt::format("Invalid dynamic port range: min_dynamic_port={} and max_dynamic_port={}",
                              client.min_dynamic_port, client.max_dynamic_port));
  const bool pool_letters = std::ranges::all_of(client.node_pool, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  });
  if (client.node_pool == "all")
    out.emplace_back("node_pool \"all\" is reserved");
  else if (client.node_pool.empty() || client.node_pool.size() > 128 || !pool_letters)
    out.push_back(fmt::format("Invalid node pool: \"{}\"", client.node_pool));
  for (const auto& [key, value] : client.meta)
    if (!is_meta_key(key)) out.push_back(fmt::format("Invalid Client.Meta key: {}", key));
  if (!client.server_join.start_join.empty()) out.emplace_back("start_join is not supported for Nomad clients");
  const Reserved& reserved = client.reserved;
  if (reserved.cpu < 0 || reserved.memory < 0 || reserved.disk < 0)
    out.emplace_back("client.reserved values cannot be negative");
  if (!parse_cores(reserved.cores))
    out.push_back("client.reserved.cores must be a list such as 0-3,8, got " + reserved.cores);
  if (!parse_cores(client.reservable_cores))
    out.push_back("client.reservable_cores must be a list such as 0-3,8, got " + client.reservable_cores);
  if (const std::string& family = client.preferred_address_family;
      !family.empty() && family != "ipv4" && family != "ipv6")
    out.push_back("client.preferred_address_family must be ipv4 or ipv6, got " + family);
  for (const TemplateWait& wait : {client.template_.wait, client.template_.wait_bounds})
    if (wait.min < Duration{} || (wait.max != Duration{} && wait.max < wait.min))
      out.emplace_back("client.template: in the wait and wait_bounds blocks, min must be between 0 and max");
  for (const TemplateRetry& retry :
       {client.template_.consul_retry, client.template_.nomad_retry, client.template_.vault_retry})
    if (retry.attempts.value_or(0) < 0 || retry.backoff.value_or(Duration{}) < Duration{} ||
        retry.max_backoff.value_or(Duration{}) < Duration{})
      out.emplace_back("client.template: attempts, backoff and max_backoff cannot be negative");
  if (client.template_.vault_default_lease_duration <= Duration{})
    out.emplace_back("client.template.vault_default_lease_duration must be positive");
  if (client.cpu_total_compute < 0 || client.memory_total_mb < 0)
    out.emplace_back("cpu_total_compute and memory_total_mb cannot be negative");
  if (client.max_kill_timeout < Duration{}) out.emplace_back("max_kill_timeout cannot be negative");
  if (client.stop_grace && (*client.stop_grace < Duration{} || *client.stop_grace > core::model::longest_stop_grace))
    out.emplace_back("stop_grace must be between 0 and 24h");
  if (client.gc_parallel_destroys < 1) out.emplace_back("gc_parallel_destroys must be at least 1");
}

}  // namespace

Problems validate(const AgentConfig& config) {
  Problems out;
  if (!config.server.enabled && !config.client.enabled)
    out.errors.emplace_back("Must specify either server, client or dev mode for the agent.");
  check_names(config, out.errors);
  check_directories(config, out.errors);
  check_network(config, out.errors);
  check_vaults(config, out.errors);
  check_keyring(config, variable_of_process, out);
  check_ui(config.ui.content_security_policy, out.errors);
  for (std::string& error : telemetry_errors(config.telemetry)) out.errors.push_back(std::move(error));
  check_server(config, out);
  check_client(config.client, out.errors);
  check_users(config.client.users, out.errors);
  check_discovery("server.server_join.retry_join", config.server.server_join.retry_join, true, out.warnings);
  check_discovery("server.retry_join", config.server.retry_join, true, out.warnings);
  check_discovery("server.server_join.start_join", server_join(config.server).start_join, false, out.warnings);
  check_discovery("client.server_join.retry_join", config.client.server_join.retry_join, true, out.warnings);
  check_discovery("client.servers", config.client.servers, false, out.warnings);
  if (std::string text = check_listen_on(config); !text.empty()) out.errors.push_back(std::move(text));
  for (std::string& text : check_audit(config)) out.errors.push_back(std::move(text));
  for (std::string& text : check_tls(config.tls)) out.errors.push_back(std::move(text));
  return out;
}

Problems with_places(Problems problems, const std::map<std::string, std::string>& places) {
  const auto add_place = [&](std::string& text, std::size_t at) {
    const std::string key = text.substr(at, text.find_first_of(": ", at) - at);
    for (const char* const block : {"", "server.", "client."}) {
      const auto found = places.find(block + key);
      if (found == places.end()) continue;
      text.insert(at, found->second + ": ");
      return;
    }
  };
  for (std::string& text : problems.errors) add_place(text, 0);
  for (std::string& text : problems.warnings) add_place(text, text.find(' ') + 1);  // after "WARNING:"
  return problems;
}

}  // namespace agent::config
