// Tests that syntax found only in HCL1 has the same meaning as in Nomad 2.0.5.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "agent/config/core_config.hpp"
#include "agent/config/load.hpp"
#include "agent/config/merge.hpp"
#include "agent/config/telemetry.hpp"

namespace agent::config {
namespace {

AgentConfig config_in_hcl1(const std::string& text, const std::string& name = "a.hcl") {
  const auto fragment = parse_config(name, text);
  EXPECT_TRUE(fragment) << fragment.error().text();
  return fragment ? apply(dev_config(), *fragment).value() : AgentConfig{};
}

TEST(Hcl1, BracesAndValuesMayStandOnTheNextLine) {
  const AgentConfig config = config_in_hcl1(
      "acl\n{\n enabled =\n true\n}\nname =\r\n \"x\"\nclient {\nhost_volume \"a\"\n# why\n{ path = \"/a\" } }");
  EXPECT_TRUE(config.acl.enabled);
  EXPECT_EQ(config.name, "x");
  EXPECT_EQ(config.client.host_volume.at("a").path, "/a");
}

TEST(Hcl1, AForgottenValueIsReportedInItsLine) {
  const auto refused = parse_config("a.hcl", "name =\nregion = \"eu\"\n");
  ASSERT_FALSE(refused);
  EXPECT_TRUE(refused.error().text().contains("a.hcl:1")) << refused.error().text();
}

TEST(Hcl1, ANumberThatIsATextKeepsItsDigits) {
  const std::map<std::string, std::string> meta{
      {"a", "1.10"}, {"b", "007"}, {"c", "1e3"}, {"d", "0x10"}, {"e", "-1.50"}};
  EXPECT_EQ(config_in_hcl1("client { meta { a = 1.10 b = 007 c = 1e3 d = 0x10 e = -1.50 } }").client.meta, meta);
  EXPECT_EQ(config_in_hcl1("client { meta = { a = 1.10 } }").client.meta.at("a"), "1.10");
  EXPECT_EQ(config_in_hcl1(R"({"client": {"meta": {"a": 1.10}}})", "a.json").client.meta.at("a"), "1.10");
  EXPECT_EQ(config_in_hcl1("client { node_class = 2.0 }").client.node_class, "2.0");
}

TEST(Hcl1, HasHexadecimalNumbersAndGosEscapes) {
  EXPECT_EQ(config_in_hcl1("ports { http = 0x1226 }").ports.http, 4646);
  EXPECT_FALSE(parse_config("a.hcl", "ports { http = 0xg }"));
  EXPECT_EQ(config_in_hcl1(R"(name = "a\x41\101\a")").name, "aAA\a");
  EXPECT_FALSE(parse_config("a.hcl", R"(name = "\x4")"));
  EXPECT_EQ(config_in_hcl1(R"(name = "${"a"}")").name, R"(${"a"})");
}

TEST(Hcl1, LabelsMayNameInnerBlocks) {
  const AgentConfig config = config_in_hcl1(R"(client options { "a" = "b" } client host_volume "v" { path = "/v" })");
  EXPECT_EQ(config.client.options.at("a"), "b");
  EXPECT_EQ(config.client.host_volume.at("v").path, "/v");
}

TEST(MetricsSinks, AreThoseThatAreNamed) {
  EXPECT_TRUE(telemetry_config({}).sinks.empty());
  const auto sinks = telemetry_config(config_in_hcl1(R"(telemetry { statsd_address = "metrics" })").telemetry).sinks;
  ASSERT_EQ(sinks.size(), 1U);
  EXPECT_EQ(sinks[0].to.port, 8125);
}

TEST(ShownConfig, HasNomadsNamesWithoutSecrets) {
  const auto shown = shown_config(config_in_hcl1(R"(consul { token = "hidden" } tls { http = true }
                                                    client host_volume "v" { path = "/v" })"),
                                  {});
  EXPECT_EQ(shown.at_pointer("/TLSConfig/EnableHTTP"), true);
  EXPECT_EQ(shown.at_pointer("/TLS/HTTP"), true);
  EXPECT_EQ(shown.at_pointer("/Client/HostVolumes/0/Name"), "v");
  EXPECT_EQ(shown.at_pointer("/Consuls/0/Token"), "<redacted>");
}

}  // namespace
}  // namespace agent::config
