// Tests for the `vault` blocks of clients and servers.
#include <gtest/gtest.h>

#include "agent/config/agent_flags.hpp"
#include "agent/config/load.hpp"
#include "agent/config/vault.hpp"

namespace tests {
namespace {

using namespace agent::config;

AgentConfig vault_config(std::initializer_list<const char*> files) {
  Fragment whole;
  for (const char* const text : files) {
    const auto fragment = parse_config("test.hcl", text);
    EXPECT_TRUE(fragment.has_value()) << fragment.error().text();
    merge(whole, *fragment);
  }
  auto config = apply(AgentConfig{}, whole);
  EXPECT_TRUE(config.has_value()) << config.error();
  return *config;
}

TEST(VaultSettings, AreNomadsWhenNothingElseIsSaid) {
  EXPECT_TRUE(vaults_of_client(vault_config({""})).empty());
  EXPECT_TRUE(vaults_of_client(vault_config({"vault { address = \"http://v:1\" }"})).empty());
  const auto found = vaults_of_client(vault_config({"vault { enabled = true }"}));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found.at("default").url, "https://vault.service.consul:8200");
  EXPECT_EQ(found.at("default").auth_path, "jwt-nomad");
  EXPECT_FALSE(vaults_of_server(vault_config({"vault { enabled = true }"})).at("default").default_identity.has_value());
}

TEST(VaultSettings, MergeByName) {
  const AgentConfig config = vault_config({
      R"(vault { enabled = true address = "http://a:8200/" create_from_role = "r"
                 default_identity { aud = ["vault.io"] ttl = "1h" } }
         vault { name = "infra" enabled = true address = "https://b:8200" tls_skip_verify = true })",
      R"(vault { name = "infra" namespace = "team" } vault { address = "unix:///run/vault.sock" })"});
  EXPECT_EQ(config.vault.size(), 2U);
  const auto found = vaults_of_client(config);
  EXPECT_EQ(found.at("default").unix_socket, "/run/vault.sock");
  EXPECT_EQ(found.at("default").role, "r");
  EXPECT_EQ(found.at("infra").url, "https://b:8200");
  EXPECT_EQ(found.at("infra").name_space, "team");
  EXPECT_TRUE(found.at("infra").tls.skip_verify);
  const auto clusters = vaults_of_server(config);
  EXPECT_EQ(clusters.at("default").default_identity->audience, std::vector<std::string>{"vault.io"});
  EXPECT_EQ(clusters.at("default").default_identity->ttl, core::Duration(1h));
  EXPECT_FALSE(clusters.at("infra").default_identity.has_value());
}

TEST(VaultSettings, ComeFromJsonAndFlags) {
  const auto one = parse_config("test.json", R"({"vault": {"enabled": true, "address": "http://a:1"}})");
  ASSERT_TRUE(one.has_value()) << one.error().text();
  const auto two = parse_config("test.json", R"({"vault": [{"enabled": true}, {"name": "b", "enabled": true}]})");
  ASSERT_TRUE(two.has_value()) << two.error().text();
  EXPECT_EQ(vaults_of_client(*apply(AgentConfig{}, *one)).at("default").url, "http://a:1");
  EXPECT_EQ(vaults_of_client(*apply(AgentConfig{}, *two)).size(), 2U);
  const std::vector<std::string> arguments{"-vault-enabled", "-vault-address=http://c:1", "-vault-create-from-role=x"};
  const auto flags = parse_agent_flags(arguments);
  ASSERT_TRUE(flags.has_value());
  Fragment whole = *one;
  merge(whole, flags->fragment);
  const auto found = vaults_of_client(*apply(AgentConfig{}, whole));
  EXPECT_EQ(found.at("default").url, "http://c:1");
  EXPECT_EQ(found.at("default").role, "x");
}

TEST(VaultSettings, AreCheckedWhereTheyAreUsed) {
  const auto wrong = [](const char* text) {
    std::vector<std::string> out;
    check_vaults(vault_config({text}), out);
    return out;
  };
  EXPECT_TRUE(wrong("vault { address = \"nonsense\" }").empty());
  EXPECT_EQ(wrong("vault { enabled = true address = \"ftp://127.0.0.1:8200\" }").size(), 1U);
  EXPECT_TRUE(wrong("vault { enabled = true address = \"127.0.0.1:8200\" }").empty());
  EXPECT_EQ(vaults_of_client(vault_config({"vault { enabled = true address = \"v:1\" }"})).at("default").url,
            "https://v:1");
  EXPECT_EQ(wrong("vault { enabled = true address = \"http:// x\" }").size(), 1U);
  EXPECT_EQ(wrong("vault { enabled = true name = \"a b\" }").size(), 1U);
  EXPECT_EQ(wrong("vault { enabled = true default_identity { extra_claims { a = \"b\" } } }").size(), 0U);
}

}  // namespace
}  // namespace tests
