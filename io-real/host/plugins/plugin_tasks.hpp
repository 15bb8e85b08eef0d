// Carries out PreparePluginTask and ReleasePluginTask for a Host. It also replaces a task's supervisor that is killed,
// because the task cannot write its output without one.
#pragma once

#include <functional>
#include <map>
#include <string>

#include <boost/asio/io_context.hpp>

#include "core/world/plugin.hpp"
#include "core/world/world.hpp"
#include "io-real/host/aside.hpp"
#include "io-real/host/cgroups/task_scope.hpp"
#include "io-real/host/system/watched.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {

class PluginTasks {
 public:
  PluginTasks(boost::asio::io_context& loop, const LaunchPad& pad, TaskScope& scope, Aside aside,
              std::function<void(core::world::Event)> deliver);

  void carry_out(const core::world::PreparePluginTask& effect);
  void carry_out(const core::world::ReleasePluginTask& effect);
  /// Moves the task to other cores. Returns false, and does not answer, if no external driver runs it.
  bool adjust(const core::world::AdjustTask& effect);

 private:
  static constexpr int max_restarts = 5;

  struct Task {
    core::world::PreparePluginTask wanted;
    Watched supervisor;
    int restarts = 0;
  };

  void watch(const core::world::PreparePluginTask& wanted, Fd supervisor, int restarts);
  void on_supervisor_ended(const core::world::TaskKey& key);

  boost::asio::io_context& loop_;
  const LaunchPad& pad_;
  TaskScope& scope_;
  Aside aside_;
  std::function<void(core::world::Event)> deliver_;
  std::map<core::world::TaskKey, Task> tasks_;  // those whose supervisor has not been reaped
};

}  // namespace io_real::host
