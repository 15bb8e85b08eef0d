// Tests the placement of Consul Connect proxies, and which changes replace them.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "core/scheduler/job_diff.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;

TEST(Connect, KeepsProxiesOffClientsOfEarlierReleases) {
  World world;
  world.add_nodes(2);
  model::Job web = make_job("web", 2);
  web.task_groups[0].tasks[0].kind = "connect-proxy:web";
  world.run(web);
  EXPECT_TRUE(world.live("web").empty());
  model::Node upgraded = make_node("upgraded");
  upgraded.attributes["consul.connect.proxies"] = "true";
  upgraded.computed_class = "v1:upgraded";
  world.add(upgraded);
  web.id = "api";
  world.run(web);
  ASSERT_EQ(world.live("api").size(), 2U);
  for (const auto& alloc : world.live("api")) EXPECT_EQ(alloc->node_id, "upgraded");
}

TEST(Connect, ReplacesOnlyForWhatConsulCannotPassOn) {
  const auto replaces = [](const char* before, const char* after) {
    model::Job jobs[] = {make_job("web", 1), make_job("web", 1)};
    jobs[0].task_groups[0].services.emplace_back().connect = boost::json::parse(before);
    jobs[1].task_groups[0].services.emplace_back().connect = boost::json::parse(after);
    return core::scheduler::needs_replacement(jobs[0], jobs[1], jobs[0].task_groups[0].name);
  };
  const char* const plain = R"({"SidecarService": {}})";
  EXPECT_FALSE(replaces(plain, R"({"SidecarService": {"Tags": ["a"], "Proxy": {"Config": {"protocol": "http"}}}})"));
  EXPECT_FALSE(replaces(plain, R"({"SidecarService": {"Proxy": {"Upstreams": [{"DestinationName": "db"}]}}})"));
  EXPECT_TRUE(replaces(plain, R"({"SidecarService": {"Port": "own"}})"));
  EXPECT_TRUE(replaces(plain, R"({"SidecarService": {"Proxy": {"TransparentProxy": {}}}})"));
  EXPECT_TRUE(replaces(plain, R"({"SidecarService": {}, "SidecarTask": {"User": "envoy"}})"));
  EXPECT_TRUE(replaces(R"({"Gateway": {"Ingress": {"Listeners": [{"Port": 80}]}}})",
                       R"({"Gateway": {"Ingress": {"Listeners": [{"Port": 81}]}}})"));
}

TEST(Connect, ReplacesAProxyWhoseTokenWouldBeLoggedOut) {
  const auto replaces = [](const char* connect, const std::string& before, const std::string& after) {
    const auto job_with = [&](const std::string& identity) {
      model::Job job = make_job("web", 1);
      model::Service& service = job.task_groups[0].services.emplace_back();
      service.name = "api";
      service.provider = "consul";
      service.connect = boost::json::parse(connect);
      if (!identity.empty()) service.identity = model::WorkloadIdentity{.name = identity};
      return job;
    };
    const model::Job old_job = job_with(before);
    return core::scheduler::needs_replacement(old_job, job_with(after), old_job.task_groups[0].name);
  };
  const char* const sidecar = R"({"SidecarService": {}})";
  EXPECT_TRUE(replaces(sidecar, "consul-service_api-80", "consul-service_t-api-80"));
  EXPECT_TRUE(replaces(sidecar, "consul-service_api-80", ""));
  EXPECT_FALSE(replaces(sidecar, "consul-service_api-80", "consul-service_api-80"));
  EXPECT_FALSE(replaces(sidecar, "", "consul-service_api-80"));
  EXPECT_FALSE(replaces("null", "consul-service_api-80", "consul-service_t-api-80"));
}

}  // namespace
