#include "core/model/connect.hpp"

#include <algorithm>

#include "core/describe/json.hpp"

template const core::describe::Type& core::describe::type_of<core::model::Connect>();

namespace core::model {
namespace {

void drop_if_empty(boost::json::value& config) {
  if (config.is_object() && config.get_object().empty()) config = nullptr;
}

std::string_view service_name_in(const Task& task) {
  return std::string_view(task.kind).substr(std::min(role_of(task).size() + 1, task.kind.size()));
}

}  // namespace

std::optional<Connect> connect_of(const Service& service) {
  if (service.connect.is_null()) return std::nullopt;
  auto read = describe::from_json<Connect>(service.connect);
  if (!read) return std::nullopt;
  if (read->sidecar_task) drop_if_empty(read->sidecar_task->config);
  if (read->sidecar_service && read->sidecar_service->proxy) {
    drop_if_empty(read->sidecar_service->proxy->config);
    for (ConnectUpstream& upstream : read->sidecar_service->proxy->upstreams) {
      drop_if_empty(upstream.config);
      if (!upstream.mesh_gateway) upstream.mesh_gateway.emplace();
    }
  }
  if (read->gateway && read->gateway->proxy) {
    drop_if_empty(read->gateway->proxy->config);
    for (auto& [name, address] : read->gateway->proxy->envoy_gateway_bind_addresses) address.name.clear();
  }
  return std::move(*read);
}

std::string_view role_of(const Connect& connect) {
  if (connect.sidecar_service) return sidecar_role;
  if (connect.native) return native_role;
  if (!connect.gateway) return {};
  if (connect.gateway->ingress) return ingress_role;
  return connect.gateway->terminating ? terminating_role : mesh_role;
}

std::string_view role_of(const Task& task) { return std::string_view(task.kind).substr(0, task.kind.find(':')); }

bool is_proxy(const Task& task) {
  const std::string_view role = role_of(task);
  return role == sidecar_role || role == ingress_role || role == terminating_role || role == mesh_role;
}

const Service* service_of(const TaskGroup& group, const Task& task) {
  if (!is_proxy(task) && role_of(task) != native_role) return nullptr;
  const auto found = std::ranges::find_if(group.services, [&](const Service& service) {
    return !service.connect.is_null() && service.name == service_name_in(task);
  });
  return found == group.services.end() ? nullptr : &*found;
}

const Task* proxy_of(const TaskGroup& group, const Service& service) {
  if (service.connect.is_null()) return nullptr;
  const auto found = std::ranges::find_if(
      group.tasks, [&](const Task& task) { return is_proxy(task) && service_name_in(task) == service.name; });
  return found == group.tasks.end() ? nullptr : &*found;
}

std::string sidecar_port_label(const Service& service, const ConnectSidecarService& sidecar) {
  return sidecar.port.empty() ? std::string(sidecar_role) + '-' + service.name : sidecar.port;
}

std::string lan_port_label(const Service& service) { return std::string(mesh_role) + '-' + service.name + "-lan"; }

bool logs_in(const Service& service) {
  return service.identity && service.identity->name.starts_with(service_identity_prefix) && service.provider != "nomad";
}

std::string consul_identity_name(const TaskGroup& group, const Task& task) {
  const std::optional<Consul>& block = task.consul ? task.consul : group.consul;
  return "consul_" + (block && !block->cluster.empty() ? block->cluster : "default");
}

bool logs_in(const TaskGroup& group, const Task& task) {
  return !task.identities.empty() &&
         std::ranges::count(task.identities, consul_identity_name(group, task), &WorkloadIdentity::name) != 0;
}

}  // namespace core::model
