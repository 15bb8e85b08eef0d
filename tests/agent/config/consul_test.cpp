// Tests for the `consul` block and its environment variables.
#include <algorithm>

#include <gtest/gtest.h>

#include "agent/config/consul.hpp"
#include "agent/config/core_config.hpp"
#include "agent/config/load.hpp"

namespace tests {
namespace {

using namespace agent::config;

Addresses addresses() {
  Addresses out;
  const auto at = [](const char* text) { return *core::Address::parse(text); };
  out.bind_http = {at("0.0.0.0:4646")};
  out.bind_rpc = at("0.0.0.0:4647");
  out.bind_serf = at("0.0.0.0:4648");
  out.advertise_http = at("10.0.0.5:4646");
  out.advertise_rpc = at("10.0.0.5:4647");
  out.advertise_serf = at("10.0.0.5:4648");
  return out;
}

struct Read {
  core::agent::Config config;
  std::string error;
  const core::consul::Config& consul() const { return config.consul->agent; }
};

Read read(const std::string& text, const Environment& environment = {}) {
  const auto fragment = parse_config("test.hcl", text);
  EXPECT_TRUE(fragment.has_value()) << fragment.error().text();
  auto config = apply(AgentConfig{}, *fragment);
  EXPECT_TRUE(config.has_value()) << config.error();
  config->name = "box";
  config->server.enabled = config->client.enabled = true;
  Read out{core_config(*config, addresses(), "/alloc"), ""};
  out.error = add_consul(*config, addresses(), environment, out.config);
  return out;
}

TEST(ConsulSettings, AreNomadsWhenNothingIsSaid) {
  const Read found = read("");
  EXPECT_EQ(found.consul().url, "http://127.0.0.1:8500");
  EXPECT_FALSE(found.consul().expected);
  EXPECT_EQ(found.config.client->consul->url, found.consul().url);
  EXPECT_TRUE(found.config.consul->auto_join);
}

TEST(ConsulSettings, CountMoreThanTheEnvironment) {
  const Environment environment{{"CONSUL_HTTP_ADDR", "https://consul:8501"},
                                {"CONSUL_HTTP_TOKEN", "from-outside"},
                                {"CONSUL_HTTP_SSL_VERIFY", "false"},
                                {"CONSUL_CACERT", "/ca.pem"},
                                {"CONSUL_NAMESPACE", "team"},
                                {"CONSUL_HTTP_AUTH", "user:word"}};
  const Read outside = read("", environment);
  EXPECT_EQ(outside.consul().url, "https://consul:8501");
  EXPECT_TRUE(outside.consul().expected);
  EXPECT_EQ(outside.consul().token, "from-outside");
  EXPECT_TRUE(outside.consul().tls.skip_verify);
  EXPECT_EQ(outside.consul().tls.ca_file, "/ca.pem");
  EXPECT_EQ(outside.consul().name_space, "team");
  EXPECT_EQ(outside.consul().auth, "user:word");
  const Read said =
      read(R"(consul { address = "10.0.0.9:8500" token = "mine" verify_ssl = true ssl = false })", environment);
  EXPECT_EQ(said.consul().url, "http://10.0.0.9:8500");
  EXPECT_EQ(said.consul().token, "mine");
  EXPECT_FALSE(said.consul().tls.skip_verify);
}

TEST(ConsulSettings, KnowTheFormsOfAnAddress) {
  EXPECT_EQ(read(R"(consul { address = "unix:///run/consul.sock" })").consul().unix_socket, "/run/consul.sock");
  EXPECT_EQ(read(R"(consul { address = "127.0.0.1:8501" ssl = true })").consul().url, "https://127.0.0.1:8501");
  EXPECT_EQ(read(R"(consul { address = ":8500" })").consul().url, "http://127.0.0.1:8500");
  EXPECT_EQ(read(R"(consul { grpc_address = "https://consul:8503" })").consul().grpc_address, "https://consul:8503");
  EXPECT_NE(read(R"(consul { grpc_address = "https://consul" })").error, "");
  EXPECT_NE(read(R"(consul { address = "ftp://x" })").error, "");
  EXPECT_NE(read(R"(consul { address = "{{ GetPrivateIP }}:8500" })").error, "");
}

TEST(ConsulSettings, HaveTheAgentsOwnServices) {
  const Read found = read(R"(consul { tags = ["east"] server_service_name = "nomad-east" })");
  const auto& services = found.config.consul->services;
  ASSERT_EQ(services.size(), 4U);
  EXPECT_EQ(services[1].name, "nomad-east");
  EXPECT_EQ(services[1].tags, (std::vector<std::string>{"rpc", "east"}));
  EXPECT_EQ(services[1].address, "10.0.0.5");
  EXPECT_EQ(services[1].checks.at(0).tcp, "127.0.0.1:4647");  // a wildcard listener is checked on loopback
  EXPECT_EQ(services[3].name, "nomad-client");
  EXPECT_EQ(services[3].checks.at(0).http, "http://127.0.0.1:4646/v1/agent/health?type=client");
  EXPECT_EQ(read("consul { checks_use_advertise = true }").config.consul->services[2].checks.at(0).tcp,
            "10.0.0.5:4648");
  EXPECT_TRUE(read("consul { auto_advertise = false }").config.consul->services.empty());
}

}  // namespace
}  // namespace tests
