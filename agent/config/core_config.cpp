#include "agent/config/core_config.hpp"

#include <algorithm>
#include <cctype>
#include <limits>
#include <map>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/url/grammar/ci_string.hpp>

#include "agent/config/audit.hpp"
#include "agent/config/byte_size.hpp"
#include "agent/config/cluster_network.hpp"
#include "agent/config/dns.hpp"
#include "agent/config/nomads_names.hpp"
#include "agent/config/plugins.hpp"
#include "agent/config/telemetry.hpp"
#include "agent/config/tls.hpp"
#include "agent/config/value_forms.hpp"
#include "agent/config/vault.hpp"
#include "agent/config/version.hpp"
#include "core/base/discovery_query.hpp"
#include "core/base/text.hpp"
#include "core/cloud/metadata.hpp"
#include "core/describe/compare.hpp"
#include "core/describe/json.hpp"
#include "core/trust/start.hpp"
#include "io-real/net/authority_end.hpp"

namespace agent::config {
namespace {

// Whoever may look at an agent is not thereby let into what it talks to. By name, so that a setting that is yet to come
// is not forgotten: Server.Encrypt, Consul.Token, and a plugin's own.
bool is_secret(std::string name) {
  std::erase_if(name, [](char c) { return c == '_' || c == '-'; });
  name = core::base::lower_case(name);
  constexpr std::string_view ends[] = {
      "token",  "secret",    "secretid",   "secretkey",  "password",    "encrypt",    "auth",        "submissionurl",
      "apikey", "accesskey", "privatekey", "passphrase", "credentials", "credential", "passwd",      "pass",
      "pwd",    "passwords", "tokens",     "secrets",    "apikeys",     "webhookurl", "copycommand", "heartbeaturl"};
  return std::ranges::any_of(ends, [&](std::string_view end) { return name.ends_with(end); });
}

core::WallTime ca_end(const TlsConfig& tls) {
  return tls.http || tls.rpc ? io_real::net::authority_end(tls.ca_file, tls.cert_file) : core::WallTime{};
}

// Hides the password of "SCHEME://USER:PASSWORD@HOST".
std::string without_url_password(std::string text) {
  const std::size_t scheme = text.find("://");
  if (scheme == std::string::npos) return text;
  const std::size_t begin = scheme + 3;
  const std::size_t colon = text.find(':', begin);
  const std::size_t at = text.rfind('@', text.find_first_of("/?#", begin));
  if (at != std::string::npos && colon < at) text.replace(colon + 1, at - colon - 1, "<redacted>");
  return text;
}

// Everything below a secret's name is secret, except for flags and empty values.
void redact(boost::json::value& value) {
  if (auto* const array = value.if_array())
    for (boost::json::value& one : *array) redact(one);
  if (auto* const object = value.if_object())
    for (auto& [key, one] : *object) redact(one);
  if (value.is_number() || (value.is_string() && value != "")) value = "<redacted>";
}

void hide_secrets(boost::json::value& value) {
  if (value.is_string()) value = without_url_password(std::string(value.get_string()));
  if (value.is_string() && core::base::is_discovery_query(value.get_string())) {  // its arguments may be credentials
    const auto query = core::base::DiscoveryQuery::parse(value.get_string());
    value = query ? "provider=" + query->provider + " <redacted>" : "<redacted>";
  }
  if (auto* const array = value.if_array())
    for (boost::json::value& one : *array) hide_secrets(one);
  auto* const object = value.if_object();
  if (object == nullptr) return;
  for (auto& [key, one] : *object) {
    if (is_secret(std::string(key)))
      redact(one);
    else
      hide_secrets(one);
  }
}

// A plugin's arguments may hold a secret as "-token=VALUE", or as "-token" and "VALUE".
void hide_secret_arguments(boost::json::array& args) {
  bool is_value = false;
  for (boost::json::value& arg : args) {
    const std::string text(arg.as_string());
    const std::string flag = text.substr(0, text.find('='));
    if (std::exchange(is_value, flag == text && is_secret(flag)))
      arg = "<redacted>";
    else if (flag != text && is_secret(flag))
      arg = flag + "=<redacted>";
  }
}

core::server::Config server_config(const AgentConfig& config, const Addresses& addresses) {
  core::server::Config out;
  out.region = config.region;
  out.datacenter = config.datacenter;
  out.node_name = config.name;
  out.version = api_version;
  out.revision = own_revision;
  out.bootstrap_expect = static_cast<std::uint32_t>(config.server.bootstrap_expect);
  out.dev = config.dev_mode;
  out.rpc_advertise = addresses.advertise_rpc;
  out.serf_advertise = addresses.advertise_serf;
  out.raft_multiplier = static_cast<std::uint32_t>(std::max(1, config.server.raft_multiplier));
  out.snapshot_threshold = static_cast<std::uint64_t>(config.server.raft_snapshot_threshold.value_or(8192));
  out.snapshot_interval = config.server.raft_snapshot_interval.value_or(120s);
  out.trailing_logs = static_cast<std::uint64_t>(config.server.raft_trailing_logs.value_or(10'240));
  out.garbage = {.interval = config.server.job_gc_interval,
                 .jobs = config.server.job_gc_threshold,
                 .evals = config.server.eval_gc_threshold,
                 .batch_evals = config.server.batch_eval_gc_threshold,
                 .deployments = config.server.deployment_gc_threshold,
                 .nodes = config.server.node_gc_threshold,
                 .tokens = config.server.acl_token_gc_threshold};
  out.keyring.interval = config.server.root_key_gc_interval;
  out.keyring.gc_threshold = config.server.root_key_gc_threshold;
  out.keyring.rotation_threshold = config.server.root_key_rotation_threshold;
  out.keyring.rsa = true;
  out.keyring.issuer = config.server.oidc_issuer;
  const ClientIntroduction& introduction = config.server.client_introduction;
  if (config.acl.enabled && !config.server.authoritative_region.empty() &&
      config.server.authoritative_region != config.region)
    out.replication = {config.server.authoritative_region, config.acl.replication_token};
  out.introduction = {introduction.enforcement, introduction.default_identity_ttl, introduction.max_identity_ttl};
  out.jobs = {config.server.job_default_priority, config.server.job_max_priority,
              parse_byte_size(config.server.job_max_source_size).value_or(1'000'000)};
  if (const auto most = config.server.job_max_count)
    out.jobs.max_count = *most > 0 ? *most : std::numeric_limits<std::int32_t>::max();
  out.heartbeats = {config.server.min_heartbeat_ttl, config.server.heartbeat_grace,
                    config.server.longest_failover_ttl(), config.server.max_heartbeats_per_second,
                    config.server.failover_heartbeat_ttl == Duration{}};
  out.heartbeats.unlist_after = config.server.unlist_after;
  out.gossip_key = core::describe::from_base64(config.server.encrypt).value_or("");
  out.rejoin_after_leave = config.server.rejoin_after_leave;
  out.autopilot = {.cleanup_dead_servers = config.autopilot.cleanup_dead_servers,
                   .last_contact_threshold = config.autopilot.last_contact_threshold,
                   .max_trailing_logs = static_cast<std::uint64_t>(config.autopilot.max_trailing_logs),
                   .min_quorum = static_cast<std::uint64_t>(config.autopilot.min_quorum),
                   .server_stabilization_time = config.autopilot.server_stabilization_time,
                   .enable_redundancy_zones = config.autopilot.enable_redundancy_zones,
                   .disable_upgrade_migration = config.autopilot.disable_upgrade_migration,
                   .enable_custom_upgrades = config.autopilot.enable_custom_upgrades};
  const PlanRejectionTracker& rejections = config.server.plan_rejection_tracker;
  out.rejections = {rejections.enabled, static_cast<std::uint32_t>(rejections.node_threshold), rejections.node_window};
  const SchedulerDefaults& scheduler = config.server.default_scheduler_config;
  if (!core::describe::equal(scheduler, SchedulerDefaults{})) {
    out.scheduler.emplace();
    out.scheduler->scheduler_algorithm = scheduler.scheduler_algorithm;
    out.scheduler->memory_oversubscription_enabled = scheduler.memory_oversubscription_enabled;
    out.scheduler->reject_job_registration = scheduler.reject_job_registration;
    out.scheduler->pause_eval_broker = scheduler.pause_eval_broker;
    out.scheduler->preemption_config = scheduler.preemption_config;
  }
  out.schedulers.enabled = config.server.enabled_schedulers;
  if (config.server.num_schedulers) out.schedulers.count = static_cast<std::uint32_t>(*config.server.num_schedulers);
  return out;
}

core::base::Retry retry_of(const TemplateRetry& given, core::base::Retry usual) {
  constexpr Duration shortest = 10ms;
  constexpr Duration no_limit = 24h;
  usual.attempts = given.attempts;
  if (given.backoff) usual = {given.attempts, std::clamp(*given.backoff, shortest, no_limit), 1min};
  if (given.max_backoff)
    usual.max_backoff =
        *given.max_backoff == Duration{} ? no_limit : std::clamp(*given.max_backoff, shortest, no_limit);
  return usual;
}

core::client::TemplateSettings template_settings(const TemplateConfig& config) {
  const core::client::TemplateSettings usual;
  return {.denied_functions = config.function_denylist ? config.function_denylist : config.function_blacklist,
          .reads_host_files = config.disable_file_sandbox,
          .min_wait = config.wait.min,
          .max_wait = config.wait.max,
          .least_wait = config.wait_bounds.min,
          .most_wait = config.wait_bounds.max,
          .consul_retry = retry_of(config.consul_retry, usual.consul_retry),
          .nomad_retry = retry_of(config.nomad_retry, usual.nomad_retry),
          .vault_retry = retry_of(config.vault_retry, usual.vault_retry),
          .vault_default_lease = config.vault_default_lease_duration};
}

// Without a data directory, as with -dev, the folders are beside that of allocations.
core::client::VolumeSettings volume_settings(const AgentConfig& config, const std::string& alloc_dir) {
  const std::string base = config.data_dir.empty() ? alloc_dir.substr(0, alloc_dir.rfind('/')) : config.data_dir;
  const auto folder = [&](const std::string& set, const char* usual) { return set.empty() ? base + usual : set; };
  // Programs are never run from a folder that the operator has not chosen.
  const bool has_plugins = !config.data_dir.empty() || !config.client.host_volume_plugin_dir.empty();
  return {.host_volumes_dir = folder(config.client.host_volumes_dir, "/host_volumes"),
          .plugin_dir = has_plugins ? folder(config.client.host_volume_plugin_dir, "/host_volume_plugins") : "",
          .csi_dir = folder(config.client.state_dir, "/client") + "/csi",
          .gc_on_node_gc = config.client.gc_volumes_on_node_gc};
}

// Programs are never run from a folder that the operator has not chosen.
std::string secret_provider_dir(const AgentConfig& config) {
  if (!config.client.common_plugin_dir.empty()) return config.client.common_plugin_dir + "/secrets";
  return config.data_dir.empty() ? "" : config.data_dir + "/common_plugins/secrets";
}

core::client::Config client_config(const AgentConfig& config, const Addresses& addresses,
                                   const std::string& alloc_dir) {
  core::client::Config out;
  out.region = config.region;
  out.datacenter = config.datacenter;
  out.node_name = config.name;
  out.node_class = config.client.node_class;
  out.node_pool = config.client.node_pool;
  out.introduction = config.client.intro_token;
  out.http_address = addresses.advertise_http.text();
  out.tls_enabled = config.tls.http;
  out.api_tls = own_client(config.tls);
  out.version = api_version;
  out.revision = own_revision;
  out.meta = config.client.meta;
  out.alloc_dir = alloc_dir;
  if (config.data_dir.empty() && (config.dev_mode || config.client.state_dir.empty())) out.state_dir.clear();
  out.dev = config.dev_mode;
  out.max_kill_timeout = config.client.max_kill_timeout;
  out.stop_grace = config.client.stop_grace;
  const auto& drain = config.client.drain_on_shutdown;
  out.leave.deadline = drain.deadline.value_or(out.leave.deadline);
  out.leave.force = drain.force.value_or(!drain.deadline && !drain.ignore_system_jobs);
  out.leave.ignore_system_jobs = drain.ignore_system_jobs;
  out.gc_max_allocs = config.client.gc_max_allocs;
  out.gc_interval = config.client.gc_interval;
  out.gc_disk_usage_threshold = config.client.gc_disk_usage_threshold;
  out.gc_inode_usage_threshold = config.client.gc_inode_usage_threshold;
  out.reserved_cpu_mhz = config.client.reserved.cpu;
  out.reserved_memory_mb = config.client.reserved.memory;
  out.reserved_disk_mb = config.client.reserved.disk;
  out.cpu_total_compute_mhz = config.client.cpu_total_compute;
  out.memory_total_mb = config.client.memory_total_mb;
  out.network_interface = config.client.network_interface;
  out.network_speed = config.client.network_speed;
  out.disk_free_mb = config.client.disk_free_mb > 0 ? config.client.disk_free_mb : config.client.disk_total_mb;
  out.min_dynamic_port = config.client.min_dynamic_port;
  out.max_dynamic_port = config.client.max_dynamic_port;
  out.reserved_ports = config.client.reserved.reserved_ports;
  for (const auto& [name, network] : config.client.host_network)
    out.host_networks[name] = {network.cidr, network.interface, network.reserved_ports};
  out.cni_path = config.client.cni_path;
  out.cni_config_dir = config.client.cni_config_dir;
  out.bridge = {config.client.bridge_network_name, config.client.bridge_network_subnet,
                config.client.bridge_network_hairpin_mode, config.client.bridge_network_subnet_ipv6};
  out.bind_wildcard_default_host_network =
      config.client.bind_wildcard_default_host_network && config.listen_on != "advertised";
  out.cluster_network = cluster_network(config);
  out.service_discovery = config.client.nomad_service_discovery;
  out.remote_exec = !config.client.disable_remote_exec;
  out.options = config.client.options;
  for (const auto& [name, plugin] : config.plugin) out.plugins[name] = plugin.config;
  out.external = plugin_settings(config, alloc_dir);
  out.chroot_env = config.client.chroot_env;
  if (!config.client.cgroup_parent.empty()) out.cgroup_parent = config.client.cgroup_parent;
  for (const auto& [name, volume] : config.client.host_volume)
    out.host_volumes[name] = {.name = name, .path = volume.path, .read_only = volume.read_only};
  out.volumes = volume_settings(config, alloc_dir);
  out.dns = dns_settings(config.client.dns, config.acl.enabled);
  out.private_services = {config.client.private_services.enabled, config.client.private_services.allow_from};
  out.vaults = vaults_of_client(config);
  out.artifacts = fetch_limits(config.client.artifact);
  if (config.telemetry.collection_interval > core::Duration{})
    out.device_stats_interval = std::max<core::Duration>(config.telemetry.collection_interval, std::chrono::seconds(1));
  out.artifact_git_timeout = config.client.artifact.git_timeout;
  out.artifact_hg_timeout = config.client.artifact.hg_timeout;
  out.artifact_s3_timeout = config.client.artifact.s3_timeout;
  out.artifact_gcs_timeout = config.client.artifact.gcs_timeout;
  out.instance.cloud = config.client.cloud;
  if (core::cloud::find_cloud(config.client.cloud) != nullptr && !config.client.cloud_metadata_url.empty())
    out.instance.url = core::cloud::metadata_url(config.client.cloud, config.client.cloud_metadata_url);
  out.templates = template_settings(config.client.template_);
  out.templates.secret_provider_dir = secret_provider_dir(config);
  out.placement.reservable_cores = parse_cores(config.client.reservable_cores).value_or(out.placement.reservable_cores);
  out.placement.reserved_cores = parse_cores(config.client.reserved.cores).value_or(out.placement.reserved_cores);
  out.placement.preferred_address_family = config.client.preferred_address_family;
  out.placement.max_allocs = config.client.node_max_allocs;
  out.placement.default_ineligible = config.client.default_ineligible;
  return out;
}

}  // namespace

core::world::FetchLimits fetch_limits(const ArtifactConfig& config) {
  constexpr std::uint32_t retries = 3;
  return {.time = config.http_read_timeout,
          .bytes = parse_byte_size(config.http_max_size).value_or(0),
          .files = static_cast<std::uint64_t>(config.decompression_file_count_limit),
          .retries = retries};
}

std::optional<core::world::LogLevel> log_level(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(), [](unsigned char c) { return std::tolower(c); });
  using enum core::world::LogLevel;
  static const std::map<std::string, core::world::LogLevel> levels{{"trace", trace}, {"debug", debug}, {"info", info},
                                                                   {"warn", warn},   {"error", error}, {"err", error},
                                                                   {"off", off}};
  const auto found = levels.find(text);
  return found == levels.end() ? std::nullopt : std::optional(found->second);
}

core::agent::Config core_config(const AgentConfig& config, const Addresses& addresses, const std::string& alloc_dir) {
  core::agent::Config out;
  out.node_name = config.name;
  out.region = config.region;
  out.datacenter = config.datacenter;
  out.version = api_version;
  out.dev = config.dev_mode;
  // A client remembers a token together with its policies and roles. One that is left at its default limits nothing.
  const auto if_set = [](Duration ttl) { return ttl == decltype(config.acl){}.token_ttl ? Duration::max() : ttl; };
  const Duration remembered =
      std::min({config.acl.token_ttl, if_set(config.acl.policy_ttl), if_set(config.acl.role_ttl)});
  out.acl = {config.acl.enabled, remembered, config.acl.token_min_expiration_ttl, config.acl.token_max_expiration_ttl,
             config.server.authoritative_region};
  out.leave_on_interrupt = config.leave_on_interrupt;
  out.leave_on_terminate = config.leave_on_terminate;
  out.log_level = log_level(config.log_level).value_or(core::world::LogLevel::info);
  out.rpc_tls = rpc_tls(config.tls);
  out.certificate_ends = config.managed ? core::WallTime{} : certificate_end(config.tls);
  out.ca_ends = ca_end(config.tls);
  for (const auto& [name, value] : config.http_api_response_headers)
    if (boost::urls::grammar::ci_is_equal(name, "Access-Control-Allow-Origin")) out.allowed_origin = value;
  out.rpc_handshake_timeout = config.limits.rpc_handshake_timeout.value_or(5s);
  const ServerJoin* join = nullptr;
  if (config.server.enabled) {
    out.server = server_config(config, addresses);
    out.vaults = vaults_of_server(config);
    join = &config.server.server_join;
    out.start_join = config.server.start_join;
    out.retry_join = config.server.retry_join;
    if (config.server.retry_interval > core::Duration{}) out.retry_interval = config.server.retry_interval;
    out.retry_max = static_cast<std::uint32_t>(config.server.retry_max);
  } else {
    join = &config.client.server_join;
  }
  if (config.client.enabled) out.client = client_config(config, addresses, alloc_dir);
  out.client_servers = config.client.servers;
  out.enable_debug = config.enable_debug;
  out.telemetry = telemetry_config(config.telemetry);
  out.publish_node_metrics = config.telemetry.publish_node_metrics;
  out.publish_allocation_metrics = config.telemetry.publish_allocation_metrics;
  out.start_join.insert(out.start_join.end(), join->start_join.begin(), join->start_join.end());
  // Queries are warned of there. Taken for host names, their secrets would go to name servers and into the log.
  std::erase_if(out.start_join, core::base::is_discovery_query);
  std::erase_if(out.client_servers, core::base::is_discovery_query);
  if (!join->retry_join.empty()) {
    out.retry_join.insert(out.retry_join.end(), join->retry_join.begin(), join->retry_join.end());
    out.retry_interval = join->retry_interval;
    out.retry_max = static_cast<std::uint32_t>(join->retry_max);
  }
  out.audit = audit_settings(config.audit_, addresses.advertise_http);
  if (const BackupConfig& backup = config.server.backup; backup.enabled.value_or(config.managed))
    out.backups = {backup.interval, static_cast<std::uint32_t>(backup.retain), backup.copy_command, backup.copy_timeout,
                   config.data_dir};
  out.hides_metrics = !config.listen_on.empty();
  out.credentials = config.credentials;
  if (const auto own = core::trust::parse_credentials(config.credentials); own && !config.server.enabled)
    for (const core::trust::TrustedServer& server : own->servers)
      if (server.key_id != own->key_id) out.client_servers.push_back(server.rpc_address);
  if (const auto& start = config.managed_start) {
    out.superseded = start->superseded;
    if (!start->record.address.empty()) out.interface_ip = start->ip.ip_text();
    out.lacks_interface_ip = start->lacks_ip;
  }
  return out;
}

core::world::Reloaded reloaded(const AgentConfig& config, core::world::LogLevel level) {
  const core::server::Config server = server_config(config, {});
  return {.log_level = level,
          .raft_snapshot_threshold = server.snapshot_threshold,
          .raft_snapshot_interval = server.snapshot_interval,
          .raft_trailing_logs = server.trailing_logs,
          .rpc_tls = rpc_tls(config.tls),
          .api_tls = own_client(config.tls),
          .certificate_ends = config.managed ? core::WallTime{} : certificate_end(config.tls),
          .settings = core::world::ReloadedSettings{server.schedulers.count, server.schedulers.enabled,
                                                    config.client.meta, "", config.telemetry.problem_webhook_url,
                                                    config.telemetry.problem_webhook_token,
                                                    config.telemetry.problem_webhook_format,
                                                    config.telemetry.problem_heartbeat_url},
          .ca_ends = ca_end(config.tls)};
}

boost::json::value shown_config(const AgentConfig& config, const Addresses& addresses) {
  boost::json::value shown = core::describe::to_json(config);
  hide_secrets(shown);
  if (auto* const blocks = shown.at("Plugin").if_object())
    for (auto& [label, block] : *blocks)
      if (auto* const args = block.at("Args").if_array()) hide_secret_arguments(*args);
  add_nomads_names(shown);
  shown.as_object()["AdvertiseAddrs"] = {{"HTTP", addresses.advertise_http.text()},
                                         {"RPC", addresses.advertise_rpc.text()},
                                         {"Serf", addresses.advertise_serf.text()}};
  shown.as_object()["Version"] = {
      {"Version", api_version}, {"Revision", own_revision}, {"VersionPrerelease", ""}, {"VersionMetadata", ""}};
  return shown;
}

}  // namespace agent::config
