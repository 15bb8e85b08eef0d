#include "core/client/services/consul_sockets.hpp"

#include "core/client/network/names.hpp"
#include "core/model/connect.hpp"

namespace core::client {

std::string consul_grpc_address(const consul::Config& config, const model::Node& node) {
  if (!config.grpc_address.empty()) return std::string(consul::without_http_scheme(config.grpc_address));
  const auto port = node.attributes.find("consul.grpc");
  if (port == node.attributes.end()) return "";
  std::string host = config.unix_socket.empty() ? consul::http_address(config) : "127.0.0.1";
  host = host.substr(0, host.find('/'));
  if (!host.ends_with(']')) host = host.substr(0, host.rfind(':'));
  return host + ':' + port->second;
}

// The sockets and transparent proxy networks depend on the node's Consul attributes.
void ConsulSockets::on(Turn& turn, const NodeChanged&) {
  for (const auto& [id, runner] : allocs_.active())
    for (const auto& [name, task] : runner->tasks().all())
      if (!task.is_dead() && model::is_proxy(task.spec())) turn.tell(AllocProgressed{id});
}

ConsulSockets::Sockets ConsulSockets::wanted_by(const std::string& alloc_id) const {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  Sockets out;
  if (!config_.consul || runner == nullptr || runner->ended() || !runner->folder().is_present()) return out;
  for (const auto& [name, task] : runner->tasks().all()) {
    const bool is_proxy = model::is_proxy(task.spec());
    if (!is_proxy && model::role_of(task.spec()) != model::native_role) continue;
    const std::string path = is_proxy ? consul_grpc_socket : consul_http_socket;
    std::string address =
        is_proxy ? consul_grpc_address(*config_.consul, node_.get()) : consul::http_address(*config_.consul);
    if (!is_proxy && config_.consul->unix_socket.empty()) {
      address = address.substr(0, address.find('/'));
      if (address.ends_with(']') || !address.contains(':'))
        address += consul::speaks_tls(*config_.consul) ? ":443" : ":80";
    }
    if (own_network(task.place().group) != nullptr && !address.empty())
      out.emplace(path, world::OpenRelaySocket{{alloc_id, name}, path, std::move(address)});
  }
  return out;
}

void ConsulSockets::follow(Turn& turn, const std::string& alloc_id) {
  Sockets wanted = wanted_by(alloc_id);
  Sockets before;
  if (auto known = open_.extract(alloc_id)) before = std::move(known.mapped());
  for (const auto& [path, socket] : before)
    if (!wanted.contains(path)) turn.out.emplace_back(world::CloseRelaySocket{socket.key, path});
  for (const auto& [path, socket] : wanted)
    if (!before.contains(path) || before.at(path).address != socket.address) turn.out.emplace_back(socket);
  if (!wanted.empty()) open_.emplace(alloc_id, std::move(wanted));
}

}  // namespace core::client
