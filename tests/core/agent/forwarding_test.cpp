// Tests writes forwarded to a server that fails. A write made after the failure succeeds, and a write that may have
// arrived is not retried.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class Forwarding : public Servers {
 protected:
  /// Starts three servers with slow disks, so that a write is not yet committed when `until_proposed` has elapsed.
  void start_with_slow_disks() {
    io_sim::Timings timings = Servers::timings();
    timings.disk_sync = io_sim::Distribution::constant(40ms);
    start(3, timings);
  }
  static constexpr Duration until_proposed = 15ms;

  NodeId start_registered_client(NodeId of) {
    const NodeId client = start_client("10.0.0." + std::to_string(of + 1), "global", [](Config& config) {
      config.client->plugins["raw_exec"] = boost::json::object{{"enabled", true}};
    });
    run(15s);
    return client;
  }
  /// Returns the server that the client contacts first.
  NodeId server_of(NodeId client) {
    const auto servers = static_cast<const Agent*>(world().machine(client))->client()->status().servers;
    return *world().node_at(*Address::parse(servers.front()));
  }

  /// Returns how often the job was registered, by counting its evaluations.
  int registrations(NodeId node, const std::string& job) {
    int count = 0;
    server(node).state().evals_of_job("default", job, [&](const auto& eval) {
      count += eval->triggered_by == model::EvalTrigger::job_register ? 1 : 0;
      return true;
    });
    return count;
  }
  void expect_written_once(NodeId asked) {
    const Reply write = answer(asked, "PUT", "/v1/jobs", job_of("j", 10), 4s);
    EXPECT_EQ(write.status, 200) << write.body;
    run(15s);
    EXPECT_EQ(registrations(*leader(), "j"), 1);
  }
};

// The follower has not yet noticed that the connection is closed.
TEST_F(Forwarding, AWriteRightAfterTheLeaderWasKilledGoesToTheNextLeader) {
  start(3);
  const NodeId asked = follower();
  world().kill(*leader());
  expect_written_once(asked);
}

TEST_F(Forwarding, AWriteRightAfterTheLeaderLostPowerGoesToTheNextLeader) {
  start(3);
  const NodeId asked = follower();
  world().lose_power(*leader());
  expect_written_once(asked);
}

TEST_F(Forwarding, AWriteRightAfterTheLeaderFrozeGoesToTheNextLeaderAlone) {
  start(3);
  const NodeId asked = follower(), frozen = *leader();
  world().pause(frozen);
  expect_written_once(asked);
  world().resume(frozen);
  run(15s);
  EXPECT_EQ(registrations(*leader(), "j"), 1);
}

TEST_F(Forwarding, AWriteRightAfterAClientsServerWasKilledGoesToAnotherServer) {
  start(3);
  const NodeId client = start_registered_client(follower());
  ASSERT_EQ(answer(client, "GET", "/v1/jobs").status, 200);
  world().kill(server_of(client));
  expect_written_once(client);
}

TEST_F(Forwarding, AWriteRightAfterAServerOfAnotherRegionWasKilledGoesToAnotherServer) {
  start(3);
  const NodeId asked =
      start_server(1, "10.0.0.1", [](Config& config) { config.region = config.server->region = "eu"; });
  run(15s);
  // Forwarded requests rotate through the region's servers. These three reads open a connection to each server, so one
  // of the later writes goes to the killed server.
  for (int i = 0; i < 3; ++i) ASSERT_EQ(answer(asked, "GET", "/v1/jobs?region=global").status, 200);
  world().kill(follower());
  std::vector<std::shared_ptr<Reply>> writes;
  for (const char* job : {"a", "b", "c"})
    writes.push_back(ask(asked, "PUT", "/v1/jobs?region=global", job_of(job, 10)));
  run(15s);
  for (const auto& write : writes) EXPECT_EQ(write->status, 200) << write->body;
  for (const char* job : {"a", "b", "c"}) EXPECT_EQ(registrations(*leader(), job), 1) << job;
}

TEST_F(Forwarding, AWriteThatReachedALeaderWhichIsThenKilledIsNotSentAgain) {
  start_with_slow_disks();
  const auto write = ask(follower(), "PUT", "/v1/jobs", job_of("j", 10));
  run(until_proposed);
  world().kill(*leader());
  run(15s);
  EXPECT_EQ(write->status, 500);
  EXPECT_EQ(write->body, "rpc error: EOF");
  EXPECT_EQ(registrations(*leader(), "j"), 1) << "the followers had the entry";
}

TEST_F(Forwarding, AWriteThatReachedALeaderWhichThenFreezesFailsSoonAndIsNotSentAgain) {
  start_with_slow_disks();
  const NodeId frozen = *leader();
  const auto write = ask(follower(), "PUT", "/v1/jobs", job_of("j", 10));
  run(until_proposed);
  world().pause(frozen);
  ASSERT_TRUE(wait_for([&] { return write->over; }, 4s));
  EXPECT_EQ(write->status, 500);
  EXPECT_EQ(write->body,
            "rpc error: 10.0.0." + std::to_string(frozen + 1) +
                ":4647 lost leadership and is not responding; the request may or may not have been applied");
  run(15s);
  EXPECT_EQ(registrations(*leader(), "j"), 1) << "the followers had the entry";
}

struct SignalCount : io_sim::Watcher {
  int count = 0;
  void handled(io_sim::NodeId, io_sim::TrueTime, const world::Event&, const world::Effects&) override {}
  void signalled(io_sim::NodeId, io_sim::TrueTime, const world::TaskKey&, std::int32_t) override { ++count; }
};

// The client's server dies before relaying the response. By the time the forwarding server notices, the client is
// reachable through another server. Whether that server is tried depends on the order of the servers.
TEST_F(Forwarding, ASignalThatReachedItsTaskIsNotSentAgainThroughAnotherServer) {
  const std::string job = R"({"Job":{"ID":"j","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"raw_exec",)"
                          R"("Config":{"command":"/bin/true"}}]}]}})";
  SignalCount signals;
  for (NodeId round = 0; round < 6; ++round) {
    SCOPED_TRACE(round);
    start(3);
    world().script_task = [](NodeId, const io_sim::Launch&) { return io_sim::TaskLife{.ignores_signals = true}; };
    world().watch(&signals);
    signals.count = 0;
    const NodeId relay = server_of(start_registered_client(round / 2)), asked = (relay + 1 + round % 2) % 3;
    ASSERT_EQ(answer(asked, "PUT", "/v1/jobs", job).status, 200);
    run(5s);
    const auto allocs = boost::json::parse(answer(asked, "GET", "/v1/allocations").body);
    const std::string alloc(allocs.at(0).at("ID").as_string());

    const auto signal = ask(asked, "PUT", "/v1/client/allocation/" + alloc + "/signal", R"({"Signal":"SIGUSR1"})");
    while (signals.count == 0 && !signal->over) world().step();
    const io_sim::CutId cut = world().network().cut_between({relay}, {asked});
    world().kill(relay);
    run(3s);
    world().network().heal(cut);
    ASSERT_TRUE(wait_for([&] { return signal->over; }));
    run(1s);
    EXPECT_EQ(signals.count, 1) << signal->body;
    EXPECT_NE(signal->body, "No path to node") << "that would say that the signal was not sent";
  }
}

}  // namespace
}  // namespace core::agent
