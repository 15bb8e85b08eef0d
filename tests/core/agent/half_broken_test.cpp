// Tests clusters in which a disk, a link or a connection works badly, or the servers lose their state.
#include <fmt/core.h>
#include <gtest/gtest.h>

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class HalfBroken : public Servers {
 protected:
  static void add_client(Config& config) {
    if (!config.client) config.client.emplace().node_name = config.node_name;
    config.client->plugins["raw_exec"] = boost::json::object{{"enabled", true}};
  }
  /// Starts a server, which is node 0, and a client, which is node 1.
  void start_pair() {
    start(1);
    start_client("10.0.0.1", "global", add_client);
    run(15s);
  }
  void start_combined(bool adapts_failover_ttl = true) {
    start(0);
    for (int i = 0; i < 3; ++i)
      start_server(3, i > 0 ? "10.0.0.1" : "", [&](Config& config) {
        add_client(config);
        config.server->heartbeats.adapts_failover_ttl = adapts_failover_ttl;
      });
    run(40s);
  }
  void run_job(const std::string& type) {
    const Reply done = answer(
        *leader(), "PUT", "/v1/jobs",
        R"({"Job":{"ID":"app","Type":")" + type +
            R"(","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"raw_exec","Config":{"command":"/bin/app"}}]}]}})");
    ASSERT_EQ(done.status, 200) << done.body;
    run(3s);
  }
  world::TaskKey task_on(NodeId node) { return world().host(node).tasks().begin()->first; }
  bool runs(NodeId node, const world::TaskKey& key) {
    return world().host(node).tasks().contains(key) && !world().host(node).tasks().at(key).ended;
  }
  void restart(NodeId node) {
    world().kill(node);
    world().start(node);
  }
  std::string problems() {
    return boost::json::serialize(boost::json::parse(answer(*leader(), "GET", "/v1/overview").body).at("RootCauses"));
  }
  model::NodeStatus status_of(const std::string& id) { return server(*leader()).state().node(id)->status; }
  /// The new state gets a longer history than the old one had.
  void lose_server_state() {
    world().reformat(0);
    world().start(0);
    run(30s);
    for (int i = 0; i < 40; ++i) register_job(fmt::format("other-{}", i), 1);
    restart(1);
    run(10min);
  }
  std::shared_ptr<Reply> download_slowly(std::size_t bytes) {
    start_pair();
    run_job("service");
    world().host(1).on(
        world::WriteTaskFile{.key = task_on(1), .path = "t/local/dump", .bytes = std::string(bytes, 'x')});
    run(1s);
    world().network().set_link(1, 0, {.bytes_per_second = 125'000});
    return ask(0, "GET", "/v1/client/fs/cat/" + task_on(1).alloc_id + "?path=t/local/dump");
  }
};

TEST_F(HalfBroken, TasksOutliveTheServersStateUntilASnapshotIsRestored) {
  start_pair();
  run_job("service");
  const world::TaskKey task = task_on(1);
  const std::string snapshot = answer(0, "GET", "/v1/operator/snapshot").body;
  lose_server_state();
  ASSERT_TRUE(runs(1, task));
  ASSERT_EQ(answer(0, "PUT", "/v1/operator/snapshot", snapshot).status, 200);
  run(1min);
  EXPECT_TRUE(runs(1, task));
  answer(0, "DELETE", "/v1/job/app");
  EXPECT_TRUE(wait_for([&] { return !runs(1, task); }));
}

TEST_F(HalfBroken, AKeptTaskMakesWayWhenItsJobIsRunAgain) {
  start_pair();
  run_job("service");
  const world::TaskKey task = task_on(1);
  lose_server_state();
  ASSERT_TRUE(runs(1, task));
  run_job("service");
  EXPECT_FALSE(runs(1, task));
  EXPECT_EQ(world().host(1).running(), 1U);
}

// One late heartbeat moves a client to the next server, while its blocking queries stay where they are.
TEST_F(HalfBroken, AClientNoticesTheDeathOfAServerThatHasOnlyItsBlockingQueries) {
  start(3);
  const NodeId client = start_client("10.0.0.1", "global", add_client);
  const auto current_server = [&] {
    const std::string first = static_cast<const Agent*>(world().machine(client))->client()->status().servers.front();
    return *world().node_at(*Address::parse(first));
  };
  run(15s);
  const std::string job =
      R"({"Job":{"ID":"app","TaskGroups":[{"Name":"g","Services":[{"Name":"app","Provider":"nomad"}],)"
      R"("Tasks":[{"Name":"t","Driver":"raw_exec","Config":{"command":"/bin/app"}}]}]}})";
  ASSERT_EQ(answer(*leader(), "PUT", "/v1/jobs", job).status, 200);
  run(15s);
  const NodeId former = current_server();
  for (int pauses = 0; current_server() == former; ++pauses) {
    ASSERT_LT(pauses, 50);
    world().pause(former);
    run(1400ms);
    world().resume(former);
    run(3300ms);
  }
  world().lose_power(former);
  run(3s);
  ASSERT_EQ(world().host(client).running(), 1U);
  ASSERT_EQ(answer(*leader(), "DELETE", "/v1/job/app").status, 200);
  EXPECT_TRUE(wait_for([&] { return world().host(client).running() == 0; }, 5s));
}

TEST_F(HalfBroken, ADownloadOverASlowLinkArrivesAndDelaysNoOtherCall) {
  const auto download = download_slowly(9'000'000);
  run(20s);
  EXPECT_EQ(answer(1, "PUT", "/v1/jobs", job_of("j", 1), 2s).status, 200);
  ASSERT_TRUE(wait_for([&] { return download->over; }, 60s));
  EXPECT_EQ(download->body.size(), 9'000'000U);
  EXPECT_EQ(server(0).state().node(node_id(1))->last_missed_heartbeat_index, 0U);
}

TEST_F(HalfBroken, ADownloadThatIsCutDoesNotLookComplete) {
  const auto download = download_slowly(9'000'000);
  run(50s);
  world().lose_power(1);
  ASSERT_TRUE(wait_for([&] { return download->over; }));
  EXPECT_EQ(download->status, 0);
}

TEST_F(HalfBroken, AnImpairedMachineIsNamedAndReturnsByItself) {
  start_combined();
  const NodeId broken = *leader();
  world().disk(broken).faults().is_read_only = true;
  ask(broken, "PUT", "/v1/jobs", job_of("j", 1));
  run(3s);
  run_job("system");
  EXPECT_TRUE(problems().contains("server-impaired")) << problems();
  EXPECT_TRUE(problems().contains("node-impaired")) << problems();
  world().disk(broken).faults() = {};
  run(30s);
  EXPECT_EQ(problems(), "[]");
  EXPECT_EQ(world().host(broken).running(), 1U);
  EXPECT_EQ(server(broken).state().index(), server(*leader()).state().index());
}

TEST_F(HalfBroken, ALoneServerRefusesWritesUntilItsDiskWorks) {
  start(1);
  world().disk(0).faults().is_read_only = true;
  for (const char* const job : {"pending", "refused"}) {
    const Reply write = answer(0, "PUT", "/v1/jobs", job_of(job, 1), 1s);
    EXPECT_EQ(write.status, 500);
    EXPECT_TRUE(write.body.contains("Read-only file system")) << write.body;
  }
  EXPECT_EQ(answer(0, "GET", "/v1/jobs").status, 200);
  world().disk(0).faults() = {};
  run(2s);
  register_job("later", 1);
  world().lose_power(0);
  world().start(0);
  run(5s);
  EXPECT_NE(server(0).state().job("default", "later"), nullptr);
  EXPECT_EQ(server(0).state().job("default", "refused"), nullptr);
}

TEST_F(HalfBroken, WorkWhoseEndWasReportedButNotStoredIsNotRepeated) {
  start_pair();
  int starts = 0;
  world().script_task = [&](NodeId, const io_sim::Launch&) {
    ++starts;
    io_sim::TaskLife life;
    life.runs = 10s;
    return life;
  };
  run_job("batch");
  const std::string alloc = task_on(1).alloc_id;
  world().disk(1).faults().is_read_only = true;
  run(15s);
  const auto reported = server(0).state().alloc(alloc);
  ASSERT_EQ(reported->client_status, model::ClientStatus::complete);
  world().lose_power(1);
  world().disk(1).faults() = {};
  world().start(1);
  run(1min);
  EXPECT_EQ(starts, 1);
  EXPECT_EQ(server(0).state().alloc(alloc)->modify_index, reported->modify_index);
}

TEST_F(HalfBroken, TheLeadersNodeIsMissedAsSoonAsAnyOtherUnlessTheOperatorHasSetATime) {
  for (const bool is_default : {true, false}) {
    start_combined(is_default);
    const std::string dead = node_id(*leader());
    world().lose_power(*leader());
    run(is_default ? 29s : 299s);
    EXPECT_EQ(status_of(dead), model::NodeStatus::ready);
    run(4s);
    EXPECT_EQ(status_of(dead), model::NodeStatus::down);
    EXPECT_EQ(status_of(node_id(*leader())), model::NodeStatus::ready);
  }
}

TEST_F(HalfBroken, AfterAPowerCutMachinesHaveFiveMinutesToBoot) {
  start_combined();
  const std::string slow = node_id(2);
  for (NodeId node = 0; node < 3; ++node) world().lose_power(node);
  for (NodeId node = 0; node < 2; ++node) world().start(node);
  run(290s);
  EXPECT_EQ(status_of(slow), model::NodeStatus::ready);
}

}  // namespace
}  // namespace core::agent
