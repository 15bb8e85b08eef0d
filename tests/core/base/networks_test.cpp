#include "core/base/networks.hpp"

#include <gtest/gtest.h>

namespace tests {
namespace {

// The candidates of a host whose default route is on eth0, unless `routed` says otherwise.
std::string candidates(const std::vector<std::pair<std::string, std::string>>& host, const char* routed = "eth0") {
  std::vector<core::base::HostAddress> all{{"lo", core::Address::parse("127.0.0.1", 0).value_or(core::Address{})}};
  for (const auto& [device, ip] : host) all.push_back({device, core::Address::parse(ip, 0).value_or(core::Address{})});
  std::string out;
  for (const auto& one : core::base::cluster_candidates(core::base::outer_addresses(all, routed, "own0"), routed))
    out += (out.empty() ? "" : " ") + one.address.ip_text();
  return out;
}

TEST(ClusterCandidates, APrivateNetworkComesBeforeAPublicOne) {
  EXPECT_EQ(candidates({{"eth0", "203.0.113.5"}, {"eth1", "fd00::5"}, {"eth1", "10.0.0.5"}}), "10.0.0.5");
  EXPECT_EQ(candidates({{"eth0", "203.0.113.5"}, {"eth0", "192.168.130.5"}}), "192.168.130.5");
  EXPECT_EQ(candidates({{"eth0", "203.0.113.5"}, {"eth0", "10.10.0.5"}, {"eth1", "10.114.0.2"}}), "10.114.0.2");
}

TEST(ClusterCandidates, NetworksInsideTheHostAreNone) {
  for (const char* const bridge : {"docker0", "br-0123456789ab", "nomad", "own0", "podman1", "virbr0"})
    EXPECT_EQ(candidates({{"eth0", "203.0.113.5"}, {"eth1", "169.254.0.5"}, {bridge, "172.17.0.1"}}), "203.0.113.5");
  EXPECT_EQ(candidates({{"eth0", "203.0.113.5"}, {"br-lan", "172.17.0.1"}}), "172.17.0.1");
  EXPECT_EQ(candidates({{"docker0", "172.17.0.1"}}, ""), "");
}

TEST(ClusterCandidates, OnlyTheDefaultRouteDecidesBetweenPrivateNetworks) {
  EXPECT_EQ(candidates({{"wg0", "10.8.0.1"}, {"eth0", "192.168.1.5"}, {"eth0", "192.168.1.99"}}), "192.168.1.5");
  EXPECT_EQ(candidates({{"eth0", "203.0.113.5"}, {"eth1", "10.0.0.5"}, {"wg0", "10.8.0.1"}}), "10.0.0.5 10.8.0.1");
}

}  // namespace
}  // namespace tests
