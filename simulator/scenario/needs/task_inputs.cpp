#include "simulator/scenario/needs/task_inputs.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/json.hpp"
#include "core/describe/json.hpp"
#include "simulator/scenario/needs/client_settings.hpp"
#include "simulator/scenario/needs/job_traits.hpp"

namespace simulator::trial {
namespace {

namespace json = boost::json;
namespace model = core::model;
using Environment = std::map<std::string, std::string>;

constexpr std::size_t max_environments = 16;            // instances, and nodes, for which a template is rendered
constexpr const char* any_file_contents = "VALUE=1\n";  // also valid in a template with `env = true`

std::string interpolated(std::string text, const Environment& environment) {
  for (const auto& [name, value] : environment) {
    const std::string reference = "${" + name + '}';
    for (std::size_t at = text.find(reference); at != std::string::npos; at = text.find(reference, at + value.size()))
      text.replace(at, reference.size(), value);
  }
  return text;
}

// The part of a task's environment from which jobs commonly build paths.
Environment environment_of(const model::Job& job, const model::TaskGroup& group, const model::Task& task,
                           const NodeProperties& node, std::size_t index) {
  Environment out{{"NOMAD_JOB_ID", job.id},
                  {"NOMAD_JOB_NAME", job.name},
                  {"NOMAD_JOB_PARENT_ID", has_children(job) ? job.id : ""},
                  {"NOMAD_GROUP_NAME", group.name},
                  {"NOMAD_TASK_NAME", task.name},
                  {"NOMAD_NAMESPACE", job.namespace_},
                  {"NOMAD_REGION", job.region},
                  {"NOMAD_DC", node.at(datacenter_target)},
                  {"NOMAD_ALLOC_INDEX", std::to_string(index)},
                  {"NOMAD_ALLOC_DIR", "../alloc"},
                  {"NOMAD_TASK_DIR", "local"},
                  {"NOMAD_SECRETS_DIR", "secrets"},
                  {"node.region", job.region}};
  for (const auto& [target, value] : node) out[target.substr(2, target.size() - 3)] = value;
  for (const auto* const meta : {&job.meta, &group.meta, &task.meta})
    for (const auto& [name, value] : *meta) out["NOMAD_META_" + name] = interpolated(value, out);
  if (job.parameterized_job)
    for (const std::string& name : job.parameterized_job->meta_required) out["NOMAD_META_" + name] = any_value;
  for (const auto& [name, value] : task.env) out[name] = interpolated(value, out);
  return out;
}

void read_secret_blocks(const model::Job& job, const model::Task& task, TemplateInputs& inputs) {
  const std::string whole_task = task.secrets.empty() ? "" : json::serialize(core::describe::to_json(task));
  for (const model::Secret& secret : task.secrets) {
    if (secret.provider != "nomad" && secret.provider != "vault") continue;
    const std::string name_space = agent::cli::text(secret.config, "namespace");
    TemplateInputs::Fields& fields =
        secret.provider == "vault"
            ? inputs.secret(secret.path, agent::cli::text(secret.config, "engine") == "kv_v2")
            : inputs.variables[secret.path + '@' + (name_space.empty() ? job.namespace_ : name_space)];
    const re2::RE2 reference(R"(\$\{secret\.)" + re2::RE2::QuoteMeta(secret.name) + R"(\.([^}"]+)\})");
    re2::StringPiece rest(whole_task);
    for (std::string key; re2::RE2::FindAndConsume(&rest, reference, &key);) fields.emplace(key, any_value);
  }
}

// Makes the files exist that a task's templates read.
class FileProvider {
 public:
  FileProvider(const model::Job& job, const model::TaskGroup& group, const model::Task& task,
               const Environment& environment, Draft& draft)
      : job_(job), group_(group), task_(task), environment_(environment), draft_(draft) {}

  void provide(const std::string& written) {
    const std::string path = interpolated(written, environment_);
    if (path.starts_with('/') && !path.starts_with("/local/") && !path.starts_with("/alloc/") &&
        !path.starts_with("/secrets/")) {
      host_files(draft_)[path] = any_file_contents;
      block(client_config(draft_), "template")["disable_file_sandbox"] = true;
      return;
    }
    const std::string file = in_allocation(task_, path);
    if (!is_rendered(file) && !put_into_artifact(file)) let_prestart_task_write(file);
  }

 private:
  // Returns the path relative to the allocation's directory, without a slash at the end.
  std::string in_allocation(const model::Task& task, const std::string& written) const {
    std::string path = interpolated(written, environment_);
    if (path.starts_with("/alloc")) path = ".." + path;
    const std::string out = std::filesystem::path(task.name + '/' + path + '/').lexically_normal().string();
    return out.substr(0, out.size() - 1);
  }

  bool is_rendered(const std::string& file) const {
    for (const model::Task& task : group_.tasks)
      for (const model::Template& one : task.templates)
        if (in_allocation(task, one.dest_path) == file && one.dest_path != one.source_path) return true;
    return false;
  }

  // Prefers the artifact whose source has the file's name.
  bool put_into_artifact(const std::string& file) {
    const model::Artifact* chosen = nullptr;
    std::string folder;
    for (const model::Artifact& one : task_.artifacts) {
      const std::string destination = in_allocation(task_, one.relative_dest.empty() ? "local" : one.relative_dest);
      if (destination == file) return true;
      if (one.getter_mode == "file" || !file.starts_with(destination + '/')) continue;
      if (chosen != nullptr && !one.getter_source.contains(file.substr(file.rfind('/')))) continue;
      chosen = &one;
      folder = destination;
    }
    if (chosen == nullptr) return false;
    std::string pattern = chosen->getter_source;
    re2::RE2::GlobalReplace(&pattern, R"(\$\{[^}]*\})", "*");
    block(block(block(draft_.keys, "artifacts"), pattern), "files")[file.substr(folder.size() + 1)] = any_file_contents;
    return true;
  }

  void let_prestart_task_write(const std::string& file) {
    for (const model::Task& task : group_.tasks)
      if (&task != &task_ && task.lifecycle && task.lifecycle->hook == "prestart") {
        block(block(block(draft_.keys, "tasks"), job_.id + '/' + task.name), "writes")[file] = any_file_contents;
        return;
      }
  }

  const model::Job& job_;
  const model::TaskGroup& group_;
  const model::Task& task_;
  const Environment& environment_;
  Draft& draft_;
};

void read_templates(const model::Job& job, const model::TaskGroup& group, const model::Task& task,
                    const std::vector<NodeProperties>& nodes, TemplateInputs& inputs, Draft& draft) {
  const auto instances = static_cast<std::size_t>(count_of(group));
  for (std::size_t i = 0; i < std::min(std::max(instances, nodes.size()), max_environments); ++i) {
    const Environment environment =
        environment_of(job, group, task, nodes[i % nodes.size()], i < instances ? i : std::size_t{0});
    for (const model::Template& one : task.templates) {
      if (!one.source_path.empty()) inputs.files.insert(one.source_path);
      if (i == 0 || core::jobspec::reads_of(one).calls_any("env mustEnv envOrDefault sprig_env"))
        add_template_inputs(one, environment, job.namespace_, inputs);
    }
    FileProvider provider(job, group, task, environment, draft);
    for (const std::string& path : std::exchange(inputs.files, {})) provider.provide(path);
  }
}

json::object fields_of(const TemplateInputs::Fields& fields) {
  json::object out;
  for (const auto& [name, value] : fields) out[name] = value;
  if (out.empty()) out["value"] = any_value;
  return out;
}

void write_inputs(const model::Job& job, const TemplateInputs& inputs, Draft& draft) {
  std::set<std::string> namespaces{job.namespace_};
  for (const auto& [key, items] : inputs.variables) {
    const std::string name_space = key.substr(key.rfind('@') + 1);
    namespaces.insert(name_space);
    block(draft.keys, "variables")[name_space == "default" ? key.substr(0, key.rfind('@')) : key] = fields_of(items);
  }
  namespaces.erase("default");
  if (!namespaces.empty()) draft.keys["namespaces"] = json::array(namespaces.begin(), namespaces.end());
  if (inputs.reads_consul) block(draft.keys, "cluster")["consul"] = true;
  if (!inputs.consul_keys.empty()) draft.keys["consul_keys"] = fields_of(inputs.consul_keys);
  if (!inputs.secrets.empty()) block(draft.keys, "cluster")["vault"] = true;
  for (const auto& [path, fields] : inputs.secrets) block(draft.keys, "vault_secrets")[path] = fields_of(fields);
  for (const auto& [mount, version] : inputs.kv_versions)
    if (version == 1 && mount != "database" && !mount.starts_with("pki"))
      block(draft.keys, "vault_kv_versions")[mount] = 1;
  if (!inputs.variables.empty() || !inputs.secrets.empty() || !inputs.consul_keys.empty())
    draft.assumptions.emplace_back("The variables, secrets and keys that the job reads exist, with made-up values");
}

}  // namespace

TemplateInputs::Services add_task_inputs(const model::Job& job, const std::vector<NodeProperties>& nodes,
                                         Draft& draft) {
  TemplateInputs inputs;
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks) {
      read_secret_blocks(job, task, inputs);
      if (!task.templates.empty()) read_templates(job, group, task, nodes, inputs, draft);
    }
  write_inputs(job, inputs, draft);
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Service& service : services_of(group))
      for (const model::Task& task : group.tasks)
        inputs.services.erase(
            {service.provider != "nomad", interpolated(service.name, environment_of(job, group, task, nodes[0], 0))});
  return std::move(inputs.services);
}

}  // namespace simulator::trial
