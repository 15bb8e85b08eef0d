// Shared code for drivers that isolate tasks with a chroot, namespaces and capabilities.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/drivers/driver.hpp"

namespace core::drivers::exec {

/// Defaults from the plugin configuration. A mode is "private" or "host".
struct IsolationDefaults {
  std::string pid_mode = "private";
  std::string ipc_mode = "private";
  std::optional<std::vector<std::string>> allow_caps;  // defaults to default_capabilities()
};
/// A task's isolation settings. An empty mode selects the plugin's default.
struct IsolationWish {
  std::string pid_mode;
  std::string ipc_mode;
  std::vector<std::string> cap_add;
  std::vector<std::string> cap_drop;
};

/// Returns the default capabilities of tasks, in lowercase and without "cap_".
const std::vector<std::string>& default_capabilities();

/// Returns an error if the plugin configuration is invalid, or "" otherwise.
std::string check(const IsolationDefaults& defaults);

/// Computes a task's isolation settings, except for its chroot.
std::expected<world::TaskIsolation, Refused> isolate(const IsolationDefaults& defaults, const IsolationWish& wish);

/// Returns the host paths to include in a task's chroot: `chroot_env` if set, or else the defaults.
std::map<std::string, std::string> root_of(const std::map<std::string, std::string>& chroot_env);

/// Fingerprints a driver that requires root and cgroups.
Found judge_isolation(const world::HostFingerprinted& host, std::string driver);

/// Checks that a task's `work_dir`, if set, is an absolute path.
std::expected<void, Refused> check_work_dir(const std::string& work_dir);

}  // namespace core::drivers::exec
