#include "core/drivers/exec/isolation.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/text.hpp"

namespace core::drivers::exec {
namespace {

using Names = std::set<std::string>;

// All capabilities of Linux 5.9 and later; see capabilities(7).
constexpr std::array<std::string_view, 41> known_capabilities{"audit_control",   "audit_read",   "audit_write",
                                                              "block_suspend",   "bpf",          "checkpoint_restore",
                                                              "chown",           "dac_override", "dac_read_search",
                                                              "fowner",          "fsetid",       "ipc_lock",
                                                              "ipc_owner",       "kill",         "lease",
                                                              "linux_immutable", "mac_admin",    "mac_override",
                                                              "mknod",           "net_admin",    "net_bind_service",
                                                              "net_broadcast",   "net_raw",      "perfmon",
                                                              "setfcap",         "setgid",       "setpcap",
                                                              "setuid",          "sys_admin",    "sys_boot",
                                                              "sys_chroot",      "sys_module",   "sys_nice",
                                                              "sys_pacct",       "sys_ptrace",   "sys_rawio",
                                                              "sys_resource",    "sys_time",     "sys_tty_config",
                                                              "syslog",          "wake_alarm"};

// Normalizes a capability name from a job, such as "CAP_CHOWN", "chown" or " all".
std::string plain_name(std::string_view written) {
  std::string name(written);
  std::erase_if(name, [](unsigned char byte) { return std::isspace(byte) != 0; });
  name = base::lower_case(name);
  return name.starts_with("cap_") ? name.substr(4) : name;
}

Names names_of(const std::vector<std::string>& written) {
  Names names;
  for (const auto& each : written) {
    const auto name = plain_name(each);
    if (name == "all")
      names.insert(known_capabilities.begin(), known_capabilities.end());
    else if (!name.empty())
      names.insert(name);
  }
  return names;
}

Names unknown_of(const Names& names) {
  Names unknown;
  for (const auto& name : names)
    if (std::ranges::find(known_capabilities, name) == known_capabilities.end()) unknown.insert(name);
  return unknown;
}

bool is_mode(const std::string& mode) { return mode == "private" || mode == "host"; }

std::unexpected<Refused> refuse(std::string why) {
  return std::unexpected(Refused{.error = "failed driver config validation: " + std::move(why), .invalid = true});
}

}  // namespace

const std::vector<std::string>& default_capabilities() {
  static const std::vector<std::string> names{"audit_write", "chown",  "dac_override",     "fowner",  "fsetid",
                                              "kill",        "mknod",  "net_bind_service", "setfcap", "setgid",
                                              "setpcap",     "setuid", "sys_chroot"};
  return names;
}

std::string check(const IsolationDefaults& defaults) {
  if (!is_mode(defaults.pid_mode))
    return fmt::format(R"(default_pid_mode must be "private" or "host", got "{}")", defaults.pid_mode);
  if (!is_mode(defaults.ipc_mode))
    return fmt::format(R"(default_ipc_mode must be "private" or "host", got "{}")", defaults.ipc_mode);
  if (const auto unknown = unknown_of(names_of(defaults.allow_caps.value_or(std::vector<std::string>{})));
      !unknown.empty())
    return fmt::format("allow_caps configured with capabilities not supported by system: {}", fmt::join(unknown, ", "));
  return "";
}

std::expected<world::TaskIsolation, Refused> isolate(const IsolationDefaults& defaults, const IsolationWish& wish) {
  if (!wish.pid_mode.empty() && !is_mode(wish.pid_mode))
    return refuse(fmt::format(R"(pid_mode must be "private" or "host", got "{}")", wish.pid_mode));
  if (!wish.ipc_mode.empty() && !is_mode(wish.ipc_mode))
    return refuse(fmt::format(R"(ipc_mode must be "private" or "host", got "{}")", wish.ipc_mode));
  const auto added = names_of(wish.cap_add);
  const auto dropped = names_of(wish.cap_drop);
  for (const auto& [key, names] : {std::pair{"cap_add", &added}, std::pair{"cap_drop", &dropped}})
    if (const auto unknown = unknown_of(*names); !unknown.empty())
      return refuse(
          fmt::format("{} configured with capabilities not supported by system: {}", key, fmt::join(unknown, ", ")));

  const auto allowed = names_of(defaults.allow_caps.value_or(default_capabilities()));
  Names missing;
  std::ranges::set_difference(added, allowed, std::inserter(missing, missing.end()));
  if (!missing.empty())
    return std::unexpected(Refused{
        .error = fmt::format("driver does not allow the following capabilities: {}", fmt::join(missing, ", "))});
  Names given = added;
  for (const auto& name : default_capabilities())
    if (allowed.contains(name) && !dropped.contains(name)) given.insert(name);
  return world::TaskIsolation{.root = {},
                              .capabilities = {given.begin(), given.end()},
                              .host_pid = (wish.pid_mode.empty() ? defaults.pid_mode : wish.pid_mode) == "host",
                              .host_ipc = (wish.ipc_mode.empty() ? defaults.ipc_mode : wish.ipc_mode) == "host"};
}

std::map<std::string, std::string> root_of(const std::map<std::string, std::string>& chroot_env) {
  if (!chroot_env.empty()) return chroot_env;
  std::map<std::string, std::string> root;
  for (const char* path :
       {"/bin", "/etc", "/lib", "/lib32", "/lib64", "/run/resolvconf", "/run/systemd/resolve", "/sbin", "/usr"})
    root.emplace(path, path);
  return root;
}

Found judge_isolation(const world::HostFingerprinted& host, std::string driver) {
  Found found{.driver = std::move(driver)};
  found.detected = host.is_root;
  found.healthy = host.is_root && host.attributes.contains("unique.cgroup.mountpoint");
  found.health_description = !host.is_root   ? "Driver must run as root"
                             : found.healthy ? "Healthy"
                                             : "Failed to discover cgroup mount point";
  return found;
}

std::expected<void, Refused> check_work_dir(const std::string& work_dir) {
  if (work_dir.empty() || work_dir.front() == '/') return {};
  return refuse(fmt::format("work_dir must be absolute but got relative path \"{}\"", work_dir));
}

}  // namespace core::drivers::exec
