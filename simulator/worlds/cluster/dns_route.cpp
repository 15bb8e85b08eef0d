#include "simulator/worlds/cluster/dns_route.hpp"

namespace simulator {
namespace {

std::string first_name_server(const io_sim::Host& host, const core::world::TaskKey& key,
                              const io_sim::Engine::Container* container) {
  constexpr std::string_view keyword = "nameserver ";
  const auto file = host.files().find({key.alloc_id, key.task + "/resolv.conf"});
  if (file != host.files().end() && file->second.contains(keyword)) {
    const std::string rest = file->second.substr(file->second.find(keyword) + keyword.size());
    return rest.substr(0, rest.find('\n'));
  }
  if (container == nullptr) return "";
  boost::system::error_code missing;
  const auto* const server = container->configuration.at("HostConfig").find_pointer("/Dns/0", missing);
  return server != nullptr ? std::string(server->as_string()) : "";
}

}  // namespace

std::optional<DnsRoute> dns_route(const io_sim::World& world, io_sim::NodeId node, const core::world::TaskKey& key) {
  const io_sim::Host& host = world.host(node);
  const io_sim::HostTask& task = host.tasks().at(key);
  if (task.ended || task.runs_since > world.now()) return std::nullopt;
  const auto* const containers = task.is_container() ? &host.engine().engine()->containers() : nullptr;
  const auto* const container = containers != nullptr ? &containers->at(task.handle.container) : nullptr;
  const auto to = core::Address::parse(first_name_server(host, key, container), 53);
  if (!to) return std::nullopt;
  DnsRoute out{*to, {}};
  std::string source;
  const auto network = host.networks().find(key.alloc_id);
  if (network != host.networks().end() && (container == nullptr || container->launch.network_mode.contains(':'))) {
    if (to->is_loopback()) out.query.alloc_id = key.alloc_id;
    source = to->is_loopback() ? "127.0.0.1" : network->second.address;
  } else if (container == nullptr || container->launch.network_mode == "host") {
    out.query.is_local = true;
    out.query.cgroup = container != nullptr ? "/system.slice/docker-" + task.handle.container + ".scope"
                                            : "/nomad.slice/" + key.alloc_id + '.' + key.task + ".scope";
    source = world.address(node, 0).ip_text();
  } else {
    source = container->address();
    for (const auto& [id, other] : *containers)
      if (other.name == container->network_of) source = other.address();
  }
  out.query.from = core::Address::parse(source, 0).value_or(core::Address{});
  return out.query.from.is_set() ? std::optional(out) : std::nullopt;
}

}  // namespace simulator
