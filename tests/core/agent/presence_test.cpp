// Tests what service discovery lists, and what is replaced, while a machine is dead, stopped or cut from the leader.
#include <fmt/core.h>
#include <gtest/gtest.h>

#include "core/model/unresponsive.hpp"
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class NodePresenceInCluster : public Servers {
 protected:
  static constexpr NodeId mere_client = 3;

  /// Starts three combined machines and one that is only a client. Each runs an instance of the service `web`.
  void start_site(const std::function<void(Config&)>& change = {}) {
    start(0);
    const auto configure = [&](Config& config) {
      if (!config.client) config.client.emplace().node_name = config.node_name;
      config.client->plugins["raw_exec"] = boost::json::object{{"enabled", true}};
      if (config.server) config.server->heartbeats.adapts_failover_ttl = true;
      if (change) change(config);
    };
    for (int i = 0; i < 3; ++i) start_server(3, i > 0 ? "10.0.0.1" : "", configure);
    start_client("10.0.0.1", "global", configure);
    run(40s);
    for (NodeId node = 0; node < 4; ++node) ids_.at(node) = node_id(node);
    run_service("web", "system", 1);
    ASSERT_EQ(listed(), 4U);
  }
  void run_service(const std::string& name, const std::string& type, int count, const char* command = "/bin/app") {
    const std::string job =
        fmt::format(R"({{"Job":{{"ID":"{0}","Type":"{1}","TaskGroups":[{{"Name":"g","Count":{2},)"
                    R"("Networks":[{{"DynamicPorts":[{{"Label":"http"}}]}}],)"
                    R"("Services":[{{"Name":"{0}","Provider":"nomad","PortLabel":"http"}}],)"
                    R"("Tasks":[{{"Name":"t","Driver":"raw_exec","Config":{{"command":"{3}"}}}}]}}]}}}})",
                    name, type, count, command);
    const Reply done = answer(*leader(), "PUT", "/v1/jobs", job);
    ASSERT_EQ(done.status, 200) << done.body;
    run(15s);
  }
  std::size_t listed(const std::string& name = "web") {
    return boost::json::parse(answer(*leader(), "GET", "/v1/service/" + name + "?serving=true").body).as_array().size();
  }
  /// Returns the ID of its allocation, and its machine.
  std::pair<std::string, NodeId> first_instance(const std::string& name) {
    const auto one = boost::json::parse(answer(*leader(), "GET", "/v1/service/" + name).body).at(0);
    const auto host = std::ranges::find(ids_, std::string(one.at("NodeID").as_string())) - ids_.begin();
    return {std::string(one.at("AllocID").as_string()), static_cast<NodeId>(host)};
  }
  state::Ref<model::Node> row(NodeId node) { return server(*leader()).state().node(ids_.at(node)); }
  bool was_ever_marked(NodeId node) {
    return std::ranges::any_of(row(node)->events, [](const model::NodeEvent& event) {
      return event.details.contains(model::responds_detail) && event.details.at(model::responds_detail) == "false";
    });
  }
  void stop_agent(NodeId node) {
    world().signal(node, world::Signal::interrupt);
    ASSERT_TRUE(wait_for([&] { return !world().is_up(node) && leader(); }, 10s));
  }
  static void with_grace(Config& config) { config.client->stop_grace = 5min; }

 private:
  std::array<std::string, 4> ids_;
};

TEST_F(NodePresenceInCluster, ADeadMachineOfAnyRoleIsUnlistedLongBeforeItIsDown) {
  for (int role = 0; role < 3; ++role) {
    start_site();
    const NodeId dead = std::array{*leader(), follower(), mere_client}.at(role);
    world().lose_power(dead);
    run(9500ms);
    EXPECT_EQ(listed(), 3U) << role;
    EXPECT_EQ(row(dead)->status, model::NodeStatus::ready);
    run(13s);
    EXPECT_EQ(row(dead)->status, model::NodeStatus::down) << role;
    for (NodeId node = 0; node < 4; ++node) EXPECT_EQ(was_ever_marked(node), node == dead) << role << ' ' << node;
  }
}

TEST_F(NodePresenceInCluster, ANodeThatIsCutFromTheLeaderReportsThroughAnotherServer) {
  start_site();
  for (int round = 0; round < 8; ++round) {
    const NodeId cut = round % 2 == 0 ? follower() : mere_client;
    world().network().cut(*leader(), cut);
    world().network().cut(cut, *leader());
    run(40s);
    EXPECT_FALSE(was_ever_marked(cut)) << round;
    EXPECT_EQ(row(cut)->last_missed_heartbeat_index, 0U);
    world().network().heal_all();
    run(20s + round * 400ms);
  }
}

TEST_F(NodePresenceInCluster, AMachineThatStaysOffAfterABlackoutIsUnlistedAndThenReplaced) {
  start_site();
  for (NodeId node = 0; node < 4; ++node) world().lose_power(node);
  for (const NodeId node : {0U, 1U, 3U}) world().start(node);
  ASSERT_TRUE(wait_for([&] { return leader().has_value(); }));
  run(18s);
  EXPECT_EQ(listed(), 3U);
  EXPECT_TRUE(model::is_unresponsive(*row(2)));
  run(70s);
  EXPECT_EQ(row(2)->status, model::NodeStatus::ready);
  run(4s);
  EXPECT_EQ(row(2)->status, model::NodeStatus::down);
}

TEST_F(NodePresenceInCluster, WithoutASettingAStoppedAgentGetsWhatNomadWaits) {
  for (const bool was_leader : {true, false}) {
    start_site();
    const NodeId stopped = was_leader ? *leader() : follower();
    stop_agent(stopped);
    run(was_leader ? 295s : 28s);
    EXPECT_EQ(listed(), 4U);
    run(was_leader ? 7s : 4s);
    EXPECT_EQ(row(stopped)->status, model::NodeStatus::down);
  }
}

TEST_F(NodePresenceInCluster, TheGraceTimeOutlastsALeaderAndEndsWithTheAgentsReturn) {
  start_site(with_grace);
  stop_agent(mere_client);
  run(1min);
  const NodeId first = *leader();
  stop_agent(first);
  world().start(first);
  run(3min);
  EXPECT_EQ(listed(), 4U);
  EXPECT_TRUE(answer(*leader(), "GET", "/v1/overview").body.contains("agent-stopped"));
  world().start(mere_client);
  run(5s);
  EXPECT_FALSE(answer(*leader(), "GET", "/v1/overview").body.contains("agent-stopped"));
  EXPECT_FALSE(was_ever_marked(mere_client));
  world().lose_power(mere_client);
  run(8s);
  EXPECT_EQ(listed(), 3U);
  run(23s);
  EXPECT_EQ(row(mere_client)->status, model::NodeStatus::down);
}

TEST_F(NodePresenceInCluster, TheProblemsOfAStoppedAgentNameTheStop) {
  start_site(with_grace);
  const NodeId stopped = follower();
  stop_agent(stopped);
  for (int second = 0; second < 60; ++second, run(1s))
    EXPECT_FALSE(answer(*leader(), "GET", "/v1/overview").body.contains("server-impaired")) << second;
  answer(
      *leader(), "PUT", "/v1/jobs",
      R"({"Job":{"ID":"tied","Constraints":[{"LTarget":"${node.unique.name}","Operand":"=","RTarget":")" +
          row(stopped)->name +
          R"("}],"TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"raw_exec","Config":{"command":"/a"}}]}]}})");
  run(2s);
  const std::string problems = answer(*leader(), "GET", "/v1/overview").body;
  EXPECT_TRUE(problems.contains("Server is stopped")) << problems;
  EXPECT_TRUE(problems.contains("meets its constraints, but takes no new work: its agent is stopped")) << problems;
}

TEST_F(NodePresenceInCluster, NewWorkAvoidsAStoppedAgentAndSystemJobsReachItLater) {
  start_site(with_grace);
  stop_agent(mere_client);
  run_service("api", "service", 8);
  EXPECT_EQ(listed("api"), 8U);
  run_service("log", "system", 1);
  world().start(mere_client);
  run(10s);
  EXPECT_EQ(listed("log"), 4U);
}

TEST_F(NodePresenceInCluster, AReplacementWaitsForTheTaskOfAStoppedAgent) {
  start_site(with_grace);
  run_service("db", "service", 1);
  const auto [old, host] = first_instance("db");
  stop_agent(host);
  ASSERT_EQ(answer(*leader(), "POST", "/v1/allocation/" + old + "/stop").status, 200);
  run(2min);
  for (NodeId node = 0; node < 4; ++node) EXPECT_EQ(world().host(node).running(), node == host ? 2U : 1U) << node;
  world().start(host);
  run(20s);
  EXPECT_EQ(listed("db"), 1U);
}

TEST_F(NodePresenceInCluster, AnUpdateOrADrainLeavesTheInstanceOfAStoppedAgentUntilItReturns) {
  for (const bool drains : {false, true}) {
    start_site(with_grace);
    run_service("db", "service", 1);
    const auto [old, host] = first_instance("db");
    stop_agent(host);
    if (drains)
      answer(*leader(), "POST", "/v1/node/" + row(host)->id + "/drain", R"({"DrainSpec":{"Deadline":3600000000000}})");
    else
      run_service("db", "service", 1, "/bin/next");
    run(2min);
    EXPECT_EQ(listed("db"), 1U) << drains;
    const std::string problems = answer(*leader(), "GET", "/v1/overview").body;
    EXPECT_TRUE(!drains || problems.contains("waits because the agent of")) << problems;
    world().start(host);
    run(30s);
    ASSERT_EQ(listed("db"), 1U) << drains;
    EXPECT_NE(first_instance("db").first, old) << drains;
  }
}

TEST_F(NodePresenceInCluster, AMachineThatShutsDownIsUnlistedAtOnceAndGetsNoGrace) {
  start_site(with_grace);
  world().announce_shutdown(mere_client);
  ASSERT_TRUE(wait_for([&] { return !world().is_up(mere_client); }, 1s));
  EXPECT_EQ(listed(), 3U);
  run(21s);
  EXPECT_EQ(row(mere_client)->status, model::NodeStatus::down);
  EXPECT_EQ(model::presence_of(*row(mere_client)), model::Presence::shut_down);
  world().start(mere_client);
  run(10s);
  world().lose_power(mere_client);
  run(35s);
  EXPECT_EQ(model::presence_of(*row(mere_client)), model::Presence::present);
}

TEST_F(NodePresenceInCluster, ZeroSwitchesEachOff) {
  start_site([](Config& config) { config.client->stop_grace = Duration{}; });
  stop_agent(*leader());
  run(9s);
  EXPECT_EQ(listed(), 3U);
  start_site([](Config& config) {
    if (config.server) config.server->heartbeats.unlist_after = {};
  });
  world().lose_power(mere_client);
  run(35s);
  EXPECT_FALSE(was_ever_marked(mere_client));
}

TEST_F(NodePresenceInCluster, AnAgentWithoutALeaderStillStops) {
  start_site();
  for (NodeId node = 0; node < 2; ++node) world().lose_power(node);
  run(5s);
  for (const NodeId node : {2U, 3U}) {
    world().signal(node, world::Signal::interrupt);
    EXPECT_TRUE(wait_for([&] { return !world().is_up(node); }, 4100ms));
  }
}

}  // namespace
}  // namespace core::agent
