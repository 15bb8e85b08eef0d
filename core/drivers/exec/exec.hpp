// The exec driver runs a host program in a chroot, with its own namespaces and resource limits.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/drivers/driver.hpp"

namespace core::drivers::exec {

struct TaskConfig {
  std::optional<std::string> command;
  std::vector<std::string> args;
  std::string pid_mode;
  std::string ipc_mode;
  std::vector<std::string> cap_add;
  std::vector<std::string> cap_drop;
  std::string work_dir;
};
BOOST_DESCRIBE_STRUCT(TaskConfig, (), (command, args, pid_mode, ipc_mode, cap_add, cap_drop, work_dir))

struct PluginConfig {
  bool no_pivot_root = false;  // accepted but ignored; the host detects when pivot_root is unavailable
  std::string default_pid_mode = "private";
  std::string default_ipc_mode = "private";
  std::optional<std::vector<std::string>> allow_caps;
  std::string denied_host_uids;
  std::string denied_host_gids;
};
BOOST_DESCRIBE_STRUCT(PluginConfig, (),
                      (no_pivot_root, default_pid_mode, default_ipc_mode, allow_caps, denied_host_uids,
                       denied_host_gids))

std::unique_ptr<Driver> make(const Setup& setup);

}  // namespace core::drivers::exec
