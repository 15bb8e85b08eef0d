// Reports the expiry time of the agent's TLS certificate as a metric, and logs a daily warning starting one month
// before expiry. Other agents reject an expired certificate.
#pragma once

#include <optional>
#include <vector>

#include "core/agent/agent.hpp"
#include "core/agent/turn.hpp"
#include "core/base/metric.hpp"
#include "core/base/time.hpp"
#include "core/world/process.hpp"

namespace core::agent {

class CertificateEnd {
 public:
  /// `ends` is unset if the agent has no certificate.
  explicit CertificateEnd(WallTime ends) : ends_(ends) {}
  /// Call when a new certificate is loaded.
  void change(WallTime ends) { *this = CertificateEnd(ends); }

  Instant deadline() const { return ends_.is_set() ? look_at_ : Instant::never(); }
  /// Returns the warning to log, if one is due.
  std::optional<world::Logged> wake(Now now);
  void add_metrics(WallTime now, std::vector<base::Metric>& out) const;

 private:
  WallTime ends_;
  Instant look_at_{};
};

/// Connects CertificateEnd to the agent's events and wake-ups.
class Certificate {
 public:
  explicit Certificate(const Config& config) : end_(config.certificate_ends) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Metrics, world::Reloaded>;
  void on(Turn&, const world::Reloaded& event) { end_.change(event.certificate_ends); }
  void wake(Turn& turn) {
    if (auto line = end_.wake(turn.now)) turn.out.emplace_back(std::move(*line));
  }
  Instant deadline() const { return end_.deadline(); }
  void add_metrics(Now now, std::vector<base::Metric>& out) const { end_.add_metrics(now.wall, out); }

 private:
  CertificateEnd end_;
};

}  // namespace core::agent
