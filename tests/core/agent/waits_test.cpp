// Pending operations are shown to operators, and time out if they never complete.
#include <set>
#include <string>
#include <vector>

#include "core/describe/text.hpp"
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

/// A client whose effects get only the responses that the test provides.
class UnansweredAgent : public testing::Test {
 protected:
  void start(const std::function<void(Config&)>& change) {
    Config config;
    config.client.emplace();
    change(config);
    agent_.emplace(config, 1);
    tell(world::Woken{});
  }
  void tell(const world::Event& event) {
    agent_->handle({now, WallTime{1'800'000'000'000'000'000} + (now - Instant{})}, event, effects);
  }
  void run(Duration time) {
    const Instant until = now + time;
    for (int woken = 0; agent_->deadline() <= until; ++woken) {
      ASSERT_LT(woken, 1000) << "the agent's deadline does not move";
      now = std::max(now, agent_->deadline());
      tell(world::Woken{});
    }
    now = until;
  }
  template <class Effect>
  std::vector<Effect> all() const {
    std::vector<Effect> out;
    for (const world::Effect& effect : effects)
      if (const auto* one = core::base::get_if<Effect>(&effect)) out.push_back(*one);
    return out;
  }
  /// Returns the first field of each log line that has this message.
  std::vector<std::string> logged(const std::string& message) const {
    std::vector<std::string> out;
    for (const world::Logged& line : all<world::Logged>())
      if (line.message == message) out.push_back(line.fields.at(0).value);
    return out;
  }
  /// Returns the entry for `what` in /v1/agent/waits, or null if the agent is not waiting for it.
  boost::json::value shown(const std::string& what) {
    tell(world::ApiRequested{{1}, "GET", "/v1/agent/waits"});
    const auto body = boost::json::parse(all<world::ApiAnswered>().back().body);
    for (const auto& one : body.at("Waits").as_array())
      if (one.at("What").as_string() == what) return one;
    return nullptr;
  }

  Instant now{};
  world::Effects effects;

 private:
  std::optional<Agent> agent_;
};

TEST_F(UnansweredAgent, ALookupIsShownUntilItTimesOut) {
  start([](Config& config) { config.client_servers = {"a.test", "b.test"}; });
  run(119s);
  const auto lookup = shown("the addresses of a.test");
  ASSERT_TRUE(lookup.is_object());
  EXPECT_EQ(*describe::parse_wall_time(lookup.at("Deadline").as_string()) -
                *describe::parse_wall_time(lookup.at("Since").as_string()),
            2min);
  EXPECT_TRUE(logged("a call timed out").empty());

  run(1s);
  EXPECT_EQ(logged("a call timed out"), std::vector<std::string>{"the addresses of a.test"})
      << "one line in ten seconds";
  ASSERT_EQ(logged("failed to resolve servers").size(), 1U);
  EXPECT_TRUE(
      logged("failed to resolve servers")[0].starts_with("timed out after 2m0s waiting for the addresses of a.test"));
  EXPECT_EQ(all<world::ResolveName>().size(), 4U) << "the names are looked up again";
  EXPECT_EQ(shown("the addresses of a.test").at("Since"), lookup.at("Deadline")) << "only the new lookup is shown";
}

TEST_F(UnansweredAgent, AProfileIsEndedWhenItsCallerLeavesOrItsTimeIsOver) {
  start([](Config& config) { config.enable_debug = true; });
  tell(world::ApiRequested{{1}, "GET", "/v1/agent/pprof/profile?seconds=5"});
  tell(world::ApiRequested{{2}, "GET", "/v1/agent/pprof/profile?seconds=5"});
  const auto asked = all<world::InspectProcess>();
  ASSERT_EQ(asked.size(), 2U);
  tell(world::ApiCancelled{{1}});
  ASSERT_EQ(all<world::EndInspection>().size(), 1U);
  EXPECT_EQ(all<world::EndInspection>()[0].token, asked[0].token);
  run(65s);
  ASSERT_EQ(all<world::EndInspection>().size(), 2U);
  tell(world::ProcessInspected{asked[1].token, "too late"});
  ASSERT_EQ(all<world::ApiAnswered>().size(), 1U);
  EXPECT_EQ(all<world::ApiAnswered>()[0].request, world::RequestId{2});
  EXPECT_EQ(all<world::ApiAnswered>()[0].status, 500);
}

TEST_F(UnansweredAgent, TheServerTheClientAndConsulShareOneTable) {
  start([](Config& config) {
    config.server.emplace();
    config.consul.emplace().agent.url = "http://consul.test:8500";
    config.client_servers = {"a.test"};
  });
  std::set<std::uint64_t> tokens;
  const auto note = [&](const auto& effect) {
    if constexpr (requires { effect.token; }) {
      EXPECT_TRUE(tokens.insert(effect.token.value).second);
    }
  };
  for (const world::Effect& effect : effects) core::base::visit(note, effect);
  const std::string what = "a read of the directory server/raft";
  EXPECT_EQ(shown(what).at("Since"), shown("an HTTP response from consul.test:8500").at("Since"));
  for (const world::ReadDirectory& read : all<world::ReadDirectory>())
    if (read.path == "server/raft") tell(world::DirectoryRead{read.token, {}, ""});
  EXPECT_TRUE(shown(what).is_null());
}

using WaitsInACluster = Servers;

TEST_F(WaitsInACluster, AClientShowsItsLongPollAndAnIdleServerNothing) {
  start(1);
  const NodeId client = start_client(0);
  run(20s);
  EXPECT_TRUE(answer(client, "GET", "/v1/agent/waits").body.contains("allocations from the server at 10.0.0.1:4647"));
  EXPECT_TRUE(answer(client, "GET", "/v1/agent/waits").body.contains("a server to list this node's allocations"));
  EXPECT_EQ(boost::json::parse(answer(0, "GET", "/v1/agent/waits").body).at("Total"), 0);
}

/// An agent whose disk can fail to read directories.
class WithFailingReads : public world::Machine {
 public:
  WithFailingReads(Config config, std::uint64_t seed, const bool& fails)
      : agent_(std::move(config), seed), fails_(fails) {}
  void handle(Now now, const world::Event& event, world::Effects& effects) override {
    const auto* const read = core::base::get_if<world::DirectoryRead>(&event);
    if (read == nullptr || !fails_) return agent_.handle(now, event, effects);
    agent_.handle(now, world::DirectoryRead{read->token, {}, "input/output error"}, effects);
  }
  Instant deadline() const override { return agent_.deadline(); }

 private:
  Agent agent_;
  const bool& fails_;
};

TEST_F(WaitsInACluster, AFailedReadIsNotTakenForAMissingAclResetFile) {
  start(0);
  Config config;
  config.acl.enabled = true;
  config.server.emplace();
  config.server->node_name = "one";
  config.server->version = "1.6.5";
  config.server->bootstrap_expect = 1;
  config.server->rpc_advertise = *Address::parse("10.0.0.1", io_sim::World::rpc_port);
  config.server->serf_advertise = *Address::parse("10.0.0.1", io_sim::World::serf_port);
  bool fails = false;
  world().start(world().add_node("one", "10.0.0.1", {}, [&](std::uint64_t seed) {
    return std::make_unique<WithFailingReads>(config, seed, fails);
  }));
  run(20s);
  ASSERT_EQ(answer(0, "PUT", "/v1/acl/bootstrap").status, 200);
  EXPECT_EQ(answer(0, "PUT", "/v1/acl/bootstrap").status, 400);
  fails = true;
  EXPECT_EQ(answer(0, "PUT", "/v1/acl/bootstrap").body, "failed to check for the ACL reset file: input/output error");
}

}  // namespace
}  // namespace core::agent
