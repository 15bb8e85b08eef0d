#include "simulator/tools/try/clients.hpp"

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/jobspec/canonicalize.hpp"
#include "core/jobspec/connect.hpp"
#include "core/scheduler/constraint.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::trial {
namespace {

namespace json = boost::json;
namespace model = core::model;

constexpr std::int64_t min_clients = 3;
constexpr std::int64_t max_clients = 500;
constexpr std::int64_t instances_per_client = 50;  // above this, a large group gets more clients
constexpr std::int64_t max_clients_for_size = 20;

std::int64_t divided_up(std::int64_t whole, std::int64_t parts) { return (whole + parts - 1) / parts; }

std::int64_t number_in(const std::string& text, std::int64_t otherwise) {
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

// Canaries run beside the instances that they will replace.
std::int64_t peak_count(const model::TaskGroup& group) {
  return count_of(group) == 0 ? 0 : count_of(group) + canaries_of(group);
}

std::int64_t hosts_for_distinctness(const std::vector<model::Constraint>& constraints, std::int64_t instances) {
  std::int64_t out = 0;
  for (const model::Constraint& one : constraints) {
    if (one.operand == "distinct_hosts" && one.r_target != "false") out = std::max(out, instances);
    if (one.operand == "distinct_property")
      out = std::max(out, divided_up(instances, std::max<std::int64_t>(number_in(one.r_target, 1), 1)));
  }
  return out;
}

// Includes one spare client.
std::int64_t clients_wanted(const model::Job& job, const model::TaskGroup& group) {
  if (runs_on_every_node(job)) return min_clients;
  std::int64_t all_instances = 0;
  std::map<std::int32_t, std::int64_t> users_of_port;
  for (const model::TaskGroup& other : job.task_groups) {
    all_instances += peak_count(other);
    for (const model::Port& port : ports_of(other))
      if (port.value > 0 && !port.ignore_collision) users_of_port[port.value] += peak_count(other);
  }
  std::int64_t out = std::max({hosts_for_distinctness(job.constraints, all_instances),
                               hosts_for_distinctness(constraints_of(job, group), peak_count(group)),
                               std::min(all_instances / instances_per_client, max_clients_for_size)});
  for (const model::Port& port : ports_of(group)) out = std::max(out, users_of_port[port.value]);
  return std::max(out + 1, min_clients);
}

void add_spreads(const std::vector<model::Spread>& spreads, const model::Node& ordinary, NodeDemand& demand) {
  for (const model::Spread& spread : spreads) {
    if (ordinary.attributes.contains(key_in(spread.attribute, "attr"))) continue;
    std::vector<std::string>& named = demand.varied[spread.attribute];
    for (const model::SpreadTarget& target : spread.spread_target)
      if (target.value != "*") named.push_back(target.value);
  }
}

// `implied` is the same group with the constraints that the servers add.
NodeDemand demand_of(const model::Job& job, const model::TaskGroup& group, const model::TaskGroup& implied,
                     const model::Node& ordinary) {
  NodeDemand out{.datacenters = job.datacenters};
  std::set<std::string> targets{"${attr.consul.partition}"};
  for (const model::Constraint& one : constraints_of(job, group)) targets.insert(one.l_target);
  // An ordinary client meets the implied constraints. They matter only where a value is chosen for another reason.
  for (const model::Constraint& one : constraints_of(job, implied)) {
    const core::scheduler::Target target(one.l_target);
    const bool differs_anyway = target.is_unique() && target.resolve(ordinary);
    if (one.operand == "distinct_property" && !differs_anyway) out.varied[one.l_target];
    if (!core::scheduler::looks_at_allocations(one) && targets.contains(one.l_target)) out.constraints.push_back(one);
  }
  if (job.node_pool != "all") out.constraints.push_back({pool_target, job.node_pool, "="});
  for (const model::Port& port : ports_of(group))
    if (!key_in(port.host_network, "meta").empty()) out.constraints.push_back({port.host_network, "private", "="});
  add_spreads(job.spreads, ordinary, out);
  add_spreads(group.spreads, ordinary, out);
  return out;
}

// The clients of one or more groups.
struct ClientSet {
  NodeDemand demand;
  std::size_t wanted = 0;
  std::vector<NodeProperties> nodes{};
};

// Groups share their clients if that takes no client away from either.
bool merge_into(ClientSet& set, const ClientSet& other, const model::Node& ordinary) {
  ClientSet both{set.demand, std::max(set.wanted, other.wanted)};
  std::ranges::copy(other.demand.constraints, std::back_inserter(both.demand.constraints));
  both.demand.varied.insert(other.demand.varied.begin(), other.demand.varied.end());
  auto nodes = fitting_nodes(both.demand, both.wanted, ordinary);
  if (!nodes || nodes->size() < std::max(set.nodes.size(), other.nodes.size())) return false;
  both.nodes = std::move(*nodes);
  set = std::move(both);
  return true;
}

// Each client has room for its share of every group while one client is away, and for one more instance.
void size_machine(model::Job job, std::size_t clients, json::object& machine) {
  constexpr std::int64_t headroom = 512;  // MHz and MB for the simulator's own jobs
  const MachinePlan usual;
  core::jobspec::add_proxies(job);
  const std::int64_t hosts = std::max<std::int64_t>(static_cast<std::int64_t>(clients) - 1, 1);
  std::int64_t cpu = headroom;
  std::int64_t memory = headroom;
  std::int64_t disk = headroom;
  std::int64_t reserved_cores = 0;
  for (const model::TaskGroup& group : job.task_groups) {
    const std::int64_t instances =
        1 + (runs_on_every_node(job) ? count_of(group) : divided_up(peak_count(group), hosts));
    if (group.ephemeral_disk) disk += instances * group.ephemeral_disk->size_mb;
    for (const model::Task& task : group.tasks) {
      const model::Resources resources = task.resources.value_or(model::Resources{});
      cpu += instances * resources.cpu;
      memory += instances * (resources.memory_mb + resources.secrets_mb);
      reserved_cores += instances * resources.cores;
    }
  }
  const auto shared_cores = static_cast<std::int64_t>(usual.cores.low);
  const std::int64_t mhz_per_core = std::max<std::int64_t>(divided_up(cpu, shared_cores * 1000), 1) * 1000;
  const auto raise = [&](const char* key, std::int64_t needed, const Count& otherwise) {
    if (std::cmp_greater(needed, otherwise.low)) machine[key] = needed;
  };
  raise("cores", shared_cores + reserved_cores, usual.cores);
  raise("cpu_mhz", (shared_cores + reserved_cores) * mhz_per_core, usual.cpu_mhz);
  raise("memory_mb", divided_up(memory, 1024) * 1024, usual.memory_mb);
  raise("disk_mb", divided_up(disk, 1000) * 1000, usual.disk_mb);
}

// The agent computes these attributes from the hardware, so the hardware has to change.
bool set_hardware(const std::string& attribute, const std::string& value, json::object& machine) {
  const std::int64_t number = number_in(value, 0);
  if (number <= 0) return false;
  if (attribute == "cpu.numcores" || attribute == "cpu.reservablecores")
    machine["cores"] = number;
  else if (attribute == "cpu.totalcompute" || attribute == "cpu.usablecompute")
    machine["cpu_mhz"] = number;
  else
    return false;
  return true;
}

json::object client_group(const NodeProperties& node, const json::object& common_machine) {
  json::object out;
  json::object machine = common_machine;
  for (const auto& [target, value] : node) {
    if (target == name_target) out["name"] = value;
    if (target == datacenter_target) out["datacenter"] = value;
    if (target == class_target) out["class"] = value;
    if (target == pool_target) out["pool"] = value;
    if (const std::string key = key_in(target, "meta"); !key.empty()) block(out, "meta")[key] = value;
    if (const std::string key = key_in(target, "attr"); !key.empty() && !set_hardware(key, value, machine))
      block(machine, "attributes")[key] = value;
  }
  if (machine != common_machine) out["machine"] = std::move(machine);
  return out;
}

}  // namespace

std::expected<Clients, Refusal> fitting_clients(const model::Job& job, const model::Node& ordinary,
                                                std::int64_t at_least) {
  const auto refuse = [](std::string why) {
    return std::unexpected(Refusal{Refusal::Kind::unsupported, std::move(why)});
  };
  model::Job implied = job;
  core::jobspec::add_implied_constraints(implied);
  std::vector<ClientSet> sets;
  Clients out{.fewest_for_a_group = max_clients};
  for (const model::TaskGroup& group : job.task_groups) {
    if (count_of(group) == 0) continue;
    const std::int64_t wanted = std::max(clients_wanted(job, group), at_least);
    if (wanted > max_clients)
      return refuse(
          fmt::format(R"(group "{}" needs {} clients, and the limit is {})", group.name, wanted, max_clients));
    ClientSet own{demand_of(job, group, *implied.find_group(group.name), ordinary), static_cast<std::size_t>(wanted)};
    auto nodes = fitting_nodes(own.demand, own.wanted, ordinary);
    if (!nodes) return refuse(fmt::format(R"(no simulated client fits group "{}": {})", group.name, nodes.error()));
    own.nodes = std::move(*nodes);
    out.fewest_for_a_group = std::min(out.fewest_for_a_group, own.nodes.size());
    if (std::ranges::none_of(sets, [&](ClientSet& set) { return merge_into(set, own, ordinary); }))
      sets.push_back(std::move(own));
  }
  // Two sets can name the same client, for example if one group is pinned to a client that the other may use too.
  std::map<std::string, std::size_t> named;
  for (const ClientSet& set : sets)
    for (const NodeProperties& node : set.nodes) {
      const std::size_t place = node.contains(name_target)
                                    ? named.try_emplace(node.at(name_target), out.nodes.size()).first->second
                                    : out.nodes.size();
      if (place == out.nodes.size()) out.nodes.emplace_back();
      out.nodes[place].insert(node.begin(), node.end());
    }
  return out;
}

void add_clients(const model::Job& job, const Clients& clients, Draft& draft) {
  json::object& cluster = block(draft.keys, "cluster");
  json::object machine = block(cluster, "machine");
  size_machine(job, clients.fewest_for_a_group, machine);
  std::vector<NodeProperties> nodes = clients.nodes;
  std::ranges::sort(nodes);
  json::array groups;
  for (auto first = nodes.begin(); first != nodes.end();) {
    const auto end = std::upper_bound(first, nodes.end(), *first);
    json::object group{{"count", end - first}};
    for (const auto& field : client_group(*first, machine)) group[field.key()] = field.value();
    groups.push_back(std::move(group));
    first = end;
  }
  cluster["clients"] = std::move(groups);
  cluster["machine"] = machine;
  if (machine.empty()) cluster.erase("machine");
}

}  // namespace simulator::trial
