#include "core/api/jobs/job_advice.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>

#include "core/base/networks.hpp"
#include "core/base/text.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/private_services.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_nodes_sampled = 64;
constexpr std::size_t max_namesakes_visited = 256;
constexpr std::size_t max_advice_of_a_kind = 3;

using SampledNodes = std::vector<state::Ref<model::Node>>;

SampledNodes sample_nodes(const state::State& state, const model::Job& job) {
  SampledNodes out;
  std::size_t seen = 0;
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->ready() && (job.node_pool == model::pool_of_all || node->node_pool == job.node_pool)) out.push_back(node);
    return ++seen < max_nodes_sampled;
  });
  return out;
}

bool has_private_services(const state::Ref<model::Node>& node) {
  return node->attributes.contains(model::private_services_attribute);
}

std::vector<const model::Service*> declared_services(const model::TaskGroup& group) {
  std::vector<const model::Service*> out;
  out.reserve(group.services.size());
  for (const model::Service& service : group.services) out.push_back(&service);
  for (const model::Task& task : group.tasks)
    for (const model::Service& service : task.services) out.push_back(&service);
  return out;
}

void advise_on_names(const state::State& state, const model::Job& job, std::vector<std::string>& out) {
  std::set<std::string_view> names;
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Service* const service : declared_services(group)) {
      if (service->provider != "nomad" || !names.insert(service->name).second) continue;
      std::size_t seen = 0;
      state.allocs_of_service(job.namespace_, service->name, [&](const state::Ref<model::Allocation>& alloc) {
        if (alloc->job_id == job.id || alloc->terminal() || (alloc->job != nullptr && alloc->job->parent_id == job.id))
          return ++seen < max_namesakes_visited;
        out.push_back(fmt::format(
            R"(Job "{0}" also has a service "{1}", so {1}.service.nomad and templates give the instances of both. )"
            "Unless that is meant, rename one, or use a namespace for each application",
            alloc->job_id, service->name));
        return false;
      });
    }
}

bool is_on_default_network(const model::Port& port) {
  return port.host_network.empty() || port.host_network == "default";
}

// Returns a public address at which the node would open a port on its default network, or "".
std::string open_address(const model::Node& node, const model::NetworkResource& network) {
  for (const char* const name : {"unique.network.ip-address", model::open_bridge_attribute}) {
    const auto found = node.attributes.find(name);
    const auto address = found != node.attributes.end() ? Address::parse(found->second, 0) : std::nullopt;
    if (address && base::is_public(*address)) return found->second;
    if (network.mode != "bridge") break;
  }
  return "";
}

void advise_on_ports(const SampledNodes& nodes, const model::Job& job, std::vector<std::string>& out) {
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::NetworkResource& network : group.networks) {
      std::string labels;
      for (const auto* const ports : {&network.reserved_ports, &network.dynamic_ports})
        for (const model::Port& port : *ports)
          if (is_on_default_network(port)) labels += fmt::format("{}\"{}\"", labels.empty() ? "" : ", ", port.label);
      for (const state::Ref<model::Node>& node : nodes) {
        const std::string address = labels.empty() || has_private_services(node) ? "" : open_address(*node, network);
        if (address.empty()) continue;
        out.push_back(fmt::format(
            R"(Group "{}" opens {} to the public network, as at {}. A host firewall does not close the ports of )"
            "containers, but client.private_services does",
            group.name, labels, address));
        break;
      }
    }
}

// In Compose, "80:8000" publishes the port. Tasks need no static one to call each other.
void advise_on_web_ports(const SampledNodes& nodes, const model::Job& job, std::vector<std::string>& out) {
  if (std::ranges::none_of(nodes, has_private_services)) return;
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::NetworkResource& network : group.networks)
      for (const model::Port& port : network.reserved_ports)
        if ((port.value == 80 || port.value == 443) && is_on_default_network(port))
          out.push_back(fmt::format(
              R"(Port {} of group "{}" is private to the cluster. For visitors, add host_network = "public")",
              port.value, group.name));
}

// A single instance that stops before its successor starts loses requests with any delay.
void advise_on_releases(const state::State& state, const SampledNodes& nodes, const model::Job& job,
                        std::vector<std::string>& out) {
  const auto lacks_delay = [](const model::TaskGroup& group) {
    const bool overlaps =
        group.count > 1 || (group.update && (group.update->canary > 0 || group.update->start_before_stop));
    return overlaps && !group.shutdown_delay && !declared_services(group).empty() &&
           std::ranges::all_of(group.tasks, [](const model::Task& task) { return task.shutdown_delay == Duration{}; });
  };
  const auto group = std::ranges::find_if(job.task_groups, lacks_delay);
  if (!job.is_service() || group == job.task_groups.end() || nodes.empty()) return;
  const bool has_short_names = std::ranges::all_of(nodes, has_private_services);
  if (has_short_names && state.job(job.namespace_, job.id) != nullptr) return;
  out.push_back(
      fmt::format(R"(Group "{}" has no shutdown_delay{} may lose requests in a release. Try "10s")", group->name,
                  has_short_names ? ". Short names need none, but a proxy with a template" : ", so its callers"));
}

struct WritableMount {
  std::string source;
  bool is_engine_volume = false;
};

std::vector<WritableMount> writable_mounts(const model::Task& task) {
  std::vector<WritableMount> out;
  const std::string driver = describe::LooseJson(task.config, "volume_driver").text();
  for (const std::string& line : describe::LooseJson(task.config, "volumes").texts()) {
    const std::vector<std::string> parts = base::split<std::string>(line, ":");
    if (parts.size() < 2 || (parts.size() > 2 && (',' + parts[2] + ',').contains(",ro,"))) continue;
    if (driver.empty() || driver == "local") out.push_back({parts[0], !driver.empty()});
  }
  for (const char* const key : {"mount", "mounts"})
    for (const boost::json::value& mount : describe::LooseJson(task.config, key).items()) {
      const std::string type = describe::LooseJson(mount, "type").text();
      if (type != "tmpfs" && !describe::LooseJson(mount, "readonly").is_true() &&
          describe::LooseJson(mount, "volume_options").value().is_null())
        out.push_back({describe::LooseJson(mount, "source").text(), type != "bind"});
    }
  std::erase_if(out, [](const WritableMount& one) { return one.source.empty() || one.source.contains("${"); });
  return out;
}

bool is_within(std::string_view path, std::string_view folder) {
  for (std::string_view* const one : {&path, &folder}) {
    while (one->starts_with("./")) one->remove_prefix(2);
    while (one->ends_with('/')) one->remove_suffix(1);
  }
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

// An author who names the task's own folders, or fills the path, knows where it is.
bool is_known_to_be_temporary(const model::Task& task, const std::string& source) {
  const auto overlaps = [&](std::string_view path) { return is_within(source, path) || is_within(path, source); };
  return source == "." || std::ranges::any_of(std::array{"local", "secrets", "tmp", "alloc", ".."}, overlaps) ||
         std::ranges::any_of(task.templates, overlaps, &model::Template::dest_path) ||
         std::ranges::any_of(task.artifacts, overlaps, &model::Artifact::relative_dest);
}

bool is_part_of_host(const std::string& path) {
  constexpr std::array folders{"/dev", "/etc", "/proc", "/run", "/sys", "/tmp", "/var/log", "/var/run"};
  return path == "/" || path.ends_with(".sock") ||
         std::ranges::any_of(folders, [&](const char* folder) { return is_within(path, folder); });
}

bool stays_on_its_node(const model::Job& job, const model::TaskGroup& group) {
  const auto pins = [](const auto& owner) {
    return std::ranges::any_of(owner.constraints, [](const auto& one) { return one.l_target.contains("unique."); });
  };
  return job.is_per_node() || pins(job) || pins(group) || std::ranges::any_of(group.tasks, pins) ||
         std::ranges::any_of(group.volumes, [](const auto& one) { return one.second.sticky; });
}

void advise_on_storage(const SampledNodes& nodes, const model::Job& job, std::vector<std::string>& out) {
  if (job.runs_to_completion()) return;
  constexpr const char* remedy = "For data, use a host volume with sticky = true";
  for (const model::TaskGroup& group : job.task_groups) {
    const bool may_move = !stays_on_its_node(job, group);
    for (const model::Task& task : group.tasks) {
      if (task.driver != "docker" && task.driver != "podman") continue;
      for (const auto& [source, is_engine_volume] : writable_mounts(task)) {
        const bool is_of_node = is_engine_volume || source.starts_with('/');
        if (!is_of_node && !is_known_to_be_temporary(task, source))
          out.push_back(fmt::format(R"(Task "{}" mounts "{}", which is a directory of its allocation, so it starts )"
                                    "empty after each update. For a file, use a template. {}",
                                    task.name, source, remedy));
        else if (is_of_node && may_move && !is_part_of_host(source))
          out.push_back(
              fmt::format(R"(Task "{}" mounts "{}", which stays behind when the task moves to another node. {})",
                          task.name, source, remedy));
      }
    }
    for (const auto& entry : group.volumes) {
      const model::VolumeRequest& volume = entry.second;
      const auto has_it = [&](const state::Ref<model::Node>& node) {
        return node->host_volumes.contains(volume.source);
      };
      if (may_move && volume.type != "csi" && !volume.read_only && std::ranges::count_if(nodes, has_it) > 1)
        out.push_back(
            fmt::format(R"(Several nodes have a volume "{}", so group "{}" may move to one with other data. {})",
                        volume.source, group.name, remedy));
    }
  }
}

}  // namespace

void advise_on_job(const state::State& state, const model::Job& job, std::vector<std::string>& warnings) {
  const auto needs_nodes = [](const model::TaskGroup& group) {
    return !group.networks.empty() || !group.volumes.empty() || !declared_services(group).empty();
  };
  if (job.stop) return;
  const SampledNodes nodes =
      std::ranges::any_of(job.task_groups, needs_nodes) ? sample_nodes(state, job) : SampledNodes{};
  std::array<std::vector<std::string>, 4> kinds;
  advise_on_storage(nodes, job, kinds[0]);
  advise_on_ports(nodes, job, kinds[1]);
  advise_on_web_ports(nodes, job, kinds[1]);
  advise_on_names(state, job, kinds[2]);
  advise_on_releases(state, nodes, job, kinds[3]);
  for (std::vector<std::string>& kind : kinds) {
    if (kind.size() > max_advice_of_a_kind) {
      kind[max_advice_of_a_kind - 1] += fmt::format(" ({} more like this)", kind.size() - max_advice_of_a_kind);
      kind.resize(max_advice_of_a_kind);
    }
    std::ranges::move(kind, std::back_inserter(warnings));
  }
}

}  // namespace core::api
