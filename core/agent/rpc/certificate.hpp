// The end of the TLS certificate that this agent shows: a metric always, and a line in the log once a day in its last
// month. An agent whose certificate has ended is refused by all others.
#pragma once

#include <optional>
#include <vector>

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

}  // namespace core::agent
