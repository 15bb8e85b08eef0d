// The tasks, ports and exposed paths that servers add for Consul Connect. Names and values match Nomad's, so that the
// same job file produces the same job in both.
#include <algorithm>
#include <charconv>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/crypto/seal.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/jobspec/canonicalize.hpp"
#include "core/jobspec/connect.hpp"

namespace core::jobspec {
namespace {

// As a port's `to` value, -1 maps the host port to the same port inside the network namespace. In a gateway's bind
// address, it means that the client fills in the port.
constexpr std::int32_t same_port_inside = -1;
constexpr std::size_t longest_service_name = 4096;

std::string short_digest(std::string_view text) {
  const std::string digest = crypto::sha256(text);
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(digest[at]); };
  return fmt::format("{:02x}{:02x}{:02x}", byte(0), byte(1), byte(2));
}

// Returns the value of a task environment variable that is known before placement, or nullopt for any other variable.
// NOMAD_ALLOC_INDEX is always "0".
std::optional<std::string> job_variable(std::string_view name, const model::Job& job, const model::TaskGroup& group) {
  constexpr std::string_view of_meta = "NOMAD_META_";
  if (name == "NOMAD_JOB_ID") return job.id;
  if (name == "NOMAD_JOB_NAME") return job.name;
  if (name == "NOMAD_GROUP_NAME") return group.name;
  if (name == "NOMAD_REGION") return job.region;
  if (name == "NOMAD_ALLOC_INDEX") return "0";
  if (!name.starts_with(of_meta)) return std::nullopt;
  name.remove_prefix(of_meta.size());
  const auto is_written_so = [](char key, char used) {
    return key == used || (key >= 'a' && key <= 'z' && key - 'a' + 'A' == used) || (key == '-' && used == '_');
  };
  for (const auto* const meta : {&group.meta, &job.meta})
    for (const auto& [key, value] : *meta)
      if (std::ranges::equal(key, name, is_written_so)) return value;
  return std::nullopt;
}

// Interpolates job variables in a service name. This cannot be left to the client, because the proxy's task name and
// port label are derived from the service name.
std::string name_with_job_variables(std::string_view name, const model::Job& job, const model::TaskGroup& group) {
  std::string out;
  while (out.size() <= longest_service_name) {
    const std::size_t open = name.find("${");
    const std::size_t close = name.find('}', open);
    if (close == std::string_view::npos) break;
    const auto value = job_variable(name.substr(open + 2, close - open - 2), job, group);
    out += value ? std::string(name.substr(0, open)) + value->substr(0, longest_service_name)
                 : std::string(name.substr(0, close + 1));
    name.remove_prefix(close + 1);
  }
  return out.append(name);
}

void add_proxy_port(model::TaskGroup& group, const std::string& label) {
  std::vector<model::Port>& ports = group.networks.front().dynamic_ports;
  if (std::ranges::count(ports, label, &model::Port::label) == 0)
    ports.push_back({.label = label, .to = same_port_inside, .host_network = "default"});
}

model::Task envoy_task(const model::TaskGroup& group, const model::Service& service, std::string_view role) {
  const auto uses = [&](std::string_view driver) {
    return std::ranges::find(group.tasks, driver, &model::Task::driver) != group.tasks.end();
  };
  const bool is_sidecar = role == model::sidecar_role;
  model::Task task;
  task.name = fmt::format("{}-{}", role, service.name);
  // If the name is taken, add a suffix. Nomad's suffix is random. Ours is deterministic, so that the same file always
  // produces the same job.
  if (is_sidecar && group.find_task(task.name) != nullptr) task.name += '-' + short_digest(task.name);
  task.kind = fmt::format("{}:{}", role, service.name);
  task.driver = uses("podman") && !uses("docker") ? "podman" : "docker";
  boost::json::object& config = task.config.emplace_object();
  config["args"] = boost::json::array{"-c",
                                      "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json",
                                      "-l",
                                      "${meta.connect.log_level}",
                                      "--concurrency",
                                      "${meta.connect.proxy_concurrency}",
                                      "--disable-hot-restart"};
  config["image"] = is_sidecar ? "${meta.connect.sidecar_image}" : "${meta.connect.gateway_image}";
  if (!is_sidecar && group.networks.front().mode == "host") config["network_mode"] = "host";
  task.shutdown_delay = 5s;
  task.log_config = model::LogConfig{.max_files = 2, .max_file_size_mb = 2};
  task.resources.emplace().cpu = 250;
  task.resources->memory_mb = 128;
  if (is_sidecar) task.lifecycle = model::TaskLifecycle{"prestart", true};
  task.constraints = {{"${attr.consul.version}", ">= 1.8.0", "semver"}, {"${attr.consul.grpc}", "0", ">"}};
  return task;
}

void merge_resources(const model::Resources& wanted, model::Resources& into) {
  for (const auto number : {&model::Resources::cpu, &model::Resources::cores, &model::Resources::memory_mb,
                            &model::Resources::memory_max_mb, &model::Resources::secrets_mb})
    if (wanted.*number != 0) into.*number = wanted.*number;
  if (!wanted.networks.empty()) into.networks = wanted.networks;
  if (!wanted.devices.empty()) into.devices = wanted.devices;
}

void merge_sidecar_task(const model::ConnectSidecarTask& wanted, model::Task& task) {
  if (!wanted.name.empty()) task.name = wanted.name;
  if (!wanted.driver.empty() && wanted.driver != task.driver) {
    task.driver = wanted.driver;
    task.config.emplace_object();
  }
  if (wanted.config.is_object())
    for (const auto& [key, value] : wanted.config.get_object()) task.config.as_object()[key] = value;
  if (!wanted.user.empty()) task.user = wanted.user;
  for (const auto& [name, value] : wanted.env) task.env[name] = value;
  for (const auto& [name, value] : wanted.meta) task.meta[name] = value;
  if (wanted.resources) merge_resources(*wanted.resources, *task.resources);
  if (wanted.kill_timeout) task.kill_timeout = wanted.kill_timeout;
  if (wanted.log_config && wanted.log_config->max_files > 0) task.log_config->max_files = wanted.log_config->max_files;
  if (wanted.log_config && wanted.log_config->max_file_size_mb > 0)
    task.log_config->max_file_size_mb = wanted.log_config->max_file_size_mb;
  if (wanted.shutdown_delay) task.shutdown_delay = *wanted.shutdown_delay;
  if (!wanted.kill_signal.empty()) task.kill_signal = wanted.kill_signal;
  if (!wanted.volume_mounts.empty()) task.volume_mounts = wanted.volume_mounts;
  if (!wanted.identities.empty()) task.identities.clear();
  for (const model::WorkloadIdentity& identity : wanted.identities) {
    if (identity.name.empty() || identity.name == "default")
      task.identity = identity;
    else
      task.identities.push_back(identity);
  }
}

// Sets the gateway's default proxy settings. In a network namespace, the gateway binds to 0.0.0.0 by default, because
// the service's address belongs to the host and Envoy cannot bind to it.
void bind_gateway(model::ConnectGateway& gateway, const std::string& mode) {
  if (!gateway.proxy) gateway.proxy.emplace().connect_timeout = Duration(5s);
  model::ConnectGatewayProxy& proxy = *gateway.proxy;
  const bool is_bound = proxy.envoy_gateway_no_default_bind || proxy.envoy_gateway_bind_tagged_addresses ||
                        !proxy.envoy_gateway_bind_addresses.empty();
  if (is_bound || (mode != "bridge" && !mode.starts_with("cni/"))) return;
  proxy.envoy_gateway_no_default_bind = true;
  const auto bind = [&](const std::string& name, std::int32_t port) {
    proxy.envoy_gateway_bind_addresses[name] = {"", "0.0.0.0", port};
  };
  if (gateway.ingress) {
    for (const model::ConnectListener& listener : gateway.ingress->listeners)
      for (const model::ConnectIngressService& service : listener.services) bind(service.name, listener.port);
  } else if (gateway.terminating) {
    bind("default", same_port_inside);
  } else {
    bind("wan", same_port_inside);
    bind("lan", same_port_inside);
  }
}

void add_proxy(model::TaskGroup& group, model::Service& service, model::Connect& connect) {
  const std::string_view role = model::role_of(connect);
  const model::Task* const known = model::proxy_of(group, service);
  model::Task& task = known != nullptr ? group.tasks[static_cast<std::size_t>(known - group.tasks.data())]
                                       : group.tasks.emplace_back(envoy_task(group, service, role));
  if (connect.sidecar_task && (known == nullptr || connect.sidecar_service))
    merge_sidecar_task(*connect.sidecar_task, task);
  if (connect.sidecar_service)
    return add_proxy_port(group, model::sidecar_port_label(service, *connect.sidecar_service));
  bind_gateway(*connect.gateway, group.networks.front().mode);
  if (role == model::terminating_role && service.port_label.empty()) {
    service.port_label = fmt::format("{}-{}", role, service.name);
    add_proxy_port(group, service.port_label);
  }
  if (role == model::mesh_role) add_proxy_port(group, model::lan_port_label(service));
  if (known != nullptr || role != model::ingress_role) return;
  const auto& tls = connect.gateway->ingress->tls;
  if (tls && (!tls->tls_min_version.empty() || !tls->tls_max_version.empty() || !tls->cipher_suites.empty()))
    task.constraints.push_back({"${attr.consul.version}", ">= 1.11.2", "semver"});
}

// Returns the port label for an exposed check. It contains the same hash of the check as in Nomad, because a different
// label would count as a port change and cause allocations to be replaced.
std::string exposed_port_label(const model::Service& service, std::size_t index) {
  const model::ServiceCheck& check = service.checks[index];
  std::vector<std::string> headers;
  for (const auto& [name, values] : check.header) headers.push_back(fmt::format("{}{}", name, fmt::join(values, "")));
  std::ranges::sort(headers);
  std::string text =
      fmt::format("{}_{}{}{}{}{}{}{}{}{}{}{}{}{}{}{}{}{}{}{}", service.name, index, check.name, check.type,
                  check.command, fmt::join(check.args, ""), check.path, check.protocol,
                  describe::duration_text(check.interval), describe::duration_text(check.timeout), check.method,
                  check.body, check.on_update, check.notes, check.tls_skip_verify ? "true" : "", check.tls_server_name,
                  fmt::join(headers, ""), check.address_mode, check.grpc_service, check.grpc_use_tls ? "true" : "");
  for (const auto& [name, count] :
       {std::pair("success", check.success_before_passing), std::pair("failures", check.failures_before_critical),
        std::pair("failures-before-warning", check.failures_before_warning)})
    if (count != 0) text += fmt::format("{}:{}", name, count);
  return fmt::format("svc_{}_ck_{}", service.name, short_digest(text));
}

void expose_checks(model::TaskGroup& group, model::Service& service, model::ConnectSidecarService& sidecar) {
  const std::int32_t port = fixed_port_of(service, group);
  if (port == 0 || std::ranges::none_of(service.checks, is_exposed)) return;
  if (!sidecar.proxy) sidecar.proxy.emplace();
  if (!sidecar.proxy->expose) sidecar.proxy->expose.emplace();
  std::vector<model::ConnectExposePath>& paths = sidecar.proxy->expose->paths;
  std::set<std::tuple<std::string, std::string, std::int32_t, std::string>> known;
  for (const auto& path : paths) known.emplace(path.path, path.protocol, path.local_path_port, path.listener_port);
  for (std::size_t index = 0; index < service.checks.size(); ++index) {
    model::ServiceCheck& check = service.checks[index];
    if (!is_exposed(check)) continue;
    if (check.port_label.empty()) {
      check.port_label = exposed_port_label(service, index);
      group.networks.front().dynamic_ports.push_back(
          {.label = check.port_label, .to = same_port_inside, .host_network = "default"});
    }
    if (known.emplace(check.path, check.protocol, port, check.port_label).second)
      paths.push_back({check.path, check.protocol, port, check.port_label});
  }
}

// Adds the group's proxy tasks and ports. Returns false and changes nothing if the group has no Connect services, too
// many of them, or no network.
bool add_proxies_of(model::TaskGroup& group, const model::Job& job) {
  std::vector<std::pair<model::Service*, model::Connect>> all;
  for (model::Service& service : group.services)
    if (auto connect = model::connect_of(service)) all.emplace_back(&service, std::move(*connect));
  if (all.empty() || all.size() > max_connect_services || group.networks.empty()) return false;
  for (auto& [service, connect] : all) {
    const std::string_view role = model::role_of(connect);
    if (role == model::native_role) {
      const auto task = std::ranges::find(group.tasks, service->task_name, &model::Task::name);
      if (task != group.tasks.end()) task->kind = fmt::format("{}:{}", role, service->name);
    } else if (!role.empty()) {
      service->name = name_with_job_variables(service->name, job, group);
      add_proxy(group, *service, connect);
    }
  }
  // The ports for exposed checks are added after all proxy ports.
  for (auto& [service, connect] : all) {
    if (connect.sidecar_service) expose_checks(group, *service, *connect.sidecar_service);
    service->connect = describe::to_json(connect);
  }
  return true;
}

}  // namespace

std::int32_t fixed_port_of(const model::Service& service, const model::TaskGroup& group) {
  const std::string& label = service.port_label;
  for (const model::NetworkResource& network : group.networks)
    for (const model::Port& port : network.reserved_ports)
      if (port.label == label && port.value > 0) return port.value;
  std::int32_t number = 0;
  const char* const end = label.data() + label.size();
  return std::from_chars(label.data(), end, number).ptr == end ? std::max(number, 0) : 0;
}

bool is_exposed(const model::ServiceCheck& check) {
  return check.expose && (check.type == "http" || check.type == "grpc") && check.path.starts_with('/');
}

void add_proxies(model::Job& job) {
  bool has_added = false;
  for (model::TaskGroup& group : job.task_groups) has_added = add_proxies_of(group, job) || has_added;
  if (has_added) canonicalize(job);
}

}  // namespace core::jobspec
