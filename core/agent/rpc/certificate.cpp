#include "core/agent/rpc/certificate.hpp"

#include <chrono>
#include <string>

#include "core/describe/text.hpp"

namespace core::agent {
namespace {

constexpr Duration day = 24h;
constexpr Duration last_month = 30 * day;

}  // namespace

std::optional<world::Logged> CertificateEnd::wake(Now now) {
  if (now.instant < deadline()) return std::nullopt;
  const Duration left = ends_ - now.wall;
  if (left > last_month) {
    look_at_ = now.instant + (left - last_month);
    return std::nullopt;
  }
  look_at_ = now.instant + day;
  const std::string ends = describe::wall_time_text(ends_);
  if (left <= Duration{})
    return world::Logged{world::LogLevel::error,
                         "agent",
                         "the TLS certificate has expired: other agents will reject this agent's connections",
                         {{"ended", ends}}};
  return world::Logged{world::LogLevel::warn,
                       "agent",
                       "the TLS certificate expires soon: replace it and send SIGHUP",
                       {{"ends", ends}, {"days_left", std::to_string(left / day)}}};
}

void CertificateEnd::add_metrics(WallTime now, std::vector<base::Metric>& out) const {
  if (!ends_.is_set()) return;
  out.push_back(
      base::Metric::gauge_of("agent.tls.cert.expiration_seconds", std::chrono::duration<double>(ends_ - now).count()));
}

}  // namespace core::agent
