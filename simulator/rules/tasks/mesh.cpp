#include "simulator/rules/tasks/mesh.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

using AclToken = io_sim::ConsulAcl::Token;

const io_sim::ConsulAcl* acl_beside(const Cluster& cluster, NodeId node) {
  const io_sim::Consul* const consul = cluster.world().consul(node);
  return consul == nullptr ? nullptr : consul->acl();
}

bool is_envoy(const core::model::Task& task) {
  return task.kind.starts_with("connect-") && !task.kind.starts_with("connect-native:");
}

// A task that is about to start.
struct MeshStart {
  const Cluster& cluster;
  const io_sim::Host& host;
  const io_sim::ConsulAcl& acl;
  const core::model::Allocation& alloc;
  const core::model::Task& task;
  const io_sim::Launch& launch;

  std::string service() const { return task.kind.substr(task.kind.find(':') + 1); }
  std::string secret_file(const char* name) const {
    const auto found = host.files().find({alloc.id, task.name + "/secrets/" + name});
    return found == host.files().end() ? "" : found->second;
  }
  std::string variable(const char* name) const { return launch.env.contains(name) ? launch.env.at(name) : ""; }
  bool is_token_of(const std::string& secret, std::string AclToken::* claim, const std::string& name) const {
    const AclToken* const token = acl.find(secret);
    return token != nullptr && token->alloc_id == alloc.id && token->*claim == name;
  }

  std::optional<std::string> wrong_tokens(const core::model::TaskGroup& group) const {
    for (const core::model::Service& one : group.services) {
      const auto is_its_token = [&](const auto& entry) {
        return is_token_of(entry.first, &AclToken::service, one.name);
      };
      if (one.provider != "nomad" && !one.name.contains("${") && std::ranges::none_of(acl.all(), is_its_token))
        return "before the service " + one.name + " has a token";
    }
    if ((task.consul || group.consul) && (!is_token_of(variable("CONSUL_TOKEN"), &AclToken::task, task.name) ||
                                          secret_file("consul_token") != variable("CONSUL_TOKEN")))
      return "without its own token";
    if (task.kind.starts_with("connect-") &&
        judged(!is_token_of(secret_file("si_token"), &AclToken::service, service())))
      return "without the token of its service";
    if (task.kind.starts_with("connect-native:") && variable("CONSUL_HTTP_TOKEN") != secret_file("si_token"))
      return "without the token of its service in CONSUL_HTTP_TOKEN";
    return std::nullopt;
  }

  std::optional<std::string> wrong_proxy() const {
    boost::system::error_code error;
    const boost::json::value bootstrap = boost::json::parse(secret_file("envoy_bootstrap.json"), error);
    if (error) return "without its bootstrap file";
    const std::string_view id = bootstrap.at("id").as_string();
    if (!id.starts_with(fmt::format("_nomad-task-{}-group-{}-{}-", alloc.id, alloc.task_group, service())) ||
        id.ends_with("-sidecar-proxy") != task.kind.starts_with("connect-proxy:"))
      return fmt::format("with the bootstrap file of {}", id);
    if (bootstrap.at("token").as_string() != secret_file("si_token"))
      return "with the wrong token in its bootstrap file";
    if (launch.image.contains("${")) return "with the image " + launch.image;
    if (!task.kind.starts_with("connect-ingress:") && !task.kind.starts_with("connect-terminating:"))
      return std::nullopt;
    for (NodeId server = 0; server < cluster.servers(); ++server)
      if (cluster.world().consul(server)->config_entries().contains(service())) return std::nullopt;
    return "before Consul has its configuration entry";
  }
};

bool runs_on(const io_sim::Host& host, const std::string& alloc_id, const std::string& task) {
  const auto found = host.tasks().find({alloc_id, task});
  return found != host.tasks().end() && !found->second.ended;
}

std::optional<std::string> missing_socket(const io_sim::Host& host, const core::model::Allocation& alloc) {
  const core::model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr || group->networks.empty() || group->networks.front().mode != "bridge" || alloc.terminal())
    return std::nullopt;
  for (const core::model::Task& task : group->tasks) {
    if (!task.kind.starts_with("connect-") || !runs_on(host, alloc.id, task.name)) continue;
    const auto socket =
        host.relays().find({alloc.id, is_envoy(task) ? "alloc/tmp/consul_grpc.sock" : "alloc/tmp/consul_http.sock"});
    if (socket == host.relays().end() || socket->second != (is_envoy(task) ? "127.0.0.1:8502" : "127.0.0.1:8500"))
      return fmt::format("task {} of {} runs without its socket to Consul", task.name, alloc.name);
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> wrong_mesh_start(const Cluster& cluster, NodeId node, const core::model::Allocation& alloc,
                                            const io_sim::Launch& launch, coverage::Coverage& coverage) {
  const io_sim::ConsulAcl* const acl = acl_beside(cluster, node);
  const core::model::TaskGroup* const group =
      acl != nullptr && alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  const core::model::Task* const task = group == nullptr ? nullptr : group->find_task(launch.key.task);
  // Skip allocations that have ended: the container engine may still start a container that the client has abandoned.
  if (task == nullptr || alloc.client_terminal()) return std::nullopt;
  const MeshStart start{cluster, cluster.world().host(node), *acl, alloc, *task, launch};
  auto wrong = start.wrong_tokens(*group);
  if (!wrong && is_envoy(*task)) wrong = start.wrong_proxy();
  if (wrong) return fmt::format("task {} of {} starts {}", task->name, alloc.name, *wrong);
  if (is_envoy(*task)) coverage.reached("a proxy started with its bootstrap file");
  return std::nullopt;
}

std::vector<std::string> mesh_leftovers(const Cluster& cluster, NodeId node, const core::state::State& state) {
  const io_sim::ConsulAcl* const acl = acl_beside(cluster, node);
  std::vector<std::string> out;
  if (acl == nullptr || !cluster.world().consul(node)->is_up()) return out;
  const auto has_ended = [&](const std::string& id) {
    return state.alloc(id) == nullptr || state.alloc(id)->client_terminal();
  };
  // A token cannot be logged out if the login response was lost, or if it was stored on a machine that is gone.
  const std::string& node_id = cluster.agent(node)->client()->node().id;
  for (const auto& [secret, token] : acl->all())
    if (token.was_shown && !token.is_logged_out && token.node_id == node_id && has_ended(token.alloc_id))
      out.push_back(
          fmt::format("the Consul token of {}{}, although its allocation has ended", token.service, token.task));
  for (const auto& [name, address] : cluster.world().host(node).relays())
    if (has_ended(name.first)) out.push_back(fmt::format("socket {}, although its allocation has ended", name.second));
  return out;
}

std::optional<std::string> Mesh::look_at_tokens(const Cluster& cluster, NodeId node) {
  const core::client::Client& client = *cluster.agent(node)->client();
  std::set<std::tuple<std::string, std::string, std::string>> in_use;
  for (const auto& entry : acl_beside(cluster, node)->all()) {
    const AclToken& token = entry.second;
    const core::model::Allocation* const alloc = client.alloc(token.alloc_id);
    if (token.is_logged_out) coverage_.reached("a Consul token was logged out");
    if (!token.was_shown || alloc == nullptr || alloc->client_terminal() || token.node_id != client.node().id) continue;
    const core::model::TaskGroup& group = *alloc->job->find_group(alloc->task_group);
    const auto services = std::ranges::count(group.services, token.service, &core::model::Service::name);
    // Skip a service token if an update removed the service, or if several services have this name.
    if (token.task.empty() && services != 1) continue;
    if (token.is_logged_out)
      return fmt::format("the token of {}{} in {} was logged out before the allocation ended", token.service,
                         token.task, alloc->name);
    if (!in_use.emplace(token.alloc_id, token.service, token.task).second)
      return fmt::format("{}{} in {} has used two different Consul tokens", token.service, token.task, alloc->name);
  }
  return std::nullopt;
}

std::optional<std::string> Mesh::at_intervals(const Round& round) {
  const Cluster& cluster = round.cluster;
  if (acl_beside(cluster, 0) == nullptr) return std::nullopt;
  for (const NodeId node : cluster.client_nodes()) {
    if (cluster.region_of(node) != region_ || cluster.agent(node) == nullptr ||
        cluster.agent(node)->client() == nullptr)
      continue;
    const core::client::Client& client = *cluster.agent(node)->client();
    auto wrong = look_at_tokens(cluster, node);
    // The sockets end with an agent. The next one opens them once it has checked the allocation's directory.
    if (client.node().attributes.contains("consul.grpc") &&
        cluster.world().runs_since(node) + std::chrono::seconds(1) <= round.at)
      for (const core::model::Allocation* const alloc : client.allocs())
        if (!wrong) wrong = missing_socket(cluster.world().host(node), *alloc);
    if (wrong) return fmt::format("on {}: {}", cluster.name(node), *wrong);
  }
  return std::nullopt;
}

std::optional<Violation> Mesh::task_launching(const TaskLaunch& start) {
  if (start.alloc == nullptr) return std::nullopt;
  const Wrong wrong = wrong_mesh_start(start.cluster, start.node, *start.alloc, start.launch, coverage_);
  if (!wrong) return std::nullopt;
  return Violation{"MESH", start.at, *wrong, start.node};
}

}  // namespace simulator::checkers
