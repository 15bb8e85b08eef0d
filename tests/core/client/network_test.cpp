// Tests allocation networks: CNI plugin input, result handling and cleanup.
#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "core/client/network/cni.hpp"
#include "core/client/network/packet_rules.hpp"
#include "tests/core/client/rig.hpp"

namespace {

using namespace core;
using namespace core::client;
using tests::Rig;

model::Job bridged() {
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].networks.emplace_back().mode = "bridge";
  return job;
}

struct NetworkRig : Rig {
  NetworkRig() {
    crash();
    has_plugins_ = true;
    boot();
    run(5s);
  }
  void expect_nothing_left() {
    EXPECT_TRUE(namespaces_.empty());
    EXPECT_TRUE(plugged_.empty());
    EXPECT_TRUE(violations_.empty()) << violations_.front();
  }
};

TEST(Network, IsMadeBeforeTheTasksAndRemovedAfterThem) {
  NetworkRig rig;
  rig.place("a1", bridged());
  rig.run(5s);
  ASSERT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.plugged_.at("a1"), (std::set<std::string>{"bridge", "firewall", "loopback", "portmap"}));
  ASSERT_TRUE(rig.told("a1").network_status);
  EXPECT_EQ(rig.told("a1").network_status->address, "172.26.64.2");
  rig.stop("a1");
  rig.run(10s);
  EXPECT_EQ(rig.running("a1"), 0);
  rig.expect_nothing_left();
  EXPECT_TRUE(rig.told("a1").network_status) << "it tells where the allocation was";
}

TEST(Network, ServicesCanBeListedWithItsAddress) {
  NetworkRig rig;
  model::Job job = bridged();
  for (const char* const mode : {"auto", "alloc", "alloc_ipv6"}) {
    model::Service& service = job.task_groups[0].services.emplace_back();
    service.name = mode;
    service.provider = "nomad";
    service.port_label = "8080";
    service.address_mode = mode;
  }
  rig.place("a1", job);
  rig.run(5s);
  const auto& services = rig.told("a1").services;
  ASSERT_EQ(services.size(), 2U) << "it has no address of the third kind";
  EXPECT_EQ(services[0].address, "10.0.0.9");
  EXPECT_EQ(services[1].address, "172.26.64.2");
  EXPECT_EQ(services[1].port, 8080);
}

TEST(Network, StaysWhileTheAgentIsAway) {
  NetworkRig rig;
  rig.place("a1", bridged());
  rig.run(5s);
  rig.crash();
  rig.boot();
  rig.run(5s);
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.processes_.at({"a1", "t"}).size(), 1U) << "it was not started again";
  EXPECT_TRUE(rig.namespaces_.contains("a1"));
  rig.purge("a1");
  rig.run(10s);
  rig.expect_nothing_left();
}

TEST(Network, IsMadeAgainWhenItsPluginsFindItBrokenAfterARestart) {
  NetworkRig rig;
  rig.place("a1", bridged());
  rig.run(5s);
  rig.crash();
  rig.plugged_.at("a1").erase("portmap");
  rig.boot();
  rig.run(10s);
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.processes_.at({"a1", "t"}).size(), 2U) << "it has started once more, in the new one";
  EXPECT_TRUE(rig.plugged_.at("a1").contains("portmap"));
  rig.purge("a1");
  rig.run(10s);
  rig.expect_nothing_left();
}

TEST(Network, PluginsAreToldOfTheWorkload) {
  NetworkRig rig;
  model::Job job = bridged();
  job.id = "semi;colon";
  job.task_groups[0].networks[0].cni = model::CniConfig{{{"NOMAD_ALLOC_ID", "forged"}, {"DC", "${node.datacenter}"}}};
  rig.place("a1", job);
  rig.run(5s);
  int calls = 0;
  for (const world::Effect& effect : rig.effects_seen_) {
    const auto* const program = core::base::get_if<world::RunProgram>(&effect);
    if (program == nullptr || !program->env.contains("CNI_ARGS")) continue;
    ++calls;
    EXPECT_TRUE(program->inherits_env);
    EXPECT_EQ(program->env.at("CNI_ARGS"),
              "DC=dc1;IgnoreUnknown=true;NOMAD_ALLOC_ID=a1;NOMAD_GROUP_NAME=front;NOMAD_NAMESPACE=default;"
              "NOMAD_REGION=global");
  }
  EXPECT_EQ(calls, 4);
}

// A clean shutdown of the machine stops the tasks and records their exits.
TEST(Network, IsMadeAgainAfterTheMachineWasStartedAnew) {
  for (const bool is_recorded : {true, false}) {
    NetworkRig rig;
    rig.place("a1", bridged());
    rig.run(5s);
    rig.crash();
    rig.namespaces_.clear();
    rig.plugged_.clear();
    auto& process = rig.processes_.at({"a1", "t"}).back();
    process.running = false;
    process.end = {{"a1", "t"}, 143, 15, false};
    if (!is_recorded) rig.processes_.clear();
    rig.boot();
    rig.run(1min);
    EXPECT_EQ(rig.running("a1"), 1);
    EXPECT_TRUE(rig.namespaces_.contains("a1"));
    rig.purge("a1");
    rig.run(30s);
    rig.expect_nothing_left();
  }
}

TEST(Network, IsTriedThreeTimes) {
  NetworkRig rig;
  rig.plugin_failures_["firewall"] = 2;
  rig.place("a1", bridged());
  rig.run(10s);
  EXPECT_EQ(rig.running("a1"), 1);
  rig.plugin_failures_["firewall"] = 3;
  rig.place("a2", bridged());
  rig.run(10s);
  EXPECT_EQ(rig.told("a2").client_status, model::ClientStatus::failed);
  EXPECT_EQ(rig.events("a2").back(),
            "Setup Failure: failed to setup alloc: pre-run hook \"network\" failed: failed to configure networking for "
            "alloc: failed to configure network: plugin type=\"firewall\" failed (add): try again later; of the test");
  EXPECT_FALSE(rig.namespaces_.contains("a2"));
  EXPECT_FALSE(rig.plugged_.contains("a2"));
}

// Kills the agent after each step in turn, while the allocation runs and while it is removed.
TEST(Network, LeavesNothingWhereverTheAgentIsKilled) {
  for (int steps = 0; steps < 120; ++steps) {
    NetworkRig rig;
    rig.place("a1", bridged());
    const bool removes = steps % 2 == 1;
    if (removes) {
      rig.run(5s);
      rig.purge("a1");
    }
    for (int i = 0; i < steps / 2 && rig.step(); ++i) continue;
    rig.crash();
    rig.boot();
    rig.run(30s);
    if (!removes) {
      EXPECT_EQ(rig.running("a1"), 1) << steps;
      rig.purge("a1");
      rig.run(30s);
    }
    EXPECT_EQ(rig.running("a1"), 0) << steps;
    rig.expect_nothing_left();
  }
}

TEST(Network, OfAnAllocationThatNobodyKnowsIsRemoved) {
  NetworkRig rig;
  rig.place("a1", bridged());
  rig.run(5s);
  rig.crash();
  rig.disk_.clear();
  rig.processes_.clear();
  rig.boot();
  rig.run(10s);
  rig.expect_nothing_left();
}

TEST(Network, TasksThatWantItWaitForThePlugins) {
  NetworkRig rig;
  rig.crash();
  rig.probes_silent_ = true;
  rig.boot();
  rig.place("a1", bridged());
  rig.place("a2");
  rig.run(10s);
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.running("a2"), 1);
}

TEST(Network, TasksWithARootOfTheirOwnFindNamesInIt) {
  NetworkRig rig;
  model::Job job = bridged();
  job.task_groups[0].networks[0].hostname = "shop-${NOMAD_ALLOC_INDEX}";
  job.task_groups[0].networks[0].dns =
      model::DnsConfig{.servers = {"10.0.0.53"}, .searches = {"lan", "home"}, .options = {}};
  job.task_groups[0].tasks[0].driver = "exec";
  rig.place("a1", job);
  rig.run(5s);
  ASSERT_EQ(rig.running("a1"), 1) << rig.events("a1").back();
  EXPECT_EQ((rig.files_[{"a1", "t/resolv.conf"}]), "search lan home\nnameserver 10.0.0.53\n");
  const auto start = std::ranges::find_if(
      rig.effects_seen_, [](const auto& effect) { return core::base::holds_alternative<world::StartTask>(effect); });
  ASSERT_NE(start, rig.effects_seen_.end());
  const auto& started = core::base::get<world::StartTask>(*start);
  EXPECT_EQ(started.hostname, "shop-0");
  ASSERT_EQ(started.mounts.size(), 2U);
  const std::string folder = "/var/nomad/alloc/a1/";
  ASSERT_TRUE(started.mounts[0].source.starts_with(folder));
  EXPECT_TRUE((rig.files_[{"a1", started.mounts[0].source.substr(folder.size())}]).contains("\n172.26.64.2 shop-0\n"));
  EXPECT_EQ(started.mounts[0].target, "/etc/hosts");
}

TEST(Cni, PluginsAreToldOfTheAllocationAndOfTheOneBefore) {
  const auto network = parse_cni_network(bridge_network({.name = "br", .subnet = "10.1.0.0/24", .hairpin_mode = true}));
  ASSERT_TRUE(network) << network.error();
  EXPECT_EQ(network->name, "nomad");
  ASSERT_EQ(network->plugins.size(), 4U);
  const CniAttachment attachment{.alloc_id = "a1",
                                 .network_namespace = "/run/netns/a1",
                                 .port_mappings = {{{"hostPort", 80}, {"containerPort", 8080}, {"protocol", "tcp"}}},
                                 .args = {{"IP", "10.1.0.7"}},
                                 .result = R"({"ips": []})"};
  const auto bridge = cni_call(CniCommand::add, *network, 1, attachment, "/opt/cni/bin/bridge", "/opt/cni/bin");
  EXPECT_EQ(bridge.argv, std::vector<std::string>{"/opt/cni/bin/bridge"});
  EXPECT_EQ(bridge.env.at("CNI_COMMAND"), "ADD");
  EXPECT_EQ(bridge.env.at("CNI_ARGS"), "IP=10.1.0.7;IgnoreUnknown=true");
  const boost::json::value told = boost::json::parse(bridge.input);
  EXPECT_EQ(told.at("bridge"), "br");
  EXPECT_EQ(told.at("hairpinMode"), true);
  EXPECT_EQ(told.at("name"), "nomad");
  EXPECT_EQ(told.at("cniVersion"), "0.4.0");
  EXPECT_EQ(told.at("prevResult").as_object().size(), 1U);
  EXPECT_FALSE(told.as_object().contains("runtimeConfig")) << "it does not map ports";
  const auto ports = cni_call(CniCommand::del, *network, 3, attachment, "portmap", "");
  EXPECT_EQ(boost::json::parse(ports.input).at("runtimeConfig").at("portMappings").as_array().size(), 1U);
}

TEST(Cni, FilesWithoutAListArePluginsThemselves) {
  const auto network = parse_cni_network(R"({"cniVersion": "1.0.0", "name": "lan", "type": "macvlan"})");
  ASSERT_TRUE(network);
  EXPECT_EQ(network->type(0), "macvlan");
  EXPECT_TRUE(parse_cni_network("\xef\xbb\xbf{\"name\": \"lan\", \"type\": \"macvlan\"}"));
  EXPECT_FALSE(parse_cni_network("{"));
  EXPECT_FALSE(parse_cni_network(R"({"name": "lan", "plugins": []})"));
  EXPECT_FALSE(parse_cni_network(R"({"name": "lan", "type": "../../bin/sh"})"));
}

TEST(Cni, TheAddressIsThatOfTheFirstInterfaceWithinTheNamespace) {
  const auto status = cni_status(R"({"interfaces": [{"name": "br0"}, {"name": "eth1", "sandbox": "/x"},
      {"name": "eth0", "sandbox": "/x"}], "dns": {"nameservers": ["10.0.0.1"]},
      "ips": [{"interface": 0, "address": "10.0.0.1/8"}, {"interface": 1, "address": "10.0.0.3/8"},
              {"interface": 2, "address": "fd00::2/64"}, {"interface": 2, "address": "10.0.0.2/8"}]})");
  ASSERT_TRUE(status) << status.error();
  EXPECT_EQ(status->interface_name, "eth0");
  EXPECT_EQ(status->address, "10.0.0.2");
  EXPECT_EQ(status->address_ipv6, "fd00::2");
  EXPECT_EQ(status->dns->servers, std::vector<std::string>{"10.0.0.1"});
  EXPECT_FALSE(cni_status("{}"));
}

TEST(Cni, AnIpv6AddressAloneIsEnough) {
  const auto status = cni_status(R"({"interfaces": [{"name": "eth0", "sandbox": "/x"}],
                                    "ips": [{"interface": 0, "address": "fd00::2/64"}]})");
  ASSERT_TRUE(status) << status.error();
  EXPECT_EQ(status->address, "fd00::2");
  EXPECT_EQ(status->address_ipv6, "fd00::2");
}

TEST(Cni, ResultsOfOldVersionsAreRead) {
  const auto status =
      cni_status(R"({"cniVersion": "0.2.0", "ip4": {"ip": "10.9.0.2/24"}, "ip6": {"ip": "fd00::2/64"}, "dns": {}})");
  ASSERT_TRUE(status) << status.error();
  EXPECT_EQ(status->interface_name + ' ' + status->address + ' ' + status->address_ipv6, "eth0 10.9.0.2 fd00::2");
}

TEST(Cni, TheNewestKnownVersionThatANetworkOffersIsUsed) {
  const auto network_with = [](const std::string& keys) {
    return parse_cni_network(R"({"name": "lan", "type": "bridge", )" + keys + "}").value();
  };
  EXPECT_EQ(network_with(R"("cniVersion": "0.3.1", "cniVersions": ["1.0.0", "9.0.0", "0.4.0"])").version, "1.0.0");
  EXPECT_EQ(network_with(R"("cniVersion": "1.0.0", "cniVersions": ["0.4.0"])").version, "1.0.0");
  EXPECT_TRUE(network_with(R"("cniVersion": "0.4.0")").can_check);
  EXPECT_FALSE(network_with(R"("cniVersion": "0.3.1")").can_check);
  EXPECT_FALSE(network_with(R"("cniVersion": "1.0.0", "disableCheck": true)").can_check);
}

// Output of iptables 1.8.9 for the rules that CNI plugins 1.1.1 created for "alloc-1" and another allocation.
constexpr const char* listed = R"(9142979c1d97ca631090d0424ac9  -
*filter
:CNI-FORWARD - [0:0]
-A CNI-FORWARD -m comment --comment "CNI firewall plugin admin overrides" -j NOMAD-ADMIN
-A CNI-FORWARD -d 172.26.64.2/32 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A CNI-FORWARD -s 172.26.64.2/32 -j ACCEPT
-A CNI-FORWARD -s 172.26.64.3/32 -j ACCEPT
COMMIT
*nat
:POSTROUTING ACCEPT [0:0]
:CNI-9142979c1d97ca631090d042 - [0:0]
:CNI-DN-9142979c1d97ca631090d - [0:0]
:CNI-0000000000000000000000ff - [0:0]
:CNI-HOSTPORT-DNAT - [0:0]
-A PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT
-A POSTROUTING -s 172.26.64.2/32 -m comment --comment "name: \"nomad\" id: \"alloc-1\"" -j CNI-9142979c1d97ca631090d042
-A POSTROUTING -s 172.26.64.3/32 -m comment --comment "name: \"nomad\" id: \"alloc-2\"" -j CNI-0000000000000000000000ff
-A CNI-9142979c1d97ca631090d042 -d 172.26.64.0/20 -m comment --comment "name: \"nomad\" id: \"alloc-1\"" -j ACCEPT
-A CNI-DN-9142979c1d97ca631090d -p tcp -m tcp --dport 8080 -j DNAT --to-destination 172.26.64.2:80
-A CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \"nomad\" id: \"alloc-1\"" -m multiport --dports 8080 -j CNI-DN-9142979c1d97ca631090d
COMMIT
)";

TEST(PacketRules, ThatWereRestoredForAnEndedAllocationAreRemovedAtTheStart) {
  const std::string id = "11111111-aaaa-bbbb-cccc-000000000001";
  NetworkRig rig;
  rig.place(id, bridged());
  rig.run(5s);
  rig.stop(id);
  rig.run(10s);
  rig.crash();
  rig.plugged_[id] = {"portmap"};
  rig.program_output_ = R"(-A CNI-HOSTPORT-DNAT --comment "dnat name: \"nomad\" id: \")" + id + "\\\"\"\nIN USE\n";
  rig.boot();
  rig.run(5s);
  rig.expect_nothing_left();
}

TEST(PacketRules, AreStaleWithoutANamespaceAndAnAddress) {
  const std::string base = "11111111-aaaa-bbbb-cccc-00000000000";
  const auto rule = [&](const std::string& network, const char* number) {
    return R"(-A CNI-HOSTPORT-DNAT -m comment --comment "dnat name: \")" + network + R"(\" id: \")" + base + number +
           "\\\"\" -j CNI-DN-1\n";
  };
  const std::string rules = rule("nomad", "1") + rule("nomad", "2") + rule("nomad", "3") + rule("podman", "4");
  EXPECT_EQ(allocs_with_stale_rules(rules + "\nIN USE\n" + base + "1\n" + base + "3\r\neth0"), std::set{base + "2"});
  EXPECT_TRUE(allocs_with_stale_rules(rules).empty());  // the listing was truncated
}

TEST(PacketRules, OnlyThoseOfTheAllocationAreRemoved) {
  EXPECT_EQ(removal_of_rules(listed), R"(*filter
-D CNI-FORWARD -d 172.26.64.2/32 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-D CNI-FORWARD -s 172.26.64.2/32 -j ACCEPT
COMMIT
*nat
-D POSTROUTING -s 172.26.64.2/32 -m comment --comment "name: \"nomad\" id: \"alloc-1\"" -j CNI-9142979c1d97ca631090d042
-D CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \"nomad\" id: \"alloc-1\"" -m multiport --dports 8080 -j CNI-DN-9142979c1d97ca631090d
-F CNI-9142979c1d97ca631090d042
-F CNI-DN-9142979c1d97ca631090d
-X CNI-9142979c1d97ca631090d042
-X CNI-DN-9142979c1d97ca631090d
COMMIT
)");
  const std::string text = listed;
  EXPECT_EQ(removal_of_rules("ffff" + text), "");
  EXPECT_EQ(removal_of_rules(""), "");
}

}  // namespace
