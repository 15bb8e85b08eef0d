// What is done with metrics at intervals: they are pushed to sinks, and summaries of them are kept in memory.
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

  /// Whether the configuration asks for anything to be done at intervals.
  static bool is_needed(const Config& config) {
    return !config.sinks.empty() || config.in_memory_interval > Duration{};
  }

  Publisher(Config config, Instant now);

  /// When the owner is to call publish().
  Instant deadline() const;
  /// Takes a reading of all metrics (naming.hpp), and does what is due. Intervals that were missed are not made up for.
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
