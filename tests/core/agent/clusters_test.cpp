// Two clusters in one region keep their own state when their gossip pools are joined.
#include <string>

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class Clusters : public Servers {
 protected:
  bool has_job(NodeId node, const std::string& id) {
    return answer(node, "GET", "/v1/job/" + id + "?stale").status == 200;
  }
  std::size_t peers_of(NodeId node) { return server(node).raft()->configuration().servers.size(); }
};

TEST_F(Clusters, KeepTheirOwnWhenAServerOfOneJoinsTheOther) {
  start(3);
  register_job("payroll", 10);
  const NodeId stray = start_server(1, "");
  ASSERT_TRUE(wait_for([&] { return server(stray).is_established(); }));
  for (int i = 0; i < 50; ++i)
    ASSERT_EQ(answer(stray, "PUT", "/v1/jobs", job_of("stray-" + std::to_string(i), 10)).status, 200);
  world().kill(stray);
  world().start(stray);
  ASSERT_TRUE(wait_for([&] { return server(stray).is_established(); }));

  EXPECT_EQ(answer(0, "PUT", "/v1/agent/join?address=10.0.0.4").status, 200);
  run(1min);
  for (NodeId node = 0; node < 3; ++node) {
    EXPECT_EQ(peers_of(node), 3u);
    EXPECT_TRUE(has_job(node, "payroll"));
    EXPECT_FALSE(has_job(node, "stray-1"));
    EXPECT_EQ(server(node).server_addresses().size(), 3u) << "clients are not sent to the other cluster";
  }
  EXPECT_EQ(peers_of(stray), 1u);
  EXPECT_TRUE(has_job(stray, "stray-49"));
  EXPECT_FALSE(has_job(stray, "payroll"));
}

// The data directory records which cluster a server belongs to. A server that has lost the directory joins as a new
// server.
TEST_F(Clusters, TakeInAServerThatHasLostItsDisk) {
  start(3);
  register_job("payroll", 10);
  const NodeId stray = start_server(1, "10.0.0.1");
  ASSERT_TRUE(wait_for([&] { return server(stray).is_established(); }));
  run(10s);
  EXPECT_EQ(peers_of(*leader()), 3u);
  world().reformat(stray);
  const NodeId fresh = start_server(0, "10.0.0.1");
  ASSERT_TRUE(wait_for([&] { return peers_of(0) == 4 && has_job(fresh, "payroll"); }));
}

}  // namespace
}  // namespace core::agent
