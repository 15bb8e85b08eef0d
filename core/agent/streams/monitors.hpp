// Sends log lines to the shell and to callers of /v1/agent/monitor. Each recipient has its own log level. The agent's
// parts emit lines at all levels, and this class filters them at the end of each turn.
#pragma once

#include <cstddef>
#include <map>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

class Monitors {
 public:
  Monitors(const Config& config, Replies& replies) : replies_(replies), level_(config.log_level) {}

  bool may_read_debug() const { return level_ <= world::LogLevel::debug || !monitors_.empty(); }
  /// Sends the log effects starting at `from` to the monitors, and removes lines below the configured level.
  void filter_lines(Turn& turn, std::size_t from);

  using Hooks = parts::Hooks<Routed<api::MonitorLogs>, world::Reloaded, CallersLeft, Exiting>;
  void on(Turn& turn, const Routed<api::MonitorLogs>& routed);
  void on(Turn&, const world::Reloaded& event) { level_ = event.log_level; }
  void on(Turn& turn, const CallersLeft& left);
  void on(Turn& turn, const Exiting& event);

 private:
  Replies& replies_;
  world::LogLevel level_;
  std::map<Caller, api::MonitorLogs> monitors_;
};

}  // namespace core::agent
