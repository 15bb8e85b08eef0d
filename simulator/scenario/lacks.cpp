#include "simulator/scenario/lacks.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "agent/config/merge.hpp"
#include "core/base/glob.hpp"
#include "core/model/event_details.hpp"
#include "core/model/event_reason.hpp"
#include "core/scheduler/device_requests.hpp"
#include "core/scheduler/metric_keys.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/needs/client_settings.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/scenario/needs/task_inputs.hpp"
#include "simulator/scenario/plugins.hpp"

namespace simulator {
namespace {

namespace model = core::model;
using agent::cli::Json;

// Returns the scenario key that removes an obstacle which the scheduler has counted, or an empty string.
std::string_view key_against(std::string_view obstacle) {
  namespace scheduler = core::scheduler;
  namespace key = scheduler::metric_key;
  if (obstacle == "memory") return "a larger `memory_mb` in `machine`, or more `clients`";
  if (obstacle == "cpu") return "a larger `cpu_mhz` in `machine`, or more `clients`";
  if (obstacle == "cores") return "more `cores` in `machine`, or more `clients`";
  if (obstacle == "disk") return "a larger `disk_mb` in `machine`, or more `clients`";
  if (obstacle == scheduler::missing_devices)
    return "`devices: {VENDOR/TYPE/MODEL: {count: 1}}` in `machine`, with the attributes that the job asks for";
  if (obstacle == scheduler::devices_in_use) return "a larger `count` of `devices` in `machine`, or more `clients`";
  if (key::static_port.matches(obstacle) || obstacle == key::distinct_hosts || key::distinct_property.matches(obstacle))
    return "more `clients`";
  if (key::missing_csi_volume.matches(obstacle))
    return "a job for the CSI plugin, and `operator: volume create FILE` in the timeline";
  return "";
}

template <class Predicate>
bool any_task(const Symptoms& symptoms, Predicate fits) {
  if (symptoms.alloc == nullptr || symptoms.alloc->job == nullptr) return false;
  const model::TaskGroup* const group = symptoms.alloc->job->find_group(symptoms.alloc->task_group);
  return group != nullptr && std::ranges::any_of(symptoms.alloc->task_states, [&](const auto& entry) {
           const model::Task* const task = group->find_task(entry.first);
           return task != nullptr && fits(*task, entry.second);
         });
}

bool has_failed_template(const model::Task&, const model::TaskState& state) {
  return std::ranges::any_of(state.events, [](const model::TaskEvent& event) {
    return model::event_reason(event.display_message) == model::EventReason::template_failed;
  });
}

bool waits_for_file(const model::Task&, const model::TaskState& state) {
  if (state.events.empty()) return false;
  const auto& details = state.events.back().details;
  const auto inputs = details.find(model::event_detail::missing);
  return inputs != details.end() && inputs->second.starts_with("file(");
}

bool is_running_prestart(const model::Task& task, const model::TaskState& state) {
  return task.lifecycle && task.lifecycle->hook == "prestart" && !task.lifecycle->sidecar &&
         state.state == model::TaskRunState::running;
}

// Whether settings have what `wanted` asks for. Only switches are compared, because other values are made up.
bool has_settings(const Json& said, const Json& wanted) {
  if (!wanted.is_object()) return !said.is_null() && (!wanted.is_bool() || said == wanted);
  return said.is_object() && std::ranges::all_of(wanted.get_object(), [&](const auto& member) {
           return member.value().is_string() || has_settings(agent::cli::at(said, member.key()), member.value());
         });
}

// Compares the scenario with the one that `nomad-sim try` derives for the job.
class Lacks {
 public:
  Lacks(const Scenario& scenario, const model::Job& job, const Symptoms& symptoms)
      : scenario_(scenario), cluster_(scenario.cluster), job_(job), symptoms_(symptoms), clients_(cluster_.clients) {
    std::erase_if(clients_, [](const NodeGroup& group) { return group.count.high == 0; });
    for (const auto& [name, node] : cluster_.nodes) clients_.emplace_back().config = node.config;
    if (job_.namespace_.empty()) job_.namespace_ = "default";
  }

  std::vector<std::string> find() && {
    of_job();
    trial::Draft draft;
    trial::add_client_settings(job_, draft);
    trial::add_task_inputs(job_, {{{trial::datacenter_target, cluster_.datacenter}}}, draft);
    of_cluster(draft.keys["cluster"]);
    of_contents(draft.keys);
    for (const model::TaskGroup& group : job_.task_groups) {
      for (const model::Constraint& one : trial::constraints_of(job_, group)) of_constraint(one);
      for (const model::Task& task : group.tasks) of_task(task);
    }
    for (const model::AllocMetric& metric : symptoms_.placements) {
      for (const auto& [obstacle, nodes] : metric.dimension_exhausted) add(key_against(obstacle));
      for (const auto& [obstacle, nodes] : metric.constraint_filtered) add(key_against(obstacle));
    }
    if (any_task(symptoms_, waits_for_file)) add("`files` for the source in `artifacts`, or `writes` in `tasks`");
    if (any_task(symptoms_, is_running_prestart) && found_.empty()) add("a longer `settle`");
    return std::move(found_);
  }

 private:
  void add(std::string_view key) {
    if (!key.empty() && std::ranges::count(found_, key) == 0) found_.emplace_back(key);
  }
  void need_client(const auto& has, const std::string& key) {
    if (std::ranges::none_of(clients_, has)) add(key);
  }
  const MachinePlan& machine_of(const NodeGroup& group) const {
    return group.machine ? *group.machine : cluster_.machine;
  }
  auto settings_of(const NodeGroup& group) const {
    return effective_config(false, {&cluster_.config, &group.config}).client;
  }

  // Whether an action of the timeline may create the object. `command` is a part of the command that would.
  bool is_created(std::string_view command, std::string_view name) const {
    bool found = false;
    each_action(scenario_, [&](Place, const Action& action) {
      const auto* const typed = core::base::get_if<OperatorCommand>(&action);
      const auto* const key = core::base::get_if<ConsulKey>(&action);
      found = found || (typed != nullptr && typed->words.contains(command) && typed->words.contains(name)) ||
              (key != nullptr && command == "consul_key" && key->key == name);
    });
    return found;
  }

  void of_cluster(const Json& wanted) {
    using agent::cli::at;
    if (at(wanted, "mesh") == true && !cluster_.mesh)
      add("`mesh: true` in `cluster`");
    else if (at(wanted, "consul") == true && !cluster_.consul && !cluster_.mesh)
      add("`consul: true` in `cluster`");
    if (at(wanted, "vault") == true && !cluster_.vault) add("`vault: true` in `cluster`");
    for (const auto& block : agent::cli::members(wanted, "config"))
      for (const auto& setting : agent::cli::members(*block.second)) {
        if (setting.first == "host_volume" && is_created("volume ", "")) continue;
        const std::string text = setting.first + ": " + trial::flow_text(*setting.second);
        const auto has = [&](const NodeGroup& group) {
          Json said = cluster_.config.said;
          agent::config::merge(said.get_object(), group.config.said);
          return has_settings(at(at(said, block.first), setting.first), *setting.second);
        };
        need_client(has,
                    fmt::format("`{}` in `config`", block.first == "client" ? text : block.first + ": {" + text + '}'));
      }
    for (const auto& file : agent::cli::members(at(wanted, "machine"), "files"))
      need_client([&](const NodeGroup& group) { return machine_of(group).files.contains(file.first); },
                  file.first + " in `machine.files`");
  }

  void of_contents(const Json& wanted) {
    for (const Json& name : agent::cli::items(wanted, "namespaces"))
      if (std::ranges::count(scenario_.namespaces, agent::cli::text(name)) == 0 && !is_created("namespace apply", ""))
        add(fmt::format("`namespaces: [{}]`", agent::cli::text(name)));
    const auto compare = [&](std::string_view key, const auto& there, std::string_view command) {
      boost::json::object missing;
      for (const auto& [path, value] : agent::cli::members(wanted, key))
        if (!there.contains(path) && !there.contains(path + "@default") &&
            !is_created(command, path.substr(0, path.find('@'))))
          missing[path] = *value;
      if (!missing.empty()) add(fmt::format("`{}: {}`", key, trial::flow_text(missing)));
    };
    compare("variables", scenario_.variables, "var put");
    compare("consul_keys", scenario_.consul_keys, "consul_key");
    // A template that fails may have read a field that a secret does not have.
    compare("vault_secrets",
            any_task(symptoms_, has_failed_template) ? Scenario{}.vault_secrets : scenario_.vault_secrets, "vault");
  }

  void of_job() {
    if (cluster_.most_clients() == 0) add("`clients` in `cluster`");
    const auto is_in_datacenter = [&](const NodeGroup& group) {
      const std::string& name = group.datacenter.empty() ? cluster_.datacenter : group.datacenter;
      return std::ranges::any_of(job_.datacenters,
                                 [&](const auto& one) { return core::base::matches_glob(one, name); });
    };
    if (!job_.datacenters.empty() && job_.datacenters.front() != "*")
      need_client(is_in_datacenter, fmt::format("`datacenter: {}` in `cluster`", job_.datacenters.front()));
    const auto is_in_region = [&](const NodeGroup& group) {
      return cluster_.name_of(cluster_.region_of(&group)) == job_.region;
    };
    if (!job_.region.empty() && job_.region != "global" && std::ranges::none_of(cluster_.servers, is_in_region))
      add(fmt::format("`region: {}` in `cluster`", job_.region));
    const auto is_in_pool = [&](const NodeGroup& one) {
      return one.pool == job_.node_pool || settings_of(one).node_pool == job_.node_pool;
    };
    if (!job_.node_pool.empty() && job_.node_pool != "default" && job_.node_pool != "all")
      need_client(is_in_pool, fmt::format("`pool: {}` in a group of `clients`", job_.node_pool));
  }

  void of_constraint(const model::Constraint& one) {
    const bool is_equality =
        (one.operand.empty() || one.operand == "=" || one.operand == "==" || one.operand == "is") &&
        !one.r_target.contains("${");
    const bool has_failed = std::ranges::any_of(symptoms_.placements, [&](const model::AllocMetric& metric) {
      return metric.constraint_filtered.contains(fmt::format("{} {} {}", one.l_target, one.operand, one.r_target));
    });
    if (!is_equality && !has_failed) return;
    const std::string value = is_equality ? one.r_target : "VALUE";
    const std::string meta = trial::key_in(one.l_target, "meta");
    const std::string attribute = trial::key_in(one.l_target, "attr");
    const auto is_named = [&](const NodeGroup& group) {
      for (std::uint64_t i = 0; i < group.count.high; ++i)
        if (group.name_at(i) == value) return true;
      return value.starts_with("client-");
    };
    if (one.l_target == trial::name_target || attribute == "unique.hostname")
      need_client(is_named, fmt::format("`name: {}` in a group of `clients`", value));
    else if (one.l_target == trial::class_target)
      need_client(
          [&](const NodeGroup& group) { return group.node_class == value || settings_of(group).node_class == value; },
          fmt::format("`class: {}` in a group of `clients`", value));
    else if (!meta.empty())
      need_client([&](NodeGroup group) { return group.meta[meta] == value || settings_of(group).meta[meta] == value; },
                  fmt::format("`meta: {{{}: {}}}` in a group of `clients`", meta, value));
    else if (has_failed && !attribute.empty() && attribute != "consul.version" && attribute != "vault.version")
      add(fmt::format("`attributes: {{{}: VALUE}}` in `machine`", attribute));
  }

  void of_task(const model::Task& task) {
    if (is_external_driver(task.driver))
      need_client(
          [&](const NodeGroup& group) { return std::ranges::count(machine_of(group).drivers, task.driver) > 0; },
          fmt::format("`drivers: [{}]` in `machine`", task.driver));
    if (task.driver == "docker")
      need_client([&](const NodeGroup& group) { return machine_of(group).docker; }, "`docker: true` in `machine`");
    // Keys of `tasks` for images and versions are not compared in detail.
    const std::string& id = job_.parent_id.empty() ? job_.id : job_.parent_id;
    const auto ends_it = [&](const auto& entry) {
      const std::string& key = entry.first;
      return entry.second.runs && (key == id || key.ends_with('/' + task.name) || key.starts_with(id + '@') ||
                                   key.starts_with(image_prefix) || core::base::matches_glob(key, job_.id));
    };
    const bool must_end =
        task.lifecycle ? task.lifecycle->hook == "prestart" && !task.lifecycle->sidecar : trial::is_batch(job_);
    if (must_end && std::ranges::none_of(scenario_.tasks, ends_it))
      add(fmt::format("`tasks: {{{}/{}: {{runs: 5s}}}}`", id, task.name));
  }

  const Scenario& scenario_;
  const ClusterPlan& cluster_;
  model::Job job_;
  const Symptoms& symptoms_;
  std::vector<NodeGroup> clients_;  // also one for each node with its own settings
  std::vector<std::string> found_;
};

}  // namespace

std::string advice(const Scenario& scenario, const core::model::Job& job, std::string_view) {
  return advice(scenario, job);
}

std::string advice(const Scenario& scenario, const core::model::Job& job, const Symptoms& symptoms) {
  const std::vector<std::string> keys = Lacks(scenario, job, symptoms).find();
  return keys.empty() ? "" : fmt::format(". The scenario may need: {}", fmt::join(keys, "; "));
}

}  // namespace simulator
