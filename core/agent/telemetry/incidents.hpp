// Counts and logs refused connections, slow events and timed-out calls. Logging is rate-limited.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "core/agent/telemetry/log_rate_limit.hpp"

namespace core::agent {

class Incidents {
 public:
  using Hooks = parts::Hooks<parts::Metrics, world::ConnectionRefused, world::LoopWasSlow, CallTimedOut>;
  void on(Turn& turn, const world::ConnectionRefused& event);
  void on(Turn& turn, const world::LoopWasSlow& event);
  void on(Turn& turn, const CallTimedOut& event);
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  std::array<LogRateLimit, 3> refused_;  // by world::Listener
  LogRateLimit timeouts_;
  std::uint64_t slow_events_ = 0;
  Instant next_slow_warning_at_{};
};

}  // namespace core::agent
