#include "simulator/rules/tasks/task_environment.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <sstream>
#include <vector>

#include <fmt/format.h>

#include "core/model/one_off.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;

class StartedTask {
 public:
  using Fault = std::optional<std::string>;

  StartedTask(const io_sim::Host& host, const model::Node& node, const model::Allocation& alloc,
              const model::TaskGroup& group, const model::Task& task, const io_sim::Launch& launch)
      : host_(host), node_(node), alloc_(alloc), group_(group), task_(task), launch_(launch) {
    if (const auto found = host.networks().find(alloc.id); found != host.networks().end()) network_ = &found->second;
    expect_names();
    expect_resources();
    expect_tokens();
    expect_connect();
    expect_meta();
    of_group_ = wanted_;
    for (const auto& [name, value] : task.env) wanted_[name] = filled(value, of_group_);
    expect_templates();
  }

  Fault wrong_variables() const;
  Fault wrong_program() const;
  Fault wrong_network() const;
  Fault wrong_names() const;

 private:
  using Value = std::optional<std::string>;  // nullopt matches any value
  using Values = std::map<std::string, Value>;
  using Ports = std::map<std::int64_t, std::int64_t>;

  void expect_names();
  void expect_resources();
  void expect_tokens();
  void expect_connect();
  void expect_meta();
  void expect_templates();
  Value filled(const std::string& text, const Values& known) const;
  std::string mounted_file(const std::string& target) const;
  std::vector<std::string> config_list(const char* key) const;

  bool is_container() const { return !launch_.image.empty(); }
  bool has_root() const { return is_container() || task_.driver == "exec" || task_.driver == "java"; }
  std::string mode() const { return group_.networks.empty() ? "" : group_.networks.front().mode; }
  bool is_in_group_network() const {
    const bool leaves =
        task_.driver == "docker" && task_.config.is_object() && task_.config.get_object().contains("network_mode");
    return !mode().empty() && mode() != "host" && !leaves;
  }
  std::string address() const { return network_ == nullptr ? "" : network_->address; }
  static std::string endpoint(const std::string& ip, std::int32_t port) {
    return (ip.contains(':') ? '[' + ip + ']' : ip) + ':' + std::to_string(port);
  }
  static std::string for_shells(std::string name) {
    std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '.'; }, '_');
    return name;
  }

  const io_sim::Host& host_;
  const model::Node& node_;
  const model::Allocation& alloc_;
  const model::TaskGroup& group_;
  const model::Task& task_;
  const io_sim::Launch& launch_;
  const io_sim::AllocNetwork* network_ = nullptr;
  Values wanted_;
  Values of_group_;             // variables before the `env` block and templates are applied
  bool may_have_more_ = false;  // allow variables that are not in `wanted_`
};

void StartedTask::expect_names() {
  const model::Job& job = *alloc_.job;
  const std::size_t index = alloc_.name.rfind('[') + 1;
  wanted_ = {{"NOMAD_ALLOC_ID", alloc_.id},
             {"NOMAD_SHORT_ALLOC_ID", alloc_.id.substr(0, 8)},
             {"NOMAD_ALLOC_NAME", alloc_.name},
             {"NOMAD_ALLOC_INDEX", alloc_.name.substr(index, alloc_.name.size() - index - 1)},
             {"NOMAD_TASK_NAME", task_.name},
             {"NOMAD_GROUP_NAME", group_.name},
             {"NOMAD_JOB_ID", core::model::is_one_off(job) ? job.parent_id : job.id},
             {"NOMAD_JOB_NAME", job.name},
             {"NOMAD_NAMESPACE", job.namespace_},
             {"NOMAD_DC", node_.datacenter},
             {"NOMAD_REGION", std::nullopt},
             {"NOMAD_PARENT_CGROUP", std::nullopt}};
  if (!job.parent_id.empty()) wanted_["NOMAD_JOB_PARENT_ID"] = job.parent_id;
  // The agent chooses where it keeps allocation directories, so derive the root from the task's own NOMAD_ALLOC_DIR.
  const auto shared = launch_.env.find("NOMAD_ALLOC_DIR");
  const std::string told = shared == launch_.env.end() ? "" : shared->second;
  const std::string root = has_root() ? "" : told.substr(0, told.find('/' + alloc_.id)) + '/' + alloc_.id;
  const std::string own = has_root() ? "" : root + '/' + task_.name;
  wanted_["NOMAD_ALLOC_DIR"] = root + "/alloc";
  wanted_["NOMAD_TASK_DIR"] = own + "/local";
  wanted_["NOMAD_SECRETS_DIR"] = own + "/secrets";
}

void StartedTask::expect_resources() {
  for (const auto& [name, had] : alloc_.allocated_resources.tasks) {
    may_have_more_ = may_have_more_ || !had.networks.empty();  // legacy task-level ports
    if (name != task_.name) continue;
    if (had.memory.memory_mb > 0) wanted_["NOMAD_MEMORY_LIMIT"] = std::to_string(had.memory.memory_mb);
    if (had.memory.memory_max_mb > 0) wanted_["NOMAD_MEMORY_MAX_LIMIT"] = std::to_string(had.memory.memory_max_mb);
    if (had.cpu.cpu_shares > 0) wanted_["NOMAD_CPU_LIMIT"] = std::to_string(had.cpu.cpu_shares);
    if (!had.cpu.reserved_cores.empty()) wanted_["NOMAD_CPU_CORES"] = std::nullopt;
  }
  for (const model::AllocatedPort& port : alloc_.allocated_resources.shared.ports) {
    const std::int32_t inside = port.to > 0 ? port.to : port.value;
    wanted_["NOMAD_IP_" + for_shells(port.label)] = wanted_["NOMAD_HOST_IP_" + port.label] = port.host_ip;
    wanted_["NOMAD_PORT_" + for_shells(port.label)] = std::to_string(inside);
    wanted_["NOMAD_ALLOC_PORT_" + port.label] = std::to_string(inside);
    wanted_["NOMAD_HOST_PORT_" + for_shells(port.label)] = std::to_string(port.value);
    wanted_["NOMAD_ADDR_" + for_shells(port.label)] = endpoint(port.host_ip, port.value);
    wanted_["NOMAD_HOST_ADDR_" + port.label] = endpoint(port.host_ip, port.value);
    if (address().empty()) continue;
    wanted_["NOMAD_ALLOC_INTERFACE_" + port.label] = "eth0";
    wanted_["NOMAD_ALLOC_IP_" + port.label] = address();
    wanted_["NOMAD_ALLOC_ADDR_" + port.label] = endpoint(address(), inside);
  }
}

// Expects each token that the job requests to be non-empty and to have the same value wherever it is used. Other
// checkers verify that the tokens are valid.
void StartedTask::expect_tokens() {
  const auto expect = [&](const std::string& name) {
    const auto found = launch_.env.find(name);
    wanted_[name] = found == launch_.env.end() || found->second.empty() ? "a token" : found->second;
  };
  std::vector<model::WorkloadIdentity> identities = task_.identities;
  if (task_.identity) identities.push_back(*task_.identity);
  for (const model::WorkloadIdentity& identity : identities) {
    if (!identity.env) continue;
    expect(identity.name.empty() || identity.name == "default" ? "NOMAD_TOKEN" : "NOMAD_TOKEN_" + identity.name);
    wanted_["NOMAD_UNIX_ADDR"] = "unix://" + wanted_["NOMAD_SECRETS_DIR"].value_or("") + "/api.sock";
  }
  if (task_.vault && task_.vault->env) expect("VAULT_TOKEN");
}

void StartedTask::expect_connect() {
  for (const model::Service& service : group_.services) {
    boost::system::error_code missing;
    const auto* const upstreams = service.connect.find_pointer("/SidecarService/Proxy/Upstreams", missing);
    if (upstreams == nullptr || !upstreams->is_array()) continue;
    for (const boost::json::value& upstream : upstreams->get_array()) {
      const std::string written(upstream.at("DestinationName").as_string());
      const auto port = upstream.at("LocalBindPort").to_number<std::int32_t>();
      for (const std::string& name : {written, for_shells(written)}) {
        wanted_["NOMAD_UPSTREAM_IP_" + name] = "127.0.0.1";
        wanted_["NOMAD_UPSTREAM_PORT_" + name] = std::to_string(port);
        wanted_["NOMAD_UPSTREAM_ADDR_" + name] = endpoint("127.0.0.1", port);
      }
    }
  }
  if (!task_.kind.starts_with("connect-") || task_.kind.starts_with("connect-native:")) return;
  const std::string service = for_shells(task_.kind.substr(task_.kind.find(':') + 1));
  wanted_["NOMAD_ENVOY_ADMIN_ADDR_" + service] = wanted_["NOMAD_ENVOY_READY_ADDR_" + service] = std::nullopt;
  if (launch_.env.contains("NOMAD_envoy_version")) wanted_["NOMAD_envoy_version"] = "1.33.2";
}

void StartedTask::expect_meta() {
  const model::Job& job = *alloc_.job;
  std::map<std::string, std::string> meta;
  if (job.dispatched && job.parameterized_job)
    for (const std::string& key : job.parameterized_job->meta_optional) meta[key] = "";
  for (const auto* const level : {&job.meta, &group_.meta, &task_.meta})
    for (const auto& [key, value] : *level) meta[key] = value;
  const Values before = wanted_;
  for (const auto& [key, value] : meta) {
    std::string name = for_shells("NOMAD_META_" + key);
    wanted_[name] = filled(value, before);
    std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    wanted_[name] = filled(value, before);
  }
}

void StartedTask::expect_templates() {
  for (const model::Template& one : task_.templates) {
    if (!one.envvars) continue;
    const std::string& text = one.embedded_tmpl;
    const bool has_own_delimiter = !one.left_delim.empty() && one.left_delim != "{{";
    if (text.empty() || has_own_delimiter || text.find_first_of("{\"'#\\ ") != std::string::npos) {
      may_have_more_ = true;
      for (auto& [name, value] : wanted_)
        if (text.contains(name + '=') || !name.starts_with("NOMAD_")) value.reset();
      continue;
    }
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
      if (line.contains('=')) wanted_[line.substr(0, line.find('='))] = line.substr(line.find('=') + 1);
  }
}

StartedTask::Value StartedTask::filled(const std::string& text, const Values& known) const {
  const std::size_t open = text.find("${");
  const std::size_t close = text.find('}', open);
  if (close == std::string::npos) return text;
  const std::string name = text.substr(open + 2, close - open - 2);
  Value value;
  if (const auto found = known.find(name); found != known.end()) value = found->second;
  if (name == "node.unique.id") value = node_.id;
  if (name == "node.unique.name") value = node_.name;
  if (name == "node.datacenter") value = node_.datacenter;
  if (name.starts_with("attr."))
    if (const auto found = node_.attributes.find(name.substr(name.find('.') + 1)); found != node_.attributes.end())
      value = found->second;
  const Value rest = filled(text.substr(close + 1), known);
  return value && rest ? Value(text.substr(0, open) + *value + *rest) : std::nullopt;
}

std::string StartedTask::mounted_file(const std::string& target) const {
  const auto mount = std::ranges::find(launch_.mounts, target, &core::world::TaskMount::target);
  if (mount == launch_.mounts.end() || !mount->source.contains(alloc_.id + '/')) return "";
  const std::string path = mount->source.substr(mount->source.find(alloc_.id + '/') + alloc_.id.size() + 1);
  const auto file = host_.files().find({alloc_.id, path});
  return file == host_.files().end() ? "" : file->second;
}

// Returns the list under `key` in the task's driver config. The result is empty if the list is missing or has an item
// that is not a string.
std::vector<std::string> StartedTask::config_list(const char* key) const {
  const boost::json::value* const list =
      task_.config.is_object() ? task_.config.get_object().if_contains(key) : nullptr;
  std::vector<std::string> out;
  if (list == nullptr || !list->is_array()) return out;
  for (const boost::json::value& item : list->get_array()) {
    if (!item.is_string()) return {};
    out.emplace_back(item.get_string());
  }
  return out;
}

StartedTask::Fault StartedTask::wrong_variables() const {
  if (!config_list("denied_envvars").empty()) return std::nullopt;
  for (const auto& [name, value] : wanted_) {
    if (name.contains("${")) continue;
    const auto found = launch_.env.find(name);
    if (found == launch_.env.end()) return "lacks the variable " + name;
    if (value && judged(*value != found->second))
      return fmt::format("has {}={} instead of {}", name, found->second, *value);
  }
  for (const auto& [name, value] : launch_.env)
    if (!may_have_more_ && !wanted_.contains(name) && (name.starts_with("NOMAD_") || name == "VAULT_TOKEN"))
      return "has the variable " + name + ", which its job does not define";
  return std::nullopt;
}

StartedTask::Fault StartedTask::wrong_program() const {
  const std::string user = task_.user.empty() && has_root() && !is_container() ? "nobody" : task_.user;
  if (launch_.user != user) return fmt::format("runs as \"{}\" instead of \"{}\"", launch_.user, user);
  const auto had = alloc_.allocated_resources.tasks.find(task_.name);
  if (had != alloc_.allocated_resources.tasks.end() && has_root() && !is_container() &&
      launch_.limits.memory_mb != had->second.memory.memory_mb)
    return fmt::format("has a memory limit of {} MB instead of {} MB", launch_.limits.memory_mb,
                       had->second.memory.memory_mb);
  if (task_.driver == "qemu") return std::nullopt;  // task arguments are mixed with the driver's own
  const std::vector<std::string> written = config_list("args");
  std::vector<std::string> got = launch_.args;
  got.insert(got.begin(), launch_.command);
  if (got.size() < written.size()) return "has fewer arguments than its job specifies";
  for (std::size_t i = 0; i < written.size(); ++i) {
    const std::string& argument = got[got.size() - written.size() + i];
    if (const Value value = filled(written[i], wanted_); value && *value != argument)
      return fmt::format("has the argument \"{}\" instead of \"{}\"", argument, *value);
  }
  return std::nullopt;
}

StartedTask::Fault StartedTask::wrong_network() const {
  const bool has_joined =
      launch_.network_mode == "container:nomad_init_" + alloc_.id || launch_.network_namespace.ends_with(alloc_.id);
  if (has_joined != is_in_group_network())
    return has_joined ? "is in the group's network but should not be" : "is not in the group's network but should be";
  const std::vector<std::string> labels = config_list("ports");
  const bool is_mapped_by_plugins = has_joined && mode() == "bridge" && !address().empty();
  if (!is_mapped_by_plugins && (has_joined || labels.empty() || launch_.network_mode.contains(':')))
    return std::nullopt;
  Ports wanted;
  for (const model::AllocatedPort& port : alloc_.allocated_resources.shared.ports)
    if (has_joined || std::ranges::count(labels, port.label) > 0)
      wanted[port.value] = port.to > 0 ? port.to : port.value;
  if (wanted != (has_joined ? network_->published : launch_.published))
    return "has published ports that differ from its allocation's ports";
  return std::nullopt;
}

StartedTask::Fault StartedTask::wrong_names() const {
  if (group_.networks.empty()) return std::nullopt;
  const model::NetworkResource& network = group_.networks.front();
  const Value name = filled(network.hostname, of_group_);
  if (is_in_group_network() && !is_container() && name && *name != launch_.hostname)
    return fmt::format("has the host name \"{}\" instead of \"{}\"", launch_.hostname, *name);
  if (!has_root()) return std::nullopt;
  for (const std::string& written : network.dns ? network.dns->servers : std::vector<std::string>{})
    if (const Value server = filled(written, wanted_);
        server && !mounted_file("/etc/resolv.conf").contains("nameserver " + *server + '\n'))
      return "is missing name server " + *server + " in /etc/resolv.conf";
  if (!is_in_group_network() || address().empty()) return std::nullopt;
  const std::string hosts = mounted_file("/etc/hosts");
  if (!hosts.contains('\n' + address() + ' ' + name.value_or(""))) return "is missing its own name in /etc/hosts";
  for (const std::string& written : config_list("extra_hosts")) {
    const Value entry = filled(written, wanted_);
    if (!entry || entry->ends_with("host-gateway")) continue;
    const std::size_t colon = entry->find(':');
    if (!hosts.contains(entry->substr(colon + 1) + ' ' + entry->substr(0, colon) + '\n'))
      return "is missing " + *entry + " in /etc/hosts";
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> wrong_environment(const io_sim::Host& host, const core::model::Node& node,
                                             const core::model::Allocation& alloc, const io_sim::Launch& launch) {
  const model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  const model::Task* const task = group == nullptr ? nullptr : group->find_task(launch.key.task);
  if (task == nullptr) return std::nullopt;
  const StartedTask started(host, node, alloc, *group, *task, launch);
  for (const auto judge : {&StartedTask::wrong_variables, &StartedTask::wrong_program, &StartedTask::wrong_network,
                           &StartedTask::wrong_names})
    if (const auto fault = (started.*judge)()) return fmt::format("task {} of {} {}", task->name, alloc.name, *fault);
  return std::nullopt;
}

std::optional<Violation> TaskEnvironment::client_handled(const Handled& step) {
  if (cluster_ == nullptr) return std::nullopt;
  for (const core::world::Effect& effect : step.effects) {
    const auto* const line = core::base::get_if<core::world::Logged>(&effect);
    if (line == nullptr) continue;
    const auto field = [&](std::string_view name) {
      const auto found = std::ranges::find(line->fields, name, &core::world::LogField::key);
      return found == line->fields.end() ? std::string() : found->value;
    };
    if (field("type").empty()) continue;  // of a task's log lines, only its events have a type
    const core::world::TaskKey key{field("alloc_id"), field("task")};
    if (field("type") != "Driver")
      given_to_driver_.erase(key);
    else if (const auto* const alloc = cluster_->agent(step.node)->client()->alloc(key.alloc_id))
      given_to_driver_.try_emplace(key, alloc->job);
  }
  return std::nullopt;
}

std::optional<Violation> TaskEnvironment::task_launching(const TaskLaunch& start) {
  if (start.alloc == nullptr) return std::nullopt;
  const core::model::Node& node = start.cluster.agent(start.node)->client()->node();
  const io_sim::Host& host = start.cluster.world().host(start.node);
  Wrong wrong = wrong_environment(host, node, *start.alloc, start.launch);
  if (const auto given = given_to_driver_.find(start.launch.key); wrong && given != given_to_driver_.end()) {
    model::Allocation earlier = *start.alloc;
    earlier.job = given->second;
    wrong = wrong_environment(host, node, earlier, start.launch);
  }
  if (!wrong) return std::nullopt;
  return Violation{"ENV", start.at, *wrong, start.node};
}

}  // namespace simulator::checkers
