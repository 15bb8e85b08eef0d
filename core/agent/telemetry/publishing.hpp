// Publishes metrics to the sinks at their intervals, and prints them on SIGUSR1. Without sinks or in-memory intervals
// it stores nothing and sets no timer.
#pragma once

#include <functional>
#include <memory>

#include "core/agent/telemetry/usage.hpp"
#include "core/telemetry/publisher.hpp"

namespace core::agent {

class Publishing {
 public:
  Publishing(const Config& config, Usage& usage)
      : config_(config.telemetry), usage_(usage), calls_(usage.call_table()) {}

  /// The agent's uptime, which is the period that the counters cover.
  Duration age(Instant now) const { return now - began_; }
  /// Returns the last completed in-memory interval, or null if intervals are disabled or none has completed yet.
  const telemetry::Summary* last_interval() const;

  using Hooks = parts::Hooks<parts::Timer, Started, world::MetricsDumpRequested>;
  void on(Turn& turn, const Started& event);
  void on(Turn& turn, const world::MetricsDumpRequested& event);
  void wake(Turn& turn);
  Instant deadline() const { return publish_at_; }

 private:
  using Format = std::function<telemetry::Publisher::Collected(Now, const telemetry::Summary&)>;
  using Then = std::function<void(Turn&, telemetry::Publisher::Collected)>;
  /// Reads the metrics and calls `format`, off the event loop if there are many. Then calls `then` on the loop.
  void read(Turn& turn, Format format, Then then);

  const telemetry::Config& config_;
  Usage& usage_;
  Calls::Owner calls_;
  Instant began_;
  std::shared_ptr<telemetry::Publisher> publisher_;
  Instant publish_at_ = Instant::never();  // never() while metrics are being collected, so collections never overlap
};

}  // namespace core::agent
