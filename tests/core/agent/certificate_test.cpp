// Tests the warnings before a TLS certificate expires.
#include <algorithm>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "core/agent/rpc/certificate.hpp"

namespace core::agent {
namespace {

constexpr Duration day = 24h;

TEST(CertificateEnd, IsToldOnceADayInTheLastMonth) {
  Now now{{1'000'000'000}, {1'800'000'000'000'000'000}};
  CertificateEnd end(now.wall + 100 * day);
  int told = 0;
  std::string last;
  const Instant began = now.instant;
  while (now.instant < began + 105 * day) {
    const Instant next = std::max(now.instant, end.deadline());
    now.wall = now.wall + (next - now.instant);
    now.instant = next;
    if (const auto line = end.wake(now)) {
      ++told;
      last = line->message;
      EXPECT_EQ(line->level, now.instant < began + 100 * day ? world::LogLevel::warn : world::LogLevel::error);
    }
    ASSERT_GT(end.deadline(), now.instant);
    if (now.instant == began) {
      EXPECT_EQ(end.deadline(), began + 70 * day) << "nothing is looked at before";
    }
  }
  EXPECT_EQ(told, 30 + 6);
  EXPECT_EQ(last, "the TLS certificate has expired: other agents will reject this agent's connections");
}

TEST(CertificateEnd, IsAMetric) {
  const WallTime now{1'800'000'000'000'000'000};
  std::vector<base::Metric> metrics;
  CertificateEnd(WallTime{}).add_metrics(now, metrics);
  EXPECT_TRUE(metrics.empty());
  EXPECT_EQ(CertificateEnd(WallTime{}).deadline(), Instant::never());
  CertificateEnd(now + 90s).add_metrics(now, metrics);
  ASSERT_EQ(metrics.size(), 1u);
  EXPECT_EQ(metrics.front().name, "agent.tls.cert.expiration_seconds");
  EXPECT_EQ(metrics.front().value.sum, 90);
}

}  // namespace
}  // namespace core::agent
