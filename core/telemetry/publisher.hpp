// Periodically pushes metrics to sinks and keeps summaries of them in memory.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

#include "core/telemetry/config.hpp"
#include "core/telemetry/deltas.hpp"
#include "core/telemetry/summary.hpp"

namespace core::telemetry {

class Publisher {
 public:
  static constexpr std::size_t max_intervals = 360;

  /// Whether the configuration requires any periodic work.
  static bool is_needed(const Config& config) {
    return !config.sinks.empty() || config.in_memory_interval > Duration{};
  }

  Publisher(Config config, Instant now);

  /// Returns the time at which publish() must be called next.
  Instant deadline() const;
  /// Accepts the current metrics, as returned by named(). Returns the packets for the sinks if a push is due, and
  /// stores a summary if an interval has ended. Missed intervals are skipped.
  std::vector<world::SendMetrics> publish(Now now, const std::vector<base::Metric>& metrics);

  /// The two halves of publish(). collect() does the work, and may run on another thread while only intervals() is
  /// called. Pass its interval to keep().
  struct Collected {
    std::vector<world::SendMetrics> packets;
    std::optional<Summary> interval;
  };
  Collected collect(Now now, const Summary& current);
  void keep(Summary interval);

  /// Returns the finished intervals within the retention period, oldest first.
  const std::deque<Summary>& intervals() const { return intervals_; }

 private:
  Config config_;
  Instant push_at_ = Instant::never();
  Deltas pushed_;
  Instant interval_began_;
  Instant interval_ends_ = Instant::never();
  Deltas summarised_;
  std::deque<Summary> intervals_;
};

}  // namespace core::telemetry
