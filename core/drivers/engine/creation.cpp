#include "core/drivers/engine/creation.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/address.hpp"
#include "core/drivers/config.hpp"
#include "core/model/core_ranges.hpp"

namespace core::drivers::engine {

namespace json = boost::json;

HostFacts facts_of(const world::HostFingerprinted& host) {
  const auto cgroups = host.attributes.find("unique.cgroup.version");
  const auto architecture = host.attributes.find("cpu.arch");
  return {.cpu_mhz = host.cpu_mhz,
          .cpu_cores = host.cpu_cores,
          .cgroup_v1 = cgroups != host.attributes.end() && cgroups->second == "v1",
          .all_cores = model::core_ranges(host.usable_cores),
          .boot_id = host.boot_id,
          .has_systemd = host.has_systemd,
          .is_root = host.is_root,
          .architecture = architecture != host.attributes.end() ? architecture->second : ""};
}

json::object as_object(const Pairs& pairs) {
  json::object out;
  for (const auto& [key, value] : pairs) out[key] = value;
  return out;
}

std::string container_name(const world::TaskKey& key) {
  if (key.task.empty()) return "nomad_init_" + key.alloc_id;
  std::string task = key.task;
  std::ranges::replace(task, '/', '_');
  return fmt::format("{}-{}", task, key.alloc_id);
}

json::array as_list(const Words& words) {
  json::array out;
  for (const std::string& word : words) out.emplace_back(word);
  return out;
}

void insert_profile(json::object& body, const std::string& path, const std::string& profile) {
  // Compact the JSON, as the Docker client does.
  boost::system::error_code error;
  const json::value parsed = json::parse(profile, error);
  const std::string compact = error ? profile : json::serialize(parsed);
  for (json::value& option : body["HostConfig"].get_object()["SecurityOpt"].get_array())
    if (const std::string text(option.get_string()); text.starts_with("seccomp") && text.substr(8) == path)
      option = "seccomp=" + compact;
}

json::object labels_of(const TaskOrder& order, const Pairs& own, const Words& extra) {
  const model::Allocation& alloc = order.alloc;
  json::object labels = as_object(own);
  labels.erase(driver_label);
  labels[alloc_label] = alloc.id;
  labels[folder_label] = order.alloc_dir;
  const std::array<std::pair<std::string_view, std::string>, 8> known{
      {{"job_name", alloc.job ? alloc.job->name : ""},
       {"job_id", alloc.job_id},
       {"parent_job_id", alloc.job ? alloc.job->parent_id : ""},
       {"task_group_name", alloc.task_group},
       {"task_name", order.task.name},
       {"namespace", alloc.namespace_},
       {"node_name", alloc.node_name},
       {"node_id", alloc.node_id}}};
  for (const std::string& wanted : extra)
    for (const auto& [name, value] : known)
      if (matches_glob(wanted, name) && !(name == "parent_job_id" && value.empty()))
        labels[fmt::format("com.hashicorp.nomad.{}", name)] = value;
  return labels;
}

Pairs environment_of(const TaskOrder& order, const PortMap& port_map) {
  Pairs env = order.env;
  for (const auto& [label, port] : port_map) {
    std::string name = "NOMAD_PORT_" + label;
    std::ranges::replace_if(
        name, [](char c) { return c != '.' && std::isalnum(static_cast<unsigned char>(c)) == 0; }, '_');
    env[name] = std::to_string(port);
  }
  return env;
}

PublishedPort published(const model::AllocatedPort& port) {
  return {port.host_ip, port.value, port.to > 0 ? port.to : port.value};
}

std::expected<std::vector<PublishedPort>, std::string> published_ports(const TaskOrder& order, const Words& labels,
                                                                       const PortMap& port_map, bool shares_network) {
  const auto not_found = [](const std::string& label) {
    return std::unexpected(fmt::format("Port \"{}\" not found, check network block", label));
  };
  const model::AllocatedResources& had = order.alloc.allocated_resources;
  const auto& ports = had.shared.ports;
  const auto task = had.tasks.find(order.task.name);
  std::vector<PublishedPort> out;
  if (!ports.empty() && !labels.empty()) {
    if (shares_network) return out;
    for (const std::string& label : labels) {
      const auto port = std::ranges::find(ports, label, &model::AllocatedPort::label);
      if (port == ports.end()) return not_found(label);
      out.push_back(published(*port));
    }
  } else if (task != had.tasks.end() && !task->second.networks.empty()) {
    // Task-level networks, used by jobs from before Nomad 0.12.
    const model::NetworkResource& network = task->second.networks.front();
    for (const auto* list : {&network.reserved_ports, &network.dynamic_ports})
      for (const model::Port& port : *list) {
        const auto mapped = port_map.find(port.label);
        out.push_back(
            {network.ip, port.value, mapped != port_map.end() && mapped->second > 0 ? mapped->second : port.value});
      }
  } else if (!port_map.empty()) {
    return std::unexpected(ports.empty() ? "Trying to map ports but no network interface is available"
                                         : "'port_map' cannot map group network ports, use 'ports' instead");
  } else if (!labels.empty()) {
    return not_found(labels.front());
  }
  return out;
}

const std::string& cores_of(const world::TaskLimits& limits) {
  return limits.cores.empty() ? limits.shared_cores : limits.cores;
}

std::int64_t stop_seconds(const TaskOrder& order) {
  return std::chrono::ceil<std::chrono::seconds>(order.stop.timeout).count();
}

// One MHz equals one CPU share. If the node's total MHz exceed the kernel's maximum for cpu.shares, shares are scaled
// down to fit.
std::int64_t cpu_shares(const TaskOrder& order, const HostFacts& host) {
  constexpr std::int64_t minimum = 2;
  constexpr std::int64_t maximum = 262'144;
  const auto all = static_cast<std::int64_t>(host.cpu_mhz);
  return std::clamp(all >= maximum ? order.limits.cpu_mhz * maximum / all : order.limits.cpu_mhz, minimum, maximum);
}

std::int64_t cpu_quota(const TaskOrder& order, const HostFacts& host, std::int64_t period) {
  const auto all = static_cast<std::int64_t>(std::max<std::uint64_t>(host.cpu_mhz, 1));
  return order.limits.cpu_mhz * period * host.cpu_cores / all;
}

std::expected<Ulimit, std::string> parse_ulimit(std::string_view name, std::string_view written) {
  const auto wrong = [&](std::string_view what) {
    return std::unexpected(
        fmt::format("failed to parse ulimit configuration: Malformed {} {}: {}", what, name, written));
  };
  const auto read = [](std::string_view text, std::int64_t& number) {
    const auto result = std::from_chars(text.data(), text.data() + text.size(), number);
    return result.ec == std::errc{} && result.ptr == text.data() + text.size();
  };
  if (written.empty()) return wrong("ulimit specification");
  const auto colon = written.find(':');
  Ulimit out;
  if (!read(written.substr(0, colon), out.soft)) return wrong("soft ulimit");
  if (!read(colon == std::string_view::npos ? written : written.substr(colon + 1), out.hard))
    return wrong("hard ulimit");
  return out;
}

bool is_address(const std::string& text) {
  return Address::parse(text.find(':') == std::string::npos ? text : '[' + text + ']', 0).has_value();
}

bool is_mounted(const TaskOrder& order, std::string_view target) {
  return std::ranges::count(order.mounts, target, &world::TaskMount::target) > 0;
}

}  // namespace core::drivers::engine
