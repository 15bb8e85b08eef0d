#include "simulator/scenario/node_names.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/base/address.hpp"
#include "simulator/scenario/shape.hpp"

namespace simulator {
namespace {

constexpr std::size_t max_node_name = 100;

bool is_node_name(const std::string& name) {
  const auto read = parse_selectors(name);
  return name.size() <= max_node_name && !is_word_of_selectors(name) && read && read->front().name == name;
}

// Whether a machine can have this address on its network interface.
bool is_unicast_ipv4(const std::string& text) {
  constexpr std::uint64_t loopback = 127;
  constexpr std::uint64_t first_multicast = 224;
  const auto first = parse_count(text.substr(0, text.find('.')));
  const auto address = text.contains(':') ? std::nullopt : core::Address::parse(text, 0);
  return address && address->ip_text() == text && first && first->low > 0 && first->low != loopback &&
         first->low < first_multicast;
}

std::vector<const NodeGroup*> pointers_to(const std::vector<NodeGroup>& groups) {
  std::vector<const NodeGroup*> out;
  for (const NodeGroup& group : groups) out.push_back(&group);
  return out;
}

void check_addresses(const ClusterPlan& cluster, Reading& reading) {
  std::set<std::string> taken;
  const auto check = [&](const MachinePlan& machine, std::uint64_t clients, Place place) {
    const auto stated = machine.attributes.find(address_attribute);
    if (stated == machine.attributes.end() || clients == 0) return;
    if (machine.attribute_places.contains(address_attribute)) place = machine.attribute_places.at(address_attribute);
    if (!is_unicast_ipv4(stated->second))
      reading.fail(place, fmt::format("the address \"{}\"", stated->second),
                   "an IPv4 address that other machines can reach");
    if (clients > 1 || !taken.insert(stated->second).second)
      reading.fail(place, fmt::format("the address {} for more than one client", stated->second),
                   "a group of one client for each address");
  };
  for (const NodeGroup& group : cluster.clients)
    check(group.machine ? *group.machine : cluster.machine, group.count.high, group.place);
  for (const auto& [name, node] : cluster.nodes)
    if (node.machine) check(*node.machine, 1, node.place);
}

}  // namespace

std::string NodeGroup::name_at(std::uint64_t index) const {
  if (names.all.size() != 1) return index < names.all.size() ? names.all[index] : "";
  std::string name = names.all.front();
  if (const std::size_t star = name.find('*'); star != std::string::npos)
    return name.replace(star, 1, std::to_string(index + 1));
  if (count.high > 1) name.insert(std::min(name.find('.'), name.size()), fmt::format("-{}", index + 1));
  return name;
}

NodeNames::NodeNames(const ClusterPlan& cluster) : cluster_(cluster) {
  std::vector<const NodeGroup*> servers = pointers_to(cluster.servers);
  servers.push_back(nullptr);
  add(servers, true);
  add(pointers_to(cluster.clients), false);
}

// A null group stands for the spares. A node's number is its position, which depends on the counts that a seed draws.
void NodeNames::add(const std::vector<const NodeGroup*>& groups, bool are_servers) {
  const char* const kind = are_servers ? "server" : "client";
  std::vector<std::pair<std::string, std::string>> ranges;  // first and last name
  Count before{0, 0};
  bool follows_numbered = false;
  for (const NodeGroup* const group : groups) {
    const Count count = group == nullptr ? cluster_.spares : group->count;
    if (count.high == 0) continue;
    const bool is_numbered = group == nullptr || group->names.all.empty();
    const bool is_list = !is_numbered && group->names.all.size() > 1;
    const std::uint64_t names = is_numbered ? before.high - before.low + count.high : count.high;
    for (std::uint64_t i = 0; i < names; ++i) {
      const std::string name = is_numbered ? fmt::format("{}-{}", kind, before.low + i + 1) : group->name_at(i);
      const auto [known, is_new] = nodes_.try_emplace(name, Node{group, are_servers, is_numbered});
      if (!is_new && !(is_numbered && known->second.is_numbered)) duplicate_ = name;
      if (is_list || (i == 0 && !(is_numbered && follows_numbered))) ranges.emplace_back(name, "");
      if (!is_list && (is_numbered || i > 0)) ranges.back().second = name;
    }
    follows_numbered = is_numbered;
    before = {before.low + count.low, before.high + count.high};
  }
  for (const auto& [first, last] : ranges)
    summary_ += fmt::format("{}{}{}{}", summary_.empty() ? "" : ", ", first, last.empty() ? "" : " to ", last);
}

bool NodeNames::is_server(std::string_view name) const {
  const auto found = nodes_.find(name);
  return found != nodes_.end() && found->second.is_server;
}

std::string NodeNames::server_of_member(std::string_view member) const {
  for (std::size_t dot = member.find('.'); dot != std::string_view::npos; dot = member.find('.', dot + 1)) {
    const auto found = nodes_.find(member.substr(0, dot));
    if (found != nodes_.end() && found->second.is_server &&
        cluster_.region_of(found->second.group) == member.substr(dot + 1))
      return found->first;
  }
  return "";
}

std::vector<std::string_view> NodeNames::all() const {
  std::vector<std::string_view> out;
  for (const auto& [name, node] : nodes_) out.push_back(name);
  return out;
}

void check_group(NodeGroup& group, const yaml::Value& value, Reading& reading) {
  const yaml::Value* const written = value_of(value, "name");
  if (written == nullptr) return;
  const std::uint64_t listed = group.names.all.size();
  if (listed == 0) return reading.fail(written->place, "an empty list of names", "a name for each node");
  if (written->list() != nullptr && value_of(value, "count") == nullptr) group.count = {listed, listed};
  if (written->list() != nullptr && group.count.high != listed)
    return reading.fail(written->place, fmt::format("a list of {} for {} nodes", listed, group.count.high),
                        "a name for each node, or no \"count\"");
  for (std::uint64_t i = 0; i < listed; ++i)
    if (!is_node_name(group.name_at(i)))
      reading.fail(
          written->list() == nullptr ? written->place : (*written->list())[i].place,
          fmt::format("the name \"{}\"", group.names.all[i]),
          fmt::format("up to {} letters, digits, \"-\", \"_\" and \".\" that are not a number or a selector keyword",
                      max_node_name));
}

void check_node_identities(const ClusterPlan& cluster, Reading& reading) {
  check_addresses(cluster, reading);
  const auto has_names = [](const NodeGroup& group) { return !group.names.all.empty(); };
  if (std::ranges::none_of(cluster.servers, has_names) && std::ranges::none_of(cluster.clients, has_names)) return;
  const std::string duplicate = NodeNames(cluster).duplicate();
  if (duplicate.empty()) return;
  Place place;
  for (const auto* const groups : {&cluster.servers, &cluster.clients})
    for (const NodeGroup& group : *groups)
      for (std::uint64_t i = 0; i < group.count.high; ++i)
        if (group.name_at(i) == duplicate) place = group.place;
  reading.fail(place, fmt::format("two nodes called \"{}\"", duplicate), "a different name for each node");
}

void resolve_member_names(Scenario& scenario) {
  const NodeNames nodes(scenario.cluster);
  const auto resolve = [&](Selector& selector) {
    if (nodes.contains(selector.name) || scenario.sets.contains(selector.name)) return;
    if (std::string server = nodes.server_of_member(selector.name); !server.empty()) selector.name = std::move(server);
  };
  for (Entry& entry : scenario.timeline) each_selector(entry.action, resolve);
  for (Nemesis& nemesis : scenario.nemeses) each_selector(nemesis.action, resolve);
  for (auto& [name, set] : scenario.sets) std::ranges::for_each(set, resolve);
  for (GroupLinkPlan& link : scenario.network.between) {
    std::ranges::for_each(link.from, resolve);
    std::ranges::for_each(link.to, resolve);
  }
}

}  // namespace simulator
