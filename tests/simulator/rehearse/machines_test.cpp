#include "simulator/tools/rehearse/machines.hpp"

#include <gtest/gtest.h>

namespace simulator::rehearse {
namespace {

// Three servers, each at the address of a node in the given rack.
Capture servers_in_racks(const std::vector<std::string>& racks) {
  Capture out;
  for (const std::string& rack : racks) {
    const std::string number = std::to_string(out.nodes.size() + 1);
    model::Node& node = out.nodes.emplace_back();
    node.name = "n" + number;
    node.datacenter = "dc1";
    node.http_addr = "[fd00::" + number + "]:4646";
    node.status = model::NodeStatus::ready;
    node.meta["rack"] = rack;
    if (out.servers.size() < 3) out.servers.push_back({.name = "s" + number, .address = "[fd00::" + number + "]:4647"});
  }
  locate_servers(out);
  return out;
}

TEST(QuorumRisks, NameARackWithAMajority) {
  EXPECT_EQ(quorum_risks(servers_in_racks({"r1", "r1", "r2", "r3"}), "rack"),
            std::vector<std::string>{"The quorum depends on the rack r1, which has 2 of 3 servers: s1 and s2."});
  EXPECT_TRUE(quorum_risks(servers_in_racks({"r1", "r2", "r3", "r3"}), "rack").empty());
}

TEST(QuorumRisks, CountServersThatAreDownAlready) {
  Capture capture = servers_in_racks({"r1", "r2", "r3"});
  capture.servers[2].alive = false;
  EXPECT_EQ(quorum_risks(capture, "rack").size(), 4U) << "two machines and two racks";
}

}  // namespace
}  // namespace simulator::rehearse
