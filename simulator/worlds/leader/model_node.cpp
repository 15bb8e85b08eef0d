#include "simulator/worlds/leader/model_node.hpp"

#include <fmt/format.h>

#include "core/client/node/node.hpp"
#include "simulator/drive/generated/placement_blocks.hpp"

namespace simulator::quick {
namespace {

void add_mesh(core::model::Node& node) {
  node.attributes["consul.version"] = "1.21.0";
  node.attributes["consul.grpc"] = "8502";
  node.attributes["consul.connect.proxies"] = "true";
  for (const char* const plugin : {"bridge", "firewall", "host-local", "loopback", "portmap"})
    node.attributes[fmt::format("plugins.cni.version.{}", plugin)] = "v1.4.0";
  node.node_resources.networks.emplace_back().mode = "bridge";
  node.node_resources.node_networks.push_back({"bridge", "nomad", "", 0, {}});
}

}  // namespace

core::model::Node plain_node(std::size_t number) {
  core::model::Node node;
  node.name = fmt::format("client-{}", number + 1);
  node.datacenter = number % 3 == 2 ? "dc2" : "dc1";
  node.node_pool = "default";
  node.meta["rack"] = number % 2 == 0 ? "r1" : "r2";
  node.attributes = {{"kernel.name", "linux"},
                     {"driver.raw_exec", "1"},
                     {"nomad.version", "2.0.5"},
                     {"plugins.secrets.sim.version", "1.0.0"},
                     {"nomad.service_discovery", "true"},
                     {"nomad.start_before_stop", "true"}};
  node.drivers["raw_exec"].detected = node.drivers["raw_exec"].healthy = true;
  node.node_resources.cpu = {4000, 4, {0, 1, 2, 3}};
  node.node_resources.memory.memory_mb = 1000;
  node.node_resources.disk.disk_mb = 10'000;
  const std::string address = fmt::format("10.1.0.{}", number + 1);
  core::model::NetworkResource& network = node.node_resources.networks.emplace_back();
  network.mode = "host";
  network.ip = address;
  node.node_resources.node_networks.push_back({"host", "eth0", "", 1000, {{"ipv4", "default", address, "", ""}}});
  return node;
}

std::string vary(core::model::Node& node, core::Rng& rng) {
  const auto below = [&](std::uint64_t bound) { return rng.below(bound); };
  generated::Dice dice(below);
  std::string text;
  const auto has = [&](std::size_t percent, const char* what) {
    const bool is_so = dice.chance(percent);
    if (is_so) text += fmt::format("{}; ", what);
    return is_so;
  };
  auto& resources = node.node_resources;
  if (has(30, "class big")) node.node_class = "big";
  if (has(10, "pool other")) node.node_pool = "other";
  if (has(30, "reserves core 0, 100 MB of memory and 1000 MB of disk"))
    node.reserved_resources = {.cpu = {1000, {0}}, .memory = {100}, .disk = {1000}, .networks = {}};
  if (has(30, "reserves ports 8081 and 20000-20001"))
    node.reserved_resources.networks.reserved_host_ports = "8081, 20000-20001";
  if (has(50, "dynamic ports up to 20004")) resources.max_dynamic_port = 20'004;
  if (has(50, "network private, which reserves port 20002")) {
    const std::string address = "192.168" + resources.networks.front().ip.substr(4);
    resources.node_networks.push_back({"host", "eth1", "", 1000, {{"ipv4", "private", address, "20002", ""}}});
  }
  if (has(60, "Consul and a bridge")) add_mesh(node);
  if (has(60, "volume data")) node.host_volumes["data"] = {"data", "/srv/data", has(40, "read-only")};
  for (const generated::Label& label : generated::node_labels())
    if (dice.chance(75))
      text += fmt::format("{}={}; ", label.key, node.meta[std::string(label.key)] = dice.pick(label.values));
  return text.substr(0, text.rfind(';'));
}

std::string class_of(const core::model::Node& node) { return core::client::computed_class(node); }

}  // namespace simulator::quick
