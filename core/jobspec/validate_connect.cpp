// Validates a group's Connect network, sidecars, gateways and exposed checks. Works both before and after the servers
// add the proxy tasks.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "core/base/address.hpp"
#include "core/base/text.hpp"
#include "core/jobspec/checks.hpp"
#include "core/jobspec/connect.hpp"

namespace core::jobspec::checks {
namespace {

bool is_network_prefix(const std::string& text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string::npos || !base::parse_number<std::uint16_t>(text.substr(slash + 1))) return false;
  const std::string host = text.substr(0, slash);
  const bool is_ipv6 = host.contains(':');
  return Address::parse(is_ipv6 ? '[' + host + "]:1" : host + ":1") &&
         std::stoi(text.substr(slash + 1)) <= (is_ipv6 ? 128 : 32);
}

bool has_capitals(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return c >= 'A' && c <= 'Z'; });
}

void check_proxy_network(const model::TaskGroup& group, std::string_view what, bool allows_host, Errors& out) {
  if (group.networks.size() != 1)
    return out.push_back(
        fmt::format("connect {}: must have exactly one network for Consul Connect: group \"{}\" has {} networks", what,
                    group.name, group.networks.size()));
  const std::string& mode = group.networks.front().mode;
  if (mode == "bridge" || mode.starts_with("cni/") || (allows_host && mode == "host")) return;
  out.push_back(fmt::format(
      "connect {}: invalid network mode for Consul Connect: group \"{}\" uses network mode \"{}\"; must be {}", what,
      group.name, mode, allows_host ? R"("bridge", "host", or "cni/*")" : R"("bridge" or "cni/*")"));
}

void check_transparent_proxy(const model::ConnectTransparentProxy& proxy, const model::TaskGroup& group, Errors& out) {
  for (const std::string& prefix : proxy.exclude_outbound_cidrs)
    if (!is_network_prefix(prefix))
      out.push_back(
          fmt::format("could not parse transparent proxy excluded outbound CIDR as network prefix: \"{}\"", prefix));
  if (!proxy.uid.empty() && !base::parse_number<std::uint16_t>(proxy.uid))
    out.push_back(fmt::format("transparent proxy block has invalid UID field: invalid user ID \"{}\"", proxy.uid));
  for (const std::string& uid : proxy.exclude_uids)
    if (!base::parse_number<std::uint16_t>(uid))
      out.push_back(fmt::format("transparent proxy block has invalid ExcludeUIDs field: invalid user ID \"{}\"", uid));
  if (group.networks.empty()) return;
  const model::NetworkResource& network = group.networks.front();
  const auto& dns = network.dns;
  if (!proxy.no_dns && dns && (!dns->servers.empty() || !dns->searches.empty() || !dns->options.empty()))
    out.emplace_back("Consul Connect transparent proxy cannot be used with network.dns unless no_dns=true");
  std::set<std::string_view> labels;
  for (const model::Port& port : network.reserved_ports) labels.insert(port.label);
  for (const std::string& port : proxy.exclude_inbound_ports)
    if (!base::parse_number<std::uint16_t>(port) && !labels.contains(port))
      out.push_back(fmt::format(
          "Consul Connect transparent proxy port \"{}\" must be numeric or one of network.port labels", port));
}

void check_sidecar(const model::Service& service, const model::TaskGroup& group, Errors& out) {
  check_proxy_network(group, "sidecar", false, out);
  // A service name that contains `${...}` is checked only after the servers have interpolated it and added the proxy
  // task.
  if (has_capitals(service.name) && (!service.name.contains("${") || model::proxy_of(group, service) != nullptr))
    out.push_back(
        fmt::format("Consul Connect service name \"{}\" in group \"{}\" must not contain uppercase characters",
                    service.name, group.name));
  if (has_capitals(group.name))
    out.push_back(fmt::format("Consul Connect group \"{}\" with service \"{}\" must not contain uppercase characters",
                              group.name, service.name));
  const bool has_fixed_port = fixed_port_of(service, group) != 0;
  for (const model::ServiceCheck& check : service.checks) {
    if (check.type == "tcp")
      out.push_back(fmt::format("Check {} invalid: tcp checks are not valid for Connect enabled services", check.name));
    if (is_exposed(check) && !has_fixed_port)
      out.push_back(
          fmt::format("unable to determine local service port for service check {}->{}->{}: the service's port must be "
                      "a number or the label of a static port",
                      group.name, service.name, check.name));
  }
}

void check_listener(const model::ConnectListener& listener, Errors& out) {
  constexpr std::string_view protocols[] = {"tcp", "http", "http2", "grpc"};
  if (listener.port <= 0) out.emplace_back("Consul Ingress Listener requires valid Port");
  if (std::ranges::count(protocols, listener.protocol) == 0)
    out.push_back(fmt::format("Consul Ingress Listener requires protocol of tcp, http, http2, grpc, got \"{}\"",
                              listener.protocol));
  if (listener.services.empty()) out.emplace_back("Consul Ingress Listener requires one or more services");
  for (const model::ConnectIngressService& service : listener.services) {
    const bool is_tcp = listener.protocol == "tcp";
    if (service.name.empty())
      out.emplace_back("Consul Ingress Service requires a name");
    else if (is_tcp && service.name == "*")
      out.emplace_back("Consul Ingress Service doesn't support wildcard name for \"tcp\" protocol");
    else if (is_tcp && !service.hosts.empty())
      out.emplace_back(
          "Consul Ingress Service doesn't support associating hosts to a service for the \"tcp\" protocol");
    else if (service.name == "*" && !service.hosts.empty())
      out.emplace_back("Consul Ingress Service with a wildcard \"*\" service name can not also specify hosts");
  }
}

void check_linked_services(const model::ConnectTerminating& gateway, Errors& out) {
  if (gateway.services.empty()) out.emplace_back("Consul Terminating Gateway requires at least one service");
  for (const model::ConnectLinkedService& service : gateway.services) {
    if (service.name.empty())
      out.emplace_back("Consul Linked Service requires Name");
    else if (service.ca_file.empty() && (!service.cert_file.empty() || !service.key_file.empty()))
      out.emplace_back("Consul Linked Service TLS requires CAFile");
    else if (service.cert_file.empty() != service.key_file.empty())
      out.emplace_back("Consul Linked Service TLS Cert and Key must both be set");
    else if (service.ca_file.empty() && !service.sni.empty())
      out.emplace_back("Consul Linked Service TLS SNI requires CAFile");
  }
}

void check_gateway(const model::ConnectGateway& gateway, const model::Service& service, const model::TaskGroup& group,
                   Errors& out) {
  check_proxy_network(group, "gateway", true, out);
  if ((gateway.ingress ? 1 : 0) + (gateway.terminating ? 1 : 0) + (gateway.mesh ? 1 : 0) != 1)
    out.emplace_back("One Consul Gateway Configuration must be set");
  if (gateway.mesh && service.port_label.empty()) out.emplace_back("service.port must be set for mesh gateway service");
  if (gateway.terminating) check_linked_services(*gateway.terminating, out);
  if (gateway.ingress) {
    if (gateway.ingress->listeners.empty()) out.emplace_back("Consul Ingress Gateway requires at least one listener");
    for (const model::ConnectListener& listener : gateway.ingress->listeners) check_listener(listener, out);
  }
  if (!gateway.proxy) return;
  const std::string& discovery = gateway.proxy->envoy_dns_discovery_type;
  if (!discovery.empty() && discovery != "STRICT_DNS" && discovery != "LOGICAL_DNS")
    out.emplace_back("Consul Gateway Proxy Envoy DNS Discovery type must be STRICT_DNS or LOGICAL_DNS");
  for (const auto& [name, bind] : gateway.proxy->envoy_gateway_bind_addresses) {
    if (bind.address.empty()) out.emplace_back("Consul Gateway Bind Address must be set");
    if (bind.port <= 0 && bind.port != -1) out.emplace_back("Consul Gateway Bind Address must set valid Port");
  }
}

// Reports upstreams that listen on the same address or socket path. `listeners` maps each address or path seen so far
// to the service that uses it.
void check_upstreams(const model::ConnectProxy& proxy, const model::Service& service, const model::TaskGroup& group,
                     std::map<std::string, std::string>& listeners, Errors& out) {
  for (const model::ConnectUpstream& upstream : proxy.upstreams) {
    const std::string listener = upstream.local_bind_socket_path.empty()
                                     ? fmt::format("{}:{}", upstream.local_bind_address, upstream.local_bind_port)
                                     : upstream.local_bind_socket_path;
    if (const auto [other, is_new] = listeners.emplace(listener, service.name); !is_new)
      out.push_back(
          fmt::format("Consul Connect services \"{}\" and \"{}\" in group \"{}\" using same address for upstreams ({})",
                      service.name, other->second, group.name, listener));
  }
}

void check_exposed(const model::Service& service, bool has_sidecar, const model::TaskGroup& group, Errors& out) {
  for (const model::ServiceCheck& check : service.checks) {
    if (check.expose && !has_sidecar)
      out.push_back(fmt::format("exposed service check {}->{}->{} requires use of sidecar_proxy", group.name,
                                service.name, check.name));
    else if (check.expose && check.type != "http" && check.type != "grpc")
      out.push_back(fmt::format("Check {} invalid: expose may only be set on HTTP or gRPC checks", check.name));
  }
}

void check_connect_task(const model::Task& task, const model::TaskGroup& group, Errors& out) {
  for (const model::Service& service : task.services)
    for (const model::ServiceCheck& check : service.checks)
      if (check.expose)
        out.push_back(fmt::format("exposed service check {}[{}]->{}->{} is not a task-group service", group.name,
                                  task.name, service.name, check.name));
  if (task.consul && group.consul && !task.consul->partition.empty() && !group.consul->partition.empty() &&
      task.consul->partition != group.consul->partition)
    out.push_back(fmt::format("task.consul.partition \"{}\" must match group.consul.partition \"{}\" if both are set",
                              task.consul->partition, group.consul->partition));
  if (model::role_of(task) != model::sidecar_role) return;
  if (task.leader) out.emplace_back("Connect proxy task must not have leader set");
  if (!task.services.empty()) out.emplace_back("Connect proxy task must not have a service block");
}

}  // namespace

void connect(const model::TaskGroup& group, Errors& out) {
  const auto blocks = static_cast<std::size_t>(
      std::ranges::count_if(group.services, [](const model::Service& service) { return !service.connect.is_null(); }));
  if (blocks > max_connect_services)
    return out.push_back(fmt::format("a group may have at most {} services with a connect block; found {}",
                                     max_connect_services, blocks));
  std::map<std::string, std::string> listeners;
  for (const model::Service& service : group.services) {
    const std::optional<model::Connect> block = model::connect_of(service);
    check_exposed(service, block && block->sidecar_service, group, out);
    if (!block) continue;
    if (block->gateway) check_gateway(*block->gateway, service, group, out);
    if (block->native && !service.task_name.empty() && group.find_task(service.task_name) == nullptr)
      out.push_back(fmt::format("task {} named by Consul Connect Native service {}->{} does not exist",
                                service.task_name, group.name, service.name));
    if (!block->sidecar_service) continue;
    check_sidecar(service, group, out);
    const auto& proxy = block->sidecar_service->proxy;
    if (proxy) check_upstreams(*proxy, service, group, listeners, out);
    if (!proxy || !proxy->transparent_proxy) continue;
    check_transparent_proxy(*proxy->transparent_proxy, group, out);
    if (blocks > 1) out.emplace_back("Consul Connect transparent proxy requires there is only one connect block");
  }
  for (const model::Task& task : group.tasks) check_connect_task(task, group, out);
}

}  // namespace core::jobspec::checks
