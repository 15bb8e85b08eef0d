#include "core/client/task/steps/envoy_command.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/network/names.hpp"
#include "core/client/services/consul_services.hpp"
#include "core/client/services/consul_sockets.hpp"
#include "core/client/task/connect_env.hpp"
#include "core/client/task/interpolation.hpp"

namespace core::client {
namespace {

constexpr Duration bootstrap_program_timeout = 30s;
constexpr std::uint64_t largest_bootstrap = 512 * 1024;  // half the default size of the secrets directory

// Returns a listen address that is unique to this proxy. Proxies in one group share a network namespace, so the port is
// offset by the task's index. With host networking, the service's allocated port is used instead.
std::string envoy_address(const TaskPlace& place, const model::Service& service, const char* ip,
                          std::int64_t first_port) {
  std::int64_t port = first_port + (&place.task - place.group.tasks.data());
  const auto& ports = place.alloc.allocated_resources.shared.ports;
  const auto own = std::ranges::find(ports, service.port_label, &model::AllocatedPort::label);
  if (own_network(place.group) == nullptr && own != ports.end()) port = own->value;
  return fmt::format("{}:{}", ip, port);
}
std::string envoy_admin_address(const TaskPlace& place, const model::Service& service) {
  return envoy_address(place, service, "127.0.0.2", 19000);
}
std::string envoy_ready_address(const TaskPlace& place, const model::Service& service) {
  return envoy_address(place, service, "127.0.0.1", 19100);
}

// Returns true if the gRPC address uses TLS. The node attribute `consul.grpc` holds Consul's TLS port if the agent
// connects to Consul over TLS, and the plaintext port otherwise.
bool grpc_port_has_tls(const std::string& address, const consul::Config& consul, const model::Node& node) {
  if (address.empty() || address.starts_with("unix://")) return false;
  if (consul.grpc_address.contains("://")) return consul.grpc_address.starts_with("https://");
  const auto reported = node.attributes.find("consul.grpc");
  const bool is_reported = reported != node.attributes.end() && address.ends_with(':' + reported->second);
  return consul::speaks_tls(consul) ? is_reported : !is_reported && !consul.grpc_ca_file.empty();
}

// Returns the Consul gRPC address for Envoy. A socket path is relative to the task's working directory, which is `/` in
// a container.
std::string grpc_address_for(const TaskPlace& place, const TaskEnv& env, const consul::Config& consul) {
  // Use CONSUL_GRPC_ADDR only if the job sets it. A task without isolation also inherits the agent's value, which
  // refers to the host network.
  const auto own = env.variables().find("CONSUL_GRPC_ADDR");
  const bool is_of_job =
      place.task.env.contains("CONSUL_GRPC_ADDR") || env.added().overriding.contains("CONSUL_GRPC_ADDR");
  if (is_of_job && own != env.variables().end() && !own->second.empty()) return own->second;
  if (own_network(place.group) != nullptr) return std::string("unix://") + consul_grpc_socket;
  // For a TCP address, Consul configures TLS only if the address starts with "https://". For a Unix socket, it
  // configures TLS if `-grpc-ca-file` is given.
  const std::string address = consul_grpc_address(consul, place.node);
  return grpc_port_has_tls(address, consul, place.node) ? "https://" + address : address;
}

}  // namespace

std::string proxy_service_id(const TaskPlace& place, const model::Service& service) {
  const std::string id = consul_service_id(place.alloc.id, "group-" + place.group.name,
                                           interpolated(TaskEnv(group_place(place)), service));
  return model::role_of(place.task) == model::sidecar_role ? id + std::string(consul::sidecar_suffix) : id;
}

Variables envoy_variables(const TaskPlace& place, const model::Service& service) {
  const std::string name = name_for_shells(service.name);
  return {{"NOMAD_ENVOY_ADMIN_ADDR_" + name, envoy_admin_address(place, service)},
          {"NOMAD_ENVOY_READY_ADDR_" + name, envoy_ready_address(place, service)}};
}

world::RunProgram envoy_command(const TaskPlace& place, const TaskEnv& env, const model::Service& service,
                                const consul::Config& consul) {
  world::RunProgram out{.timeout = bootstrap_program_timeout, .output_limit = largest_bootstrap};
  out.argv = {"consul",
              "connect",
              "envoy",
              "-grpc-addr",
              grpc_address_for(place, env, consul),
              "-http-addr",
              consul::http_address(consul),
              "-admin-bind",
              envoy_admin_address(place, service),
              "-address",
              envoy_ready_address(place, service),
              "-proxy-id",
              proxy_service_id(place, service),
              "-bootstrap"};
  const auto add_flag = [&](const char* flag, std::string_view value) {
    if (!value.empty()) out.argv.insert(out.argv.end(), {flag, std::string(value)});
  };
  const std::string_view role = model::role_of(place.task);
  add_flag("-gateway", role == model::sidecar_role ? "" : role.substr(role.find('-') + 1));
  add_flag("-grpc-ca-file", consul.grpc_ca_file);
  add_flag("-ca-file", consul.tls.ca_file);
  add_flag("-ca-path", consul.tls.ca_path);
  add_flag("-client-cert", consul.tls.cert_file);
  add_flag("-client-key", consul.tls.key_file);
  add_flag("-tls-server-name", consul.tls.server_name);
  add_flag("-namespace", consul.name_space);
  // Consul's bootstrap templates may refer to these variables. Use the group's values, because the task's `env` block
  // must not affect a program on the host.
  const TaskEnv of_group(group_place(place));
  for (const char* const name : {"NOMAD_ALLOC_ID", "NOMAD_SHORT_ALLOC_ID", "NOMAD_ALLOC_NAME", "NOMAD_GROUP_NAME",
                                 "NOMAD_JOB_NAME", "NOMAD_JOB_ID", "NOMAD_NAMESPACE", "NOMAD_REGION"})
    out.env[name] = of_group.variables().at(name);
  if (place.host_env != nullptr && place.host_env->contains("PATH")) out.env["PATH"] = place.host_env->at("PATH");
  if (consul::speaks_tls(consul)) out.env["CONSUL_HTTP_SSL"] = "true";
  if (consul.tls.skip_verify) out.env["CONSUL_HTTP_SSL_VERIFY"] = "false";
  return out;
}

}  // namespace core::client
