// How often a client retries while no server answers, and how soon it is back afterwards.
#include <algorithm>
#include <cstdint>
#include <map>

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
namespace rpc = core::wire::rpc;

// Gives the client the heartbeat interval of a large cluster and a running task, then fails its blocking query.
void lose_all_servers(Rig& rig) {
  rig.ttl_ = 60min;
  rig.run(30s);
  rig.place("a1");
  rig.run(30s);
  rig.server_failure_ = "rpc error: connect: connection refused";
  rig.place("a2");  // ends the blocking query; the next call fails
}

TEST(ServerOutage, ClientsAreBackWithinTenSecondsButNotAllAtOnce) {
  constexpr int clients = 40;
  std::map<std::int64_t, int> back_in_second;
  for (std::uint64_t seed = 1; seed <= clients; ++seed) {
    Rig rig(Rig::default_config(), seed);
    lose_all_servers(rig);
    rig.run(30s);
    rig.server_failure_.clear();
    const auto registrations = rig.calls<rpc::NodeRegister>().size();
    const auto watches = rig.calls<rpc::NodeAllocsWanted>().size();
    const Instant restarted = rig.now_.instant;
    rig.run(11s);
    ASSERT_EQ(rig.running("a2"), 1) << "seed " << seed;
    EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), registrations);
    ++back_in_second[(rig.calls<rpc::NodeAllocsWanted>().at(watches).first - restarted) / 1s];
  }
  for (const auto& [second, count] : back_in_second) EXPECT_LT(count, clients / 2) << "in second " << second;
}

TEST(ServerOutage, RetriesSlowDownButStayLessThanHalfAMinuteApart) {
  Rig rig;
  lose_all_servers(rig);
  rig.run(5min);
  const auto before = rig.calls<rpc::NodeAllocsWanted>().size();
  rig.run(10min);
  const auto watches = rig.calls<rpc::NodeAllocsWanted>();
  EXPECT_GE(watches.size() - before, 40U);
  EXPECT_LE(watches.size() - before, 102U) << "each of two servers at most once in 12 s";
  for (std::size_t i = before; i < watches.size(); ++i) EXPECT_LE(watches[i].first - watches[i - 1].first, 24s);
}

}  // namespace
}  // namespace tests
