// Tests how the Consul registry handles sidecar services and ACL tokens.
#include <gtest/gtest.h>

#include "core/consul/self.hpp"
#include "tests/core/consul/beside.hpp"

namespace tests {
namespace {

using namespace core;
using ServiceIds = std::set<std::string>;

consul::Registration with_sidecar() {
  consul::Registration out = service("a");
  out.sidecar = boost::json::object{{"Port", 21000}};
  return out;
}

ServiceIds listed_beside(const Beside& beside) {
  const std::vector<std::string> all = beside.listed();
  return {all.begin(), all.end()};
}

const ServiceIds service_and_sidecar{"_nomad-task-a", "_nomad-task-a-sidecar-proxy"};

TEST(ConsulSidecar, IsRegisteredOnceWithItsService) {
  Beside beside;
  beside.want("a", {with_sidecar()});
  beside.run(1min);
  EXPECT_EQ(listed_beside(beside), service_and_sidecar);
  EXPECT_EQ(std::ranges::count_if(beside.asked, [](const std::string& one) { return one.starts_with("PUT"); }), 1);
}

TEST(ConsulSidecar, IsRegisteredAgainWhenSomebodyHasRemovedIt) {
  Beside beside;
  beside.want("a", {with_sidecar()});
  beside.run(1s);
  beside.there.answer(consul::request({}, "PUT", "/v1/agent/service/deregister/_nomad-task-a-sidecar-proxy"));
  ASSERT_EQ(listed_beside(beside), ServiceIds{"_nomad-task-a"});
  beside.run(16s);
  EXPECT_EQ(listed_beside(beside), service_and_sidecar);
}

TEST(ConsulSidecar, IsRemovedAlsoAfterARestartOfConsul) {
  for (const bool service_stays : {false, true}) {
    Beside beside;
    beside.want("a", {with_sidecar()});
    beside.run(1s);
    beside.there.stop();
    beside.there.start(false);
    beside.want("a", service_stays ? std::vector{service("a")} : std::vector<consul::Registration>{});
    beside.run(1s);
    EXPECT_EQ(listed_beside(beside), service_stays ? ServiceIds{"_nomad-task-a"} : ServiceIds{});
  }
}

TEST(ConsulRegistry, LeavesAServiceAloneThatWaitsForItsToken) {
  Beside beside;
  beside.want("a", {service("a")});
  beside.run(1s);
  std::vector wanted{service("a", 81), service("b")};
  for (consul::Registration& one : wanted) one.waits_for_token = true;
  beside.want("a", wanted);
  beside.run(1min);
  EXPECT_EQ(listed_beside(beside), ServiceIds{"_nomad-task-a"});
  EXPECT_EQ(beside.there.services().at("_nomad-task-a").at("Port"), 80);
}

TEST(ConsulSelf, NamesOnlyAVersionOfEnvoyThatCanBeATag) {
  const auto version = [](const std::string& list) {
    return consul::envoy_version_of(R"({"xDS": {"SupportedProxies": {"envoy": )" + list + "}}}");
  };
  EXPECT_EQ(version(R"(["1.33.2", "1.32.5"])"), "1.33.2");
  for (const char* const wrong : {"[]", "7", R"(["1/../other:1"])", "["}) EXPECT_EQ(version(wrong), "") << wrong;
}

TEST(ConsulSelf, NamesTheGrpcPortWithTlsToAnAgentThatUsesTls) {
  const char* const self = R"({"Config": {"Version": "1.20.0"}, "DebugConfig": {"GRPCPort": 1, "GRPCTLSPort": 2}})";
  EXPECT_EQ(consul::attributes_of(self, false).at("consul.grpc"), "1");
  EXPECT_EQ(consul::attributes_of(self, true).at("consul.grpc"), "2");
}

}  // namespace
}  // namespace tests
