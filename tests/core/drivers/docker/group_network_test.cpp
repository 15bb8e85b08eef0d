// Tasks with a group network share the network namespace of a pause container.
#include <algorithm>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;

const std::string network_name = "nomad_init_8a7f1c2e-0000-4000-8000-000000000001";

class GroupNetworks : public testing::Test {
 protected:
  static DockerJob job(const std::string& task, const std::string& config = R"({"image":"redis:7"})") {
    DockerJob made(task, json::parse(config));
    core::model::NetworkResource network;
    network.mode = "bridge";
    network.hostname = "shop";
    made.alloc.allocated_resources.shared.networks = {network};
    made.alloc.allocated_resources.shared.ports = {{"http", 20001, 80, "10.0.0.7"}};
    return made;
  }
  const io_sim::Engine::Container* find(const std::string& name) const {
    const auto& all = rig.engine.containers();
    const auto found = std::ranges::find_if(all, [&](const auto& each) { return each.second.name == name; });
    return found == all.end() ? nullptr : &found->second;
  }
  std::string host_config(const std::string& name, std::string_view key) const {
    const auto* const container = find(name);
    return container == nullptr ? "" : json::serialize(container->configuration.at("HostConfig").get_object().at(key));
  }
  void forget(const DockerJob& ended) {
    rig.with_driver([&](core::drivers::Driver& driver, core::Now now, core::drivers::Out& out) {
      driver.kill(now, ended.key, out);
    });
    rig.pass(10s);
    rig.with_driver([&](core::drivers::Driver& driver, core::Now now, core::drivers::Out& out) {
      driver.forget(now, ended.key, out);
    });
    rig.pass(10s);
  }
  std::size_t started() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        rig.news, [](const auto& news) { return core::base::holds_alternative<core::world::TaskStarted>(news); }));
  }

  DockerRig rig;
};

// Another task can change the mount source while the image is being pulled.
TEST(DockerMounts, AreLookedAtRightBeforeTheContainerIsMade) {
  DockerRig rig;
  const auto has_asked = [&](std::string_view what) {
    return std::ranges::any_of(rig.asked, [&](const std::string& one) { return one.starts_with(what); });
  };
  rig.start(DockerJob("web", json::parse(R"({"image":"redis:7","volumes":["../alloc/shared:/shared"]})")));
  for (int i = 0; i < 10'000 && !has_asked("POST /images/create"); ++i) rig.pass(10ms);
  ASSERT_TRUE(has_asked("POST /images/create"));
  rig.link_at = "alloc/shared";
  rig.pass(1min);
  EXPECT_FALSE(has_asked("POST /containers/create"));
  EXPECT_TRUE(std::ranges::any_of(
      rig.news, [](const auto& news) { return core::base::holds_alternative<core::drivers::NotStarted>(news); }));
}

TEST_F(GroupNetworks, AreMadeForTheFirstTaskAndGoWithTheLast) {
  rig.start(job("web"));
  rig.start(job("side"));
  rig.pass(1min);
  EXPECT_EQ(started(), 2U);
  EXPECT_EQ(rig.engine.running(), 3U);
  EXPECT_EQ(
      host_config(network_name, "PortBindings"),
      R"({"80/tcp":[{"HostIp":"10.0.0.7","HostPort":"20001"}],"80/udp":[{"HostIp":"10.0.0.7","HostPort":"20001"}]})");
  EXPECT_EQ(host_config("web-" + job("web").alloc.id, "NetworkMode"), "\"container:" + network_name + "\"");
  EXPECT_EQ(host_config("web-" + job("web").alloc.id, "PortBindings"), "{}");
  forget(job("web"));
  EXPECT_EQ(rig.engine.running(), 2U);
  forget(job("side"));
  EXPECT_TRUE(rig.engine.containers().empty());
}

TEST_F(GroupNetworks, DoNotHoldUpTheEndOfATaskThatWaitsForOne) {
  const DockerJob web = job("web");
  rig.start(web);
  const auto pulls_pause = [&] {
    return std::ranges::any_of(
        rig.asked, [](const std::string& one) { return one.find("fromImage=registry.k8s.io") != one.npos; });
  };
  for (int i = 0; i < 10'000 && !pulls_pause(); ++i) rig.pass(10ms);
  ASSERT_TRUE(pulls_pause());
  rig.news.clear();
  rig.with_driver(
      [&](core::drivers::Driver& driver, core::Now now, core::drivers::Out& out) { driver.kill(now, web.key, out); });
  EXPECT_TRUE(std::ranges::any_of(
      rig.news, [](const auto& news) { return core::base::holds_alternative<core::drivers::NotStarted>(news); }));
  rig.pass(1min);
  EXPECT_TRUE(rig.engine.containers().empty());
}

TEST_F(GroupNetworks, StayWhileTheAgentRestartsAndATaskIsStartedAgain) {
  rig.start(job("web"));
  rig.start(job("side"));
  rig.pass(1min);
  const auto* const network = find(network_name);
  ASSERT_NE(network, nullptr);
  const std::int64_t created = network->created;
  rig.restart_agent();
  for (const char* const task : {"web", "side"})
    rig.with_driver([&](core::drivers::Driver& driver, core::Now now, core::drivers::Out& out) {
      driver.recover(now, job(task).key, {}, {}, out);
    });
  rig.pass(20min);  // long enough for dangling containers to be removed
  forget(job("web"));
  rig.start(job("web"));
  rig.pass(1min);
  ASSERT_NE(find(network_name), nullptr);
  EXPECT_EQ(find(network_name)->created, created);
  EXPECT_EQ(rig.engine.running(), 3U);
  forget(job("web"));
  forget(job("side"));
  EXPECT_TRUE(rig.engine.containers().empty());
}

TEST_F(GroupNetworks, ThatCannotBeMadeAreTheReasonWhyTheTaskDoesNotStart) {
  rig.lives["nomad_init"].fails_to_start = true;
  rig.start(job("web"));
  rig.pass(1min);
  ASSERT_FALSE(rig.news.empty());
  const std::string told = text_of(rig.news.back());
  EXPECT_TRUE(told.starts_with("not started web: failed to create the group network: simulated failure (Failed"))
      << told;
  EXPECT_TRUE(rig.engine.containers().empty());
}

}  // namespace
}  // namespace tests
