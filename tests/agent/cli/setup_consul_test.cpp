// Tests the requests that `nomad setup consul` sends. Paths and names match HashiCorp's Nomad 2.0.
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

/// Sets up a Consul that has the auth method, the binding rule for services, and some unrelated objects.
void half_set_up(Fake& fake) {
  fake.io.environment = {{"CONSUL_HTTP_ADDR", "consul:8500"}};
  fake.answer("GET /v1/acl/auth-methods", R"([{"Name":"nomad-workloads"}])");
  fake.answer("GET /v1/acl/binding-rules", R"([{"ID":"r1","AuthMethod":"nomad-workloads","BindType":"service",
      "BindName":"${value.nomad_service}","Selector":"\"nomad_service\" in value"},{"ID":"r2","AuthMethod":"other"}])");
  fake.answer("GET /v1/acl/policies", R"([{"ID":"p1","Name":"global-management"}])");
  fake.answer("GET /v1/acl/roles", "[]");
}

TEST(SetupConsul, CreatesOnlyWhatIsMissingAndOnlyWhenAgreed) {
  Fake fake;
  half_set_up(fake);
  fake.io.read_line = [] { return std::optional<std::string>("n"); };
  EXPECT_EQ(fake.run({"setup", "consul"}), 0);
  EXPECT_EQ(fake.asked.size(), 5U);
  for (const char* kind : {"binding-rule", "policy", "role"}) fake.answer(std::string("PUT /v1/acl/") + kind, "{}");
  EXPECT_EQ(fake.run({"setup", "consul", "-y"}), 0) << fake.err;
  ASSERT_EQ(fake.asked.size(), 8U);
  EXPECT_TRUE(fake.bodies[5].contains("nomad-${value.nomad_namespace}-tasks")) << fake.bodies[5];
  EXPECT_EQ(fake.bodies[7], R"({"Name":"nomad-default-tasks","Policies":[{"Name":"policy-nomad-tasks"}]})");
}

TEST(SetupConsul, DeletesOnlyItsOwnObjects) {
  Fake fake;
  half_set_up(fake);
  fake.answer("DELETE /v1/acl/binding-rule/r1", "true");
  fake.answer("DELETE /v1/acl/auth-method/nomad-workloads", "true");
  EXPECT_EQ(fake.run({"setup", "consul", "-destroy", "-y"}), 0) << fake.err;
  EXPECT_EQ(fake.asked.size(), 7U);
  EXPECT_EQ(fake.asked.back(), "DELETE http://consul:8500/v1/acl/auth-method/nomad-workloads");
}

TEST(SetupConsul, SaysWhyConsulRefuses) {
  Fake fake;
  fake.answer("GET /v1/acl/auth-methods", "ACL support disabled", 401);
  EXPECT_EQ(fake.run({"setup", "consul", "-y"}), 1);
  EXPECT_TRUE(fake.err.contains("ACL support disabled")) << fake.err;
}

}  // namespace
}  // namespace tests::cli
