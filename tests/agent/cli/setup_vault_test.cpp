// Tests the requests that `nomad setup vault` sends. Paths and bodies match HashiCorp's Nomad 2.0.
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* vault_config = "GET /v1/auth/jwt-nomad/config";
constexpr const char* vault_policy = "GET /v1/sys/policies/acl/nomad-workloads";
constexpr const char* vault_role = "GET /v1/auth/jwt-nomad/role/nomad-workloads";

TEST(SetupVault, CreatesWhatIsNotThereAndTakesItAwayAgain) {
  Fake fake;
  fake.io.environment = {{"VAULT_ADDR", "http://vault:8200/"}, {"VAULT_TOKEN", "root"}};
  fake.answer(vault_config, "{}", 404);
  fake.answer(vault_policy, "{}", 404);
  fake.answer(vault_role, "{}", 404);
  fake.answer("POST /v1/sys/auth/jwt-nomad", "", 204);
  fake.answer("PUT /v1/auth/jwt-nomad/config", "", 204);
  fake.answer("GET /v1/sys/auth/jwt-nomad", R"({"accessor":"auth_jwt_1"})");
  fake.answer("PUT /v1/sys/policies/acl/nomad-workloads", "", 204);
  fake.answer("PUT /v1/auth/jwt-nomad/role/nomad-workloads", "", 204);
  EXPECT_EQ(fake.run({"setup", "vault", "-y", "-kv-path", "/kv/"}), 0) << fake.err;
  EXPECT_EQ(fake.asked.size(), 8U);
  EXPECT_NE(fake.bodies[4].find("http://localhost:4646/.well-known/jwks.json"), std::string::npos) << fake.bodies[4];
  EXPECT_NE(fake.bodies[6].find("kv/data/{{identity.entity.aliases.auth_jwt_1.metadata.nomad_namespace}}"),
            std::string::npos)
      << fake.bodies[6];

  fake.answer(vault_config, "{}");
  fake.answer(vault_policy, "{}");
  fake.answer(vault_role, "{}");
  EXPECT_EQ(fake.run({"setup", "vault", "-y"}), 0);
  EXPECT_EQ(fake.asked.size(), 3U) << "all is there";
  fake.io.read_line = [] { return std::optional<std::string>("n"); };
  EXPECT_EQ(fake.run({"setup", "vault", "-destroy"}), 0);
  EXPECT_EQ(fake.asked.size(), 3U) << "nobody said yes";
  fake.answer("DELETE /v1/auth/jwt-nomad/role/nomad-workloads", "", 204);
  fake.answer("DELETE /v1/sys/policies/acl/nomad-workloads", "", 204);
  fake.answer("DELETE /v1/sys/auth/jwt-nomad", "", 204);
  EXPECT_EQ(fake.run({"setup", "vault", "-destroy", "-y"}), 0) << fake.err;
  EXPECT_EQ(fake.asked.back(), "DELETE http://vault:8200/v1/sys/auth/jwt-nomad");
}

TEST(SetupVault, SaysWhyVaultRefuses) {
  Fake fake;
  fake.answer(vault_config, R"({"errors":["permission denied"]})", 403);
  EXPECT_EQ(fake.run({"setup", "vault", "-y"}), 1);
  EXPECT_NE(fake.err.find("permission denied"), std::string::npos) << fake.err;
}

}  // namespace
}  // namespace tests::cli
