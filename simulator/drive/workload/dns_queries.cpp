#include "simulator/drive/workload/dns_queries.hpp"

#include <array>
#include <chrono>
#include <ranges>

#include "simulator/worlds/cluster/dns_route.hpp"

namespace simulator {

DnsQueries::DnsQueries(Cluster& cluster, io_sim::Choices& choices) : cluster_(cluster) {
  for (const NodeId node : cluster.client_nodes()) {
    if (!cluster.plan(node).config->client.dns.enabled) continue;
    chance_.emplace(node, choices.stream("dns queries", cluster.name(node)));
    schedule(node);
  }
}

void DnsQueries::schedule(NodeId node) {
  const core::Duration pause = chance_.at(node).between(std::chrono::milliseconds(200), std::chrono::seconds(2));
  cluster_.world().at(cluster_.world().now() + pause, [this, node] {
    ask(node);
    schedule(node);
  });
}

std::vector<std::string> DnsQueries::draw_labels(NodeId node) {
  io_sim::Stream& chance = chance_.at(node);
  const auto leader = cluster_.established_leader(cluster_.region_of(node));
  if (leader)
    cluster_.server(*leader)->state().allocs("", [&](const auto& alloc) {
      for (const core::model::ServiceInstance& instance : alloc->services) {
        names_.insert({alloc->namespace_, instance.name, ""});
        if (!instance.tags.empty()) names_.insert({alloc->namespace_, instance.name, instance.tags.front()});
      }
      return true;
    });
  const Name& name = *std::next(names_.begin(), static_cast<std::ptrdiff_t>(chance.below(names_.size())));
  // Each client leaves some services alone while there is a leader, so it must answer those from its background copy.
  const bool is_spared = leader && (core::describe::hash_of(name.service) + node) % 3 == 0;
  if (is_spared || chance.chance(0.1)) return {"example", "test"};
  std::vector<std::string> labels{name.service, "service"};
  if (!name.tag.empty()) labels.insert(labels.begin(), name.tag);
  if (chance.chance(0.5)) labels.push_back(name.namespace_);
  for (const auto label : cluster_.plan(node).config->client.dns.domain | std::views::split('.'))
    if (!label.empty()) labels.emplace_back(label.begin(), label.end());
  if (chance.chance(0.2))
    for (std::string& label : labels)
      if (label[0] >= 'a' && label[0] <= 'z') label[0] = static_cast<char>(label[0] - 'a' + 'A');
  return labels;
}

void DnsQueries::ask(NodeId node) {
  io_sim::World& world = cluster_.world();
  io_sim::Host& host = world.host(node);
  io_sim::Stream& chance = chance_.at(node);
  if (!host.dns().listeners().contains("")) return;
  std::vector<DnsRoute> routes;
  for (const auto& [key, task] : host.tasks())
    if (auto route = dns_route(world, node, key)) routes.push_back(std::move(*route));
  DnsRoute route{host.dns().listeners().at(""), {}};
  if (routes.empty() || chance.chance(0.15)) {
    route.query.is_local = chance.chance(0.7);
    route.query.from = world.address(route.query.is_local ? node : 0, 0);
    if (route.query.is_local) route.query.cgroup = login_cgroup;
  } else {
    route = routes[chance.below(routes.size())];
  }
  constexpr std::array types{core::world::dns_type::srv, core::world::dns_type::srv, core::world::dns_type::a,
                             core::world::dns_type::aaaa};
  route.query.type = types.at(chance.below(types.size()));
  route.query.labels = draw_labels(node);
  host.dns().ask(route.to, std::move(route.query));
}

}  // namespace simulator
