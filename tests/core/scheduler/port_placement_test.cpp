// Placing allocations that need ports.
#include <algorithm>
#include <set>
#include <tuple>

#include <gtest/gtest.h>

#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;

TEST(Placement, GivesPortsOnce) {
  World world;
  auto node = make_node("n1");
  node.reserved_resources.networks.reserved_host_ports = "22,20000-20004";
  node.node_resources.min_dynamic_port = 20000;
  node.node_resources.max_dynamic_port = 20009;
  world.add(node);
  auto job = make_job("web", 2);
  model::NetworkResource network;
  network.reserved_ports.push_back({"http", 8080, 0, ""});
  network.dynamic_ports.push_back({"rpc", 0, -1, ""});
  job.task_groups[0].networks.push_back(network);
  auto eval = world.run(job);
  ASSERT_EQ(world.live("web").size(), 1u);
  EXPECT_EQ(eval.failed_tg_allocs.at("web").dimension_exhausted.at("network: reserved port collision http=8080"), 1);
  const auto& ports = world.live("web")[0]->allocated_resources.shared.ports;
  ASSERT_EQ(ports.size(), 2u);
  EXPECT_EQ(ports[0].value, 8080);
  EXPECT_EQ(ports[0].host_ip, "10.0.0.1");
  EXPECT_GE(ports[1].value, 20005);
  EXPECT_LE(ports[1].value, 20009);
  EXPECT_EQ(ports[1].to, ports[1].value);

  // Four dynamic ports are left, one each.
  auto many = make_job("many", 5);
  model::NetworkResource dynamic;
  dynamic.dynamic_ports.push_back({"rpc", 0, 0, ""});
  many.task_groups[0].networks.push_back(dynamic);
  many.task_groups[0].tasks[0].resources->cpu = 50;
  eval = world.run(many);
  std::set<int> drawn{ports[1].value};
  for (const auto& alloc : world.live("many")) drawn.insert(alloc->allocated_resources.shared.ports[0].value);
  EXPECT_EQ(drawn.size(), 5u);
  EXPECT_EQ(eval.failed_tg_allocs.at("web").dimension_exhausted.at("network: dynamic port selection failed"), 1);

  auto bridged = make_job("bridged", 1);
  bridged.task_groups[0].networks.emplace_back().mode = "bridge";
  EXPECT_EQ(world.run(bridged).failed_tg_allocs.at("web").constraint_filtered.at("missing network"), 1);
}

TEST(Placement, LeavesOutWhatAHostNetworkReserves) {
  World world;
  auto node = make_node("n1");
  for (const auto& [alias, address, reserved] :
       {std::tuple{"default", "10.0.0.1", ""}, std::tuple{"public", "192.0.2.1", "22,443"}}) {
    model::NodeNetwork network{.mode = "host", .device = alias, .mac_address = {}, .speed = 1000, .addresses = {}};
    network.addresses.push_back(
        {.family = "ipv4", .alias = alias, .address = address, .reserved_ports = reserved, .gateway = {}});
    node.node_resources.node_networks.push_back(network);
  }
  world.add(node);
  const auto asks_on = [&](const std::string& host_network) {
    auto job = make_job("on-" + host_network, 1);
    model::NetworkResource network;
    network.reserved_ports.push_back({"https", 443, 0, host_network});
    job.task_groups[0].networks.push_back(network);
    return world.run(job);
  };
  const auto eval = asks_on("public");
  ASSERT_TRUE(eval.failed_tg_allocs.contains("web"));
  EXPECT_EQ(eval.failed_tg_allocs.at("web").dimension_exhausted.at("network: reserved port collision https=443"), 1);
  EXPECT_TRUE(asks_on("default").failed_tg_allocs.empty());
}

TEST(Placement, FindsTheHostNetworkThatAPropertyOfTheNodeNames) {
  World world;
  for (const char* const name : {"n1", "n2"}) {
    auto node = make_node(name);
    model::NodeNetwork network{.mode = "host", .device = "eth1", .mac_address = {}, .speed = 1000, .addresses = {}};
    network.addresses.push_back(
        {.family = "ipv4", .alias = "public", .address = "192.0.2.1", .reserved_ports = {}, .gateway = {}});
    node.node_resources.node_networks.push_back(network);
    if (name == std::string_view("n2")) node.meta["net"] = "public";
    world.add(node);
  }
  auto job = make_job("edge", 2);
  job.task_groups[0].networks.emplace_back().reserved_ports.push_back({"https", 443, 0, "${meta.net}"});
  const auto eval = world.run(job);
  ASSERT_EQ(world.live("edge").size(), 1u);
  EXPECT_EQ(world.live("edge")[0]->allocated_resources.shared.ports.at(0).host_ip, "192.0.2.1");
  EXPECT_EQ(eval.failed_tg_allocs.at("web").nodes_filtered, 1);
}

TEST(Placement, HasAStaticPortOnceForEachAddressOfANamedHostNetwork) {
  World world;
  auto node = make_node("n1");
  model::NodeNetwork network{.mode = "host", .device = "eth1", .mac_address = {}, .speed = 1000, .addresses = {}};
  for (const char* const alias : {"default", "public"})
    for (const char* const address : {"192.0.2.1", "192.0.2.2"})
      network.addresses.push_back(
          {.family = "ipv4", .alias = alias, .address = address, .reserved_ports = {}, .gateway = {}});
  node.node_resources.node_networks.push_back(network);
  world.add(node);
  const auto addresses_on = [&](const std::string& host_network, std::int32_t port) {
    auto job = make_job(host_network, 3);
    job.task_groups[0].networks.emplace_back().reserved_ports.push_back({"p", port, 0, host_network});
    world.run(job);
    std::multiset<std::string> out;
    for (const auto& alloc : world.live(host_network))
      out.insert(alloc->allocated_resources.shared.ports.at(0).host_ip);
    return out;
  };
  EXPECT_EQ(addresses_on("public", 443), (std::multiset<std::string>{"192.0.2.1", "192.0.2.2"}));
  EXPECT_EQ(addresses_on("default", 80), (std::multiset<std::string>{"192.0.2.1"}));
}

TEST(Placement, UsesTheLastDynamicPortBesideAStaticOne) {
  World world;
  auto node = make_node("n1");
  node.node_resources.min_dynamic_port = node.node_resources.max_dynamic_port = 20000;
  world.add(node);
  auto job = make_job("web", 1);
  model::NetworkResource& network = job.task_groups[0].networks.emplace_back();
  network.reserved_ports.push_back({"http", 8080, 0, ""});
  network.dynamic_ports.push_back({"rpc", 0, 0, ""});
  world.run(job);
  ASSERT_EQ(world.live("web").size(), 1U);
  EXPECT_EQ(world.live("web")[0]->allocated_resources.shared.ports.at(1).value, 20000);
}

}  // namespace
