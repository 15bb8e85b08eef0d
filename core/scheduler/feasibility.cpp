#include "core/scheduler/feasibility.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/model/connect.hpp"
#include "core/model/consul_wish.hpp"
#include "core/scheduler/metric_keys.hpp"

namespace core::scheduler {
namespace {

/// Compiles those that look at properties; says whether one of them escapes the class.
bool compile(const std::vector<model::Constraint>& from, std::vector<CompiledConstraint>& into,
             bool has_consul = true) {
  bool escaped = false;
  for (const model::Constraint& constraint : from) {
    if (looks_at_allocations(constraint) || (!has_consul && model::is_wish_for_consul(constraint))) continue;
    into.emplace_back(constraint.l_target, constraint.operand, constraint.r_target);
    escaped |= into.back().escapes_class();
  }
  return escaped;
}

std::string_view first_unmet(const std::vector<CompiledConstraint>& constraints, const model::Node& node) {
  for (const CompiledConstraint& constraint : constraints)
    if (!constraint.met_by(node)) return constraint.text();
  return {};
}

bool has_driver(const model::Node& node, const std::string& driver) {
  if (const auto at = node.drivers.find(driver); at != node.drivers.end())
    return at->second.detected && at->second.healthy;
  // Clients that send no driver table say it in an attribute.
  const auto attribute = node.attributes.find("driver." + driver);
  return attribute != node.attributes.end() && (attribute->second == "1" || attribute->second == "true");
}

std::string_view mode_of(const model::NetworkResource& network) {
  return network.mode.empty() ? std::string_view("host") : std::string_view(network.mode);
}

}  // namespace

JobRules::JobRules(const model::Job& job) { escaped_ = compile(job.constraints, constraints_); }

std::string_view JobRules::refuses(const model::Node& node) const { return first_unmet(constraints_, node); }

GroupRules::GroupRules(const model::TaskGroup& group, bool has_consul) : devices_(group) {
  escaped_ = compile(group.constraints, constraints_, has_consul);
  for (const model::Task& task : group.tasks) {
    escaped_ |= compile(task.constraints, constraints_);
    // Clients of earlier releases would start Envoy without its configuration.
    if (model::is_proxy(task))
      constraints_.emplace_back(fmt::format("${{attr.{}}}", model::proxies_attribute), "=", "true");
    drivers_.insert(task.driver);
  }
  ask_for_volumes(group);
  if (group.networks.empty()) return;
  const model::NetworkResource& network = group.networks.front();
  network_mode_ = mode_of(network);
  for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports}) {
    for (const model::Port& port : *ports) {
      if (port.host_network.empty() || port.host_network == "default") continue;
      host_networks_.emplace_back(
          Target(port.host_network),
          metric_key::missing_host_network.with(fmt::format(R"("{}" for port "{}")", port.host_network, port.label)));
    }
  }
}

void GroupRules::ask_for_volumes(const model::TaskGroup& group) {
  for (const auto& [name, volume] : group.volumes) {
    // The rest depends on the allocation and on the plan (volumes.hpp).
    if (volume.type != "csi" && !volume.per_alloc) host_volumes_.push_back({volume.source, !volume.read_only});
  }
}

bool GroupRules::lacks_volume(const model::Node& node) const {
  return std::ranges::any_of(host_volumes_, [&](const HostVolume& wanted) {
    const auto found = node.host_volumes.find(wanted.name);
    return found == node.host_volumes.end() || (wanted.writes && found->second.read_only);
  });
}

bool GroupRules::lacks_network(const model::Node& node) const {
  if (network_mode_.empty() || network_mode_ == "none") return false;
  return std::ranges::none_of(node.node_resources.networks,
                              [&](const model::NetworkResource& network) { return mode_of(network) == network_mode_; });
}

bool GroupRules::lacks_driver(const model::Node& node) const {
  return std::ranges::any_of(drivers_, [&](const std::string& driver) { return !has_driver(node, driver); });
}

std::string_view GroupRules::refuses(const model::Node& node) const {
  if (lacks_driver(node)) return metric_key::missing_drivers;
  return first_unmet(constraints_, node);
}

std::string_view GroupRules::misses(const model::Node& node) const {
  if (lacks_volume(node)) return metric_key::missing_host_volumes;
  if (lacks_network(node)) return metric_key::missing_network;
  for (const auto& [target, missing] : host_networks_) {
    const std::optional<std::string_view> name = target.resolve(node);
    const bool found = std::ranges::any_of(node.node_resources.node_networks, [&](const model::NodeNetwork& network) {
      return std::ranges::any_of(network.addresses, [&](const auto& address) { return address.alias == name; });
    });
    if (!found) return missing;
  }
  return devices_.fit(node) ? std::string_view() : missing_devices;
}

Feasibility::Feasibility(const Cluster& cluster, const model::Job& job)
    : cluster_(&cluster), job_(job), job_classes_(cluster.classes().size()) {
  // One of these runs on every node. It would be stopped on all others as soon as one has a Consul.
  if (job.is_per_node()) has_consul_ = false;
  groups_.reserve(job.task_groups.size());
}

Feasibility::Group& Feasibility::group_of(const model::TaskGroup& group) {
  for (Group& known : groups_)
    if (known.group == &group) return known;
  return groups_.emplace_back(&group, GroupRules(group, has_consul(group)),
                              std::vector<ClassVerdict>(cluster_->classes().size()));
}

// Nodes of one class have the same attributes, and mostly follow each other.
bool Feasibility::has_consul(const model::TaskGroup& group) {
  if (has_consul_ || std::ranges::none_of(group.constraints, model::is_wish_for_consul))
    return has_consul_.value_or(true);
  has_consul_ = false;
  std::uint32_t last_class = 0;
  for (SlotIndex slot = 0; slot < cluster_->size() && !*has_consul_; ++slot) {
    const std::uint32_t class_id = cluster_->class_of(slot);
    if (class_id != 0 && class_id == last_class) continue;
    last_class = class_id;
    has_consul_ = cluster_->node(slot).attributes.contains(model::consul_attribute);
  }
  return *has_consul_;
}

std::string_view Feasibility::refuses(const model::TaskGroup& group, SlotIndex slot) {
  // Class 0 is the lack of a class: its nodes have nothing in common.
  const std::uint32_t class_id = cluster_->class_of(slot);
  const auto ask = [&](const auto& rules, std::vector<ClassVerdict>& classes) -> std::string_view {
    const bool by_class = class_id != 0 && !rules.escaped();
    if (classes[class_id]) return *classes[class_id];
    const std::string_view why = rules.refuses(cluster_->node(slot));
    if (by_class) classes[class_id] = why;
    return why;
  };
  if (const std::string_view why = ask(job_, job_classes_); !why.empty()) return why;
  Group& known = group_of(group);
  if (const std::string_view why = ask(known.rules, known.classes); !why.empty()) return why;
  const std::string_view why = known.rules.misses(cluster_->node(slot));
  if (why != missing_devices && !known.rules.devices().empty()) known.classes_with_devices.insert(class_id);
  return why;
}

bool Feasibility::may_stay(const model::TaskGroup& group, SlotIndex slot) {
  const std::string_view why = refuses(group, slot);
  return why.empty() || why == missing_devices;
}

std::map<std::string, bool> Feasibility::class_eligibility() const {
  std::map<std::string, bool> eligible;
  for (std::size_t id = 1; id < job_classes_.size(); ++id) {
    const std::string name(cluster_->classes()[id]);
    // Only a class that the job's constraints let through is shown to its groups. One group that fits is enough.
    if (const ClassVerdict& verdict = job_classes_[id]; verdict && !verdict->empty()) eligible[name] = false;
    for (const Group& group : groups_) {
      const bool has_devices =
          group.rules.devices().empty() || group.classes_with_devices.contains(static_cast<std::uint32_t>(id));
      if (const ClassVerdict& verdict = group.classes[id])
        eligible[name] = eligible[name] || (verdict->empty() && has_devices);
    }
  }
  return eligible;
}

bool Feasibility::escaped() const {
  return job_.escaped() || std::ranges::any_of(groups_, [](const Group& group) { return group.rules.escaped(); });
}

}  // namespace core::scheduler
