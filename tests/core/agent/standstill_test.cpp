// Tests paused processes. Messages sent during the pause are handled, and the pause does not make peers time out.
#include <string>

#include "core/describe/text.hpp"
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class Standstill : public Servers {
 protected:
  std::string status_of(const std::string& client) {
    const auto node = server(*leader()).state().node(client);
    return node == nullptr ? "" : describe::text_of(node->status);
  }
};

TEST_F(Standstill, OfAServerIsNoSilenceOfItsClients) {
  start(1);
  const NodeId machine = start_client(0);
  ASSERT_TRUE(wait_for([&] { return !node_id(machine).empty(); }));
  const std::string client = node_id(machine);
  ASSERT_TRUE(wait_for([&] { return status_of(client) == "ready"; }));
  for (const auto time : {Duration(5s), Duration(30s), Duration(10min)}) {
    world().pause(0);
    run(time);
    world().resume(0);
    for (int i = 0; i < 120; ++i) {
      run(1s);
      ASSERT_EQ(status_of(client), "ready") << i << " s after it stood still for " << time / 1s << " s";
    }
  }
  // A client that really stops sending heartbeats is still detected.
  world().kill(machine);
  run(2min);
  EXPECT_EQ(status_of(client), "down");
}

// Late responses to heartbeats sent before the pause must not extend the lease, because there is a new leader.
TEST_F(Standstill, OfALeaderEndsItsLease) {
  start(3);
  for (int times = 0; times < 20; ++times) {
    const NodeId frozen = *leader();
    world().pause(frozen);
    ASSERT_TRUE(wait_for([&] { return leader().has_value(); }));
    register_job("j" + std::to_string(times), 10);
    world().resume(frozen);
    const Reply read = answer(frozen, "GET", "/v1/job/j" + std::to_string(times));
    EXPECT_EQ(read.status, 200) << "a read that does not know what another leader has committed";
    run(2s);
  }
}

}  // namespace
}  // namespace core::agent
