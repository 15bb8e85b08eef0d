// Periodically pushes metrics to sinks and keeps summaries of them in memory.
#pragma once

#include <cstddef>
#include <deque>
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

  /// When publish() must be called next.
  Instant deadline() const;
  /// Takes a reading of all metrics (naming.hpp), and pushes or summarizes it if due. Missed intervals are skipped.
  std::vector<world::SendMetrics> publish(Now now, const std::vector<base::Metric>& metrics);
  /// The finished intervals within the retention period, the oldest first.
  const std::deque<Summary>& intervals() const { return intervals_; }

 private:
  void finish_interval(Now now, const std::vector<base::Metric>& metrics);

  Config config_;
  Instant push_at_ = Instant::never();
  Deltas pushed_;
  Instant interval_began_;
  Instant interval_ends_ = Instant::never();
  Deltas summarised_;
  std::deque<Summary> intervals_;
};

}  // namespace core::telemetry
