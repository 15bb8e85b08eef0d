// Carries out SendMetrics. Each destination has a thread, so that a slow one delays neither the agent nor the others.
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
  /// Hears of failures, at most once a minute for each destination. It is called within carry_out().
  using Log = std::function<void(const core::world::Logged&)>;

  explicit MetricSender(Log log);
  /// Does not wait for the threads: a name lookup cannot be interrupted.
  ~MetricSender();

  /// For sockets; the console is the caller's.
  void carry_out(core::world::SendMetrics effect);

 private:
  struct Queue;
  Log log_;
  std::map<std::string, std::shared_ptr<Queue>> queues_;
};

}  // namespace io_real::telemetry
