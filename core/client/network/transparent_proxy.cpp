#include "core/client/network/transparent_proxy.hpp"

#include <algorithm>
#include <set>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/text.hpp"
#include "core/describe/json.hpp"
#include "core/model/connect.hpp"

namespace core::client {
namespace {

struct TransparentSidecar {
  std::string port_label;
  model::ConnectProxy proxy;
};

std::optional<TransparentSidecar> transparent_sidecar_of(const model::TaskGroup& group) {
  for (const model::Service& service : group.services) {
    if (service.connect.is_null()) continue;
    boost::system::error_code missing;
    const auto* const block = service.connect.find_pointer("/SidecarService/Proxy/TransparentProxy", missing);
    if (block == nullptr || block->is_null() || model::proxy_of(group, service) == nullptr) continue;
    if (const auto connect = model::connect_of(service))
      return TransparentSidecar{model::sidecar_port_label(service, *connect->sidecar_service),
                                *connect->sidecar_service->proxy};
  }
  return std::nullopt;
}

std::string node_value(const base::TextMap& values, const char* name) {
  const auto found = values.find(name);
  return found == values.end() ? "" : found->second;
}

// Returns 0 if `text` is not a port number.
std::uint16_t port_number(std::string_view text) { return base::parse_number<std::uint16_t>(text).value_or(0); }

std::int32_t port_inside(const model::Allocation& alloc, const std::string& label) {
  const auto& ports = alloc.allocated_resources.shared.ports;
  const auto found = std::ranges::find(ports, label, &model::AllocatedPort::label);
  if (found == ports.end()) return port_number(label);
  return found->to > 0 ? found->to : found->value;
}

// Returns the inbound ports that bypass the proxy: those in `exclude_inbound_ports`, static ports, and the listener
// ports of exposed paths.
std::vector<std::string> open_inbound_ports(const TaskPlace& place, const model::ConnectProxy& proxy) {
  std::vector<std::string> labels = proxy.transparent_proxy->exclude_inbound_ports;
  for (const model::Port& port : place.group.networks.front().reserved_ports) labels.push_back(port.label);
  if (proxy.expose)
    for (const model::ConnectExposePath& path : proxy.expose->paths) labels.push_back(path.listener_port);
  std::set<std::string> out;
  for (const std::string& label : labels)
    if (const std::int32_t port = port_inside(place.alloc, label); port != 0) out.insert(std::to_string(port));
  return {out.begin(), out.end()};
}

}  // namespace

bool waits_for_consul_dns(const model::TaskGroup& group, const model::Node& node) {
  if (group.services.empty() || node.attributes.contains("consul.version")) return false;
  const auto sidecar = transparent_sidecar_of(group);
  return sidecar && !sidecar->proxy.transparent_proxy->no_dns;
}

void add_transparent_proxy(const TaskPlace& place, AllocNetwork::Plan& plan) {
  const auto sidecar = transparent_sidecar_of(place.group);
  if (!sidecar) return;
  const model::ConnectTransparentProxy& wanted = *sidecar->proxy.transparent_proxy;
  const std::uint16_t dns_port = port_number(node_value(place.node.attributes, "consul.dns.port"));
  if (!wanted.no_dns && dns_port != 0) plan.name_server = node_value(place.node.attributes, "unique.consul.dns.addr");
  std::vector<std::string> outbound;
  for (const std::uint16_t port : wanted.exclude_outbound_ports) outbound.push_back(std::to_string(port));
  const std::uint16_t default_port =
      port_number(node_value(place.node.meta, "connect.transparent_proxy.default_outbound_port"));
  const boost::json::object settings{
      {"ConsulDNSIP", plan.name_server},
      {"ConsulDNSPort", plan.name_server.empty() ? 0 : dns_port},
      {"ProxyUserID",
       wanted.uid.empty() ? node_value(place.node.meta, "connect.transparent_proxy.default_uid") : wanted.uid},
      {"ProxyInboundPort", port_inside(place.alloc, sidecar->port_label)},
      {"ProxyOutboundPort", wanted.outbound_port != 0 ? wanted.outbound_port : default_port},
      {"ExcludeInboundPorts", describe::to_json(open_inbound_ports(place, sidecar->proxy))},
      {"ExcludeOutboundPorts", describe::to_json(outbound)},
      {"ExcludeOutboundCIDRs", describe::to_json(wanted.exclude_outbound_cidrs)},
      {"ExcludeUIDs", describe::to_json(wanted.exclude_uids)}};
  plan.args[consul_cni_argument] = boost::json::serialize(settings);
  if (plan.bridge.empty()) return;
  boost::system::error_code error;
  boost::json::value network = boost::json::parse(plan.config, error);
  boost::json::value* const plugins = network.find_pointer("/plugins", error);
  if (plugins == nullptr || !plugins->is_array()) return;
  plugins->get_array().emplace_back(boost::json::object{{"type", consul_cni_plugin}, {"log_level", "debug"}});
  plan.config = boost::json::serialize(network);
}

}  // namespace core::client
