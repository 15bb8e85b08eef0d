// Validates a task's identities, secrets, actions and CSI plugin.
#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/jobspec/checks.hpp"
#include "core/jobspec/validate.hpp"

namespace core::jobspec::checks {
namespace {

void check_identities(const model::Task& task, Errors& out) {
  const auto check = [&](const model::WorkloadIdentity& one) {
    Errors inner;
    identity(one, inner);
    nest(out, fmt::format("Identity \"{}\"", one.name), inner);
  };
  if (task.identity) check(*task.identity);
  std::set<std::string> seen;
  for (const model::WorkloadIdentity& one : task.identities) {
    if (one.name.empty() || one.name == "default")
      out.emplace_back("Duplicate default identities found");
    else if (!seen.insert(one.name).second)
      out.push_back(fmt::format("Duplicate identity \"{}\" found", one.name));
    check(one);
  }
}

void check_secrets(const model::Task& task, Errors& out) {
  static const RE2 name("[a-zA-Z0-9_]{1,128}");
  std::set<std::string> seen;
  for (const model::Secret& secret : task.secrets) {
    Errors inner;
    const bool known = secret.provider == "nomad" || secret.provider == "vault";
    if (!seen.insert(secret.name).second) out.push_back(fmt::format("Duplicate secret \"{}\" found", secret.name));
    if (secret.provider == "vault" && !task.vault)
      out.push_back(fmt::format("Secret \"{}\" has provider \"vault\" but no vault block", secret.name));
    if (!RE2::FullMatch(secret.name, name)) inner.emplace_back("secret name must match regex ^[a-zA-Z0-9_]{1,128}$");
    if (secret.provider.empty()) inner.emplace_back("secret provider cannot be empty");
    if (secret.path.empty()) inner.emplace_back("secret path cannot be empty");
    if (known && !secret.env.empty())
      inner.push_back(fmt::format("{} provider cannot use the env block", secret.provider));
    if (!known && secret.config.is_object() && !secret.config.get_object().empty())
      inner.push_back(fmt::format("custom plugin provider {} cannot use the config block", secret.provider));
    if (!inner.empty()) out.push_back(fmt::format("Secret \"{}\" is invalid: {}", secret.name, multi_error(inner)));
  }
}

void check_actions(const model::Task& task, Errors& out) {
  static const RE2 name(R"([^\x00\s]{1,128})");
  std::set<std::string> seen;
  for (const model::Action& action : task.actions) {
    if (action.command.empty()) out.push_back(fmt::format("Action {}: command cannot be empty", action.name));
    if (!RE2::FullMatch(action.name, name)) out.push_back(fmt::format("Action has an invalid name '{}'", action.name));
    if (!seen.insert(action.name).second) out.push_back(fmt::format("Action {} defined multiple times", action.name));
  }
}

void check_csi_plugin(const model::CsiPluginConfig& plugin, Errors& out) {
  static constexpr std::string_view types[] = {"node", "controller", "monolith"};
  if (plugin.id.empty()) out.emplace_back("CSIPluginConfig must have a non-empty PluginID");
  if (std::ranges::find(types, plugin.type) == std::end(types))
    out.push_back(fmt::format(
        "CSIPluginConfig PluginType must be one of 'node', 'controller', or 'monolith', got: \"{}\"", plugin.type));
  if (!plugin.mount_dir.empty() && plugin.stage_publish_base_dir.starts_with(plugin.mount_dir + "/"))
    out.push_back(
        fmt::format("CSIPluginConfig StagePublishBaseDir must not be a subdirectory of MountDir, got: "
                    "StagePublishBaseDir=\"{}\" MountDir=\"{}\"",
                    plugin.stage_publish_base_dir, plugin.mount_dir));
  if (plugin.health_timeout < Duration{}) out.emplace_back("CSIPluginConfig HealthTimeout must not be negative");
}

}  // namespace

void identity(const model::WorkloadIdentity& identity, Errors& out) {
  static const RE2 name("[a-zA-Z0-9_-]{0,128}");
  if (!RE2::FullMatch(identity.name, name)) out.push_back(fmt::format("invalid name \"{}\"", identity.name));
  if (std::ranges::find(identity.audience, "") != identity.audience.end())
    out.emplace_back("an empty string is an invalid audience");
  const std::string& mode = identity.change_mode;
  if (mode == "signal" && identity.change_signal.empty())
    out.emplace_back("change_signal must be specified when using change_mode=\"signal\"");
  else if (mode != "signal" && !identity.change_signal.empty())
    out.push_back(fmt::format("can only use change_signal=\"{}\" with change_mode=\"signal\"", identity.change_signal));
  if (mode != "signal" && mode != "noop" && mode != "restart" && !mode.empty())
    out.push_back(fmt::format("invalid change_mode: {}", mode));
  if (identity.ttl < Duration{}) out.emplace_back("ttl must be >= 0");
  if (identity.ttl > Duration{} && (identity.name.empty() || identity.name == "default"))
    out.emplace_back("ttl for default identity not yet supported");
  if (!identity.filepath.empty() && !identity.file)
    out.emplace_back("file parameter must be true in order to specify filepath");
}

void workload(const model::Task& task, Errors& out) {
  check_identities(task, out);
  check_secrets(task, out);
  check_actions(task, out);
  if (task.csi_plugin_config) check_csi_plugin(*task.csi_plugin_config, out);
}

}  // namespace core::jobspec::checks
