#include "core/api/shapes.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/allocs/task_events.hpp"
#include "core/api/nodes/node_address.hpp"
#include "core/api/shape_builder.hpp"
#include "core/describe/json.hpp"
#include "core/model/device_use.hpp"
#include "core/state/state.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using describe::JsonScratch;
using describe::JsonShape;
using describe::to_json;

constexpr std::string_view os_attribute_prefix = "os.";

json::array networks_json(const std::vector<model::NetworkResource>& networks) {
  json::array out;
  for (const auto& network : networks) out.push_back(to_json(network));
  return out;
}

json::value null_if_empty(json::array items) {
  if (items.empty()) return nullptr;
  return items;
}

// The resources of before 0.9, which clients of the API still read: made of what is kept today.
json::object legacy_resources(std::int64_t cpu, std::int64_t memory_mb, std::int64_t disk_mb, json::array networks) {
  return {{"CPU", cpu},
          {"Cores", 0},
          {"MemoryMB", memory_mb},
          {"MemoryMaxMB", 0},
          {"DiskMB", disk_mb},
          {"IOPS", 0},
          {"Networks", null_if_empty(std::move(networks))},
          {"Devices", nullptr}};
}

json::value legacy_total(const model::AllocatedResources& held) {
  std::int64_t cpu = 0;
  std::int64_t memory = 0;
  json::array networks = networks_json(held.shared.networks);
  json::array devices;
  for (const auto& [name, task] : held.tasks) {
    cpu += task.cpu.cpu_shares;
    memory += task.memory.memory_mb;
    for (const auto& network : task.networks) networks.push_back(to_json(network));
    for (const model::AllocatedDevice& one : task.devices)
      devices.push_back(to_json(model::RequestedDevice{model::device_name(one), one.device_ids.size(), {}, {}}));
  }
  json::object total = legacy_resources(cpu, memory, held.shared.disk_mb, std::move(networks));
  total["Devices"] = null_if_empty(std::move(devices));
  return total;
}

json::value legacy_by_task(const model::AllocatedResources& held) {
  json::object tasks;
  for (const auto& [name, task] : held.tasks)
    tasks[name] = legacy_resources(task.cpu.cpu_shares, task.memory.memory_mb, 0, networks_json(task.networks));
  return tasks;
}

template <class T>
const T* value_or_default(const T* value) {
  static const T fallback{};
  return value != nullptr ? value : &fallback;
}

const void* empty_text(const void*, JsonScratch&) { return value_or_default<std::string>(nullptr); }

JsonShape make_job_shape() {
  using model::Job;
  JsonShape out = plain_shape<Job>();
  out.member("Update") = found_member<Job>("Update", plain_shape<model::UpdateStrategy>(), [](const Job& job, auto&) {
    return value_or_default(job.update ? &*job.update : nullptr);
  });
  out.member("VersionTag").remove("Kept");
  JsonShape& group = out.member("TaskGroups");
  // Nomad's servers have the namespace in `Target` alone, and Terraform's provider compares whole policies.
  group.member("Scaling").member("Namespace").get = empty_text;
  // One that is set stands in its place; null comes last.
  JsonShape no_plugin = found_member<model::Task>("CSIPluginConfig", describe::tree_shape(),
                                                  [](const model::Task& task, JsonScratch& scratch) {
                                                    return task.csi_plugin_config ? nullptr : scratch.hold(nullptr);
                                                  });
  no_plugin.omit_empty = true;
  group.member("Tasks").add(std::move(no_plugin));
  return out;
}

JsonShape make_summary_shape() {
  JsonShape out = plain_shape<model::JobSummary>();
  out.member("Children") = found_member<model::JobSummary>(
      "Children", plain_shape<model::JobChildrenSummary>(), [](const model::JobSummary& summary, auto&) {
        return value_or_default(summary.children ? &*summary.children : nullptr);
      });
  return out;
}

JsonShape make_job_stub_shape(bool with_meta) {
  using model::Job;
  JsonShape job = plain_shape<Job>();
  JsonShape out;
  pick_members(out, job,
               {"ID", "ParentID", "Name", "Namespace", "Datacenters", "NodePool", "Multiregion", "Type", "Priority"});
  out.add(built_member<Job>("Periodic", [](const Job& row) { return row.is_periodic(); }));
  out.add(built_member<Job>("ParameterizedJob", [](const Job& row) { return row.is_parameterized(); }));
  pick_members(out, job, {"Stop", "Status", "StatusDescription"});
  out.add(found_member<Job>("JobSummary", summary_shape(), [](const Job& row, const JsonScratch& scratch) {
    const auto* const state = static_cast<const state::State*>(scratch.context);
    return state != nullptr ? state->job_summary(row.namespace_, row.id).get() : nullptr;  // the state keeps it
  }));
  pick_members(out, job, {"CreateIndex", "ModifyIndex", "JobModifyIndex", "SubmitTime"});
  if (with_meta) {
    out.add(job.member("Meta"));
    out.parts.back().omit_empty = true;
  }
  return out;
}

JsonShape make_node_shape() {
  using model::Node;
  JsonShape out = plain_shape<Node>();
  out.member("SecretID").get = empty_text;
  out.remove("ReportLife");
  out.remove("ReportNumber");
  // Tools look into these without asking whether they are null.
  for (const char* const name : {"HostVolumes", "Links", "CSIControllerPlugins", "CSINodePlugins"})
    out.member(name).null_when_empty = false;
  out.add(built_member<Node>("Drain", [](const Node& node) { return node.drain_strategy.has_value(); }));
  out.add(built_member<Node>("Resources", [](const Node& node) {
    const model::NodeResources& all = node.node_resources;
    return legacy_resources(all.cpu.cpu_shares, all.memory.memory_mb, all.disk.disk_mb, networks_json(all.networks));
  }));
  out.add(built_member<Node>("Reserved", [](const Node& node) {
    const model::NodeReservedResources& reserved = node.reserved_resources;
    return legacy_resources(reserved.cpu.cpu_shares, reserved.memory.memory_mb, reserved.disk.disk_mb, {});
  }));
  out.add(null_member("HostNetworks"));
  return out;
}

const void* os_attributes(const void* node, JsonScratch& scratch) {
  json::object out;
  for (const auto& [name, value] : static_cast<const model::Node*>(node)->attributes)
    if (name.starts_with(os_attribute_prefix)) out.emplace(name, value);
  return out.empty() ? nullptr : scratch.hold(std::move(out));
}

JsonShape make_node_stub_shape(bool with_resources, bool with_os) {
  using model::Node;
  JsonShape node = node_shape();
  JsonShape out;
  out.add(built_member<Node>("Address", [](const Node& row) { return json::value(node_address(row)); }));
  pick_members(out, node, {"ID"});
  if (with_os) {
    out.add(describe::computed("Attributes", describe::tree_shape(), os_attributes));
    out.parts.back().omit_empty = true;
  }
  pick_members(out, node, {"Datacenter", "Name", "NodePool", "NodeClass"});
  out.add(found_member<Node>("Version", plain_shape<std::string>(), [](const Node& row, auto&) {
    const auto version = row.attributes.find("nomad.version");
    return value_or_default<std::string>(version != row.attributes.end() ? &version->second : nullptr);
  }));
  pick_members(out, node, {"Drain", "SchedulingEligibility", "Status", "StatusDescription", "Drivers", "HostVolumes"});
  out.add(null_member("LastDrain"));
  pick_members(out, node, {"CreateIndex", "ModifyIndex"});
  if (with_resources) pick_members(out, node, {"NodeResources", "ReservedResources"});
  return out;
}

JsonShape make_alloc_shape() {
  using model::Allocation;
  JsonShape out = plain_shape<Allocation>();
  out.member("Job").parts.front() = job_shape();
  out.remove("Services");  // services.cpp tells of them
  // Of the host's network a client that has the allocation tells nothing.
  out.member("NetworkStatus") = built_member<Allocation>("NetworkStatus", [](const Allocation& alloc) -> json::value {
    if (alloc.network_status) return to_json(*alloc.network_status);
    if (alloc.task_states.empty()) return nullptr;
    return json::object{{"InterfaceName", ""}, {"Address", ""}, {"DNS", nullptr}};
  });
  out.add(built_member<Allocation>("Resources",
                                   [](const Allocation& alloc) { return legacy_total(alloc.allocated_resources); }));
  out.add(built_member<Allocation>("SharedResources", [](const Allocation& alloc) {
    const auto& shared = alloc.allocated_resources.shared;
    return legacy_resources(0, 0, shared.disk_mb, networks_json(shared.networks));
  }));
  out.add(built_member<Allocation>("TaskResources",
                                   [](const Allocation& alloc) { return legacy_by_task(alloc.allocated_resources); }));
  return out;
}

JsonShape make_alloc_stub_shape(bool with_resources, bool with_task_states) {
  using model::Allocation;
  JsonShape alloc = plain_shape<Allocation>();
  JsonShape out;
  pick_members(out, alloc, {"ID", "EvalID", "Name", "Namespace", "NodeID", "NodeName", "JobID"});
  out.add(found_member<Allocation>("JobType", plain_shape<std::string>(), [](const Allocation& row, auto&) {
    return value_or_default<std::string>(row.job != nullptr ? &row.job->type : nullptr);
  }));
  out.add(built_member<Allocation>("JobVersion",
                                   [](const Allocation& row) { return row.job != nullptr ? row.job->version : 0; }));
  pick_members(out, alloc, {"TaskGroup"});
  if (with_resources) pick_members(out, alloc, {"AllocatedResources"});
  pick_members(out, alloc,
               {"DesiredStatus", "DesiredDescription", "ClientStatus", "ClientDescription", "DesiredTransition"});
  alloc.member("TaskStates").member("Events") = reused_events_member();
  out.add(with_task_states ? alloc.member("TaskStates") : null_member("TaskStates"));
  pick_members(out, alloc,
               {"DeploymentStatus", "FollowupEvalID", "NextAllocation", "RescheduleTracker", "PreemptedAllocations",
                "PreemptedByAllocation", "CreateIndex", "ModifyIndex", "CreateTime", "ModifyTime"});
  return out;
}

JsonShape make_eval_stub_shape() {
  JsonShape eval = eval_shape();
  JsonShape out;
  pick_members(out, eval,
               {"ID", "Priority", "Type", "TriggeredBy", "Namespace", "JobID", "NodeID", "DeploymentID", "Status",
                "StatusDescription", "WaitUntil", "NextEval", "PreviousEval", "BlockedEval", "CreateIndex",
                "ModifyIndex", "CreateTime", "ModifyTime"});
  return out;
}

}  // namespace

const JsonShape& job_shape() { return made_once<make_job_shape>(); }
const JsonShape& summary_shape() { return made_once<make_summary_shape>(); }
const JsonShape& job_stub_shape(bool with_meta) {
  return with_meta ? made_once<make_job_stub_shape, true>() : made_once<make_job_stub_shape, false>();
}

const JsonShape& node_shape() { return made_once<make_node_shape>(); }
const JsonShape& node_stub_shape(bool with_resources, bool with_os) {
  return made_once_for<make_node_stub_shape>(with_resources, with_os);
}

const JsonShape& alloc_shape() { return made_once<make_alloc_shape>(); }
const JsonShape& alloc_stub_shape(bool with_resources, bool with_task_states) {
  return made_once_for<make_alloc_stub_shape>(with_resources, with_task_states);
}

const JsonShape& eval_shape() { return made_once<plain_shape<model::Evaluation>>(); }
const JsonShape& eval_stub_shape() { return made_once<make_eval_stub_shape>(); }
const JsonShape& deployment_shape() { return made_once<plain_shape<model::Deployment>>(); }

json::value service_json(const model::Allocation& alloc, const model::ServiceInstance& instance,
                         std::string_view datacenter) {
  json::array tags;
  for (const std::string& tag : instance.tags) tags.emplace_back(tag);
  return json::object{
      {"ID", instance.id},       {"ServiceName", instance.name},      {"Namespace", alloc.namespace_},
      {"NodeID", alloc.node_id}, {"Datacenter", datacenter},          {"JobID", alloc.job_id},
      {"AllocID", alloc.id},     {"Tags", std::move(tags)},           {"Address", instance.address},
      {"Port", instance.port},   {"CreateIndex", alloc.create_index}, {"ModifyIndex", alloc.modify_index}};
}

}  // namespace core::api
