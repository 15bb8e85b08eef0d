#include "core/client/node/node.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/client/node/node_networks.hpp"
#include "core/describe/compare.hpp"
#include "core/describe/hash.hpp"
#include "core/model/device_use.hpp"
#include "core/model/one_off.hpp"
#include "core/model/unresponsive.hpp"

namespace core::client {
namespace {

const std::map<std::string, std::string>& default_meta() {
  static const std::map<std::string, std::string> meta{
      {"connect.sidecar_image", "docker.io/envoyproxy/envoy:v${NOMAD_envoy_version}"},
      {"connect.gateway_image", "docker.io/envoyproxy/envoy:v${NOMAD_envoy_version}"},
      {"connect.log_level", "info"},
      {"connect.proxy_concurrency", "1"},
      {"connect.transparent_proxy.default_uid", "101"},
      {"connect.transparent_proxy.default_outbound_port", "15001"}};
  return meta;
}

void add_attributes(model::Node& node, const Config& config) {
  const auto set = [&](const char* name, const std::string& value) {
    if (!value.empty()) node.attributes[name] = value;
  };
  set("nomad.version", config.version);
  set("nomad.revision", config.revision);
  set("unique.advertise.address", config.http_address);
  set("nomad.advertise.address", config.http_address);  // the attribute's name before Nomad 1.10
  set(model::handover_attribute, "true");
  if (config.remote_exec) set(model::one_off_attribute, "true");
  set("nomad.script_checks", "true");
  set(model::quick_heartbeats_attribute, "true");
  set("plugins.secrets.nomad.version", "1.0.0");
  set("plugins.secrets.vault.version", "1.0.0");
  if (config.service_discovery) node.attributes["nomad.service_discovery"] = "true";
}

// Reserved cores override reserved MHz, as in Nomad.
void set_cores(model::Node& node, const Config& config, const world::HostFingerprinted& host) {
  model::NodeCpu& cpu = node.node_resources.cpu;
  cpu.reservable_cpu_cores = host.usable_cores;
  const auto is_in = [](const std::vector<std::uint16_t>& cores, std::uint16_t core) {
    return std::ranges::find(cores, core) != cores.end();
  };
  if (!config.placement.reservable_cores.empty())
    std::erase_if(cpu.reservable_cpu_cores,
                  [&](std::uint16_t core) { return !is_in(config.placement.reservable_cores, core); });
  if (!host.usable_cores.empty())
    node.attributes["cpu.reservablecores"] = std::to_string(cpu.reservable_cpu_cores.size());
  model::NodeReservedCpu& kept = node.reserved_resources.cpu;
  kept = {};
  kept.cpu_shares = config.reserved_cpu_mhz;
  for (const std::uint16_t core : host.usable_cores)
    if (is_in(config.placement.reserved_cores, core)) kept.reserved_cpu_cores.push_back(core);
  if (!kept.reserved_cpu_cores.empty() && cpu.total_cpu_cores > 0)
    kept.cpu_shares = cpu.cpu_shares / cpu.total_cpu_cores * std::ssize(kept.reserved_cpu_cores);
}

}  // namespace

std::map<std::string, std::string> configured_metadata(const Config& config) {
  std::map<std::string, std::string> out = default_meta();
  for (const auto& [key, value] : config.meta) out[key] = value;
  return out;
}

void set_hardware(model::Node& node, const Config& config, const world::HostFingerprinted& host) {
  const auto is_of_hardware = [](const auto& entry) {
    return entry.first.starts_with("cpu.") || entry.first.starts_with("numa.") || entry.first.starts_with("memory.");
  };
  node.attributes.erase_if(is_of_hardware);
  for (const auto& entry : host.attributes)
    if (is_of_hardware(entry)) node.attributes.insert(entry);
  auto& has = node.node_resources;
  has.cpu.cpu_shares =
      config.cpu_total_compute_mhz > 0 ? config.cpu_total_compute_mhz : static_cast<std::int64_t>(host.cpu_mhz);
  has.cpu.total_cpu_cores = static_cast<std::uint16_t>(host.cpu_cores);
  has.memory.memory_mb =
      config.memory_total_mb > 0 ? config.memory_total_mb : static_cast<std::int64_t>(host.memory_mb);
  set_cores(node, config, host);
  set_networks(node, config, host);
  node.attributes["cpu.totalcompute"] = std::to_string(has.cpu.cpu_shares);
  node.attributes["cpu.usablecompute"] = std::to_string(has.cpu.cpu_shares - node.reserved_resources.cpu.cpu_shares);
}

model::Node make_node(const Config& config, std::string id, std::string secret_id,
                      const world::HostFingerprinted& host) {
  model::Node node;
  node.id = std::move(id);
  node.secret_id = std::move(secret_id);
  node.datacenter = config.datacenter;
  node.name = config.node_name.empty() ? host.hostname : config.node_name;
  node.http_addr = config.http_address;
  node.tls_enabled = config.tls_enabled;
  node.node_class = config.node_class;
  node.node_pool = config.node_pool;
  node.attributes = host.attributes;
  node.meta = configured_metadata(config);
  add_attributes(node, config);
  auto& has = node.node_resources;
  has.disk.disk_mb = config.disk_free_mb > 0 ? config.disk_free_mb : static_cast<std::int64_t>(host.disk_mb);
  has.min_dynamic_port = config.min_dynamic_port;
  has.max_dynamic_port = config.max_dynamic_port;
  node.reserved_resources.memory.memory_mb = config.reserved_memory_mb;
  node.reserved_resources.disk.disk_mb = config.reserved_disk_mb;
  node.reserved_resources.networks.reserved_host_ports = config.reserved_ports;
  node.node_max_allocs = config.placement.max_allocs;
  if (config.placement.default_ineligible) node.scheduling_eligibility = model::Eligibility::ineligible;
  set_hardware(node, config, host);
  for (const auto& [name, volume] : config.host_volumes) node.host_volumes[name] = volume;
  node.computed_class = computed_class(node);
  return node;
}

void set_group_networks(model::Node& node) {
  if (node.attributes.contains("nomad.bridge.hairpin_mode")) return;  // CNI provides the bridge (cni_host.cpp)
  auto& networks = node.node_resources.networks;
  std::erase_if(networks, [](const model::NetworkResource& network) { return network.mode == "bridge"; });
  const bool some_driver = std::ranges::any_of(node.drivers, [](const auto& entry) {
    const drivers::Row* const row = drivers::find_row(entry.first);
    return row != nullptr && row->abilities.group_networks && entry.second.healthy;
  });
  if (!some_driver) return;
  model::NetworkResource bridge;
  bridge.mode = "bridge";
  networks.push_back(std::move(bridge));
}

namespace {

// An external driver may report attributes under a prefix that is not its name, as long as no other driver has it.
bool is_of_other_driver(const model::Node& node, const std::string& own, const std::string& key) {
  constexpr std::size_t name_begins = std::string_view("driver.").size();
  if (key.starts_with("driver." + own + '.') || !key.starts_with("driver.")) return false;
  const std::string name = key.substr(name_begins, key.find('.', name_begins) - name_begins);
  return name != own && (drivers::find_row(name) != nullptr || node.drivers.contains(name));
}

}  // namespace

void set_driver(model::Node& node, const drivers::Found& found, WallTime now) {
  const std::string own = "driver." + found.driver;
  const std::string prefix = own + '.';
  node.attributes.erase_if([&](const auto& entry) { return entry.first == own || entry.first.starts_with(prefix); });
  if (const auto old = node.drivers.find(found.driver); old != node.drivers.end())
    for (const auto& [key, value] : old->second.attributes)
      if (!is_of_other_driver(node, found.driver, key)) node.attributes.erase(key);
  if (!found.detected) {
    node.drivers.erase(found.driver);
  } else {
    model::DriverInfo info{.attributes = found.attributes,
                           .detected = true,
                           .healthy = found.healthy,
                           .health_description = found.health_description,
                           .update_time = now};
    for (const auto& [key, value] : found.attributes)
      if (!is_of_other_driver(node, found.driver, key)) node.attributes[key] = value;
    info.attributes[own] = "true";
    if (found.healthy)
      node.attributes[own] = "1";
    else
      node.attributes.erase(own);
    node.drivers[found.driver] = std::move(info);
  }
  set_group_networks(node);
  node.computed_class = computed_class(node);
}

bool is_consul_attribute(std::string_view name) {
  return name.starts_with("consul.") || name.starts_with("unique.consul.");
}

void set_consul(model::Node& node, const std::map<std::string, std::string>& attributes) {
  node.attributes.erase_if([](const auto& entry) { return is_consul_attribute(entry.first); });
  for (const auto& [key, value] : attributes) node.attributes[key] = value;
  const auto text = [&](const char* key) {
    const auto found = attributes.find(key);
    return found == attributes.end() ? std::string() : found->second;
  };
  node.links["consul"] = text("consul.datacenter") + "." + text("unique.consul.name");
  node.computed_class = computed_class(node);
}

void add_attributes(model::Node& node, const std::map<std::string, std::string>& attributes) {
  for (const auto& [key, value] : attributes) node.attributes[key] = value;
  node.computed_class = computed_class(node);
}

bool differs_for_servers(const model::Node& before, const model::Node& after) {
  if (!describe::equal(before.node_resources, after.node_resources) ||
      !describe::equal(before.host_volumes, after.host_volumes) ||
      !describe::equal(before.csi_controller_plugins, after.csi_controller_plugins) ||
      !describe::equal(before.csi_node_plugins, after.csi_node_plugins))
    return true;
  if (before.attributes != after.attributes || before.meta != after.meta || before.impairment != after.impairment ||
      before.drivers.size() != after.drivers.size())
    return true;
  return !std::equal(before.drivers.begin(), before.drivers.end(), after.drivers.begin(),
                     [](const auto& one, const auto& other) {
                       return one.first == other.first && one.second.healthy == other.second.healthy &&
                              one.second.health_description == other.second.health_description;
                     });
}

std::string computed_class(const model::Node& node) {
  describe::Hasher hasher;
  hasher.add(node.datacenter);
  hasher.add(node.node_class);
  hasher.add(node.node_pool);
  const auto add_all = [&](const base::TextMap& values) {
    for (const auto& [key, value] : values) {
      if (key.starts_with("unique.") || key == "nomad.advertise.address") continue;
      hasher.add(key);
      hasher.add(value);
    }
    hasher.add(std::uint64_t{0});  // separates attributes from metadata
  };
  add_all(node.attributes);
  add_all(node.meta);
  for (const model::NodeDeviceGroup& group : node.node_resources.devices) {
    hasher.add(model::device_name(group));
    for (const auto& [key, value] : group.attributes) {
      if (key.starts_with("unique.")) continue;
      hasher.add(key);
      hasher.add(describe::hash_of(value));
    }
  }
  return fmt::format("v1:{}", hasher.value());
}

}  // namespace core::client
