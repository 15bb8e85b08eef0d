#include "simulator/tools/rehearse/replica.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/describe/hash.hpp"
#include "core/describe/json.hpp"
#include "core/model/device_use.hpp"
#include "core/model/host_ports.hpp"
#include "core/model/running.hpp"
#include "core/model/serving.hpp"
#include "core/state/schema.hpp"
#include "simulator/scenario/plugins.hpp"
#include "simulator/tools/rehearse/chance_doubts.hpp"
#include "simulator/tools/rehearse/fields.hpp"
#include "simulator/tools/rehearse/machines.hpp"
#include "simulator/tools/rehearse/stand_in_templates.hpp"

namespace simulator::rehearse {
namespace {

namespace state = core::state;
using boost::json::object;

// With segments at least this large, the servers restore a state in production-sized parts.
constexpr std::uint64_t segment_bytes = 4 << 20;

Count exactly(std::int64_t number) {
  const auto value = static_cast<std::uint64_t>(std::max<std::int64_t>(number, 1));
  return {value, value};
}

// Returns the settings that the client registers with before the restore and after a restart. They only approximate
// `node`; the restored state contains the exact record.
NodeGroup group_of_client(const model::Node& node, const std::string& name, const std::string& rack_key,
                          const std::set<std::string>& addresses) {
  const model::NodeResources& has = node.node_resources;
  const model::NodeReservedResources& keeps = node.reserved_resources;
  NodeGroup out;
  out.datacenter = node.datacenter;
  out.node_class = node.node_class;
  out.pool = node.node_pool;
  out.meta = node.meta;
  if (node.meta.contains(rack_key)) out.rack = node.meta.at(rack_key);
  out.machine = MachinePlan{.cpu_mhz = exactly(has.cpu.cpu_shares),
                            .cores = exactly(has.cpu.total_cpu_cores),
                            .memory_mb = exactly(has.memory.memory_mb),
                            .disk_mb = exactly(has.disk.disk_mb),
                            .attributes = node.attributes,
                            .docker = false,
                            .java = false,
                            .qemu = false,
                            .networks = false,
                            .devices = device_plans(has.devices)};
  out.machine->attributes.erase("unique.network.ip-address");
  out.machine->attributes["unique.network.other-addresses"] = fmt::format("{}", fmt::join(addresses, " "));
  object volumes;
  for (const auto& [volume_name, volume] : node.host_volumes)
    volumes[volume_name] = core::describe::to_json(agent::config::HostVolume{volume.path, volume.read_only});
  const agent::config::Reserved reserved{.cpu = static_cast<std::int32_t>(keeps.cpu.cpu_shares),
                                         .memory = static_cast<std::int32_t>(keeps.memory.memory_mb),
                                         .disk = static_cast<std::int32_t>(keeps.disk.disk_mb),
                                         .reserved_ports = keeps.networks.reserved_host_ports};
  out.config.said["Name"] = name;
  out.config.said["Client"] = object{{"MinDynamicPort", has.min_dynamic_port},
                                     {"MaxDynamicPort", has.max_dynamic_port},
                                     {"NodeMaxAllocs", node.node_max_allocs},
                                     {"HostVolume", std::move(volumes)},
                                     {"Reserved", core::describe::to_json(reserved)}};
  return out;
}

// Returns the devices that running allocations hold, by node ID.
std::multimap<std::string, const model::AllocatedDevice*> held_devices(const Capture& capture) {
  std::multimap<std::string, const model::AllocatedDevice*> out;
  for (const model::Allocation& alloc : capture.allocs)
    for (const auto& [name, task] : alloc.allocated_resources.tasks)
      for (const model::AllocatedDevice& held : task.devices)
        if (!alloc.terminal()) out.emplace(alloc.node_id, &held);
  return out;
}

// Returns the addresses that ports are or will be on, by node ID. A host that lacks one would give up its allocations.
std::map<std::string, std::set<std::string>> port_addresses(const Capture& capture) {
  std::map<std::string, std::set<std::string>> out;
  for (const model::Node& node : capture.nodes) {
    for (const model::NetworkResource& network : node.node_resources.networks) out[node.id].insert(network.ip);
    for (const model::NodeNetwork& network : node.node_resources.node_networks)
      for (const model::NodeNetworkAddress& address : network.addresses) out[node.id].insert(address.address);
  }
  for (const model::Allocation& alloc : capture.allocs)
    for (const model::HostPort& port : model::host_ports_of(alloc.allocated_resources))
      out[alloc.node_id].insert(port.address);
  return out;
}

// A real task keeps running when its device vanishes. Its stand-in has to start, so the device is there, but unhealthy.
void add_vanished_devices(std::vector<model::NodeDeviceGroup>& groups, const model::AllocatedDevice& held) {
  for (const std::string& id : held.device_ids) {
    if (model::find_device(groups, held, id) != nullptr) continue;
    auto group =
        std::ranges::find(groups, model::device_name(held), [](const auto& one) { return model::device_name(one); });
    if (group == groups.end()) group = groups.insert(group, {held.vendor, held.type, held.name});
    group->instances.push_back({id, false});
  }
}

void add_members(Replica& out, const Capture& capture, const std::string& rack_key) {
  out.cluster.region = capture.region;
  out.cluster.log_segment.bytes = segment_bytes;
  boost::json::object settings = capture.server_settings;
  // By default, a new leader of HashiCorp's Nomad waits this long for every node.
  constexpr std::chrono::nanoseconds their_failover_ttl = std::chrono::minutes(5);
  if (!capture.hashicorp_version.empty()) settings.emplace("FailoverHeartbeatTTL", their_failover_ttl.count());
  // Nomad and earlier releases have no quick heartbeats.
  if (!capture.hashicorp_version.empty() || (capture.knows_heartbeats && !settings.empty()))
    settings.emplace("UnlistAfter", 0);
  out.cluster.config.said["Server"] = std::move(settings);
  out.cluster.servers.clear();
  std::map<std::string, int> uses;
  for (const CapturedServer& server : capture.servers) {
    NodeGroup& group = out.cluster.servers.emplace_back();
    group.datacenter = server.datacenter;
    group.config.said["Name"] = server.name;
    out.members.push_back({server.name, server.machine, server.datacenter, nullptr, server.alive, server.leads});
    ++uses[server.name];
  }
  const auto has_agent = [](const model::Node& node) {
    return node.status == model::NodeStatus::ready || node.status == model::NodeStatus::initializing;
  };
  std::vector<std::shared_ptr<const model::Node>> nodes;
  const auto held = held_devices(capture);
  for (model::Node real : capture.nodes) {
    for (auto [one, end] = held.equal_range(real.id); one != end; ++one)
      add_vanished_devices(real.node_resources.devices, *one->second);
    nodes.push_back(std::make_shared<const model::Node>(stand_in_of(real)));
    out.rows.emplace_back(state::NodeRecord{nodes.back()});
    out.index = std::max(out.index, real.modify_index);
    if (has_agent(real)) ++uses[real.name];
  }
  std::ranges::stable_sort(nodes, {}, &model::Node::name);
  auto addresses = port_addresses(capture);
  for (const auto& node : nodes) {
    if (!has_agent(*node)) continue;
    const std::string name = uses[node->name] == 1 ? node->name : fmt::format("{}-{:.8}", node->name, node->id);
    out.cluster.clients.push_back(group_of_client(*node, name, rack_key, addresses[node->id]));
    out.members.push_back({name, node->name, node->datacenter, node});
    for (std::size_t server = 0; server < capture.servers.size(); ++server)
      if (are_one_agent(out.members[server], out.members.back()))
        out.cluster.clients.back().on_server = out.members[server].name;
  }
}

// Returns a simplified copy of `alloc`. Active allocations lose their task states, because the simulated client starts
// their tasks again. Terminal and unknown allocations keep theirs, because rescheduling needs the times.
model::Allocation stand_in_alloc(model::Allocation alloc) {
  const bool keeps_result = alloc.job->runs_to_completion();
  alloc.job = nullptr;
  alloc.metrics = nullptr;
  alloc.services.clear();
  alloc.unhealthy_checks.clear();
  alloc.network_status.reset();
  for (model::NetworkResource& network : alloc.allocated_resources.shared.networks) network.mode = "host";
  const bool is_unknown = alloc.client_status == model::ClientStatus::unknown;
  if (alloc.server_terminal() && !alloc.client_terminal() && !is_unknown)
    alloc.client_status = model::ClientStatus::complete;
  if (!alloc.client_terminal() && !is_unknown) alloc.task_states.clear();
  // A task that was killed has not finished its work, which decides the result of a run.
  for (auto& [name, task] : alloc.task_states) {
    const bool was_killed = std::ranges::count(std::as_const(task.events), "Killing", &model::TaskEvent::type) > 0;
    task.events.clear();
    if (was_killed && keeps_result) task.events.write().emplace_back().type = "Killing";
  }
  return alloc;
}

void count_in(model::TaskGroupSummary& summary, model::ClientStatus status) {
  using enum model::ClientStatus;
  ++(status == pending    ? summary.starting
     : status == running  ? summary.running
     : status == complete ? summary.complete
     : status == failed   ? summary.failed
     : status == lost     ? summary.lost
                          : summary.unknown);
}

void add_failing_checks(Replica& out, const Capture& capture) {
  for (const model::Allocation& alloc : capture.allocs) {
    if (!model::is_running(alloc) || std::ranges::all_of(alloc.unhealthy_checks, [&](const auto& one) {
          return core::model::is_ignored(alloc, one);
        }))
      continue;
    const GroupKey group{alloc.namespace_, alloc.job_id, alloc.task_group};
    out.failing.insert(alloc.id);
    out.stand_ins.add_check(group);
    if (alloc.allocated_resources.shared.ports.empty()) out.failing_without_port.insert(group);
  }
}

void note_jobs(Replica& out, const Capture& capture) {
  std::set<JobRef> noted;  // only for lookups
  for (const JobRef& job : capture.jobs) {
    noted.insert(job);
    out.stand_ins.note(*job);
    const auto unknown = capture.unknown_job_fields.find({job->namespace_, job->id});
    if (unknown == capture.unknown_job_fields.end()) continue;
    for (const model::TaskGroup& group : job->task_groups)
      for (const std::string& field : unknown->second)
        out.stand_ins.add_ignored_feature({job->namespace_, job->id, group.name}, "the unknown field " + field);
  }
  for (const model::JobGate& gate : capture.gates)
    if (gate.waits() && gate.update != nullptr) out.stand_ins.note(*gate.update);
  std::set<std::pair<JobRef, std::string>> with_data;  // likewise
  for (const model::Allocation& alloc : capture.allocs) {
    if (alloc.terminal()) continue;
    if (noted.insert(alloc.job).second) out.stand_ins.note(*alloc.job);
    // What a system job writes belongs to its node.
    const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
    if (group == nullptr || alloc.job->type.starts_with("sys") || !with_data.emplace(alloc.job, group->name).second)
      continue;
    if (std::set<LocalData> data = local_data_of(*group); !data.empty()) out.data[group_key_of(alloc)].merge(data);
  }
}

void add_settings(Replica& out, const Capture& capture) {
  for (const state::Record& record : capture.settings) {
    const auto* const real = core::base::get_if<state::NamespaceRecord>(&record);
    if (real == nullptr) {
      out.rows.push_back(record);
      continue;
    }
    model::Namespace copy = out.namespaces[real->namespace_->name] = *real->namespace_;
    for (const std::string& feature : doubtful_features(copy))
      out.doubts.push_back(fmt::format("The namespace {} has {}, which a rehearsal ignores.", copy.name, feature));
    drop_fields(copy);
    copy.capabilities.reset();
    out.rows.emplace_back(state::NamespaceRecord{std::make_shared<const model::Namespace>(std::move(copy))});
  }
}

using Summaries = std::map<std::string, model::JobSummary>;  // keyed by job_key()

Summaries add_jobs(Replica& out, const Capture& capture) {
  Summaries summaries;
  for (const JobRef& job : capture.jobs) {
    const JobRef stand_in = out.stand_ins.copy_of(job);
    out.rows.emplace_back(state::JobRecord{stand_in});
    // Twice, because a restart can cause others.
    for (const model::TaskGroup& group : stand_in->task_groups)
      out.settling_time = std::max(out.settling_time, 2 * time_to_restart(group));
    out.index = std::max(out.index, job->modify_index);
    model::JobSummary& summary = summaries[state::job_key(job->namespace_, job->id)];
    summary.job_id = job->id;
    summary.namespace_ = job->namespace_;
    summary.create_index = summary.modify_index = job->create_index;
    summary.children.emplace();
    summary.held = capture.held_jobs.contains({job->namespace_, job->id});
    for (const model::TaskGroup& group : job->task_groups) summary.summary[group.name] = {};
    if (job->is_periodic())
      out.rows.emplace_back(state::PeriodicLaunchRecord{
          std::make_shared<const model::PeriodicLaunch>(model::PeriodicLaunch{job->namespace_, job->id, out.taken})});
  }
  for (const JobRef& job : capture.jobs)
    if (const auto parent = summaries.find(state::job_key(job->namespace_, job->parent_id)); parent != summaries.end())
      ++(job->status == model::JobStatus::pending ? parent->second.children->pending
         : job->status == model::JobStatus::dead  ? parent->second.children->dead
                                                  : parent->second.children->running);
  for (const JobRef& version : capture.versions)
    out.rows.emplace_back(state::JobVersionRecord{out.stand_ins.copy_of(version)});
  return summaries;
}

void add_gates(Replica& out, const Capture& capture, const Summaries& summaries) {
  for (model::JobGate gate : capture.gates) {
    if (!summaries.contains(state::job_key(gate.namespace_, gate.job_id))) continue;
    if (gate.update != nullptr) gate.update = out.stand_ins.copy_of(gate.update);
    out.index = std::max(out.index, gate.modify_index);
    out.rows.emplace_back(state::JobGateRecord{std::make_shared<const model::JobGate>(std::move(gate))});
  }
}

void add_allocs(Replica& out, const Capture& capture, Summaries& summaries) {
  std::set<std::string> with_agent;
  for (const Member& member : out.members)
    if (member.node) with_agent.insert(member.node->id);
  std::map<JobRef, std::uint64_t> numbers;  // keyed by pointer, so iterating would be nondeterministic
  for (const model::Allocation& real : capture.allocs) {
    const auto summary = summaries.find(state::job_key(real.namespace_, real.job_id));
    if (summary == summaries.end()) continue;
    const auto [number, is_new] = numbers.try_emplace(real.job, numbers.size() + 1);
    if (is_new) out.rows.emplace_back(state::EmbeddedJob{out.stand_ins.copy_of(real.job)});
    const auto alloc = std::make_shared<const model::Allocation>(stand_in_alloc(real));
    out.rows.emplace_back(state::AllocRecord{alloc, number->second});
    out.index = std::max(out.index, real.modify_index);
    if (real.job->create_index == summary->second.create_index)
      count_in(summary->second.summary[real.task_group], alloc->client_status);
    if (real.terminal()) continue;
    ++out.live_allocs;
    if (const model::TaskGroup* const group = model::is_running(real) ? real.job->find_group(real.task_group) : nullptr)
      for (const model::Task& task : group->tasks)
        if (is_external_driver(task.driver)) out.known_configs.insert(config_text_of(task));
    if (is_batch(real.job->type)) out.started[real.id] = core::WallTime{real.create_time};
    if (!is_batch(real.job->type) && model::is_running(real) && !out.failing.contains(real.id) &&
        with_agent.contains(real.node_id))
      ++out.running[{real.namespace_, real.job_id, real.task_group}];
  }
}

// Adds the open evaluations and the deployments. Blocked evaluations become pending, because they refer to computed
// node classes that the stand-in nodes do not have.
void add_open_work(Replica& out, const Capture& capture, const Summaries& summaries) {
  for (const model::Evaluation& real : capture.open_evals) {
    if (!summaries.contains(state::job_key(real.namespace_, real.job_id))) continue;
    model::Evaluation eval;
    eval.id = real.id;
    eval.namespace_ = real.namespace_;
    eval.priority = real.priority;
    eval.type = real.type;
    eval.triggered_by = model::EvalTrigger::queued_allocs;
    eval.job_id = real.job_id;
    eval.wait_until = real.wait_until;
    eval.create_index = eval.modify_index = real.create_index;
    eval.create_time = eval.modify_time = out.taken.unix_ns;
    out.index = std::max(out.index, eval.modify_index);
    out.rows.emplace_back(state::EvalRecord{std::make_shared<const model::Evaluation>(std::move(eval))});
  }
  for (const model::Deployment& deployment : capture.deployments) {
    if (!summaries.contains(state::job_key(deployment.namespace_, deployment.job_id))) continue;
    out.index = std::max(out.index, deployment.modify_index);
    out.rows.emplace_back(state::DeploymentRecord{std::make_shared<const model::Deployment>(deployment)});
  }
}

}  // namespace

Replica::Replica(const Capture& capture, const std::string& rack_key, bool reads_variables)
    : taken(capture.taken), times(capture.allocs), risks(quorum_risks(capture, rack_key)), nomad(capture) {
  knows_heartbeats = capture.knows_heartbeats;
  stand_ins.set_reads_variables(reads_variables);
  variable_paths = capture.variable_paths;
  add_settings(*this, capture);
  note_jobs(*this, capture);
  add_members(*this, capture, rack_key);
  add_failing_checks(*this, capture);
  Summaries summaries = add_jobs(*this, capture);
  add_gates(*this, capture, summaries);
  add_allocs(*this, capture, summaries);
  add_open_work(*this, capture, summaries);
  unsettled = unsettled_groups(capture, *this);
  for (auto& [key, summary] : summaries)
    rows.emplace_back(state::JobSummaryRecord{std::make_shared<const model::JobSummary>(std::move(summary))});
}

std::string config_text_of(const model::Task& task) {
  return fmt::format("{} {:x}", task.driver, core::describe::hash_of(task.config));
}

model::Node node_like(const model::Node& like, std::size_t number) {
  model::Node out = like;
  out.id = fmt::format("add{:05}-0000-4000-8000-000000000000", number);
  out.name = fmt::format("new-{}", number);
  out.attributes["unique.hostname"] = out.name;
  out.status = model::NodeStatus::ready;
  out.scheduling_eligibility = model::Eligibility::ineligible;
  out.drain_strategy.reset();
  out.last_drain.reset();
  std::erase_if(out.host_volumes, [](const auto& volume) { return !volume.second.id.empty(); });
  return out;
}

}  // namespace simulator::rehearse
