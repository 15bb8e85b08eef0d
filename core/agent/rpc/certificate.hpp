// The end of the TLS certificate that this agent shows: a metric always, and a line in the log once a day in its last
// month. An agent whose certificate has ended is refused by all others.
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
  /// Not set: the agent shows none.
  explicit CertificateEnd(WallTime ends) : ends_(ends) {}
  /// Another certificate has been read.
  void change(WallTime ends) { *this = CertificateEnd(ends); }

  Instant deadline() const { return ends_.is_set() ? look_at_ : Instant::never(); }
  /// What the operator is to be told, if it is time for that.
  std::optional<world::Logged> wake(Now now);
  void add_metrics(WallTime now, std::vector<base::Metric>& out) const;

 private:
  WallTime ends_;
  Instant look_at_{};
};

/// CertificateEnd as a part of the agent.
class Certificate {
 public:
  explicit Certificate(const Config& config) : end_(config.certificate_ends) {}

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
