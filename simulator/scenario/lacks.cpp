#include "simulator/scenario/lacks.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/base/glob.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/plugins.hpp"

namespace simulator {
namespace {

namespace model = core::model;

constexpr std::string_view needs_consul = "`consul: true` in `cluster`";
constexpr std::string_view needs_mesh = "`mesh: true` in `cluster`";
constexpr std::string_view needs_vault = "`vault: true` in `cluster`";
constexpr std::string_view needs_privileged = "`plugin: {docker: {config: {allow_privileged: true}}}` in `config`";
constexpr std::string_view needs_volumes = "`plugin: {docker: {config: {volumes: {enabled: true}}}}` in `config`";

struct Remedy {
  std::string_view cause;
  std::string_view key;
};
constexpr Remedy remedies[] = {
    {"Dimension \"memory\"", "a larger `memory_mb` in `machine`, or more `clients`"},
    {"Dimension \"cpu\"", "a larger `cpu_mhz` in `machine`, or more `clients`"},
    {"Dimension \"cores\"", "more `cores` in `machine`, or more `clients`"},
    {"Dimension \"disk\"", "a larger `disk_mb` in `machine`, or more `clients`"},
    {"missing devices",
     "`devices: {VENDOR/TYPE/MODEL: {count: 1}}` in `machine`, with the attributes that the job asks for"},
    {"Dimension \"devices", "a larger `count` of `devices` in `machine`, or more `clients`"},
    {"port collision", "more `clients`"},
    {"Constraint \"distinct_", "more `clients`"},
    {"missing CSI volume", "a job for the CSI plugin, and `operator: volume create FILE` in the timeline"},
    {"privileged mode is disabled", needs_privileged},
    {"does not allow the following capabilities", "`allow_caps` in the driver's `plugin` block in `config`"},
    {"requested runtime", "`plugin: {docker: {config: {allow_runtimes: [...]}}}` in `config`"},
    {"Missing: file(", "`files` for the source in `artifacts`, or `writes` in `tasks`"},
    {"function is disabled", "`template: {function_denylist: []}` in `config`"}};

// The texts between each `opening` and the next of the characters `closing`.
std::vector<std::string> texts_after(std::string_view text, std::string_view opening, std::string_view closing) {
  std::vector<std::string> out;
  for (std::size_t at = text.find(opening); at != std::string_view::npos; at = text.find(opening, at)) {
    at += opening.size();
    out.emplace_back(text.substr(at, text.find_first_of(closing, at) - at));
  }
  return out;
}

// The literal first arguments of a template function.
std::vector<std::string> arguments_of(const std::string& text, std::string_view function) {
  std::vector<std::string> out;
  for (const char before : {' ', '{', '('})
    for (std::string& argument : texts_after(text, fmt::format("{}{} \"", before, function), "\""))
      out.push_back(std::move(argument));
  return out;
}

class Lacks {
 public:
  Lacks(const Scenario& scenario, const model::Job& job) : scenario_(scenario), cluster_(scenario.cluster), job_(job) {
    for (const NodeGroup& group : cluster_.clients)
      if (group.count.high > 0)
        clients_.push_back({&group, effective_config(false, {&cluster_.config, &group.config})});
    for (const auto& [name, node] : cluster_.nodes)
      clients_.push_back({&no_group_, effective_config(false, {&cluster_.config, &node.config})});
  }

  std::vector<std::string> find(std::string_view cause) {
    of_job();
    for (const model::TaskGroup& group : job_.task_groups) {
      of_group(group);
      for (const model::Task& task : group.tasks) of_task(task);
    }
    of_cause(cause);
    return std::move(found_);
  }

 private:
  struct Client {
    const NodeGroup* group;
    agent::config::AgentConfig config;
  };

  void add(std::string_view key) {
    if (std::ranges::count(found_, key) == 0) found_.emplace_back(key);
  }
  template <class Has>
  void need_client(const Has& has, const std::string& key) {
    if (std::ranges::none_of(clients_, has)) add(key);
  }
  void need_consul() {
    if (!cluster_.consul && !cluster_.mesh) add(needs_consul);
  }

  // Whether an action of the timeline may create the object. `command` is a part of the command that would.
  bool is_created(std::string_view command, std::string_view name) const {
    bool found = false;
    each_action(scenario_, [&](Place, const Action& action) {
      const auto* const typed = core::base::get_if<OperatorCommand>(&action);
      const auto* const key = core::base::get_if<ConsulKey>(&action);
      found = found || (typed != nullptr && typed->words.contains(command) && typed->words.contains(name)) ||
              (key != nullptr && command == action_word_of_keys && key->key == name);
    });
    return found;
  }

  void need_namespace(const std::string& name) {
    if (!name.empty() && name != "default" && std::ranges::count(scenario_.namespaces, name) == 0 &&
        !is_created("namespace apply", ""))
      add(fmt::format("`namespaces: [{}]`", name));
  }

  void need_variable(std::string path, std::string name_space) {
    if (const std::size_t at = path.find('@'); at != std::string::npos) {
      name_space = path.substr(at + 1, path.find('.', at) - at - 1);
      path.erase(at);
    }
    const bool is_default = name_space.empty() || name_space == "default";
    const std::string key = is_default ? path : path + '@' + name_space;
    if (!scenario_.variables.contains(key) && !(is_default && scenario_.variables.contains(path + "@default")) &&
        !is_created("var put", path))
      add(fmt::format("`variables: {{{}: {{ITEM: VALUE}}}}`", key));
  }

  void need_consul_key(const std::string& key) {
    need_consul();
    if (!scenario_.consul_keys.contains(key) && !is_created(action_word_of_keys, key))
      add(fmt::format("`consul_keys: {{{}: VALUE}}`", key));
  }

  void of_job() {
    if (cluster_.most_clients() == 0) add("`clients` in `cluster`");
    const auto is_in_datacenter = [&](const Client& client) {
      const std::string& name = client.group->datacenter.empty() ? cluster_.datacenter : client.group->datacenter;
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
    if (!job_.node_pool.empty() && job_.node_pool != "default" && job_.node_pool != "all")
      need_client(
          [&](const Client& one) {
            return one.group->pool == job_.node_pool || one.config.client.node_pool == job_.node_pool;
          },
          fmt::format("`pool: {}` in a group of `clients`", job_.node_pool));
    need_namespace(job_.namespace_);
    of_constraints(job_.constraints);
  }

  void of_constraints(const std::vector<model::Constraint>& constraints) {
    for (const model::Constraint& one : constraints) {
      const std::string& value = one.r_target;
      const bool is_equality = one.operand.empty() || one.operand == "=" || one.operand == "==" || one.operand == "is";
      if (!is_equality || value.contains("${")) continue;
      const auto is_named = [&](const Client& client) {
        for (std::uint64_t i = 0; i < client.group->count.high; ++i)
          if (client.group->name_at(i) == value) return true;
        return value.starts_with("client-");
      };
      if (one.l_target == "${node.unique.name}" || one.l_target == "${attr.unique.hostname}")
        need_client(is_named, fmt::format("`name: {}` in a group of `clients`", value));
      if (one.l_target == "${node.class}")
        need_client(
            [&](const Client& client) {
              return client.group->node_class == value || client.config.client.node_class == value;
            },
            fmt::format("`class: {}` in a group of `clients`", value));
      for (const std::string& key : texts_after(one.l_target, "${meta.", "}")) {
        const auto has = [&](const auto& meta) { return meta.contains(key) && meta.at(key) == value; };
        need_client([&](const Client& client) { return has(client.group->meta) || has(client.config.client.meta); },
                    fmt::format("`meta: {{{}: {}}}` in a group of `clients`", key, value));
      }
    }
  }

  void of_services(const std::vector<model::Service>& services) {
    for (const model::Service& service : services) {
      if (!service.connect.is_null() && !cluster_.mesh) add(needs_mesh);
      if (service.provider != "nomad") need_consul();
    }
  }

  void of_group(const model::TaskGroup& group) {
    of_constraints(group.constraints);
    of_services(group.services);
    for (const auto& [name, volume] : group.volumes) {
      const std::string& source = volume.source;
      if (volume.type != "csi" && !volume.per_alloc && !is_created("volume ", ""))
        need_client([&](const Client& client) { return client.config.client.host_volume.contains(source); },
                    fmt::format("`host_volume: {{{}: {{path: /srv/{}}}}}` in `config`", source, source));
    }
    for (const model::NetworkResource& network : group.networks) {
      if (network.mode.starts_with("cni/")) of_cni_network(network.mode.substr(network.mode.find('/') + 1));
      for (const auto* const ports : {&network.reserved_ports, &network.dynamic_ports})
        for (const model::Port& port : *ports)
          if (!port.host_network.empty() && port.host_network != "default" && !port.host_network.contains("${"))
            need_client(
                [&](const Client& client) { return client.config.client.host_network.contains(port.host_network); },
                fmt::format("`host_network: {{{}: {{cidr: 10.0.0.0/8}}}}` in `config`", port.host_network));
    }
  }

  const MachinePlan& machine_of(const Client& client) const {
    return client.group->machine ? *client.group->machine : cluster_.machine;
  }

  void of_cni_network(const std::string& name) {
    const auto defines = [&](const auto& file) { return file.second.contains('"' + name + '"'); };
    need_client([&](const Client& client) { return std::ranges::any_of(machine_of(client).files, defines); },
                fmt::format("/opt/cni/config/{}.conflist in `machine.files`", name));
  }

  void of_driver(const model::Task& task) {
    const auto has_setting = [](const std::string& plugin, std::string_view setting) {
      return [=](const Client& client) {
        const auto found = client.config.plugin.find(plugin);
        return found != client.config.plugin.end() && boost::json::serialize(found->second.config).contains(setting);
      };
    };
    if (task.driver == "podman") {
      const auto has_podman = [](const auto& plugin) { return plugin.first.contains("podman"); };
      need_client([&](const Client& client) { return std::ranges::any_of(client.config.plugin, has_podman); },
                  "`plugin: {nomad-driver-podman: {config: {}}}` in `config`");
    }
    if (is_external_driver(task.driver))
      need_client([&](const Client& client) { return std::ranges::count(machine_of(client).drivers, task.driver) > 0; },
                  fmt::format("`drivers: [{}]` in `machine`", task.driver));
    if (task.driver != "docker") return;
    need_client([&](const Client& client) { return machine_of(client).docker; }, "`docker: true` in `machine`");
    const std::string config = boost::json::serialize(task.config);
    if (config.contains(R"("privileged":true)"))
      need_client(has_setting("docker", R"("allow_privileged":true)"), std::string(needs_privileged));
    const auto lists = texts_after(config, R"("volumes":[)", "]");
    if ((!lists.empty() && lists.front().contains("\"/")) || config.contains(R"("source":"/)"))
      need_client(has_setting("docker", R"("enabled":true)"), std::string(needs_volumes));
  }

  // Whether `tasks` may make the task end. Keys for images and versions are not compared in detail.
  bool may_end(const model::Task& task) const {
    const std::string& id = job_.parent_id.empty() ? job_.id : job_.parent_id;
    return std::ranges::any_of(scenario_.tasks, [&](const auto& entry) {
      const std::string& key = entry.first;
      return entry.second.runs && (key == id || key.ends_with('/' + task.name) || key.starts_with(id + '@') ||
                                   key.starts_with(image_prefix) || core::base::matches_glob(key, job_.id));
    });
  }

  void of_task(const model::Task& task) {
    of_constraints(task.constraints);
    of_services(task.services);
    of_driver(task);
    if (task.vault && !cluster_.vault) add(needs_vault);
    for (const model::Template& one : task.templates) {
      for (const std::string& path : arguments_of(one.embedded_tmpl, "nomadVar")) need_variable(path, job_.namespace_);
      for (const std::string& key : arguments_of(one.embedded_tmpl, "key")) need_consul_key(key);
      for (const std::string_view function : {"service", "keyOrDefault", "keyExists", "ls", "tree"})
        if (!arguments_of(one.embedded_tmpl, function).empty()) need_consul();
    }
    const bool is_batch = job_.type == "batch" || job_.type == "sysbatch";
    const bool must_end = task.lifecycle ? task.lifecycle->hook == "prestart" && !task.lifecycle->sidecar : is_batch;
    if (must_end && !may_end(task))
      add(fmt::format("`tasks: {{{}/{}: {{runs: 5s}}}}`", job_.parent_id.empty() ? job_.id : job_.parent_id,
                      task.name));
  }

  void of_unmet_target(const std::string& target) {
    if (target == "attr.consul.version") return need_consul();
    if (target == "attr.vault.version" && !cluster_.vault) return add(needs_vault);
    const auto is_said = [&](std::string_view key) {
      return std::ranges::any_of(found_, [&](const std::string& one) { return one.starts_with(key); });
    };
    const std::string name = target.substr(target.find('.') + 1);
    if (target == "node.unique.name" || target == "attr.unique.hostname") {
      if (!is_said("`name")) add("`name` in a group of `clients`");
    } else if (target == "node.class") {
      if (!is_said("`class")) add("`class` in a group of `clients`");
    } else if (target.starts_with("meta.")) {
      if (!is_said("`meta: {" + name)) add(fmt::format("`meta: {{{}: VALUE}}` in a group of `clients`", name));
    } else if (target.starts_with("attr.")) {
      add(fmt::format("`attributes: {{{}: VALUE}}` in `machine`", name));
    }
  }

  void of_cause(std::string_view cause) {
    for (const Remedy& remedy : remedies)
      if (cause.contains(remedy.cause)) add(remedy.key);
    if (cause.contains("volumes are not enabled") && cause.contains("cannot")) add(needs_volumes);
    for (const std::string& target : texts_after(cause, "Constraint \"${", "}")) of_unmet_target(target);
    for (const std::string& name : texts_after(cause, "nonexistent namespace \"", "\"")) need_namespace(name);
    for (const std::string& path : texts_after(cause, "nomad.var.block(", ")")) need_variable(path, "");
    for (const std::string& key : texts_after(cause, "kv.block(", ")")) need_consul_key(key);
    if (cause.contains("health.service(") || cause.contains("catalog.") || cause.contains("kv.list(")) need_consul();
    if (cause.contains("prestart task has not ended") && found_.empty()) add("a longer `settle`");
    if (!cluster_.vault) return;
    std::vector<std::string> secrets = texts_after(cause, "vault.read(", ")");
    // A template that fails may have read a field that the secret does not have.
    if (cause.contains("Template failed"))
      for (const model::TaskGroup& group : job_.task_groups)
        for (const model::Task& task : group.tasks)
          for (const model::Template& one : task.templates)
            for (std::string& path : arguments_of(one.embedded_tmpl, "secret")) secrets.push_back(std::move(path));
    for (const std::string& path : secrets) add(fmt::format("`vault_secrets: {{{}: {{FIELD: VALUE}}}}`", path));
  }

  static constexpr std::string_view action_word_of_keys = "consul_key";

  const Scenario& scenario_;
  const ClusterPlan& cluster_;
  const model::Job& job_;
  NodeGroup no_group_;           // stands for the group of a node in `cluster.nodes`
  std::vector<Client> clients_;  // one for each group, and for each node with its own settings
  std::vector<std::string> found_;
};

}  // namespace

std::string advice(const Scenario& scenario, const core::model::Job& job, std::string_view cause) {
  std::vector<std::string> keys = Lacks(scenario, job).find(cause);
  if (std::ranges::count(keys, needs_mesh) > 0) std::erase(keys, needs_consul);
  return keys.empty() ? "" : fmt::format(". The scenario may need: {}", fmt::join(keys, "; "));
}

}  // namespace simulator
