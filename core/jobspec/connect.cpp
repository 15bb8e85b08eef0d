#include "core/jobspec/connect.hpp"

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "core/describe/json.hpp"

namespace core::jobspec {
namespace {

constexpr KeyRule connect_rules[] = {
    {"ConnectBindAddress", "name", "", {}},
    {"ConnectExpose", "paths", "path", {}},
    {"ConnectIngress", "listeners", "listener", {}},
    {"ConnectListener", "services", "service", {}},
    {"ConnectSidecarTask", "log_config", "logs", {}},
    {"ConnectSidecarTask", "volume_mounts", "volume_mount", {}},
    {"ConnectSidecarTask", "identities", "identity", {}},
    {"ConnectTerminating", "services", "service", {}},
};

void add_defaults(model::Connect& connect) {
  if (connect.sidecar_task) {
    model::ConnectSidecarTask& task = *connect.sidecar_task;
    if (!task.resources) task.resources.emplace();
    if (!task.log_config) task.log_config.emplace();
    if (!task.kill_timeout) task.kill_timeout = Duration(5s);
    if (!task.shutdown_delay) task.shutdown_delay = Duration{};
    for (model::VolumeMount& mount : task.volume_mounts)
      if (mount.propagation_mode.empty()) mount.propagation_mode = "private";
  }
  if (!connect.gateway) return;
  if (connect.gateway->proxy && !connect.gateway->proxy->connect_timeout)
    connect.gateway->proxy->connect_timeout = Duration(5s);
  if (connect.gateway->proxy)
    for (auto& [name, address] : connect.gateway->proxy->envoy_gateway_bind_addresses) address.name = name;
  if (connect.gateway->ingress)
    for (model::ConnectListener& listener : connect.gateway->ingress->listeners)
      if (listener.protocol.empty()) listener.protocol = "tcp";
}

}  // namespace

std::span<const KeyRule> connect_key_rules() { return connect_rules; }

std::expected<void, std::string> complete_connect(model::Job& job) {
  const auto complete = [](std::vector<model::Service>& services,
                           const std::string& place) -> std::expected<void, std::string> {
    for (std::size_t i = 0; i < services.size(); ++i) {
      if (services[i].connect.is_null()) continue;
      auto connect = describe::from_json<model::Connect>(services[i].connect);
      if (!connect) return std::unexpected(fmt::format("{}.Services[{}].{}", place, i, connect.error().text()));
      add_defaults(*connect);
      services[i].connect = describe::to_json(*connect);
    }
    return {};
  };
  for (std::size_t g = 0; g < job.task_groups.size(); ++g) {
    model::TaskGroup& group = job.task_groups[g];
    const std::string place = fmt::format("Job.TaskGroups[{}]", g);
    if (auto done = complete(group.services, place); !done) return done;
    for (std::size_t t = 0; t < group.tasks.size(); ++t)
      if (auto done = complete(group.tasks[t].services, fmt::format("{}.Tasks[{}]", place, t)); !done) return done;
  }
  return {};
}

bool is_gateway(const model::Service& service) {
  const auto* connect = service.connect.if_object();
  const auto* gateway = connect != nullptr ? connect->if_contains("Gateway") : nullptr;
  return gateway != nullptr && !gateway->is_null();
}

bool is_native(const model::Service& service) {
  const auto* connect = service.connect.if_object();
  const auto* native = connect != nullptr ? connect->if_contains("Native") : nullptr;
  return native != nullptr && native->is_bool() && native->get_bool();
}

}  // namespace core::jobspec
