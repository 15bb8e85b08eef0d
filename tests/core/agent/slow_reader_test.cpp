// A file is read no faster than the HTTP client consumes it.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

/// An agent on a host where every file is 8 MiB, and whose HTTP clients never read the response.
class HostWithLongFiles : public world::Machine {
 public:
  static constexpr std::size_t file_bytes = 8 << 20;

  HostWithLongFiles(Config config, std::uint64_t seed) : agent_(std::move(config), seed) {}

  void handle(Now now, const world::Event& event, world::Effects& effects) override {
    if (core::base::holds_alternative<world::ApiReceived>(event)) return;  // drop the caller's acknowledgements
    world::Effects made;
    agent_.handle(now, event, made);
    while (!made.empty()) {
      world::Effects next;
      for (world::Effect& effect : made) {
        if (const auto* read = core::base::get_if<world::ReadAllocFile>(&effect)) {
          const std::size_t size = std::min<std::size_t>(read->limit, file_bytes - std::min(read->offset, file_bytes));
          agent_.handle(now, world::AllocFileRead{read->token, std::string(size, 'x'), file_bytes, ""}, next);
          continue;
        }
        if (const auto* part = core::base::get_if<world::ApiStreamed>(&effect)) sent_ += part->bytes.size();
        effects.push_back(std::move(effect));
      }
      made = std::move(next);
    }
  }
  Instant deadline() const override { return agent_.deadline(); }

  const Agent& agent() const { return agent_; }
  std::size_t sent() const { return sent_; }

 private:
  Agent agent_;
  std::size_t sent_ = 0;
};

class SlowReader : public Servers {};

TEST_F(SlowReader, IsSentNoMoreThanHeTakesHoweverLongThatLasts) {
  io_sim::World world(7, timings());
  HostWithLongFiles* host = nullptr;
  Config config;
  config.node_name = "one";
  config.version = "1.6.5";
  config.server.emplace();
  config.server->node_name = config.node_name;
  config.server->version = config.version;
  config.server->bootstrap_expect = 1;
  config.server->lan_gossip = true;
  config.server->rpc_advertise = *Address::parse("10.0.0.1", io_sim::World::rpc_port);
  config.server->serf_advertise = *Address::parse("10.0.0.1", io_sim::World::serf_port);
  config.client.emplace();
  config.client->node_name = config.node_name;
  config.client->in_process_server = true;
  config.client->options["driver.raw_exec.enable"] = "true";
  const auto node = world.add_node(config.node_name, "10.0.0.1", {}, [&](std::uint64_t seed) {
    auto made = std::make_unique<HostWithLongFiles>(config, seed);
    host = made.get();
    return made;
  });
  world.start(node);
  const auto run = [&](Duration time) { world.run_until(world.now() + time); };
  const auto ask = [&](std::string method, std::string target, std::string body) {
    auto status = std::make_shared<int>(0);
    world.ask(node, {{}, std::move(method), std::move(target), {}, std::move(body)},
              [status](std::optional<world::ApiAnswered> answer) { *status = answer ? answer->status : -1; });
    run(10s);
    return *status;
  };
  run(20s);
  ASSERT_EQ(ask("PUT", "/v1/jobs",
                R"({"Job":{"ID":"x","Name":"x","Datacenters":["dc1"],"TaskGroups":[{"Name":"g","Count":1,"Tasks":[)"
                R"({"Name":"t","Driver":"raw_exec","Config":{"command":"/bin/sleep","args":["1h"]}}]}]}})"),
            200);
  std::string alloc;
  host->agent().server()->state().allocs("", [&](const auto& one) {
    alloc = one->id;
    return true;
  });
  ASSERT_NE(alloc, "");

  EXPECT_EQ(ask("GET", "/v1/client/fs/stream/" + alloc + "?path=x&plain=true&follow=false", ""), 0);
  const std::size_t sent = host->sent();
  EXPECT_GT(sent, 0U);
  EXPECT_LT(sent, HostWithLongFiles::file_bytes / 4);
  run(10min);
  EXPECT_EQ(host->sent(), sent);
}

}  // namespace
}  // namespace core::agent
