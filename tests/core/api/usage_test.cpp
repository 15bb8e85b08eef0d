// Tests host and task resource usage, computed from two samples and returned in Nomad's format.
#include <boost/json/parse.hpp>

#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class Usage : public Api {
 protected:
  void SetUp() override { fill(); }
};

TEST_F(Usage, OfAHostAreSharesOfTheTimeBetweenTwoReadings) {
  const Outcome outcome = ask("GET", "/v1/client/stats");
  ASSERT_TRUE(core::base::holds_alternative<Measure>(outcome));
  Readings<world::HostMeasured> host;
  host.before.cpus = {{"cpu0", 100, 50, 850, 1000}};
  host.now.cpus = {{"cpu0", 150, 60, 890, 1100}};
  host.now.memory_total = 1000;
  host.now.memory_available = 400;
  host.now.disks = {{"/dev/sda", "/", 100, 30, 60, 10, 5}};
  const json::value told = json::parse(core::base::get<Measure>(outcome).answer({.host = host}).body);
  const json::value& cpu = told.at("CPU").at(0);
  EXPECT_EQ(cpu.at("User").as_double(), 50);
  EXPECT_EQ(cpu.at("System").as_double(), 10);
  EXPECT_EQ(cpu.at("Idle").as_double(), 40);
  EXPECT_EQ(cpu.at("TotalPercent").as_double(), 60);
  EXPECT_EQ(told.at("Memory").at("Used").as_int64(), 600);
  EXPECT_NEAR(told.at("DiskStats").at(0).at("UsedPercent").as_double(), 33.33, 0.01);
  EXPECT_EQ(told.at("DiskStats").at(0).at("InodesUsedPercent").as_double(), 50);
}

TEST_F(Usage, OfAnAllocationIsThatOfItsTasksTogether) {
  std::string mine;
  view.held.allocs("", [&](const auto& alloc) {
    if (alloc->node_id == view.node()->id) mine = alloc->id;
    return mine.empty();
  });
  ASSERT_FALSE(mine.empty());
  const Outcome outcome = ask("GET", "/v1/client/allocation/" + mine + "/stats");
  ASSERT_TRUE(core::base::holds_alternative<Measure>(outcome));
  Readings<world::TaskMeasured> busy{.between = 1s};
  busy.now.cpu_user_ns = 500'000'000;
  busy.now.memory = {{"RSS", 10}};
  Readings<world::TaskMeasured> idle{.between = 1s};
  idle.now.memory = {{"RSS", 5}, {"Cache", 1}};
  const json::value told = json::parse(
      core::base::get<Measure>(outcome).answer({.tasks = {{nullptr, "busy", busy}, {nullptr, "idle", idle}}}).body);
  EXPECT_EQ(told.at("ResourceUsage").at("CpuStats").at("Percent").as_double(), 50);
  EXPECT_EQ(told.at("ResourceUsage").at("MemoryStats").at("RSS").as_int64(), 15);
  EXPECT_EQ(told.at("Tasks").at("idle").at("ResourceUsage").at("MemoryStats").at("Measured"),
            json::parse(R"(["RSS", "Cache"])"));
}

TEST_F(Usage, OfAnotherNodeIsAskedThere) {
  model::Node second = *view.node();
  const std::string other = second.id = "bbbbbbbb-0000-0000-0000-000000000000";
  ASSERT_EQ(apply(state::RegisterNode{second, {}, now.wall}).error, "");
  const Outcome outcome = ask("GET", "/v1/client/stats?node_id=" + other);
  ASSERT_TRUE(core::base::holds_alternative<ToNode>(outcome));
  EXPECT_EQ(core::base::get<ToNode>(outcome).node_id, other);
}

TEST_F(Usage, ACommandInATaskNeedsAWebsocketOfTheSameSite) {
  const std::string path = "/v1/client/allocation/" + std::string(36, 'a') + "/exec?task=x&command=%5B%22ls%22%5D";
  EXPECT_EQ(get(path).status, 400);
  Request request{.method = "GET", .target = path};
  request.headers = {{"host", "nomad.example:4646"},
                     {"upgrade", "websocket"},
                     {"sec-websocket-key", "x"},
                     {"origin", "http://evil.example"}};
  EXPECT_EQ(core::base::get<Answer>(route(view, request, now, now.instant, false, rng)).status, 403);
  request.headers["origin"] = "http://nomad.example:4646";
  EXPECT_EQ(core::base::get<TalkToTask>(route(view, request, now, now.instant, false, rng)).refusal,
            "Unknown allocation \"" + std::string(36, 'a') + "\"");
}

}  // namespace
}  // namespace core::api::tests
