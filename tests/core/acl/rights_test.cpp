// Tests the permissions granted by single and merged policies.
#include "core/acl/rights.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace {

using core::acl::Policy;
using core::acl::Rights;
using core::acl::Workload;

Rights rights(std::initializer_list<std::string_view> texts) {
  std::vector<Policy> policies;
  for (const std::string_view text : texts) {
    auto policy = core::acl::parse(text);
    EXPECT_TRUE(policy) << policy.error();
    if (policy) policies.push_back(std::move(*policy));
  }
  return Rights::of(policies);
}

TEST(AclRights, OfNobodyAreNone) {
  const Rights nobody;
  EXPECT_FALSE(nobody.in_namespace("default").may_anything());
  EXPECT_FALSE(nobody.in_namespace("*").may_anything());
  EXPECT_FALSE(nobody.on_agents().may("read"));
  EXPECT_FALSE(nobody.on_variable("default", "nomad/jobs").may("read"));
}

TEST(AclRights, OfManagementAreAll) {
  const Rights all = Rights::management();
  EXPECT_TRUE(all.in_namespace("any").may("submit-job"));
  EXPECT_TRUE(all.in_node_pool("any").may("delete"));
  EXPECT_TRUE(all.on_host_volume("any").may("mount-readwrite"));
  EXPECT_TRUE(all.on_variable("any", "a/b").may("destroy"));
  EXPECT_TRUE(all.on_quotas().may("write"));
  EXPECT_TRUE(all.as_operator().may("keyring-delete"));
}

TEST(AclRights, AreThoseOfAllPolicies) {
  const Rights both = rights({"namespace \"a\" { capabilities = [\"read-job\"] }",
                              "namespace \"a\" { capabilities = [\"read-fs\"] }\nnode { policy = \"read\" }"});
  EXPECT_TRUE(both.in_namespace("a").may("read-job"));
  EXPECT_TRUE(both.in_namespace("a").may("read-fs"));
  EXPECT_FALSE(both.in_namespace("a").may("submit-job"));
  EXPECT_FALSE(both.in_namespace("b").may_anything());
  EXPECT_TRUE(both.in_namespace("*").may("read-job"));
  EXPECT_TRUE(both.on_nodes().may("read"));
  EXPECT_FALSE(both.on_nodes().may("write"));
}

TEST(AclRights, TheClosestPatternCounts) {
  const Rights some = rights({R"(
    namespace "*" { policy = "write" }
    namespace "prod-*" { policy = "read" }
    namespace "prod-api" { policy = "deny" }
    namespace "*-api" { capabilities = ["alloc-exec"] })"});
  EXPECT_TRUE(some.in_namespace("dev").may("submit-job"));
  EXPECT_FALSE(some.in_namespace("prod-web").may("submit-job"));
  EXPECT_TRUE(some.in_namespace("prod-web").may("read-job"));
  EXPECT_FALSE(some.in_namespace("prod-api").may_anything());
  EXPECT_FALSE(some.in_namespace("dev-api").may("read-job"));
  EXPECT_TRUE(some.in_namespace("prod-x-api").may("read-job")) << "prod-* names five characters, *-api four";
}

TEST(AclRights, WhatOnePolicyDeniesNoOtherAllows) {
  for (const bool first : {true, false}) {
    const std::string_view allow =
        R"(namespace "a" { policy = "write" variables { path "x" { capabilities = ["write"] } } }
      agent { policy = "write" } operator { policy = "write" } host_volume "h" { policy = "write" })";
    const std::string_view deny =
        R"(namespace "a" { policy = "deny" variables { path "x" { capabilities = ["deny"] } } }
      agent { policy = "deny" } operator { capabilities = ["deny"] } host_volume "h" { policy = "deny" })";
    const Rights both = first ? rights({allow, deny}) : rights({deny, allow});
    EXPECT_FALSE(both.in_namespace("a").may_anything());
    EXPECT_FALSE(both.in_namespace("*").may_anything());
    EXPECT_FALSE(both.on_variable("a", "x").may("write"));
    EXPECT_FALSE(both.on_agents().may("read"));
    EXPECT_FALSE(both.as_operator().may("snapshot-save"));
    EXPECT_FALSE(both.on_host_volume("h").may("mount-readonly"));
  }
}

TEST(AclRights, SubmitJobIsAllThatCameOutOfIt) {
  const auto allowed = rights({"namespace \"a\" { capabilities = [\"submit-job\"] }"}).in_namespace("a");
  EXPECT_TRUE(allowed.may("register-job"));
  EXPECT_TRUE(allowed.may("promote-deployment"));
  EXPECT_TRUE(allowed.may("scale-job"));
  EXPECT_FALSE(allowed.may("read-job"));
  EXPECT_FALSE(allowed.may("dispatch-job"));
  const auto purge = rights({"namespace \"a\" { capabilities = [\"purge-job\"] }"}).in_namespace("a");
  EXPECT_TRUE(purge.may("deregister-job"));
  EXPECT_FALSE(purge.may("submit-job"));
}

TEST(AclRights, AWorkloadReadsTheVariablesThatAreKeptForIt) {
  const Workload web{"prod", "web", "front", "nginx"};
  const Rights none;
  for (const std::string_view path :
       {"nomad/jobs", "nomad/jobs/web", "nomad/jobs/web/front", "nomad/jobs/web/front/nginx"}) {
    EXPECT_TRUE(none.on_variable("prod", path, web).may("read")) << path;
    EXPECT_TRUE(none.on_variable("prod", path, web).may("list")) << path;
    EXPECT_FALSE(none.on_variable("prod", path, web).may("write")) << path;
    EXPECT_FALSE(none.on_variable("dev", path, web).may("read")) << path;
    EXPECT_FALSE(none.on_variable("prod", path).may("read")) << path;
  }
  EXPECT_FALSE(none.on_variable("prod", "nomad/jobs/db", web).may("read"));
  EXPECT_FALSE(none.on_variable("prod", "nomad/jobs/web/front/nginx/more", web).may("read"));

  // An exact path rule takes precedence over the task's implicit access, and implicit access takes precedence over a
  // glob rule.
  const Rights some = rights({R"(namespace "prod" { variables {
    path "nomad/jobs/web" { capabilities = ["deny"] }
    path "nomad/*" { capabilities = ["write"] } } })"});
  EXPECT_FALSE(some.on_variable("prod", "nomad/jobs/web", web).may("read"));
  EXPECT_TRUE(some.on_variable("prod", "nomad/jobs/web/front", web).may("read"));
  EXPECT_FALSE(some.on_variable("prod", "nomad/jobs/web/front", web).may("write"));
  EXPECT_TRUE(some.on_variable("prod", "nomad/jobs/db", web).may("write"));
}

}  // namespace
