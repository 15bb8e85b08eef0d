#include "core/scheduler/holdings.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>

#include <fmt/format.h>
#include <tuple>

#include "core/scheduler/constraint.hpp"
#include "core/scheduler/metric_keys.hpp"

namespace core::scheduler {
namespace {

constexpr std::string_view default_network = "default";
constexpr std::int32_t highest_port = 65535;
constexpr int draws_before_search = 20;  // as Nomad: chance first, then every port in turn

std::optional<std::int32_t> port_of(std::string_view text) {
  std::int32_t port = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
  if (error != std::errc{} || end != text.data() + text.size() || port < 0 || port > highest_port) return std::nullopt;
  return port;
}

/// Of the networks of a group Nomad looks at the first only.
const model::NetworkResource* group_network(const model::TaskGroup& group) {
  return group.networks.empty() ? nullptr : &group.networks.front();
}

/// All that ask for ports: the group's network and the tasks' own.
std::vector<const model::NetworkResource*> networks_of(const model::TaskGroup& group) {
  std::vector<const model::NetworkResource*> asks;
  if (const model::NetworkResource* ask = group_network(group)) asks.push_back(ask);
  for (const model::Task& task : group.tasks) {
    if (!task.resources) continue;
    for (const model::NetworkResource& ask : task.resources->networks) asks.push_back(&ask);
  }
  return asks;
}

std::size_t cores_of(const model::TaskGroup& group) {
  std::size_t cores = 0;
  for (const model::Task& task : group.tasks)
    if (task.resources) cores += static_cast<std::size_t>(std::max(task.resources->cores, 0));
  return cores;
}

}  // namespace

std::vector<std::pair<std::int32_t, std::int32_t>> parse_port_ranges(std::string_view text) {
  std::vector<std::pair<std::int32_t, std::int32_t>> ranges;
  while (!text.empty() && ranges.size() < max_port_ranges) {
    const auto comma = text.find(',');
    std::string_view part = text.substr(0, comma);
    text = comma == std::string_view::npos ? std::string_view{} : text.substr(comma + 1);
    while (part.starts_with(' ')) part.remove_prefix(1);
    while (part.ends_with(' ')) part.remove_suffix(1);
    const auto dash = part.find('-');
    const auto low = port_of(part.substr(0, dash));
    const auto high = dash == std::string_view::npos ? low : port_of(part.substr(dash + 1));
    if (low && high && *low <= *high) ranges.emplace_back(*low, *high);
  }
  return ranges;
}

std::int64_t mhz_per_core(const model::Node& node) {
  const model::NodeCpu& cpu = node.node_resources.cpu;
  return cpu.total_cpu_cores == 0 ? 0 : cpu.cpu_shares / cpu.total_cpu_cores;
}

bool asks_for_holdings(const model::TaskGroup& group) {
  return !group.networks.empty() || std::ranges::any_of(group.tasks, [](const model::Task& task) {
    return task.resources && (task.resources->cores > 0 || !task.resources->networks.empty());
  });
}

Holdings::Holdings(const model::Node& node, state::ExclusiveUse held)
    : node_(&node),
      reserved_(parse_port_ranges(node.reserved_resources.networks.reserved_host_ports)),
      held_(std::move(held)) {
  for (const model::NodeNetwork& network : node.node_resources.node_networks)
    for (const model::NodeNetworkAddress& address : network.addresses) {
      if (address.reserved_ports.empty()) continue;
      Ranges& ranges = reserved_on_[address.address];
      std::ranges::copy(parse_port_ranges(address.reserved_ports), std::back_inserter(ranges));
    }
}

std::optional<std::string> Holdings::add(const model::AllocatedResources& resources) {
  std::optional<std::string> collision = collision_of(resources);
  held_.add(resources);
  return collision;
}

std::optional<std::string> Holdings::collision_of(const model::AllocatedResources& resources) const {
  const std::vector<model::HostPort> ports = model::host_ports_of(resources);
  std::multimap<std::int32_t, const model::HostPort*> earlier;
  for (const model::HostPort& port : ports) {
    // A port that shares may repeat any other port of its own allocation.
    const auto is_same = [&](const auto& own) { return model::is_same_port(*own.second, port); };
    const auto [first, end] = earlier.equal_range(port.number);
    if (held(port.address, port.number, port.shares) || (!port.shares && std::any_of(first, end, is_same)))
      return fmt::format("reserved port collision: {}", port.number);
    if (&port != &ports.back()) earlier.emplace(port.number, &port);
  }
  std::set<std::uint16_t> cores = assigned_cores_;
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> devices;
  for (const auto& [name, task] : resources.tasks) {
    for (const std::uint16_t core : task.cpu.reserved_cores)
      if (held_.has_core(core) || !cores.insert(core).second) return "cores";
    for (const model::AllocatedDevice& own : task.devices)
      for (const std::string& id : own.device_ids)
        if (held_.has_device(id, own.vendor, own.type) || !devices.emplace(id, own.vendor, own.type).second)
          return "device oversubscribed";
  }
  return std::nullopt;
}

bool Holdings::holds(const model::NodeDeviceGroup& group, std::string_view device_id) const {
  return held_.has_device(device_id, group.vendor, group.type);
}

bool Holdings::held(std::string_view address, std::int32_t port, bool shares) const {
  const auto [first, end] = assigned_ports_.equal_range(port);
  return held_.blocks_port(address, port, shares) || std::any_of(first, end, [&](const auto& other) {
           return model::collide({std::string(address), port, shares}, other.second);
         });
}

bool Holdings::reserved(std::string_view address, std::int32_t port) const {
  const auto within = [&](const auto& range) { return port >= range.first && port <= range.second; };
  const auto there = reserved_on_.find(address);
  return std::ranges::any_of(reserved_, within) ||
         (there != reserved_on_.end() && std::ranges::any_of(there->second, within));
}

std::string_view Holdings::alias_of(std::string_view host_network) const {
  if (!host_network.starts_with("${")) return host_network.empty() ? default_network : host_network;
  // What a property of the node resolves to lives as long as the node.
  const Target target(host_network);
  return target.is_literal() ? host_network : target.resolve(*node_).value_or(host_network);
}

std::string_view Holdings::address_of(std::string_view host_network) const {
  const std::string_view alias = alias_of(host_network);
  const model::NodeResources& resources = node_->node_resources;
  for (const model::NodeNetwork& network : resources.node_networks)
    for (const model::NodeNetworkAddress& address : network.addresses)
      if (address.alias == alias) return address.address;
  // Clients that tell of no host networks have one, the default.
  if (alias == default_network && resources.node_networks.empty() && !resources.networks.empty())
    return resources.networks.front().ip;
  return {};
}

std::string_view Holdings::free_address_for(const model::Port& port, const Wanted& wanted) const {
  const auto is_free = [&](std::string_view address) {
    return !reserved(address, port.value) && !held(address, port.value, port.ignore_collision) &&
           (port.ignore_collision || !wanted.contains({port.value, address}));
  };
  if (const std::string_view first = address_of(port.host_network); is_free(first)) return first;
  // Ports of the default network may be open on all of the host's addresses, so it has each port once.
  const std::string_view alias = alias_of(port.host_network);
  if (alias == default_network) return {};
  for (const model::NodeNetwork& network : node_->node_resources.node_networks)
    for (const model::NodeNetworkAddress& address : network.addresses)
      if (address.alias == alias && is_free(address.address)) return address.address;
  return {};
}

std::int64_t Holdings::free_dynamic_ports() const {
  const std::int32_t low = node_->node_resources.min_dynamic_port;
  const std::int32_t high = node_->node_resources.max_dynamic_port;
  std::int64_t free = std::max(0, high - low + 1);
  const auto take = [&](const Ranges& ranges) {
    for (const auto& [from, to] : ranges) free -= std::max(0, std::min(to, high) - std::max(from, low) + 1);
  };
  take(reserved_);
  for (const auto& [address, ranges] : reserved_on_) take(ranges);
  return free - held_.port_count() - std::ssize(assigned_ports_);
}

std::vector<std::uint16_t> Holdings::free_cores() const {
  const auto& kept = node_->reserved_resources.cpu.reserved_cpu_cores;
  std::vector<std::uint16_t> free;
  for (const std::uint16_t core : node_->node_resources.cpu.reservable_cpu_cores)
    if (!held_.has_core(core) && !assigned_cores_.contains(core) && std::ranges::find(kept, core) == kept.end())
      free.push_back(core);
  std::ranges::sort(free);
  return free;
}

std::optional<std::string> Holdings::refuses(const model::TaskGroup& group) const {
  std::int64_t dynamic_ports = 0;
  std::map<std::string_view, std::int64_t> dynamic_by_address;
  Wanted wanted;
  for (const model::NetworkResource* ask : networks_of(group)) {
    for (const model::Port& port : ask->reserved_ports) {
      const std::string_view address = free_address_for(port, wanted);
      if (address.empty() && address_of(port.host_network).empty())
        return metric_key::no_address.with(port.host_network);
      if (address.empty()) return metric_key::static_port.with(fmt::format("{}={}", port.label, port.value));
      wanted.emplace(port.value, address);
    }
    for (const model::Port& port : ask->dynamic_ports) {
      const std::string_view address = address_of(port.host_network);
      if (address.empty()) return metric_key::no_address.with(port.host_network);
      ++dynamic_by_address[address];
    }
    dynamic_ports += static_cast<std::int64_t>(ask->dynamic_ports.size());
  }
  const std::size_t cores = cores_of(group);
  if (cores > 0 && free_cores().size() < cores) return "cores";
  if (dynamic_ports == 0) return std::nullopt;
  // The group's own static ports may lie in the dynamic range, so this estimate counts them. Where it
  // does not suffice, the ports of each address are counted.
  if (free_dynamic_ports() >= dynamic_ports + std::ssize(wanted)) return std::nullopt;
  for (const auto& [address, ports] : dynamic_by_address) {
    std::int64_t missing = ports;
    const model::NodeResources& range = node_->node_resources;
    for (std::int32_t port = range.min_dynamic_port; port <= range.max_dynamic_port && missing > 0; ++port)
      if (!reserved(address, port) && !held(address, port) && !wanted.contains({port, address})) --missing;
    if (missing > 0) return metric_key::no_dynamic_port;
  }
  return std::nullopt;
}

std::int32_t Holdings::draw_port(std::string_view address, Rng& rng) {
  const std::int32_t low = node_->node_resources.min_dynamic_port;
  const std::int32_t high = node_->node_resources.max_dynamic_port;
  const auto free = [&](std::int32_t port) { return !reserved(address, port) && !held(address, port); };
  std::int32_t port = low;
  for (int draw = 0; draw < draws_before_search; ++draw) {
    port = static_cast<std::int32_t>(rng.between(std::int64_t{low}, std::int64_t{high}));
    if (free(port)) return port;
  }
  // A search from the lowest port would fill the range from there, and take longer each time.
  for (std::int64_t left = std::int64_t{high} - low; left > 0; --left) {
    port = port == high ? low : port + 1;
    if (free(port)) return port;
  }
  return 0;
}

// It chooses the addresses as refuses() does.
void Holdings::take_static_ports(const model::TaskGroup& group, std::vector<model::AllocatedPort>& ports) {
  Wanted wanted;
  std::vector<model::HostPort> taken;
  for (const model::NetworkResource* ask : networks_of(group))
    for (const model::Port& port : ask->reserved_ports) {
      const std::string_view address = free_address_for(port, wanted);
      wanted.emplace(port.value, address);
      taken.push_back({std::string(address), port.value, port.ignore_collision});
      if (ask == group_network(group))
        ports.push_back({port.label, port.value, port.to == -1 ? port.value : port.to, std::string(address)});
    }
  for (const model::HostPort& port : taken) assigned_ports_.emplace(port.number, port);
}

model::NetworkResource Holdings::assign(const model::NetworkResource& ask, Rng& rng,
                                        std::vector<model::AllocatedPort>* ports) {
  model::NetworkResource got = ask;
  got.ip = std::string(address_of(default_network));
  for (model::Port& port : got.reserved_ports)
    if (port.to == -1) port.to = port.value;
  for (model::Port& port : got.dynamic_ports) {
    const std::string address(address_of(port.host_network));
    port.value = draw_port(address, rng);
    assigned_ports_.emplace(port.value, model::HostPort{address, port.value});
    if (port.to == -1) port.to = port.value;
    if (ports != nullptr) ports->push_back({port.label, port.value, port.to, address});
  }
  return got;
}

void Holdings::assign(const model::TaskGroup& group, Rng& rng, model::AllocatedResources& resources) {
  // Every static port first, so that none of them is drawn.
  take_static_ports(group, resources.shared.ports);
  if (const model::NetworkResource* ask = group_network(group)) {
    model::NetworkResource network = assign(*ask, rng, &resources.shared.ports);
    resources.shared.networks.push_back(std::move(network));
  }
  for (const model::Task& task : group.tasks) {
    if (!task.resources || (task.resources->networks.empty() && task.resources->cores <= 0)) continue;
    model::AllocatedTaskResources& held_by_task = resources.tasks[task.name];
    for (const model::NetworkResource& ask : task.resources->networks)
      held_by_task.networks.push_back(assign(ask, rng, nullptr));
    if (task.resources->cores <= 0) continue;
    std::vector<std::uint16_t> cores = free_cores();
    cores.resize(std::min(cores.size(), static_cast<std::size_t>(task.resources->cores)));
    held_by_task.cpu.cpu_shares = static_cast<std::int64_t>(cores.size()) * mhz_per_core(*node_);
    assigned_cores_.insert(cores.begin(), cores.end());
    held_by_task.cpu.reserved_cores = std::move(cores);
  }
}

}  // namespace core::scheduler
