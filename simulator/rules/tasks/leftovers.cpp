#include "simulator/rules/tasks/leftovers.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/tasks/mesh.hpp"

namespace simulator::checkers {
namespace {

bool keeps_ended_containers(const agent::config::AgentConfig& config, const std::string& driver) {
  auto plugin = config.plugin.find(driver);
  if (plugin == config.plugin.end()) plugin = config.plugin.find("nomad-driver-" + driver);
  if (plugin == config.plugin.end()) return false;
  // A configuration block is either an object or a list with one object.
  return std::ranges::any_of(std::array{"/gc/container", "/gc/0/container"}, [&](const char* pointer) {
    boost::system::error_code error;
    const boost::json::value* const setting = plugin->second.config.find_pointer(pointer, error);
    return setting != nullptr && *setting == false;
  });
}

}  // namespace

std::vector<std::string> leftovers(const Cluster& cluster, NodeId node, const core::state::State& state) {
  constexpr std::size_t id_length = 36;
  constexpr std::string_view of_allocation = "/per-alloc/";
  const io_sim::Host& host = cluster.world().host(node);
  const auto has_ended = [&](const std::string& id) {
    const auto alloc = state.alloc(id);
    return !alloc || (alloc->client_terminal() && !promises::awaits_poststop(state, *alloc));
  };
  std::vector<std::string> out;
  const auto say = [&](const std::string& what) {
    out.push_back(fmt::format("{} still has {}", cluster.name(node), what));
  };

  if (const io_sim::Engine* const engine = host.engine().engine())
    for (const auto& [id, container] : engine->containers())
      if (has_ended(container.launch.key.alloc_id) &&
          (container.runs() || !keeps_ended_containers(*cluster.plan(node).config, container.launch.driver)))
        say(fmt::format("container {}, although its allocation has ended", container.name));

  if (host.plugins() != nullptr)
    for (const auto& [key, prepared] : host.plugins()->cgroups().all())
      if (has_ended(key.alloc_id))
        say(fmt::format("the cgroup of task {} of the ended allocation {:.8}", key.task, key.alloc_id));

  for (const std::string& what : mesh_leftovers(cluster, node, state)) say(what);

  // Only a node plugin can unmount a volume.
  const bool has_plugin = !cluster.agent(node)->client()->node().csi_node_plugins.empty();
  bool is_any_published = false;
  for (const std::string& path : host.volume_mounts()) {
    const std::size_t at = path.find(of_allocation);
    if (at == std::string::npos) continue;
    is_any_published = true;
    if (has_plugin && has_ended(path.substr(at + of_allocation.size(), id_length)))
      say(fmt::format("a volume at {}, although its allocation has ended", path));
  }
  if (host.volume_mounts().empty() && host.staged_artifacts() == 0) return out;

  bool is_any_starting = false;
  state.allocs_of_node(cluster.agent(node)->client()->node().id, [&](const auto& alloc) {
    is_any_starting = is_any_starting || alloc->client_status == core::model::ClientStatus::pending;
    return true;
  });
  if (is_any_starting) return out;
  if (host.staged_artifacts() > 0) say("a downloaded artifact that no task is waiting for");
  if (has_plugin && !is_any_published && !host.volume_mounts().empty())
    say(fmt::format("a volume staged at {}, which no allocation uses", *host.volume_mounts().begin()));
  return out;
}

}  // namespace simulator::checkers
