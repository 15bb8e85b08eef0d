#include "core/jobspec/traits.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/kept_data.hpp"
#include "core/model/volume_use.hpp"
#include "core/template/template.hpp"

namespace core::jobspec {
namespace {

// Words in the names of groups, tasks, images and commands.
constexpr std::string_view stateful_words =
    "activemq broker cassandra clickhouse cockroach consul couchdb database db elasticsearch etcd gitea gitlab "
    "influxdb jenkins kafka ldap loki mariadb memcached minecraft minio mongo mongod mongodb mosquitto mssql mysql "
    "mysqld nats neo4j openldap opensearch postgres postgresql prometheus rabbitmq redis registry solr valkey vault "
    "qemu zookeeper";

std::string stateful_word_in(std::string_view name) {
  const auto words = base::split<std::string>(base::lower_case(name.substr(name.rfind('/') + 1)), "-_.:@ ");
  const auto first_of = [&](std::string_view list) {
    return std::ranges::find_first_of(words, base::split(list, " "));
  };
  const auto found = first_of(stateful_words);
  return found == words.end() || first_of("admin esm exporter proxy runner ui") != words.end() ? "" : *found;
}

bool has_distinct_hosts(const std::vector<model::Constraint>& constraints) {
  return std::ranges::any_of(constraints, [](const model::Constraint& one) {
    return (one.operand == "distinct_hosts" && one.r_target != "false") ||
           (one.operand == "distinct_property" && (one.r_target.empty() || one.r_target == "1"));
  });
}

// Returns the setting that lets two instances of the group run on one node, or "".
std::string reason_for_two_on_a_node(const model::Job& job, const model::TaskGroup& group) {
  const auto is_exclusive = [](const model::Port& port) { return port.value > 0 && !port.ignore_collision; };
  if (has_distinct_hosts(all_constraints(job, group)) || std::ranges::any_of(all_ports(group), is_exclusive)) return "";
  if (group.count > 1) return fmt::format("count = {}", *group.count);
  if (group.update && group.update->canary > 0) return "update.canary";
  const bool overlaps = group.update && group.update->start_before_stop && model::overlap_refusal(group).empty();
  return overlaps ? "update.start_before_stop" : "";
}

}  // namespace

std::vector<model::Service> all_services(const model::TaskGroup& group) {
  std::vector<model::Service> out = group.services;
  for (const model::Task& task : group.tasks) out.insert(out.end(), task.services.begin(), task.services.end());
  return out;
}

std::vector<model::Port> all_ports(const model::TaskGroup& group) {
  std::vector<model::Port> out;
  const auto add = [&](const std::vector<model::NetworkResource>& networks) {
    for (const model::NetworkResource& network : networks) {
      out.insert(out.end(), network.reserved_ports.begin(), network.reserved_ports.end());
      out.insert(out.end(), network.dynamic_ports.begin(), network.dynamic_ports.end());
    }
  };
  add(group.networks);
  for (const model::Task& task : group.tasks)
    if (task.resources) add(task.resources->networks);
  return out;
}

std::vector<model::Constraint> all_constraints(const model::Job& job, const model::TaskGroup& group) {
  std::vector<model::Constraint> out = job.constraints;
  out.insert(out.end(), group.constraints.begin(), group.constraints.end());
  for (const model::Task& task : group.tasks) out.insert(out.end(), task.constraints.begin(), task.constraints.end());
  return out;
}

std::vector<model::ServiceCheck> all_checks(const model::TaskGroup& group) {
  std::vector<model::ServiceCheck> out;
  for (const model::Service& service : all_services(group))
    out.insert(out.end(), service.checks.begin(), service.checks.end());
  return out;
}

bool has_main_task(const model::TaskGroup& group) {
  return std::ranges::any_of(group.tasks,
                             [](const model::Task& task) { return !task.lifecycle || task.lifecycle->hook.empty(); });
}

bool serves_unchecked(const model::TaskGroup& group) {
  return all_checks(group).empty() && !(all_services(group).empty() && all_ports(group).empty());
}

templates::TemplateReads reads_of(const model::Template& written,
                                  const std::map<std::string, std::string>& environment) {
  return templates::find_reads(written.embedded_tmpl, written.left_delim, written.right_delim, environment);
}

std::vector<std::string> unsupported_templates(const model::TaskGroup& group) {
  std::vector<std::string> out;
  for (const model::Task& task : group.tasks)
    for (const model::Template& one : task.templates)
      if (const auto names = templates::lacking_functions(one.embedded_tmpl, one.left_delim, one.right_delim);
          !names.empty())
        out.push_back(fmt::format(R"(Template "{}" of task "{}" in group "{}" calls unsupported functions: {})",
                                  one.dest_path, task.name, group.name, fmt::join(names, ", ")));
  return out;
}

std::vector<Permission> permissions_of(const model::Task& task) {
  const describe::LooseJson config(task.config);
  const auto sets = [&](std::string_view key) {
    const boost::json::value& value = config[key].value();
    return !value.is_null() && value != false && value != "";
  };
  std::vector<Permission> out;
  if (task.driver != "podman" && sets("cap_add")) out.push_back({"", "allow_caps", boost::json::array{"all"}});
  if (const std::string image = config["image_path"].text(); task.driver == "qemu" && image.starts_with('/'))
    out.push_back({"", "image_paths", boost::json::array{image.substr(0, image.rfind('/') + 1)}});
  if (task.driver != "docker") return out;
  if (std::ranges::any_of(base::split("privileged pid_mode ipc_mode userns_mode uts_mode", " "), sets))
    out.push_back({"", "allow_privileged", true, "driver.docker.privileged.enabled"});
  const auto leaves_allocation = [](const model::ConfigMount& mount) {
    return mount.is_volume || mount.source.starts_with('/') || mount.source.starts_with("${") ||
           mount.source.contains("../..");
  };
  if (sets("volume_driver") || std::ranges::any_of(model::mounts_of(task), leaves_allocation))
    out.push_back({"volumes", "enabled", true, "driver.docker.volumes.enabled"});
  if (sets("runtime")) out.push_back({"", "allow_runtimes", boost::json::array{"runc", config["runtime"].value()}});
  return out;
}

std::string stateful_name_of(const model::TaskGroup& group) {
  for (const model::Task& task : group.tasks) {
    if (task.lifecycle && !task.lifecycle->sidecar) continue;
    const describe::LooseJson config(task.config);
    for (const std::string& name :
         {config["image"].text(), config["command"].text(), task.name, group.name, task.driver})
      if (std::string word = stateful_word_in(name); !word.empty()) return word;
  }
  return "";
}

std::string sign_of_state(const model::TaskGroup& group) {
  if (const auto data = model::data_of(group); !data.empty()) return "it keeps data in " + data.begin()->what;
  if (group.prevent_reschedule_on_lost || group.stop_after_client_disconnect ||
      (group.disconnect && (group.disconnect->replace == false || group.disconnect->stop_on_client_after)))
    return "its disconnect settings forbid a second copy";
  for (const model::Task& task : group.tasks) {
    if (task.driver == "qemu") return "it is a virtual machine with its own disk";
    if (task.csi_plugin_config && task.csi_plugin_config->type != "controller")
      return "it is a CSI plugin that its node's volumes need";
    if (!describe::LooseJson(task.config, "devices").value().is_null()) return "it uses a device of its host";
  }
  const std::string word = stateful_name_of(group);
  return word.empty() ? "" : fmt::format("the name \"{}\" suggests that it has state", word);
}

std::vector<std::string> shared_writes(const model::Job& job, const model::TaskGroup& group) {
  constexpr std::size_t max_compared_groups = 100;  // each pair of groups is compared
  std::vector<std::string> out;
  if (!job.is_service() || group.count == 0) return out;
  const std::set<model::KeptData> own = model::data_of(group);
  if (std::ranges::none_of(own, &model::KeptData::is_unguarded)) return out;
  const std::string setting = reason_for_two_on_a_node(job, group);
  for (const model::KeptData& data : own)
    if (data.is_unguarded && !setting.empty())
      out.push_back(
          fmt::format("With {}, two instances of group \"{}\" may write to {} at once, which can corrupt its data",
                      setting, group.name, data.what));
  if (has_distinct_hosts(job.constraints) || job.task_groups.size() > max_compared_groups) return out;
  std::set<model::KeptData> told;
  for (const model::TaskGroup& other : job.task_groups) {
    if (other.name >= group.name || other.count == 0) continue;
    for (const model::KeptData& data : model::data_of(other))
      if (data.is_unguarded && !data.what.contains("${") && own.contains(data) && told.insert(data).second)
        out.push_back(fmt::format(R"(Groups "{}" and "{}" may write to {} at once, which can corrupt its data)",
                                  other.name, group.name, data.what));
  }
  return out;
}

}  // namespace core::jobspec
