#include "core/client/task/task_env.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <fmt/format.h>

#include "core/client/task/connect_env.hpp"
#include "core/model/core_ranges.hpp"
#include "core/model/one_off.hpp"

namespace core::client {
namespace {

// References longer than this are treated as literal text.
constexpr std::size_t max_reference_length = 256;

std::string upper(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

// Replaces characters that are invalid in shell variable names, such as the "-" in "my-port", with "_". As in Nomad,
// this applies only to names with these five prefixes, and dots are kept.
bool has_label_in_name(std::string_view name) {
  static constexpr std::array<std::string_view, 5> prefixes{"NOMAD_ADDR_", "NOMAD_IP_", "NOMAD_PORT_",
                                                            "NOMAD_HOST_PORT_", "NOMAD_META_"};
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return name.starts_with(prefix); });
}

std::string clean_name(std::string name) {
  if (has_label_in_name(name))
    std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '.'; }, '_');
  return name;
}

bool has_token_in_env(const model::Task& task) {
  return (task.identity && task.identity->env) || std::ranges::any_of(task.identities, &model::WorkloadIdentity::env);
}

std::string host_and_port(const std::string& ip, std::int32_t port) {
  return ip.find(':') == std::string::npos ? fmt::format("{}:{}", ip, port) : fmt::format("[{}]:{}", ip, port);
}

// An index expression: `x["y"]` is member `y` of `x`.
struct Indexed {
  std::string_view object;
  std::string_view key;
};
std::optional<Indexed> indexed(std::string_view reference) {
  const auto open = reference.find("[\"");
  if (open == std::string_view::npos || !reference.ends_with("\"]") || open + 4 > reference.size()) return {};
  return Indexed{reference.substr(0, open), reference.substr(open + 2, reference.size() - open - 4)};
}

// Returns the lookup key for `reference`, which is given without braces.
std::string name_in(std::string_view reference) {
  std::string name(reference);
  if (const auto index = indexed(reference)) {
    name = index->object == "env" ? std::string(index->key) : fmt::format("{}.{}", index->object, index->key);
  }
  if (name.starts_with("node.attr.") || name.starts_with("node.meta.")) name.erase(0, name.find('.') + 1);
  return name;
}

bool names_secret(std::string_view text) { return text.starts_with("${secret.") && text.ends_with('}'); }
std::string secret_name_in(std::string_view reference) { return name_in(reference.substr(2, reference.size() - 3)); }

// Returns true if the uninterpolated `text` contains a `${secret...}` reference. This does not depend on the secret
// values, which a restarted agent may not have fetched yet.
bool refers_to_secret(std::string_view text) {
  for (auto open = text.find("${"); open != std::string_view::npos; open = text.find("${", open + 2)) {
    const std::string_view rest = text.substr(open + 2, max_reference_length + 1);
    const auto close = rest.find('}');
    if (close != std::string_view::npos && name_in(rest.substr(0, close)).starts_with("secret.")) return true;
  }
  return false;
}

}  // namespace

TaskPlace group_place(const TaskPlace& of_task) {
  static const model::Task no_task;
  return {.alloc = of_task.alloc,
          .group = of_task.group,
          .task = no_task,
          .node = of_task.node,
          .region = of_task.region,
          .alloc_dir = of_task.alloc_dir,
          .cgroup_parent = of_task.cgroup_parent,
          .rows = of_task.rows};
}

TaskEnv::TaskEnv(const TaskPlace& place) : added_(place.added == nullptr ? AddedVariables{} : *place.added) {
  const model::Node& node = place.node;
  node_values_ = {{"node.unique.id", node.id},          {"node.unique.name", node.name},
                  {"node.datacenter", node.datacenter}, {"node.region", std::string(place.region)},
                  {"node.class", node.node_class},      {"node.pool", node.node_pool}};
  for (const auto& [key, value] : node.attributes) node_values_.emplace("attr." + key, value);
  for (const auto& [key, value] : node.meta) node_values_.emplace("meta." + key, value);
  add_envoy_version(added_.provided, node_values_);
  add_upstream_variables(place.group, variables_);
  add_place(place);
  add_folders(place);
  add_limits(place);
  add_task_ports(place);
  add_group_ports(place.alloc);
  for (const auto& [name, value] : added_.provided) variables_[name] = value;
  add_meta(place);
  if (place.host_env != nullptr && place.files != drivers::Files::image)
    variables_.insert(place.host_env->begin(), place.host_env->end());  // does not overwrite existing variables
  add_env_block(place.task);
  clean_names();
  if (place.remembered != nullptr) add_remembered(*place.remembered);
  for (const auto& [name, value] : added_.overriding) variables_[name] = value;
}

void TaskEnv::provide(const TaskPlace& place, const Variables& more) {
  for (const auto& [name, value] : more) added_.provided[name] = value;
  TaskPlace extended = place;
  extended.added = &added_;
  *this = TaskEnv(extended);
}

void TaskEnv::set_secrets(const TaskPlace& place, Variables secrets) {
  added_.secrets = std::move(secrets);
  provide(place, {});
}

const std::string* TaskEnv::secret(std::string_view reference) const {
  const auto found = names_secret(reference) ? added_.secrets.find(secret_name_in(reference)) : added_.secrets.end();
  return found == added_.secrets.end() ? nullptr : &found->second;
}

TaskEnv TaskEnv::without_secrets() const {
  TaskEnv out = *this;
  out.added_.secrets.clear();
  for (const std::string& name : secret_variables_) out.variables_.erase(name);
  return out;
}

// Restores the values that the running task started with. A secret that has already been fetched again keeps its new
// value, as in Nomad.
void TaskEnv::add_remembered(const Variables& remembered) {
  for (const auto& [name, value] : remembered) {
    if (names_secret(name))
      added_.secrets.emplace(secret_name_in(name), value);
    else
      variables_[name] = value;
  }
}

void TaskEnv::set(std::string name, std::string value) {
  variables_[name] = value;
  added_.overriding[std::move(name)] = std::move(value);
}

// Entries in the `env` block cannot refer to each other, because the result would depend on their order.
void TaskEnv::add_env_block(const model::Task& task) {
  Variables own;
  for (const auto& [name, value] : task.env) {
    std::string full_name = fill(name, Secrets::left);
    if (refers_to_secret(value)) secret_variables_.push_back(clean_name(full_name));
    own[std::move(full_name)] = interpolate(value);
  }
  for (auto& [name, value] : own) variables_[name] = std::move(value);
}

// A task with its own root filesystem has its directories directly under "/".
void TaskEnv::add_folders(const TaskPlace& place) {
  // As in Nomad, a group's NOMAD_ALLOC_DIR is the parent of the task directories. CNI plugins receive this value.
  if (place.is_group()) {
    variables_["NOMAD_ALLOC_DIR"] = fmt::format("{}/{}", place.alloc_dir, place.alloc.id);
    return;
  }
  std::string root;
  std::string of_task;
  if (place.files == drivers::Files::host) {
    root = fmt::format("{}/{}", place.alloc_dir, place.alloc.id);
    of_task = fmt::format("{}/{}", root, place.task.name);
  } else if (place.files == drivers::Files::unveil) {
    root = of_task = fmt::format("{}/{}-{}", place.mounts_dir, place.alloc.id, place.task.name);
  }
  variables_["NOMAD_ALLOC_DIR"] = root + "/alloc";
  variables_["NOMAD_TASK_DIR"] = of_task + "/local";
  variables_["NOMAD_SECRETS_DIR"] = of_task + "/secrets";
  if (has_token_in_env(place.task)) variables_["NOMAD_UNIX_ADDR"] = "unix://" + of_task + "/secrets/api.sock";
}

void TaskEnv::add_place(const TaskPlace& place) {
  const model::Allocation& alloc = place.alloc;
  const model::Job& job = *alloc.job;
  auto& env = variables_;
  env["NOMAD_ALLOC_ID"] = alloc.id;
  env["NOMAD_SHORT_ALLOC_ID"] = alloc.id.substr(0, 8);
  env["NOMAD_ALLOC_NAME"] = alloc.name;
  env["NOMAD_ALLOC_INDEX"] = std::to_string(alloc.index());
  if (!place.is_group()) env["NOMAD_TASK_NAME"] = place.task.name;
  env["NOMAD_GROUP_NAME"] = place.group.name;
  env["NOMAD_JOB_ID"] = model::is_one_off(job) ? job.parent_id : job.id;  // paths of variables are made of it
  env["NOMAD_JOB_NAME"] = job.name;
  if (!job.parent_id.empty()) env["NOMAD_JOB_PARENT_ID"] = job.parent_id;
  env["NOMAD_DC"] = place.node.datacenter;
  env["NOMAD_REGION"] = place.region;
  env["NOMAD_NAMESPACE"] = alloc.namespace_;
  env["NOMAD_PARENT_CGROUP"] = place.cgroup_parent;
}

void TaskEnv::add_limits(const TaskPlace& place) {
  const auto found = place.alloc.allocated_resources.tasks.find(place.task.name);
  if (found == place.alloc.allocated_resources.tasks.end()) return;
  const model::AllocatedTaskResources& had = found->second;
  if (had.memory.memory_mb > 0) variables_["NOMAD_MEMORY_LIMIT"] = std::to_string(had.memory.memory_mb);
  if (had.memory.memory_max_mb > 0) variables_["NOMAD_MEMORY_MAX_LIMIT"] = std::to_string(had.memory.memory_max_mb);
  if (had.cpu.cpu_shares > 0) variables_["NOMAD_CPU_LIMIT"] = std::to_string(had.cpu.cpu_shares);
  if (!had.cpu.reserved_cores.empty()) variables_["NOMAD_CPU_CORES"] = model::core_ranges(had.cpu.reserved_cores);
}

void TaskEnv::add_group_ports(const model::Allocation& alloc) {
  for (const model::AllocatedPort& port : alloc.allocated_resources.shared.ports) {
    const std::string inside = std::to_string(port.to > 0 ? port.to : port.value);
    const std::string outside = host_and_port(port.host_ip, port.value);
    variables_["NOMAD_IP_" + port.label] = port.host_ip;
    variables_["NOMAD_PORT_" + port.label] = inside;
    variables_["NOMAD_ADDR_" + port.label] = outside;
    variables_["NOMAD_HOST_IP_" + port.label] = port.host_ip;
    variables_["NOMAD_HOST_PORT_" + port.label] = std::to_string(port.value);
    variables_["NOMAD_HOST_ADDR_" + port.label] = outside;
    variables_["NOMAD_ALLOC_PORT_" + port.label] = inside;
    if (!alloc.network_status || alloc.network_status->address.empty()) continue;
    const model::AllocNetworkStatus& network = *alloc.network_status;
    variables_["NOMAD_ALLOC_INTERFACE_" + port.label] = network.interface_name;
    variables_["NOMAD_ALLOC_IP_" + port.label] = network.address;
    variables_["NOMAD_ALLOC_ADDR_" + port.label] = host_and_port(network.address, port.to > 0 ? port.to : port.value);
  }
}

// Adds task-level ports: the task's own by label, and those of sibling tasks by task name and label.
void TaskEnv::add_task_ports(const TaskPlace& place) {
  for (const auto& [task, had] : place.alloc.allocated_resources.tasks) {
    const bool own = task == place.task.name;
    for (const model::NetworkResource& network : had.networks) {
      const auto add = [&](const model::Port& port) {
        const std::string label = own ? port.label : task + '_' + port.label;
        variables_["NOMAD_IP_" + label] = network.ip;
        variables_["NOMAD_PORT_" + label] = std::to_string(port.to > 0 && own ? port.to : port.value);
        variables_["NOMAD_ADDR_" + label] = host_and_port(network.ip, port.value);
        if (!own) return;
        variables_["NOMAD_HOST_PORT_" + label] = std::to_string(port.value);
        variables_[(network.ip.contains(':') ? "NOMAD_IPv6_" : "NOMAD_IPv4_") + label] = network.ip;
      };
      for (const model::Port& port : network.reserved_ports) add(port);
      for (const model::Port& port : network.dynamic_ports) add(port);
    }
  }
}

void TaskEnv::add_meta(const TaskPlace& place) {
  const model::Job& job = *place.alloc.job;
  std::map<std::string, std::string> meta = place.task.meta;
  meta.insert(place.group.meta.begin(), place.group.meta.end());  // does not overwrite existing keys
  meta.insert(job.meta.begin(), job.meta.end());
  if (job.parameterized_job && job.dispatched)
    for (const std::string& key : job.parameterized_job->meta_optional) meta.emplace(key, "");
  for (auto& [key, value] : meta) value = fill(value, Secrets::left);
  for (const auto& [key, value] : meta) {
    variables_["NOMAD_META_" + upper(key)] = value;
    variables_["NOMAD_META_" + key] = value;
  }
}

void TaskEnv::clean_names() {
  Variables cleaned;
  for (auto next = variables_.begin(); next != variables_.end();) {
    const auto one = next++;
    if (!has_label_in_name(one->first)) continue;
    cleaned.insert_or_assign(clean_name(one->first), std::move(one->second));
    variables_.erase(one);
  }
  variables_.merge(cleaned);
}

const std::string* TaskEnv::find(std::string_view reference, Secrets secrets) const {
  const std::string name = name_in(reference);
  if (const auto found = variables_.find(name); found != variables_.end()) return &found->second;
  if (const auto found = node_values_.find(name); found != node_values_.end()) return &found->second;
  const auto found = added_.secrets.find(name);
  return secrets == Secrets::left || found == added_.secrets.end() ? nullptr : &found->second;
}

std::map<std::string, std::string> TaskEnv::all() const {
  std::map<std::string, std::string> out = variables_;
  out.insert(node_values_.begin(), node_values_.end());
  return out;
}

std::string TaskEnv::fill(std::string_view text, Secrets secrets) const {
  std::string out;
  while (true) {
    const auto open = text.find("${");
    if (open == std::string_view::npos) return out.append(text);
    const auto close = text.substr(0, open + max_reference_length + 3).find('}', open);
    const std::string* const value =
        close == std::string_view::npos ? nullptr : find(text.substr(open + 2, close - open - 2), secrets);
    if (value != nullptr && !has_overflowed()) expanded_ += value->size();
    if (value != nullptr && !has_overflowed()) {
      out.append(text.substr(0, open)).append(*value);
      text.remove_prefix(close + 1);
    } else {
      // Continue after the "${", because a valid reference may be nested inside: "${x ${NOMAD_DC}".
      out.append(text.substr(0, open + 2));
      text.remove_prefix(open + 2);
    }
  }
}

std::vector<std::string> TaskEnv::interpolate_each(std::vector<std::string> texts) const {
  for (std::string& text : texts) text = interpolate(std::string_view(text));
  return texts;
}

std::string TaskEnv::interpolate_alone(std::string_view text) const {
  // An upper bound for the length of a path or argument.
  constexpr std::size_t room = 128 << 10;
  const std::size_t before = std::exchange(expanded_, max_expansion_bytes - room);
  std::string out = fill(text, Secrets::left);
  expanded_ = before;
  return out;
}

namespace {

// Replaces every string in `value`, including object keys.
template <class Replace>
boost::json::value with_strings_replaced(const boost::json::value& value, const Replace& replace) {
  if (const auto* text = value.if_string()) return boost::json::value(replace(*text));
  if (const auto* list = value.if_array()) {
    boost::json::array out;
    for (const boost::json::value& item : *list) out.push_back(with_strings_replaced(item, replace));
    return out;
  }
  if (const auto* object = value.if_object()) {
    boost::json::object out;
    for (const auto& [key, item] : *object) out[replace(key)] = with_strings_replaced(item, replace);
    return out;
  }
  return value;
}

}  // namespace

boost::json::value TaskEnv::interpolate(const boost::json::value& value) const {
  return with_strings_replaced(value, [this](std::string_view text) { return interpolate(text); });
}

boost::json::value TaskEnv::interpolate_config(const boost::json::value& config) const {
  return with_strings_replaced(config, [this](std::string_view text) {
    std::string out;
    std::size_t from = 0;
    for (std::size_t brace = text.find('{', 2); brace != std::string_view::npos; brace = text.find('{', brace + 1)) {
      const std::string_view opening = text.substr(brace - 2, 3);
      if (opening != "$${" && opening != "%%{") continue;
      out.append(interpolate(text.substr(from, brace - 2 - from))).append(opening.substr(1));
      from = brace + 1;
    }
    return out + interpolate(text.substr(from));
  });
}

namespace {

// Normalizes "a/./b/../c" to "a/c". Leading ".." components are kept.
std::string cleaned(std::string_view path) {
  std::vector<std::string_view> parts;
  for (std::size_t from = 0; from <= path.size();) {
    const std::size_t to = std::min(path.find('/', from), path.size());
    const std::string_view part = path.substr(from, to - from);
    from = to + 1;
    if (part.empty() || part == ".") continue;
    if (part == ".." && !parts.empty() && parts.back() != "..")
      parts.pop_back();
    else
      parts.push_back(part);
  }
  return fmt::format("{}", fmt::join(parts, "/"));
}

bool lies_in(std::string_view path, std::string_view folder) {
  return path == folder || (path.starts_with(folder) && path[folder.size()] == '/');
}

TaskPlace on_host(TaskPlace place) {
  if (place.files == drivers::Files::image) place.host_env = nullptr;
  place.files = drivers::Files::host;
  return place;
}

}  // namespace

std::optional<std::string> path_in_alloc(const TaskPlace& place, std::string_view written, bool is_source) {
  return TaskPaths(place).in_alloc(written, is_source);
}

TaskPaths::TaskPaths(const TaskPlace& place)
    : env_(on_host(place)),
      task_(place.task.name),
      root_(cleaned(fmt::format("{}/{}", place.alloc_dir, place.alloc.id)) + '/'),
      has_own_root_(place.files == drivers::Files::root) {}

std::optional<std::string> TaskPaths::in_alloc(std::string_view written, bool is_source) const {
  const std::string path = env_.interpolate_alone(written);
  const std::string& task = task_;
  const auto allowed = [&](const std::string& within) { return lies_in(within, task) || lies_in(within, "alloc"); };
  const auto as_seen = [&](const std::string& within) {
    return has_own_root_ && lies_in(within, task + "/alloc") ? within.substr(task.size() + 1) : within;
  };
  if (path.starts_with('/')) {
    const std::string& root = root_;
    const std::string whole = cleaned(path) + '/';
    if (whole.starts_with(root)) {
      std::string within = whole.substr(root.size());
      if (!within.empty()) within.pop_back();
      if (allowed(within)) return as_seen(within);
    }
    if (is_source) return std::nullopt;
  }
  const std::string within = cleaned(task + '/' + path);
  return allowed(within) ? std::optional(as_seen(within)) : std::nullopt;
}

}  // namespace core::client
