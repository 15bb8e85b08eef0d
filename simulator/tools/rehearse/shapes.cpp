#include "simulator/tools/rehearse/shapes.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>

#include "core/describe/hash.hpp"

namespace simulator::rehearse {
namespace {

void forget_service_names(std::vector<model::Service>& services) {
  for (model::Service& service : services) {
    service.name = service.task_name = "";
    service.tags.clear();
    service.canary_tags.clear();
    for (model::ServiceCheck& check : service.checks) check.name = check.task_name = check.path = "";
  }
}

// What the jobs ask about a node.
struct NodeQuestions {
  std::set<std::tuple<std::string, std::string, std::string>> tests;
  std::set<std::string> properties;
  double disk_for_cpu = 0;
  double disk_for_memory = 0;
  bool are_device_ids_named = false;

  void add_devices(const model::Task& task) {
    const auto names_ids = [](const auto& rule) { return (rule.l_target + rule.r_target).contains("device.ids"); };
    if (!task.resources) return;
    for (const model::RequestedDevice& request : task.resources->devices)
      are_device_ids_named |=
          std::ranges::any_of(request.constraints, names_ids) || std::ranges::any_of(request.affinities, names_ids);
  }

  template <class Owner>
  void add(const Owner& owner) {
    for (const model::Constraint& constraint : owner.constraints) {
      if (constraint.operand == "distinct_property") properties.insert(constraint.l_target);
      if (!core::scheduler::looks_at_allocations(constraint))
        tests.emplace(constraint.l_target, constraint.operand, constraint.r_target);
    }
    for (const model::Affinity& affinity : owner.affinities)
      tests.emplace(affinity.l_target, affinity.operand, affinity.r_target);
  }

  void add_disk(const model::TaskGroup& group) {
    std::int32_t cpu = 1;
    std::int32_t memory_mb = 1;
    for (const model::Task& task : group.tasks) {
      if (!task.resources) continue;
      cpu = std::max(cpu, task.resources->cores > 0 ? 0 : task.resources->cpu);
      memory_mb = std::max(memory_mb, task.resources->memory_mb);
    }
    const double disk_mb = group.ephemeral_disk.value_or(model::EphemeralDisk{}).size_mb;
    disk_for_cpu = std::max(disk_for_cpu, disk_mb / cpu);
    disk_for_memory = std::max(disk_for_memory, disk_mb / memory_mb);
  }

  void add_job(const model::Job& job) {
    add(job);
    for (const model::TaskGroup& group : job.task_groups) {
      add(group);
      add_disk(group);
      for (const model::Task& task : group.tasks) {
        add(task);
        add_devices(task);
      }
      for (const model::NetworkResource& network : group.networks)
        for (const auto* const ports : {&network.reserved_ports, &network.dynamic_ports})
          for (const model::Port& port : *ports) properties.insert(port.host_network);
    }
  }
};

}  // namespace

std::uint64_t job_shape(const model::Job& job) {
  model::Job shape = job;
  shape.id = shape.name = shape.status_description = shape.nomad_token_id = "";
  shape.version = shape.create_index = shape.modify_index = shape.job_modify_index = 0;
  shape.submit_time = 0;
  shape.ui.reset();
  shape.version_tag.reset();
  for (model::TaskGroup& group : shape.task_groups) {
    group.name.clear();
    group.scaling.reset();
    forget_service_names(group.services);
    for (model::Task& task : group.tasks) {
      task.name.clear();
      forget_service_names(task.services);
      if (task.templates.empty()) task.env.clear();  // a template may take the name of a service from it
      if (task.config.is_object())
        for (const char* const key : {"image", "command", "args"}) task.config.get_object().erase(key);
    }
  }
  return core::describe::hash_of(shape);
}

NodeShapes::NodeShapes(const Capture& capture) {
  NodeQuestions questions;
  for (const auto* const jobs : {&capture.jobs, &capture.versions})
    for (const JobRef& job : *jobs) questions.add_job(*job);
  for (const auto& [left, operand, right] : questions.tests) tests_.emplace_back(left, operand, right);
  for (const std::string& property : questions.properties) properties_.emplace_back(property);
  disk_for_cpu_ = questions.disk_for_cpu;
  disk_for_memory_ = questions.disk_for_memory;
  are_device_ids_named_ = questions.are_device_ids_named;
}

// Returns an amount of disk space that allocations cannot use up, because they exhaust the CPU or memory first.
std::int64_t NodeShapes::ample_disk_mb(const model::Node& node) const {
  const model::NodeResources& has = node.node_resources;
  const double usable = std::min(disk_for_cpu_ * static_cast<double>(has.cpu.cpu_shares),
                                 disk_for_memory_ * static_cast<double>(has.memory.memory_mb));
  return node.reserved_resources.disk.disk_mb + static_cast<std::int64_t>(usable) + 1;
}

std::uint64_t NodeShapes::of(const model::Node& node) const {
  model::Node shape;
  shape.datacenter = node.datacenter;
  shape.node_class = node.node_class;
  shape.node_pool = node.node_pool;
  shape.node_resources = node.node_resources;
  for (model::NetworkResource& network : shape.node_resources.networks) network = {.mode = std::string(network.mode)};
  for (model::NodeNetwork& network : shape.node_resources.node_networks) {
    network.device = network.mac_address = "";
    for (model::NodeNetworkAddress& address : network.addresses) address.address = address.gateway = "";
  }
  for (model::NodeDeviceGroup& group : shape.node_resources.devices)
    for (model::NodeDevice& device : group.instances) device = {are_device_ids_named_ ? device.id : "", device.healthy};
  // Machines of one model report different amounts of free disk space.
  shape.node_resources.disk.disk_mb = std::min(shape.node_resources.disk.disk_mb, ample_disk_mb(node));
  shape.reserved_resources = node.reserved_resources;
  shape.drain_strategy = node.drain_strategy;
  shape.scheduling_eligibility = node.scheduling_eligibility;
  shape.status = node.status;
  shape.host_volumes = node.host_volumes;
  shape.node_max_allocs = node.node_max_allocs;
  for (const auto& [name, driver] : node.drivers)
    shape.drivers[name] = {.detected = driver.detected, .healthy = driver.healthy};
  core::describe::Hasher hasher;
  hasher.add(core::describe::hash_of(shape));
  for (const auto& test : tests_) hasher.add(std::uint64_t{test.met_by(node)});
  for (const auto& property : properties_) hasher.add(property.resolve(node).value_or(""));
  return hasher.value();
}

std::uint64_t hash_of_multiset(std::vector<std::uint64_t> hashes) {
  std::ranges::sort(hashes);
  core::describe::Hasher hasher;
  for (const std::uint64_t hash : hashes) hasher.add(hash);
  return hasher.value();
}

}  // namespace simulator::rehearse
