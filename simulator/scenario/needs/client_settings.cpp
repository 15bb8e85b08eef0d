#include "simulator/scenario/needs/client_settings.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/json.hpp"
#include "io-sim/host/secret_providers.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/scenario/needs/node_properties.hpp"

namespace simulator::trial {
namespace {

namespace cli = agent::cli;
namespace json = boost::json;
namespace model = core::model;

json::object& plugin_config(Draft& draft, std::string_view plugin) {
  return block(block(block(block(block(draft.keys, "cluster"), "config"), "plugin"), plugin), "config");
}

void add_once(json::object& parent, std::string_view key, const json::value& item) {
  json::value& list = parent[key];
  if (!list.is_array()) list.emplace_array();
  if (std::ranges::count(list.get_array(), item) == 0) list.get_array().push_back(item);
}

void allow_for_driver(const model::Task& task, Draft& draft) {
  for (const core::jobspec::Permission& one : core::jobspec::permissions_of(task)) {
    json::object& config = plugin_config(draft, task.driver);
    json::object& parent = one.block.empty() ? config : block(config, one.block);
    if (!one.value.is_array()) parent[one.key] = one.value;
    for (const json::value& item : cli::items(one.value)) add_once(parent, one.key, item);
  }
  for (const json::value& option : cli::items(task.config, "security_opt"))
    if (const std::string text = cli::text(option); text.starts_with("seccomp=/"))
      host_files(draft)[text.substr(text.find('/'))] = R"({"defaultAction": "SCMP_ACT_ALLOW"})";
}

void allow_for_podman(const model::Task& task, Draft& draft) {
  json::object& config = plugin_config(draft, "nomad-driver-podman");
  const std::string socket = cli::text(task.config, "socket");
  if (socket.empty() || socket == "default") return;
  add_once(config, "socket", json::object{{"name", "default"}, {"socket_path", "unix:///run/podman/podman.sock"}});
  add_once(config, "socket",
           json::object{{"name", socket}, {"socket_path", "unix:///run/user/1000/podman/podman.sock"}});
}

void allow_task(const model::Task& task, Draft& draft) {
  allow_for_driver(task, draft);
  if (task.driver == "podman") allow_for_podman(task, draft);
  if (task.user == "root" && (task.driver == "exec" || task.driver == "java" || task.driver == "qemu"))
    block(client_config(draft), "options")["user.denylist"] = "guest";
  for (const model::Template& one : task.templates)
    if (core::jobspec::reads_of(one).calls_any("executeTemplate"))
      block(client_config(draft), "template")["function_denylist"] = json::array{"plugin", "writeToFile"};
  for (const model::Secret& secret : task.secrets)
    if (secret.provider != "nomad" && secret.provider != "vault")
      host_files(draft)[fmt::format("{}/{}", io_sim::secret_provider_folder, secret.provider)] = "1.0.0";
}

void add_networks(const model::TaskGroup& group, Draft& draft) {
  for (const model::Port& port : ports_of(group)) {
    if (port.host_network.empty() || port.host_network == "default") continue;
    // A name from the node's meta is "private": see demand_of().
    const std::string name = key_in(port.host_network, "meta").empty() ? port.host_network : "private";
    block(client_config(draft), "host_network")[name] = json::object{{"interface", "eth0"}};
  }
  for (const model::NetworkResource& network : group.networks) {
    if (!network.mode.starts_with("cni/")) continue;
    const std::string name = network.mode.substr(network.mode.find('/') + 1);
    const json::array plugins{
        json::object{{"type", "bridge"}},
        json::object{{"type", "portmap"}, {"capabilities", json::object{{"portMappings", true}}}}};
    host_files(draft)[fmt::format("/opt/cni/config/{}.conflist", name)] =
        json::serialize(json::object{{"cniVersion", "0.4.0"}, {"name", name}, {"plugins", plugins}});
  }
}

// Sticky requests need dynamic volumes, which are created later.
void add_host_volumes(const model::TaskGroup& group, Draft& draft) {
  for (const auto& [label, request] : group.volumes)
    if (request.type != "csi" && !request.sticky)
      for (const std::string& name : volume_names(group, request))
        block(client_config(draft), "host_volume")[name] = json::object{{"path", "/srv/" + name}};
}

// Some constraints ask for what a setting or a service makes the agent report.
void enable_what_is_asked_for(const model::Constraint& one, Draft& draft) {
  const std::string attribute = key_in(one.l_target, "attr");
  if (one.operand == "is_not_set" || one.operand == "!=" || one.r_target == "false") return;
  if (attribute.starts_with("consul.")) block(draft.keys, "cluster")["consul"] = true;
  if (attribute.starts_with("vault.")) block(draft.keys, "cluster")["vault"] = true;
  if (attribute == "nomad.bridge.hairpin_mode") client_config(draft)["bridge_network_hairpin_mode"] = true;
  if (attribute.starts_with("driver.podman")) plugin_config(draft, "nomad-driver-podman");
  if (attribute == "driver.docker.privileged.enabled") plugin_config(draft, "docker")["allow_privileged"] = true;
  if (attribute == "driver.docker.volumes.enabled") block(plugin_config(draft, "docker"), "volumes")["enabled"] = true;
}

void add_outside_services(const model::TaskGroup& group, json::object& cluster) {
  const auto is_for_consul = [](const model::WorkloadIdentity& one) { return one.name.starts_with("consul_"); };
  if (group.consul) cluster["consul"] = true;
  for (const model::Service& service : services_of(group)) {
    if (service.provider != "nomad") cluster["consul"] = true;
    if (!service.connect.is_null() || (service.provider != "nomad" && service.identity)) cluster["mesh"] = true;
  }
  for (const model::Task& task : group.tasks) {
    if (task.vault) cluster["vault"] = true;
    if (task.consul) cluster["consul"] = true;
    if (std::ranges::any_of(task.identities, is_for_consul)) cluster["mesh"] = true;
  }
}

}  // namespace

json::object& client_config(Draft& draft) { return block(block(block(draft.keys, "cluster"), "config"), "client"); }

json::object& host_files(Draft& draft) { return block(block(block(draft.keys, "cluster"), "machine"), "files"); }

std::vector<std::string> volume_names(const model::TaskGroup& group, const model::VolumeRequest& request) {
  if (!request.per_alloc) return {request.source};
  std::vector<std::string> out;
  for (std::int64_t index = 0; index < count_of(group); ++index)
    out.push_back(fmt::format("{}[{}]", request.source, index));
  return out;
}

void add_client_settings(const model::Job& job, Draft& draft) {
  for (const model::TaskGroup& group : job.task_groups) {
    add_outside_services(group, block(draft.keys, "cluster"));
    add_networks(group, draft);
    add_host_volumes(group, draft);
    for (const model::Task& task : group.tasks) allow_task(task, draft);
    for (const model::Constraint& one : constraints_of(job, group)) enable_what_is_asked_for(one, draft);
  }
}

}  // namespace simulator::trial
