#include "core/drivers/docker/creation.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/base/text.hpp"
#include "core/drivers/config.hpp"

namespace core::drivers::docker {
namespace {

namespace json = boost::json;

std::string set_command(Parts& parts) {
  const TaskConfig& config = parts.config;
  json::object& body = parts.creation.body;
  json::array command;
  if (!config.command.empty()) {
    if (base::trimmed(config.command).empty()) return fmt::format("command empty: \"{}\"", config.command);
    if (base::trimmed(config.command).size() != config.command.size())
      return fmt::format("command contains extra white space: \"{}\"", config.command);
    command.emplace_back(config.command);
  }
  for (const std::string& word : config.args) command.emplace_back(word);
  if (!command.empty()) body["Cmd"] = std::move(command);
  if (!config.entrypoint.empty()) body["Entrypoint"] = as_list(config.entrypoint);
  return "";
}

std::string set_plain(Parts& parts) {
  const TaskConfig& config = parts.config;
  json::object& body = parts.creation.body;
  body["Hostname"] = config.hostname;
  body["User"] = parts.order.task.user;
  body["Tty"] = config.tty;
  body["OpenStdin"] = config.interactive;
  if (!config.work_dir.empty()) body["WorkingDir"] = config.work_dir;
  if (config.healthchecks.disable) body["Healthcheck"] = {{"Test", {"NONE"}}};
  // The engine uses this signal and timeout to stop the container when the engine itself shuts down.
  if (!parts.order.stop.signal.empty()) body["StopSignal"] = parts.order.stop.signal;
  body["StopTimeout"] = engine::stop_seconds(parts.order);

  json::object& host = parts.host_config;
  host["CgroupnsMode"] = config.cgroupns;
  host["OomScoreAdj"] = config.oom_score_adj;
  host["StorageOpt"] = as_object(config.storage_opt);
  host["GroupAdd"] = as_list(config.group_add);
  host["ReadonlyRootfs"] = config.readonly_rootfs;
  host["Sysctls"] = as_object(config.sysctl);
  // The client restarts tasks itself, under the job's restart policy.
  host["RestartPolicy"] = {{"Name", "no"}};
  if (config.init) host["Init"] = true;
  if (config.shm_size != 0) host["ShmSize"] = config.shm_size;
  return "";
}

std::string set_env(Parts& parts) {
  json::array out;
  for (const auto& [name, value] : engine::environment_of(parts.order, parts.config.port_map))
    out.emplace_back(fmt::format("{}={}", name, value));
  parts.creation.body["Env"] = std::move(out);
  return "";
}

std::string set_labels(Parts& parts) {
  parts.creation.body["Labels"] = engine::labels_of(parts.order, parts.config.labels, parts.plugin.extra_labels);
  return "";
}

std::string set_runtime(Parts& parts) {
  const Words usual{"runc", "nvidia"};
  const Words& allowed = parts.plugin.allow_runtimes ? *parts.plugin.allow_runtimes : usual;
  const std::string& runtime = needs_gpu_runtime(parts.order) ? parts.plugin.nvidia_runtime : parts.config.runtime;
  if (!parts.config.runtime.empty() && parts.config.runtime != runtime)
    return fmt::format(R"(conflicting runtime requests: gpu runtime "{}" conflicts with task runtime "{}")", runtime,
                       parts.config.runtime);
  if (!runtime.empty() && std::ranges::find(allowed, runtime) == allowed.end())
    return fmt::format("requested runtime \"{}\" is not allowed", runtime);
  if (!parts.config.isolation.empty())
    return fmt::format("Failed to create container configuration, cannot use isolation mode \"{}\" on linux",
                       parts.config.isolation);
  parts.host_config["Runtime"] = runtime;
  return "";
}

std::string set_logging(Parts& parts) {
  const Logging usual{.type = "json-file", .driver = "", .config = {{"max-file", "2"}, {"max-size", "2m"}}};
  const Logging& own = parts.config.logging;
  const bool says_nothing = own.type.empty() && own.driver.empty() && own.config.empty();
  const Logging& logging = !says_nothing ? own : parts.plugin.logging ? *parts.plugin.logging : usual;
  parts.host_config["LogConfig"] = {{"Type", logging.type.empty() ? logging.driver : logging.type},
                                    {"Config", as_object(logging.config)}};
  return "";
}

std::string set_privileges(Parts& parts) {
  const TaskConfig& config = parts.config;
  if (config.privileged && !parts.plugin.allow_privileged)
    return "Docker privileged mode is disabled on this Nomad agent";
  parts.host_config["Privileged"] = config.privileged;

  const AllowedModes& allowed = parts.plugin.allowed_modes;
  struct Mode {
    std::string_view key;
    std::string_view field;
    const std::string& wanted;
    const Words& allowed;
  };
  for (const Mode& mode : {Mode{"ipc_mode", "IpcMode", config.ipc_mode, allowed.ipc},
                           Mode{"pid_mode", "PidMode", config.pid_mode, allowed.pid},
                           Mode{"uts_mode", "UTSMode", config.uts_mode, allowed.uts},
                           Mode{"userns_mode", "UsernsMode", config.userns_mode, allowed.userns}}) {
    const auto allows = [&](const std::string& pattern) { return matches_glob(pattern, mode.wanted); };
    if (!mode.wanted.empty() && !parts.plugin.allow_privileged && std::ranges::none_of(mode.allowed, allows))
      return fmt::format("cannot apply \"{}\" configuration", mode.key);
    parts.host_config[mode.field] = mode.wanted;
  }
  return "";
}

std::string set_security_options(Parts& parts) {
  for (const std::string& option : parts.config.security_opt) {
    const auto end = option.find_first_of(option.find('=') != std::string::npos ? "=" : ":");
    if (end == std::string::npos && option != "no-new-privileges")
      return fmt::format("failed to parse security_opt configuration: invalid security_opt: \"{}\"", option);
    const std::string value = end == std::string::npos ? "" : option.substr(end + 1);
    if (option.starts_with("seccomp") && end == 7 && value != "unconfined") parts.creation.profiles.push_back(value);
  }
  parts.host_config["SecurityOpt"] = as_list(parts.config.security_opt);
  return "";
}

std::string set_devices(Parts& parts) {
  json::array devices;
  for (const Device& device : parts.config.devices) {
    if (device.host_path.empty()) return "host path must be set in configuration for devices";
    const std::string& rights = device.cgroup_permissions;
    if (rights.find_first_not_of("rwm") != std::string::npos)
      return fmt::format("invalid cgroup permission string: \"{}\"", rights);
    devices.push_back({{"PathOnHost", device.host_path},
                       {"PathInContainer", device.container_path.empty() ? device.host_path : device.container_path},
                       {"CgroupPermissions", rights.empty() ? "rwm" : rights}});
  }
  for (const world::TaskDevice& device : parts.order.devices)
    devices.push_back(
        {{"PathOnHost", device.source}, {"PathInContainer", device.target}, {"CgroupPermissions", device.permissions}});
  parts.host_config["Devices"] = std::move(devices);
  return "";
}

std::string set_ulimits(Parts& parts) {
  json::array ulimits;
  for (const auto& [name, written] : parts.config.ulimit) {
    const auto limit = engine::parse_ulimit(name, written);
    if (!limit) return limit.error();
    ulimits.push_back({{"Name", name}, {"Soft", limit->soft}, {"Hard", limit->hard}});
  }
  parts.host_config["Ulimits"] = std::move(ulimits);
  return "";
}

const model::NetworkResource* group_network(const TaskOrder& order) {
  const auto& networks = order.alloc.allocated_resources.shared.networks;
  return networks.empty() ? nullptr : &networks.front();
}

std::string set_network(Parts& parts) {
  const TaskConfig& config = parts.config;
  const model::NetworkResource* const group = group_network(parts.order);
  const bool shared = group != nullptr && !group->mode.empty() && group->mode != "host" && config.network_mode.empty();
  parts.creation.network_is_held = shared && !parts.order.network_namespace.empty();
  if (shared && !parts.creation.network_is_held && group->mode != "bridge" && group->mode != "none")
    return fmt::format("the docker driver cannot join a network of mode \"{}\"", group->mode);
  if (shared) parts.creation.group_network.emplace();
  const std::string own = config.network_mode.empty() ? "default" : config.network_mode;
  const std::string mode = shared ? "container:" + engine::container_name({parts.order.key.alloc_id, ""}) : own;
  parts.host_config["NetworkMode"] = mode;

  json::object endpoint;
  if (!config.network_aliases.empty()) endpoint["Aliases"] = as_list(config.network_aliases);
  json::object addresses;
  for (const auto& [key, field, address] : {std::tuple{"ipv4_address", "IPv4Address", &config.ipv4_address},
                                            std::tuple{"ipv6_address", "IPv6Address", &config.ipv6_address}}) {
    if (address->empty()) continue;
    if (!engine::is_address(*address)) return fmt::format("failed to parse {} \"{}\"", key, *address);
    addresses[field] = *address;
  }
  if (!addresses.empty()) endpoint["IPAMConfig"] = std::move(addresses);
  // Engines released before 2024 read the MAC address from the container, and newer ones from the network endpoint.
  if (!config.mac_address.empty()) endpoint["MacAddress"] = config.mac_address;
  if (!config.mac_address.empty()) parts.creation.body["MacAddress"] = config.mac_address;
  if (!endpoint.empty()) parts.creation.body["NetworkingConfig"] = {{"EndpointsConfig", {{mode, std::move(endpoint)}}}};
  return "";
}

// If the client generated /etc/hosts and resolv.conf, those files already contain the job's settings.
std::string set_names(Parts& parts) {
  const TaskConfig& config = parts.config;
  parts.host_config["ExtraHosts"] =
      engine::is_mounted(parts.order, "/etc/hosts") ? json::array{} : as_list(config.extra_hosts);
  model::DnsConfig dns{config.dns_servers, config.dns_search_domains, config.dns_options};
  if (dns.servers.empty() && !parts.order.name_server.empty()) {
    dns.servers.assign(parts.order.name_server_count, parts.order.name_server);
    if (dns.searches.empty()) dns.searches = parts.order.name_searches;
  }
  if (engine::is_mounted(parts.order, "/etc/resolv.conf")) dns = {};
  for (const std::string& server : dns.servers)
    if (!engine::is_address(server)) return fmt::format("invalid ip address for container dns server: \"{}\"", server);
  parts.host_config["Dns"] = as_list(dns.servers);
  parts.host_config["DnsSearch"] = as_list(dns.searches);
  parts.host_config["DnsOptions"] = as_list(dns.options);
  return "";
}

// Moves the hostname, DNS and address settings to the pause container that owns the group's network. The engine rejects
// these settings on containers that join another container's network.
std::string set_group_network(Parts& parts) {
  if (!parts.creation.group_network) return "";
  const model::NetworkResource& group = *group_network(parts.order);
  json::object& body = *parts.creation.group_network;
  json::object host{{"NetworkMode", group.mode == "none" ? "none" : "default"}, {"RestartPolicy", {{"Name", "no"}}}};
  for (const std::string_view field : {"Dns", "DnsSearch", "DnsOptions", "ExtraHosts"})
    host[field] = std::exchange(parts.host_config[field], json::array{});
  body["Hostname"] = parts.order.hostname;
  parts.creation.body["Hostname"] = "";
  body["Labels"] = {{engine::alloc_label, parts.order.alloc.id}, {engine::folder_label, parts.order.alloc_dir}};
  body["ExposedPorts"] = json::object{};
  host["PortBindings"] = json::object{};
  for (const model::AllocatedPort& port : parts.order.alloc.allocated_resources.shared.ports)
    publish(body, host, engine::published(port));
  body["HostConfig"] = std::move(host);
  return "";
}

}  // namespace

json::object network_holder(const NetworkOrder& order) {
  json::object host{{"NetworkMode", "none"}, {"RestartPolicy", {{"Name", "no"}}}};
  return {{"Hostname", order.hostname},
          {"Labels", {{engine::alloc_label, order.alloc.id}, {engine::folder_label, order.alloc_dir}}},
          {"HostConfig", std::move(host)}};
}

std::expected<Creation, std::string> make_creation(const TaskOrder& order, const TaskConfig& config,
                                                   const PluginConfig& plugin, const HostFacts& host) {
  Creation creation;
  json::object host_config;
  Parts parts{order, config, plugin, host, creation, host_config, {order, plugin.volumes.enabled, creation.paths}};
  for (const auto& add : {add_limits, add_binds, set_plain, set_runtime, set_logging, set_privileges, add_capabilities,
                          set_devices, add_mounts, set_names, set_security_options, set_ulimits, set_network, add_ports,
                          set_command, set_env, set_labels, set_group_network})
    if (std::string why = add(parts); !why.empty()) return std::unexpected(std::move(why));
  creation.body["HostConfig"] = std::move(host_config);
  return creation;
}

}  // namespace core::drivers::docker
