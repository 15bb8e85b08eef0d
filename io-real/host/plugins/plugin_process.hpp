// Starts a plugin's process, and ends those that an earlier agent left behind. `launch_plugin` and `end_left_plugins`
// block, so run them on a worker thread.
//
// Each process has a record, `<state_dir>/plugin-processes/<PID>`. Only that process is ever killed, not its group or
// session, because its children are tasks and their executors.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>

#include "core/world/plugin.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// A plugin's process. The destructor kills it if it still runs, and removes its record.
class PluginProcess {
 public:
  PluginProcess(std::int64_t pid, Fd process, std::filesystem::path record);
  PluginProcess(PluginProcess&&) = default;
  PluginProcess& operator=(PluginProcess&&) = delete;
  ~PluginProcess();

  std::int64_t pid() const { return pid_; }
  void kill() const;
  /// Reaps the process after it has exited, and describes how: "exit status 2", "signal: killed".
  std::string take_status() const;

 private:
  std::int64_t pid_;
  Fd process_;
  std::filesystem::path record_;
};

struct LaunchedPlugin {
  PluginProcess process;
  Fd ended;  // readable once the process has exited
  Fd output;
  Fd errors;
  std::filesystem::path sockets;
};

std::filesystem::path plugin_records(const std::filesystem::path& state_dir);

/// Kills the recorded plugins whose agent no longer runs. Returns an error if the one called `name` may still run.
std::string end_left_plugins(const std::filesystem::path& state_dir, const std::string& name);

/// Calls `end_left_plugins`, and then runs the program with the agent's environment and go-plugin's variables.
std::expected<LaunchedPlugin, std::string> launch_plugin(const std::filesystem::path& state_dir,
                                                         const core::world::StartPlugin& start);

}  // namespace io_real::host
