#include "core/client/services/consul_proxies.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/client/services/check_address.hpp"
#include "core/consul/registry.hpp"
#include "core/describe/hash.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/model/connect.hpp"

namespace core::client {
namespace {

// The service meta key that stores a digest of the proxy configuration. Changes are detected by this digest, because
// Consul merges its central defaults into the configuration that it returns.
constexpr const char* proxy_digest_key = "nomad-proxy";
constexpr Duration sidecar_check_interval = 10s;

using FoundPort = std::expected<model::AllocatedPort, std::string>;

FoundPort proxy_port(const model::Allocation& alloc, const std::string& label) {
  const auto& ports = alloc.allocated_resources.shared.ports;
  const auto found = std::ranges::find(ports, label, &model::AllocatedPort::label);
  if (found == ports.end()) return std::unexpected(fmt::format("No port of label \"{}\" defined", label));
  model::AllocatedPort out = *found;
  if (out.to <= 0) out.to = out.value;
  return out;
}

// Removes the empty members of a JSON object. Older Consul releases reject keys that they do not know, even if the
// value is empty.
boost::json::object without_empty_members(const boost::json::value& object) {
  boost::json::object out;
  for (const auto& [key, value] : object.as_object()) {
    const bool is_empty = value.is_null() || value == "" || value == 0 ||
                          (value.is_array() && value.get_array().empty()) ||
                          (value.is_object() && value.get_object().empty());
    if (!is_empty) out[key] = value;
  }
  return out;
}

boost::json::object sidecar_config(const TaskPlace& place, const boost::json::value& written, std::int32_t port) {
  boost::json::object out = written.is_object() ? written.get_object() : boost::json::object{};
  const auto& ports = place.alloc.allocated_resources.shared.ports;
  const bool is_ipv6 = std::ranges::any_of(ports, [](const auto& one) { return one.host_ip.contains(':'); });
  out.emplace("bind_address", is_ipv6 ? "::" : "0.0.0.0");
  out["bind_port"] = port;
  std::vector<std::string> tags = consul::texts_in(out, "envoy_stats_tags");
  const std::pair<std::string, std::string> ours[] = {{"nomad.alloc_id=", place.alloc.id},
                                                      {"nomad.group=", place.group.name},
                                                      {"nomad.job=", place.alloc.job_id},
                                                      {"nomad.namespace=", place.alloc.namespace_}};
  for (const auto& tag : ours)
    if (std::ranges::none_of(tags, [&](const std::string& one) { return one.starts_with(tag.first); }))
      tags.push_back(tag.first + tag.second);
  out["envoy_stats_tags"] = boost::json::array(tags.begin(), tags.end());
  return out;
}

std::expected<boost::json::object, std::string> sidecar_proxy(const TaskPlace& place, const model::ConnectProxy& proxy,
                                                              std::int32_t port) {
  boost::json::object out{{"LocalServiceAddress", proxy.local_service_address},
                          {"LocalServicePort", proxy.local_service_port},
                          {"Mode", proxy.transparent_proxy ? "transparent" : ""},
                          {"Config", sidecar_config(place, proxy.config, port)}};
  boost::json::array& upstreams = out["Upstreams"].emplace_array();
  for (const model::ConnectUpstream& upstream : proxy.upstreams) {
    boost::json::value one = describe::to_json(upstream);  // the field names match Consul's
    one.as_object()["MeshGateway"] = without_empty_members(one.at("MeshGateway"));
    upstreams.emplace_back(without_empty_members(one));
  }
  boost::json::array paths;
  const model::ConnectExpose expose = proxy.expose.value_or(model::ConnectExpose{});
  for (const model::ConnectExposePath& path : expose.paths) {
    const FoundPort listener = proxy_port(place.alloc, path.listener_port);
    if (!listener) return std::unexpected(listener.error());
    boost::json::value one = describe::to_json(path);
    one.as_object()["ListenerPort"] = listener->to;
    paths.emplace_back(without_empty_members(one));
  }
  if (!paths.empty()) out["Expose"].emplace_object()["Paths"] = std::move(paths);
  return without_empty_members(out);
}

std::expected<std::optional<consul::Check>, std::string> add_sidecar(const TaskPlace& place, const std::string& label,
                                                                     const model::ConnectSidecarService& sidecar,
                                                                     consul::Registration& made) {
  const FoundPort port = proxy_port(place.alloc, label);
  if (!port) return std::unexpected(port.error());
  auto proxy = sidecar_proxy(place, sidecar.proxy.value_or(model::ConnectProxy{}), port->to);
  if (!proxy) return std::unexpected(proxy.error());
  const std::string id = made.id + std::string(consul::sidecar_suffix);
  boost::json::array checks;
  const std::string alias = "Connect Sidecar Aliasing " + made.id;
  checks.emplace_back(boost::json::object{
      {"CheckID", consul::check_id(id, {.name = alias})}, {"Name", alias}, {"AliasService", made.id}});
  std::optional<consul::Check> listens;
  if (!sidecar.disable_default_tcp_check) {
    listens = {.name = "Connect Sidecar Listening",
               .tcp = ReachedAt{port->host_ip, port->value}.text(),
               .interval = sidecar_check_interval};
    listens->id = consul::check_id(id, *listens);
    checks.emplace_back(boost::json::object{{"CheckID", listens->id},
                                            {"Name", listens->name},
                                            {"TCP", listens->tcp},
                                            {"Interval", describe::duration_text(listens->interval)}});
  }
  // In Consul, a sidecar without tags or meta inherits them from its service.
  boost::json::object meta;
  for (const auto& [key, value] : sidecar.meta) meta[key] = value;
  if (!meta.empty()) meta[consul::Registry::mark_key] = made.meta.at(consul::Registry::mark_key);
  made.sidecar =
      without_empty_members(boost::json::object{{"Tags", boost::json::array(sidecar.tags.begin(), sidecar.tags.end())},
                                                {"Address", port->host_ip},
                                                {"Port", port->value},
                                                {"Meta", std::move(meta)},
                                                {"Checks", std::move(checks)},
                                                {"Proxy", std::move(*proxy)}});
  return listens;
}

// Builds the proxy configuration of a Connect gateway. `label` is the service's port label.
std::expected<boost::json::object, std::string> gateway_config(const TaskPlace& place, const model::Service& written,
                                                               const std::string& label,
                                                               const model::ConnectGatewayProxy& proxy) {
  boost::json::object out;
  boost::json::object binds;
  for (const auto& [name, bind] : proxy.envoy_gateway_bind_addresses) {
    const FoundPort port = bind.port > 0
                               ? FoundPort(model::AllocatedPort{.to = bind.port})
                               : proxy_port(place.alloc, name == "lan" ? model::lan_port_label(written) : label);
    if (!port) return std::unexpected(port.error());
    binds[name] = boost::json::object{{"Address", bind.address}, {"Port", port->to}};
  }
  if (!binds.empty()) out["envoy_gateway_bind_addresses"] = std::move(binds);
  if (proxy.envoy_gateway_no_default_bind) out["envoy_gateway_no_default_bind"] = true;
  if (proxy.envoy_gateway_bind_tagged_addresses) out["envoy_gateway_bind_tagged_addresses"] = true;
  if (!proxy.envoy_dns_discovery_type.empty()) out["envoy_dns_discovery_type"] = proxy.envoy_dns_discovery_type;
  if (proxy.connect_timeout) out["connect_timeout_ms"] = *proxy.connect_timeout / 1ms;
  if (proxy.config.is_object())
    for (const auto& [key, value] : proxy.config.get_object()) out[key] = value;
  return out;
}

}  // namespace

std::expected<std::optional<consul::Check>, std::string> add_connect(const TaskPlace& place, const TaskEnv& env,
                                                                     const model::Service& written,
                                                                     consul::Registration& made) {
  if (written.connect.is_null()) return std::nullopt;
  model::Service filled;
  filled.connect = env.interpolate(written.connect);
  const std::optional<model::Connect> connect = model::connect_of(filled);
  made.speaks_connect = connect && connect->native;
  if (!connect || connect->native || model::proxy_of(place.group, written) == nullptr) return std::nullopt;
  std::expected<std::optional<consul::Check>, std::string> listens;
  if (connect->sidecar_service) {
    listens = add_sidecar(place, model::sidecar_port_label(written, *connect->sidecar_service),
                          *connect->sidecar_service, made);
  } else if (connect->gateway) {
    auto config = gateway_config(place, written, env.interpolate(std::string_view(written.port_label)),
                                 connect->gateway->proxy.value_or(model::ConnectGatewayProxy{}));
    if (!config) return std::unexpected(config.error());
    made.proxy.emplace_object()["Config"] = std::move(*config);
    made.kind = connect->gateway->ingress       ? "ingress-gateway"
                : connect->gateway->terminating ? "terminating-gateway"
                                                : "mesh-gateway";
  }
  made.meta[proxy_digest_key] = fmt::format(
      "{:016x}", describe::hash_of(boost::json::serialize(made.sidecar.is_null() ? made.proxy : made.sidecar)));
  return listens;
}

}  // namespace core::client
