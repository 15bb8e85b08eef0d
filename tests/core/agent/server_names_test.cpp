// Tests how servers join each other through a DNS name.
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

using ServerNames = Servers;

TEST_F(ServerNames, AreLookedUpAgainUntilThereIsALeader) {
  start(0);
  for (const char* const ip : {"10.0.0.1", "10.0.0.2", "10.0.0.3"}) {
    world().set_name("servers.test", ip);  // like a load balancer: each server first resolves to itself
    start_server(3, "servers.test");
    run(300ms);
  }
  EXPECT_FALSE(leader());
  ASSERT_TRUE(wait_for([&] { return leader().has_value(); }));

  run(10s);
  const NodeId stranger = start_server(1, "");
  world().set_name("servers.test", "10.0.0.4");
  run(2min);
  EXPECT_EQ(server(stranger).gossip()->members().size(), 1U) << "a cluster that works joins nobody";
}

TEST_F(ServerNames, AServerListsItselfFirst) {
  start(3);
  const auto listed = boost::json::parse(answer(2, "GET", "/v1/agent/members").body);
  EXPECT_EQ(listed.at("Members").at(0).at("Name").as_string(), "server-3.global");
}

TEST_F(ServerNames, APrunedServerIsNotListedAnyMore) {
  start(3);
  const NodeId gone = follower();
  const std::string name = "server-" + std::to_string(gone + 1);
  world().kill(gone);
  ASSERT_TRUE(answer(*leader(), "GET", "/v1/agent/members").body.contains(name));
  EXPECT_EQ(answer(*leader(), "PUT", "/v1/agent/force-leave?prune=true&node=" + name).status, 200);
  EXPECT_FALSE(answer(*leader(), "GET", "/v1/agent/members").body.contains(name));
}

}  // namespace
}  // namespace core::agent
