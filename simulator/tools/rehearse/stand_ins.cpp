#include "simulator/tools/rehearse/stand_ins.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/node/node.hpp"
#include "core/jobspec/canonicalize.hpp"
#include "core/scheduler/job_diff.hpp"
#include "simulator/report/story.hpp"

namespace simulator::rehearse {
namespace {

constexpr std::string_view marker_prefix = "${attr.rehearsal.";

// Returns a constraint that requires the real node to support `name`. `kind` is "driver" or "network".
model::Constraint node_has(std::string_view kind, std::string_view name) {
  return {fmt::format("{}{}.{}}}", marker_prefix, kind, name), "1", "="};
}

model::Task stand_in_task(const model::Task& real, std::size_t revision, bool fails) {
  model::Task out;
  out.name = real.name;
  out.driver = "raw_exec";
  out.config = boost::json::object{{"command", "/bin/true"}};
  out.env["REHEARSAL_REVISION"] = std::to_string(revision);
  if (fails && !real.lifecycle) out.env[failing_variable] = "1";
  out.constraints = real.constraints;
  out.constraints.push_back(node_has("driver", real.driver));
  out.affinities = real.affinities;
  out.resources = real.resources;
  if (out.resources) {
    out.resources->devices.clear();
    out.resources->numa.reset();
  }
  out.restart_policy = real.restart_policy;
  out.lifecycle = real.lifecycle;
  out.kill_timeout = real.kill_timeout;
  out.log_config = real.log_config;
  out.leader = real.leader;
  out.shutdown_delay = real.shutdown_delay;
  return out;
}

std::string feature_left_out(const model::TaskGroup& group) {
  if (std::ranges::any_of(group.volumes, [](const auto& volume) { return volume.second.type == "csi"; }))
    return "CSI volumes";
  for (const model::Task& task : group.tasks) {
    if (task.resources && !task.resources->devices.empty()) return "devices";
    if (task.resources && task.resources->numa && task.resources->numa->affinity == "require") return "NUMA placement";
    if (task.schedule) return "a schedule";
  }
  return "";
}

void use_host_network(model::TaskGroup& group) {
  for (model::NetworkResource& network : group.networks) {
    if (!network.mode.empty() && network.mode != "host" && network.mode != "none")
      group.constraints.push_back(node_has("network", network.mode));
    network.mode = "host";
    network.hostname.clear();
    network.dns.reset();
    network.cni.reset();
  }
}

// The ports keep the real node's address, so the service names that of the simulated host.
std::vector<model::Service> stand_in_services(const model::TaskGroup& group) {
  model::Service service;
  for (const model::NetworkResource& network : group.networks)
    for (const auto* const ports : {&network.reserved_ports, &network.dynamic_ports})
      if (!ports->empty()) service.port_label = ports->front().label;
  if (service.port_label.empty()) return {};
  service.name = "rehearsal";
  service.provider = "nomad";
  service.address = "${attr.unique.network.ip-address}";
  model::ServiceCheck& check = service.checks.emplace_back();
  check.type = "tcp";
  check.interval = check.timeout = std::chrono::seconds(1);
  return {service};
}

}  // namespace

std::size_t JobStandIns::revision_of(const JobRef& real, const model::TaskGroup& group) {
  std::vector<JobRef>& known = revisions_[{real->namespace_, real->id, group.name}];
  const auto same = std::ranges::find_if(
      known, [&](const JobRef& other) { return !core::scheduler::needs_replacement(*other, *real, group.name); });
  if (same != known.end()) return static_cast<std::size_t>(same - known.begin());
  known.push_back(real);
  return known.size() - 1;
}

JobRef JobStandIns::of(const JobRef& real, bool fails) {
  JobRef& made = made_[real];
  if (made != nullptr) return made;
  model::Job job = *real;
  job.meta.clear();
  job.payload = {};
  job.multiregion.reset();
  job.ui.reset();
  job.consul_token = job.vault_token = job.nomad_token_id = job.dispatch_idempotency_token = "";
  for (model::TaskGroup& group : job.task_groups) {
    if (std::string feature = feature_left_out(group); !feature.empty())
      incomplete_[{job.namespace_, job.id, group.name}] = std::move(feature);
    const std::size_t revision = revision_of(real, group);
    for (model::Task& task : group.tasks) task = stand_in_task(task, revision, fails);
    group.meta.clear();
    group.services.clear();
    if (const GroupKey key{job.namespace_, job.id, group.name}; is_checked(key))
      group.services = stand_in_services(group);
    group.consul.reset();
    std::erase_if(group.volumes, [](const auto& volume) { return volume.second.type == "csi"; });
    use_host_network(group);
  }
  core::jobspec::canonicalize(job);
  made = std::make_shared<const model::Job>(std::move(job));
  return made;
}

model::Node stand_in_of(model::Node real) {
  for (const auto& [name, driver] : real.drivers)
    if (driver.detected && driver.healthy) real.attributes["rehearsal.driver." + name] = "1";
  for (const model::NetworkResource& network : real.node_resources.networks)
    if (!network.mode.empty()) real.attributes["rehearsal.network." + network.mode] = "1";
  real.drivers["raw_exec"] = {.detected = true, .healthy = true};
  real.secret_id = real.id;
  real.events.clear();
  real.csi_controller_plugins.clear();
  real.csi_node_plugins.clear();
  real.computed_class = core::client::computed_class(real);
  return real;
}

std::string reason_of(const model::AllocMetric& failure) {
  std::vector<std::string> parts;
  const auto nodes = [](std::int32_t count) { return counted(static_cast<std::uint64_t>(count), "node"); };
  for (const auto& [dimension, count] : failure.dimension_exhausted)
    parts.push_back(fmt::format("{} exhausted on {}", dimension, nodes(count)));
  for (const auto& [constraint, count] : failure.constraint_filtered) {
    std::string what = constraint;
    if (what.starts_with(marker_prefix)) {
      what = "missing " + what.substr(marker_prefix.size(), what.rfind('}') - marker_prefix.size());
      what[what.find('.')] = ' ';
    }
    parts.push_back(fmt::format("\"{}\" excludes {}", what, nodes(count)));
  }
  return parts.empty() ? "no node is ready in the job's datacenters and node pool"
                       : fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace simulator::rehearse
