#include "agent/config/changes.hpp"

#include <algorithm>
#include <string_view>

#include "core/describe/compare.hpp"

namespace agent::config {
namespace {

using core::describe::Kind;
using core::describe::Type;

constexpr std::string_view reloadable[] = {"client.meta",
                                           "log_level",
                                           "server.enabled_schedulers",
                                           "server.num_schedulers",
                                           "server.raft_snapshot_interval",
                                           "server.raft_snapshot_threshold",
                                           "server.raft_trailing_logs",
                                           "telemetry.problem_heartbeat_url",
                                           "telemetry.problem_webhook_format",
                                           "telemetry.problem_webhook_token",
                                           "telemetry.problem_webhook_url",
                                           "tls.ca_file",
                                           "tls.cert_file",
                                           "tls.http",
                                           "tls.key_file",
                                           "tls.rpc",
                                           "tls.rpc_upgrade_mode",
                                           "tls.tls_cipher_suites",
                                           "tls.tls_min_version",
                                           "tls.tls_prefer_server_cipher_suites",
                                           "tls.verify_https_client",
                                           "tls.verify_server_hostname"};

void add_changes(const Type& type, const void* running, const void* read, const std::string& path,
                 std::vector<std::string>& out) {
  if (core::describe::compare(type, running, read) == 0) return;
  if (type.kind != Kind::structure) {
    if (std::ranges::find(reloadable, path) == std::end(reloadable)) out.push_back(path);
    return;
  }
  for (const core::describe::Field& field : type.fields) {
    std::string_view name = field.name;
    if (name.ends_with('_')) name.remove_suffix(1);
    add_changes(field.type(), field.in(running), field.in(read), (path.empty() ? "" : path + '.') + std::string(name),
                out);
  }
}

}  // namespace

std::span<const std::string_view> reloadable_settings() { return reloadable; }

AgentConfig after_reload(AgentConfig running, const AgentConfig& read) {
  running.client.meta = read.client.meta;
  running.log_level = read.log_level;
  running.server.enabled_schedulers = read.server.enabled_schedulers;
  running.server.num_schedulers = read.server.num_schedulers;
  running.server.raft_snapshot_interval = read.server.raft_snapshot_interval;
  running.server.raft_snapshot_threshold = read.server.raft_snapshot_threshold;
  running.server.raft_trailing_logs = read.server.raft_trailing_logs;
  running.telemetry.problem_heartbeat_url = read.telemetry.problem_heartbeat_url;
  running.telemetry.problem_webhook_format = read.telemetry.problem_webhook_format;
  running.telemetry.problem_webhook_token = read.telemetry.problem_webhook_token;
  running.telemetry.problem_webhook_url = read.telemetry.problem_webhook_url;
  running.tls = read.tls;
  return running;
}

std::vector<std::string> changes_for_restart(const AgentConfig& running, const AgentConfig& read) {
  std::vector<std::string> out;
  add_changes(core::describe::type_of<AgentConfig>(), &running, &read, "", out);
  return out;
}

}  // namespace agent::config
