#include "core/template/sockaddr/address_template.hpp"

#include <gtest/gtest.h>

#include "agent/config/addresses.hpp"
#include "agent/config/host_values.hpp"

namespace agent::config {
namespace {

Interfaces example_host() {
  const auto one = [](const char* name, const char* text, const char* flags = "up|broadcast|multicast") {
    const auto subnet = *core::base::Subnet::parse(text);
    return InterfaceAddress{name, subnet.address, subnet.prefix, flags, std::string_view(name) == "eth1"};
  };
  return {one("lo", "127.0.0.1/8", "up|loopback"),
          one("eth0", "11.2.3.4/24"),
          one("docker0", "172.17.0.1/16"),
          one("eth1", "10.0.0.5/24"),
          one("eth2", "192.168.0.2/24", "broadcast"),
          one("eth1", "fd00::5/64"),
          one("eth1", "fe80::1/64")};
}

TEST(AddressTemplates, ChooseAsGoSockaddrDoes) {
  const std::pair<std::string, std::string> cases[] = {
      {"GetPrivateIP", "10.0.0.5"},
      {"GetPublicIP", "11.2.3.4"},
      {"GetPrivateInterfaces | join `address` ` `", "10.0.0.5 fd00::5 172.17.0.1"},
      {"GetInterfaceIP `^eth1$`", "10.0.0.5"},
      {"GetInterfaceIP `lo`", ""},
      {"GetInterfaceIPs `eth1`", "10.0.0.5 fd00::5 fe80::1"},
      {"GetDefaultInterfaces | unique `name` | join `name` `,`", "eth1"},
      {"GetAllInterfaces | include `flags` `loopback` | attr `address`", "127.0.0.1"},
      {"GetAllInterfaces | include `network` `10.0.0.0/8` | attr `name`", "eth1"},
      {"GetAllInterfaces | include `rfc` `1918` | sort `-address` | limit 2 | join `name` ` `", "eth2 docker0"},
      {"GetAllInterfaces | include `type` `IPv4` | sort `default,size,-name` | join `name` ` `",
       "eth1 lo docker0 eth2 eth0"},
      {"GetPrivateInterfaces | offset -1 | attr `netmask`", "255.255.0.0"},
      {"GetPrivateInterfaces | math `network` `+1` | join `address` ` `", "10.0.0.1 fd00::1 172.17.0.1"},
      {"GetPrivateInterfaces | math `network` `-2` | attr `address`", "10.0.0.254"},
      {"GetPrivateInterfaces | math `address` `-6` | attr `address`", "9.255.255.255"},
      {"GetPublicInterfaces | math `mask` `16` | attr `string`", "11.2.0.0/16"},
      {"or (GetInterfaceIP `wg0`) GetPublicIP", "11.2.3.4"},
      {"range GetPublicInterfaces }}{{ .Name }}={{ attr `last_usable` . }}{{ end", "eth0=11.2.3.254"},
  };
  for (const auto& [text, wanted] : cases) {
    const auto found = core::templates::render_address_template("{{ " + text + " }}", example_host());
    EXPECT_EQ(found ? *found : found.error(), wanted) << text;
  }
}

TEST(AddressTemplates, MistakesAreErrors) {
  for (const std::string text : {"env `HOME`", "GetInterfaceIP `(`", "attr `address` 1", "attr `address` nil",
                                 ". | attr `colour`", ". | offset 8", ". | sort `age`", ". | include `flags` `fast`",
                                 ". | include `network` `10/8`", ". | math `mask` `33`"})
    EXPECT_FALSE(core::templates::render_address_template("{{ " + text + " }}", example_host())) << text;
}

TEST(HostValues, ATemplateThatFindsNothingDoesNotOpenAllInterfaces) {
  AgentConfig config;
  config.addresses.http = "{{ GetInterfaceIP `wg0` }}";
  config.bind_addr = "{{ GetPrivateIPs }}";
  const Problems problems = fill_in_host_values(config, example_host(), nullptr);
  ASSERT_EQ(problems.errors.size(), 2U);
  EXPECT_TRUE(problems.errors[0].starts_with("bind_addr: expected one address"));
  EXPECT_TRUE(problems.errors[1].contains(
      "matches no address on this host; available addresses: lo 127.0.0.1/8, eth0 11.2.3.4/24"));
}

TEST(HostValues, ANameKeepsItsPortAndAvoidsLoopback) {
  AgentConfig config = dev_config();
  config.advertise.rpc = "node1:5000";
  const auto look_up = [](const std::string&) {
    return std::vector{*core::Address::parse("127.0.1.1", 0), *core::Address::parse("fd00::5", 0)};
  };
  EXPECT_TRUE(fill_in_host_values(config, {}, look_up).ok());
  EXPECT_EQ(config.advertise.rpc, "[fd00::5]:5000");
}

TEST(HostValues, TheApiMayBeAdvertisedByAUrlOrByAPort) {
  for (const auto& [given, wanted] : {std::pair{"https://10.0.0.7:443/", "10.0.0.7:443"}, {":80", "127.0.0.1:80"}}) {
    AgentConfig config = dev_config();
    config.advertise.http = given;
    EXPECT_TRUE(check_host_values(config).empty());
    EXPECT_TRUE(fill_in_host_values(config, {}, nullptr).ok());
    EXPECT_EQ(resolve_addresses(config, {}).value().advertise_http.text(), wanted);
  }
}

}  // namespace
}  // namespace agent::config
