// Implements the SendMetrics effect. Each destination has its own thread, so a slow destination delays neither the
// agent nor other destinations.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/world/process.hpp"
#include "core/world/telemetry.hpp"

namespace io_real::telemetry {

class MetricSender {
 public:
  /// Receives failures, at most once a minute per destination. It is called from carry_out().
  using Log = std::function<void(const core::world::Logged&)>;

  explicit MetricSender(Log log);
  /// Does not wait for the threads: a name lookup cannot be interrupted.
  ~MetricSender();

  /// Handles only socket destinations. The caller handles console output.
  void carry_out(core::world::SendMetrics effect);

 private:
  struct Queue;
  Log log_;
  std::map<std::string, std::shared_ptr<Queue>> queues_;
};

}  // namespace io_real::telemetry
