// What the drivers have in common whose tasks have a root folder, namespaces and capabilities of their own.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/drivers/driver.hpp"

namespace core::drivers::exec {

/// The choices of the agent's configuration. A `mode` is "private" or "host".
struct IsolationDefaults {
  std::string pid_mode = "private";
  std::string ipc_mode = "private";
  std::optional<std::vector<std::string>> allow_caps;  // nothing: default_capabilities()
};
/// Those of a task; an empty mode is the agent's.
struct IsolationWish {
  std::string pid_mode;
  std::string ipc_mode;
  std::vector<std::string> cap_add;
  std::vector<std::string> cap_drop;
};

/// What tasks may do that name nothing else. In small letters, without "cap_".
const std::vector<std::string>& default_capabilities();

/// "" or what is wrong with the agent's configuration.
std::string check(const IsolationDefaults& defaults);

/// The isolation of a task, but for its root.
std::expected<world::TaskIsolation, Refused> isolate(const IsolationDefaults& defaults, const IsolationWish& wish);

/// What of the host a task finds in its root, unless the agent's `chroot_env` says otherwise.
std::map<std::string, std::string> root_of(const std::map<std::string, std::string>& chroot_env);

/// What a driver that needs root and control groups can do on this host.
Found judge_isolation(const world::HostFingerprinted& host, std::string driver);

/// What is wrong with a task's `work_dir`: it has to be absolute.
std::expected<void, Refused> check_work_dir(const std::string& work_dir);

}  // namespace core::drivers::exec
