#include "simulator/tools/rehearse/machines.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/report/story.hpp"

namespace simulator::rehearse {
namespace {

// Returns "10.0.0.1" for "10.0.0.1:4647", and "::1" for "[::1]:4647".
std::string host_of_address(std::string_view address) {
  address = address.substr(0, address.rfind(':'));
  return std::string(address.starts_with('[') ? address.substr(1, address.size() - 2) : address);
}

std::vector<const model::Node*> nodes_at(const Capture& capture, const std::string& host) {
  std::vector<const model::Node*> out;
  for (const model::Node& node : capture.nodes) {
    const auto own = node.attributes.find("unique.network.ip-address");
    const bool is_there =
        host_of_address(node.http_addr) == host || (own != node.attributes.end() && own->second == host);
    if (is_there && !host.empty() && node.status != model::NodeStatus::down) out.push_back(&node);
  }
  return out;
}

using ServersByPlace = std::map<std::string, std::vector<std::string>>;

void add_quorum_risk(std::vector<std::string>& out, const Capture& capture, std::string_view kind,
                     const ServersByPlace& places) {
  const auto alive = static_cast<std::size_t>(std::ranges::count(capture.servers, true, &CapturedServer::alive));
  for (const auto& [place, servers] : places)
    if (places.size() > 1 && !servers.empty() && 2 * (alive - servers.size()) <= capture.servers.size())
      out.push_back(fmt::format("The quorum depends on {} {}, which has {} of {}: {}.", kind, place, servers.size(),
                                counted(capture.servers.size(), "server"), list_text(servers)));
}

}  // namespace

void locate_servers(Capture& capture) {
  std::vector<std::string> unclear;
  for (CapturedServer& server : capture.servers) {
    if (std::ranges::count(capture.nodes, server.machine, &model::Node::name) > 0) continue;
    const std::vector<const model::Node*> beside = nodes_at(capture, host_of_address(server.address));
    if (beside.size() > 1) unclear.push_back(server.name);
    if (beside.size() != 1) continue;
    server.machine = beside.front()->name;
    if (server.datacenter.empty()) server.datacenter = beside.front()->datacenter;
  }
  if (!unclear.empty())
    capture.notes.assumptions.push_back(
        fmt::format("The loss of a node takes no server with it, although several nodes have the IP address of {}.",
                    list_text(unclear)));
}

std::vector<std::string> quorum_risks(const Capture& capture, const std::string& rack_key) {
  ServersByPlace racks;
  ServersByPlace datacenters;
  std::map<std::string, std::string> rack_of_machine;
  for (const model::Node& node : capture.nodes) {
    if (node.status == model::NodeStatus::down) continue;
    datacenters[node.datacenter];
    if (!node.meta.contains(rack_key)) continue;
    racks[node.meta.at(rack_key)];
    rack_of_machine[node.name] = node.meta.at(rack_key);
  }
  ServersByPlace machines;
  for (const CapturedServer& server : capture.servers) {
    if (!server.alive) continue;
    machines[server.machine.empty() ? server.name : server.machine].push_back(server.name);
    if (!server.datacenter.empty()) datacenters[server.datacenter].push_back(server.name);
    if (rack_of_machine.contains(server.machine)) racks[rack_of_machine.at(server.machine)].push_back(server.name);
  }
  std::vector<std::string> out;
  add_quorum_risk(out, capture, "the machine", machines);
  add_quorum_risk(out, capture, "the rack", racks);
  add_quorum_risk(out, capture, "the datacenter", datacenters);
  return out;
}

}  // namespace simulator::rehearse
