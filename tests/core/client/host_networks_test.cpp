// Tests which addresses a node offers as the host's networks come and go, and what becomes of the tasks on them.
#include <algorithm>

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

class HostNetworks : public testing::Test {
 protected:
  using Interfaces = std::map<std::string, std::vector<std::string>>;
  using ListenOn = core::client::ListenOn;

  void SetUp() override {
    config.http_address = "10.9.9.9:4646";
    config.dns.enabled = true;
  }
  void set_host(const Interfaces& interfaces, const std::string& routed) {
    host = {{{.device = "lo", .addresses = {"127.0.0.1/8"}}}, routed};
    for (const auto& [device, addresses] : interfaces)
      host.interfaces.push_back({.device = device, .addresses = addresses});
  }
  void start(const Interfaces& interfaces, const std::string& routed) {
    set_host(interfaces, routed);
    if (made) {
      made->crash();
      made->boot();
    } else {
      made = std::make_unique<Rig>(config);
    }
    made->intercept_ = [this](const core::world::Effect& effect) { return answer(effect); };
    made->run(std::chrono::seconds(30));
  }
  void change(const Interfaces& interfaces, const std::string& routed) {
    set_host(interfaces, routed);
    made->tell(host);
    made->run(std::chrono::seconds(30));
  }
  bool answer(const core::world::Effect& effect) {
    if (const auto* const listen = core::base::get_if<core::world::ListenDns>(&effect)) {
      name_server = listen->address.ip_text();
      made->tell(core::world::DnsListening{listen->token, "", "", lacks_cgroups});
      return true;
    }
    const auto* const wanted = core::base::get_if<core::world::FingerprintHost>(&effect);
    if (wanted == nullptr || !wanted->probes.empty()) return false;
    core::world::HostFingerprinted found = made->fingerprint();
    found.token = wanted->token;
    found.interfaces = host.interfaces;
    found.default_interface = host.default_interface;
    made->tell(found);
    return true;
  }

  /// As the servers know them.
  std::string offered(const std::string& name) const {
    std::string out;
    for (const auto& network : registered().node_resources.node_networks)
      for (const auto& one : network.addresses)
        if (one.alias == name) out += (out.empty() ? "" : " ") + one.address;
    return out;
  }
  core::model::Node registered() const { return *made->calls<core::wire::rpc::NodeRegister>().back().second.node; }
  bool warns(const std::string& key) const { return registered().attributes.contains("unique.nomad.warning." + key); }

  void place_port(const std::string& id, const std::string& network, const std::string& ip) const {
    core::model::Job job = Rig::job_of({Rig::task("t")});
    job.task_groups.front().networks.emplace_back().dynamic_ports = {{.label = "http", .host_network = network}};
    made->place(id, job);
    made->placed(id).allocated_resources.shared.ports = {{"http", 20000, 0, ip}};
    made->run(std::chrono::seconds(30));
  }
  std::set<std::string> stranded() const {
    std::set<std::string> out;
    for (const auto& [at, report] : made->calls<core::wire::rpc::AllocsUpdate>())
      out.insert(report.stranded.begin(), report.stranded.end());
    return out;
  }
  std::size_t runs_of(const std::string& id) const { return made->processes_.at({id, "t"}).size(); }

  core::client::Config config = Rig::default_config();
  core::world::NetworkChanged host;
  std::unique_ptr<Rig> made;
  std::string name_server;
  bool lacks_cgroups = false;
};

TEST_F(HostNetworks, ALateNetworkGivesPortsAndDns) {
  config.host_networks["storage"] = {.interface = "eth1"};
  start({{"docker0", {"172.17.0.1/16"}}}, "");
  EXPECT_EQ(offered("default"), "");
  EXPECT_TRUE(warns("no_address"));
  place_port("a", "default", "10.0.0.7");

  change({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_EQ(offered("default"), "10.0.0.7");
  EXPECT_EQ(name_server, "10.0.0.7");
  EXPECT_FALSE(warns("no_address"));
  EXPECT_TRUE(stranded().empty()) << "its address has come back";

  change({{"eth0", {"10.0.0.7/24"}}, {"eth1", {"10.1.0.7/24"}}}, "eth0");
  EXPECT_EQ(offered("storage"), "10.1.0.7");
  EXPECT_EQ(offered("public"), "") << "the cluster is not managed";
}

TEST_F(HostNetworks, WithoutADefaultRouteTheOnlyPrivateNetworkStandsIn) {
  start({{"eth1", {"10.0.0.7/24"}}, {"docker0", {"172.17.0.1/16"}}}, "");
  EXPECT_EQ(offered("default"), "10.0.0.7");
  change({{"eth0", {"203.0.113.7/24"}}, {"eth1", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_EQ(offered("default"), "203.0.113.7");
}

TEST_F(HostNetworks, WithoutADefaultRouteTheAdvertisedAddressDecidesAmongSeveral) {
  start({{"eth0", {"10.0.0.7/24"}}, {"eth1", {"10.1.0.7/24"}}}, "");
  EXPECT_TRUE(warns("no_address"));
  change({{"eth0", {"10.0.0.7/24"}}, {"eth1", {"10.9.9.9/24"}}}, "");
  EXPECT_EQ(offered("default"), "10.9.9.9");
}

TEST_F(HostNetworks, WhatWorksIsLeftAlone) {
  start({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  place_port("a", "default", "10.0.0.7");
  const std::size_t registrations = made->calls<core::wire::rpc::NodeRegister>().size();
  change({{"eth0", {"10.0.0.7/24", "10.0.0.100/32"}}}, "eth0");
  change({{"eth0", {"10.0.0.7/24"}}, {"tun0", {"10.8.0.2/24"}}}, "tun0");
  change({{"eth0", {}}, {"wwan0", {"100.64.0.2/24"}}}, "wwan0");
  change({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_EQ(made->calls<core::wire::rpc::NodeRegister>().size(), registrations);
  EXPECT_TRUE(stranded().empty());
  EXPECT_EQ(runs_of("a"), 1U);
}

TEST_F(HostNetworks, TasksFollowANewAddressWithAndWithoutARestartOfTheAgent) {
  start({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  made->place("service");
  made->place("batch", Rig::job_of({Rig::task("t")}, "batch"));
  place_port("web", "default", "10.0.0.7");
  start({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  start({}, "");
  change({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_EQ(runs_of("service"), 1U);

  change({{"eth0", {"10.0.0.8/24"}}}, "eth0");
  EXPECT_EQ(name_server, "10.0.0.8");
  EXPECT_EQ(stranded(), std::set<std::string>{"web"});
  EXPECT_EQ(runs_of("service"), 2U);

  start({{"eth0", {"10.0.0.9/24"}}}, "eth0");
  EXPECT_EQ(runs_of("service"), 3U);
  EXPECT_EQ(made->running("service"), 1);
  EXPECT_EQ(runs_of("batch"), 1U);
}

TEST_F(HostNetworks, AnAddressThatAReloadHasFoundStrandsNothing) {
  start({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  set_host({{"eth0", {"10.0.0.7/24", "10.0.0.8/24"}}}, "eth0");
  made->tell(core::client::LookAtHostAgain{});
  place_port("a", "default", "10.0.0.8");
  EXPECT_TRUE(stranded().empty());
}

TEST_F(HostNetworks, PublicStandsOnTheOnlyNetworkUntilThereIsAPublicOne) {
  config.cluster_network = {"10.0.0.7", ListenOn::advertised};
  start({}, "");
  EXPECT_EQ(name_server, "10.0.0.7");
  change({{"eth1", {"10.0.0.99/24", "10.0.0.7/24"}}}, "");
  EXPECT_EQ(offered("public"), "10.0.0.7");
  place_port("proxy", "public", "10.0.0.7");
  place_port("database", "default", "10.0.0.7");

  change({{"eth0", {"10.10.0.5/16", "203.0.113.7/24", "2001:db8::7/64"}}, {"eth1", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_EQ(offered("default"), "10.0.0.7");
  EXPECT_EQ(offered("public"), "203.0.113.7 2001:db8::7");
  EXPECT_EQ(stranded(), std::set<std::string>{"proxy"});
  EXPECT_FALSE(warns("open_to_public"));

  change({{"eth0", {"10.10.0.5/16"}}, {"eth1", {"10.0.0.7/24"}}}, "eth0");
  change({{"eth1", {"10.0.0.7/24"}}}, "");
  EXPECT_EQ(offered("public"), "203.0.113.7 2001:db8::7") << "the address may be gone only for a moment";
}

TEST_F(HostNetworks, TheOperatorsSettingsWin) {
  config.cluster_network = {"10.0.0.7", ListenOn::advertised};
  config.network_interface = "eth2";
  config.host_networks["public"] = {.interface = "eth1"};
  start({{"eth0", {"203.0.113.7/24"}}, {"eth1", {"10.0.0.7/24"}}, {"eth2", {"10.2.0.7/24"}}}, "eth0");
  EXPECT_EQ(offered("default"), "10.2.0.7");
  EXPECT_EQ(offered("public"), "10.0.0.7");
}

TEST_F(HostNetworks, AnOlderClusterKeepsItsPortsAndIsWarned) {
  config.cluster_network = {"10.0.0.7", ListenOn::unset};
  start({{"eth1", {"10.0.0.7/24", "2001:db8::7/64"}}}, "eth1");
  EXPECT_FALSE(warns("open_to_public"));
  start({{"eth0", {"203.0.113.7/24"}}, {"eth1", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_EQ(offered("default"), "203.0.113.7");
  EXPECT_EQ(offered("public"), "203.0.113.7");
  EXPECT_TRUE(warns("open_to_public"));
}

TEST_F(HostNetworks, DnsThatRefusesAllTasksSaysSo) {
  lacks_cgroups = config.dns.acl_enabled = true;
  start({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_TRUE(warns("dns_refuses"));
  made.reset();
  config.dns.allow_from = {"10.0.0.7"};
  start({{"eth0", {"10.0.0.7/24"}}}, "eth0");
  EXPECT_FALSE(warns("dns_refuses"));
}

}  // namespace
}  // namespace tests
