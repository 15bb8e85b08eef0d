// The route that registers a one-off job (core/model/one_off.hpp). The caller chooses a task and nothing else, so the
// route gives no more than an exec session in that task does.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/jobs/job_intake.hpp"
#include "core/api/routes.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/kept_data.hpp"
#include "core/model/one_off.hpp"
#include "core/state/holds.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::size_t max_one_offs_a_job = 10;
using TaskOfJob = std::pair<const model::TaskGroup*, const model::Task*>;

// Without a name, a task with a `lifecycle` does not count.
std::expected<TaskOfJob, Answer> chosen_task(const model::Job& job, std::string_view group, std::string_view task) {
  std::vector<TaskOfJob> found;
  std::vector<std::string> all;
  for (const model::TaskGroup& its_group : job.task_groups)
    for (const model::Task& one : its_group.tasks) {
      all.push_back(fmt::format("-group {} -task {}", its_group.name, one.name));
      if ((group.empty() || group == its_group.name) && (task.empty() ? !one.lifecycle : task == one.name))
        found.emplace_back(&its_group, &one);
    }
  if (found.size() == 1) return found.front();
  return std::unexpected(failure(400, fmt::format("choose one task of the job: {}", fmt::join(all, ", "))));
}

// A relative path is in the new allocation's own directory. A variable may lead anywhere.
void drop_shared_writable_mounts(json::object& config, const char* key, json::array& omitted) {
  const json::value given = config[key];
  const json::value driver = config.contains("volume_driver") ? config["volume_driver"] : json::value();
  json::array kept;
  for (const json::value& entry : given.is_array() ? given.get_array() : json::array(given.is_null() ? 0 : 1, given)) {
    const json::object alone{{key, entry}, {"volume_driver", driver}};
    const auto mounts = model::mounts_of({.config = alone});
    const std::string source = mounts.empty() || mounts[0].read_only ? "" : mounts[0].source;
    if (!source.empty() && (mounts[0].is_volume || source[0] == '/' || source.contains('$') || source.contains("..")))
      omitted.emplace_back(source);
    else
      kept.push_back(entry);
  }
  config[key] = std::move(kept);
}

model::Task one_off_task(model::Task task, json::array& omitted) {
  task.services.clear();
  task.scaling_policies.clear();
  task.kind.clear();
  task.lifecycle.reset();
  task.dispatch_payload.reset();
  task.csi_plugin_config.reset();
  task.volume_mounts.clear();
  task.restart_policy = {.interval = 24h, .delay = 15s, .mode = "fail"};
  task.kill_signal = "SIGKILL";  // the first process of a container ignores other signals
  if (task.resources) task.resources->networks.clear();
  // A changed secret must not end the command.
  if (task.vault) task.vault->change_mode = "noop";
  for (model::WorkloadIdentity& identity : task.identities) identity.change_mode = "noop";
  for (model::Template& one : task.templates) one.change_mode = "noop";

  json::object& config = task.config.is_object() ? task.config.get_object() : task.config.emplace_object();
  config["command"] = "/bin/sleep";
  config["args"] = json::array(1, "2147483647");
  if (task.driver == "exec" || task.driver == "raw_exec") return task;
  config["entrypoint"] = json::array(1, "sleep");  // that of the image may be the server itself
  // Traffic finds a container by its addresses, aliases and labels.
  for (const char* const key : {"command", "ports", "port_map", "labels", "network_aliases", "ipv4_address",
                                "ipv6_address", "mac_address", "static_ips", "static_mac"})
    config.erase(key);
  if (describe::LooseJson(task.config, "network_mode").text().starts_with("task:")) config.erase("network_mode");
  for (const char* const key : {"volumes", "mount", "mounts"})
    if (config.contains(key)) drop_shared_writable_mounts(config, key, omitted);
  return task;
}

model::TaskGroup one_off_group(const model::TaskGroup& from, const model::Task& its_task, json::array& omitted) {
  model::TaskGroup group{.name = from.name, .count = 1, .constraints = from.constraints, .meta = from.meta};
  model::Task& task = group.tasks.emplace_back(one_off_task(its_task, omitted));
  group.consul = from.consul;
  group.restart_policy = task.restart_policy;
  group.reschedule_policy.emplace();
  group.ephemeral_disk = {.size_mb = from.ephemeral_disk.value_or(model::EphemeralDisk{}).size_mb};
  group.networks = from.networks;
  for (model::NetworkResource& network : group.networks) network.reserved_ports = network.dynamic_ports = {};
  for (const model::VolumeMount& mount : its_task.volume_mounts) {
    const auto found = from.volumes.find(mount.volume);
    if (found == from.volumes.end()) continue;
    // Other claims could keep the job's own allocations from their volume.
    const model::VolumeRequest& volume = found->second;
    if (volume.read_only && !volume.sticky && (volume.type != "csi" || volume.access_mode.starts_with("multi-node"))) {
      group.volumes.insert(*found);
      task.volume_mounts.push_back(mount);
    } else {
      omitted.emplace_back(volume.source);
    }
  }
  return group;
}

model::Job one_off_job(Call& call, const model::Job& from) {
  model::Job job{.region = from.region, .namespace_ = from.namespace_, .parent_id = from.id, .name = from.name};
  job.id = fmt::format("{}{}{}", from.id, model::one_off_infix, call.rng.uuid().substr(0, 8));
  job.type = "batch";
  job.priority = 1;  // so that it preempts nothing
  job.datacenters = from.datacenters;
  job.node_pool = from.node_pool;
  job.constraints = from.constraints;
  job.constraints.push_back({fmt::format("${{attr.{}}}", model::one_off_attribute), "true", "="});
  job.consul_namespace = from.consul_namespace;
  job.vault_namespace = from.vault_namespace;
  job.submit_time = call.now.wall.unix_ns;
  job.meta = from.meta;
  const auto note = [&](const std::vector<model::Service>& services) {
    for (const model::Service& service : services)
      if (service.provider == "nomad") job.meta[model::parent_services_key] += service.name + ' ';
  };
  for (const model::TaskGroup& group : from.task_groups) {
    note(group.services);
    for (const model::Task& task : group.tasks) note(task.services);
  }
  return job;
}

/// Returns why the job cannot have another one-off job, or an empty string.
std::string refusal_of_one_off(const Call& call, const model::Job& job, const model::Task& task) {
  if (!call.view.knows_admissions()) return "some servers run an older release";
  if (!job.parent_id.empty()) return fmt::format("it is a child job; use \"{}\"", job.parent_id);
  if (job.stop) return "it is stopped";
  if (state::is_held(call.state(), job)) return "it is held";
  if (task.driver != "docker" && task.driver != "podman" && task.driver != "exec" && task.driver != "raw_exec")
    return fmt::format("the driver \"{}\" is not supported", task.driver);
  std::size_t others = 0;
  call.state().hot_jobs(job.namespace_, job.id + std::string(model::one_off_infix),
                        [&](const state::Ref<model::Job>&) { return ++others < max_one_offs_a_job; });
  return others < max_one_offs_a_job ? "" : fmt::format("it has {} one-off commands already", others);
}

}  // namespace

Outcome job_exec(Call& call) {
  if (auto refused = refused_by_operators(call)) return std::move(*refused);
  const auto parent = call.state().job(call.namespace_(), call.id);
  if (parent == nullptr) return failure(404, "job not found");
  const auto chosen = chosen_task(*parent, call.query.get("group"), call.query.get("task"));
  if (!chosen) return chosen.error();
  const auto [group, task] = *chosen;
  if (task->driver == "raw_exec" && !call.may("alloc-node-exec", parent->namespace_))
    return denied_without("alloc-node-exec", parent->namespace_);
  if (const std::string why = refusal_of_one_off(call, *parent, *task); !why.empty())
    return failure(400, fmt::format("cannot run a command for job \"{}\": {}", parent->id, why));

  json::array omitted;
  model::Job job = one_off_job(call, *parent);
  job.task_groups.push_back(one_off_group(*group, *task, omitted));
  const model::Evaluation eval = new_eval(call, job, model::EvalTrigger::job_register);
  json::object body{{"JobID", job.id}, {"Task", task->name}, {"EvalID", eval.id}, {"OmittedVolumes", omitted}};
  return Write{state::RegisterJob{std::move(job), 0, eval, call.now.wall},
               [body = std::move(body), pretty = call.query.pretty()](
                   std::uint64_t index, const state::Applied& applied, const state::State& /*state*/) {
                 return applied.error.empty() ? written(body, index, pretty) : failure(500, applied.error);
               }};
}

}  // namespace core::api
