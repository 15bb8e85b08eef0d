// Tests how a client finds its servers through a DNS name.
#include <string>

#include "core/describe/text.hpp"
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class ClientServers : public Servers {
 protected:
  // Returns true if the client is ready in the state of server `at`.
  bool is_ready(NodeId client, NodeId at) {
    const auto node = server(at).state().node(node_id(client));
    return node != nullptr && describe::text_of(node->status) == "ready";
  }
};

TEST_F(ClientServers, AreFoundOnceTheirNameMeansSomething) {
  start(1);
  const NodeId client = start_client("servers.test");
  run(3min);
  EXPECT_FALSE(is_ready(client, 0));
  world().set_name("servers.test", "10.0.0.1");
  EXPECT_TRUE(wait_for([&] { return is_ready(client, 0); }));
}

TEST_F(ClientServers, AreFoundAgainAtAnotherAddress) {
  start(1);
  world().set_name("servers.test", "10.0.0.1");
  const NodeId client = start_client("servers.test");
  ASSERT_TRUE(wait_for([&] { return is_ready(client, 0); }));
  world().kill(0);
  const NodeId moved = start_server(1, "");
  run(3min);
  EXPECT_FALSE(is_ready(client, moved));
  world().set_name("servers.test", "10.0.0.3");
  EXPECT_TRUE(wait_for([&] { return is_ready(client, moved); }, 2min));
}

}  // namespace
}  // namespace core::agent
