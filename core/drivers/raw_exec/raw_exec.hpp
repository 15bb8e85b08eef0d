// The raw_exec driver runs a host program without isolation.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/drivers/driver.hpp"

namespace core::drivers::raw_exec {

struct TaskConfig {
  std::optional<std::string> command;
  std::vector<std::string> args;
  std::string work_dir;
  std::int32_t oom_score_adj = 0;
  std::vector<std::string> denied_envvars;
};
BOOST_DESCRIBE_STRUCT(TaskConfig, (), (command, args, work_dir, oom_score_adj, denied_envvars))

struct PluginConfig {
  std::optional<bool> enabled;
  bool no_cgroups = false;  // accepted but ignored, as in Nomad since 1.7
  std::string denied_host_uids;
  std::string denied_host_gids;
  std::vector<std::string> denied_envvars;
};
BOOST_DESCRIBE_STRUCT(PluginConfig, (), (enabled, no_cgroups, denied_host_uids, denied_host_gids, denied_envvars))

std::unique_ptr<Driver> make(const Setup& setup);

}  // namespace core::drivers::raw_exec
