#include "agent/adopt/cluster_view.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <vector>

#include <fmt/format.h>
#include <set>

#include "agent/cli/operator/nomad_archive.hpp"
#include "core/migration/cloud_needs.hpp"
#include "core/migration/read.hpp"

namespace agent::adopt {
namespace {

using core::adoption::ClusterView;

constexpr core::Duration cluster_timeout = std::chrono::seconds(60);
constexpr core::Duration probe_timeout = std::chrono::seconds(3);

/// During a move, the servers of both clusters can be members of one gossip pool.
enum class Whose { answering_server, any_member };

std::expected<bool, std::string> is_own(cli::Api& api, Whose whose) {
  const auto members = api.get("/v1/agent/members");
  if (!members) return std::unexpected(members.error().text);
  const std::string answering = cli::text(*members, "ServerName") + '.' + cli::text(*members, "ServerRegion");
  return std::ranges::any_of(cli::items(*members, "Members"), [&](const cli::Json& member) {
    const bool counts =
        whose == Whose::any_member ? cli::text(member, "Status") == "alive" : cli::text(member, "Name") == answering;
    return counts && cli::text(cli::at(member, {"Tags", "revision"})).starts_with("cpp-");
  });
}

// Removes the port from "host:port" or "[address]:port", and puts a bare IPv6 address in brackets.
std::string host_of(const std::string& address) {
  if (address.starts_with('[')) return address.substr(0, address.find(']') + 1);
  return std::ranges::count(address, ':') > 1 ? '[' + address + ']' : address.substr(0, address.find(':'));
}

}  // namespace

std::expected<ClusterView, std::string> view_in_snapshot(cli::Call& call, const std::string& path,
                                                         const std::string& node_id) {
  const auto files = cli::open_nomad_archive(call, path);
  const auto read = files ? core::migration::read_nomad_state(*files) : std::unexpected(files.error());
  if (!read) return std::unexpected(fmt::format("Cannot read the snapshot {}: {}", path, read.error()));
  ClusterView out;
  if (read->state.scheduler_config().pause_eval_broker) out.paused_at = read->state.index();
  const auto node = read->state.node(node_id);
  if (node == nullptr) return out;
  out.knows_node = true;
  out.secret_id = node->secret_id;
  out.cloud = core::migration::cloud_of_node(node->attributes);
  out.may_schedule = !read->state.scheduler_config().pause_eval_broker;
  if (const auto version = node->attributes.find("nomad.version"); version != node->attributes.end())
    out.nomad_version = version->second;
  read->state.allocs_of_node(node_id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
    ClusterView::Alloc& known = out.allocs[alloc->id];
    known = {alloc->name,
             alloc->job ? alloc->job->version : 0,
             !alloc->terminal(),
             alloc->client_status == core::model::ClientStatus::running,
             {}};
    for (const auto& [name, state] : alloc->task_states) known.tasks.push_back(name);
    return true;
  });
  return out;
}

std::expected<ClusterView, std::string> view_of_cluster(cli::Api& api, const core::adoption::Machine& machine) {
  api.options().patience = cluster_timeout;
  api.options().name_space.clear();
  const auto failed = [&](const std::string& why) {
    return std::unexpected(
        fmt::format("Cannot ask the new cluster at {}: {}. Name one of its servers with -address, or use -snapshot",
                    api.options().address, why));
  };
  const auto is_new = is_own(api, Whose::answering_server);
  if (!is_new || !*is_new) return failed(is_new ? "HashiCorp's Nomad answers there" : is_new.error());
  ClusterView out;
  const std::string& node_id = machine.node_id;
  if (node_id.empty()) return out;
  // The node's list would silently omit the allocations that the token may not read.
  std::set<std::string> namespaces;
  for (const auto& [id, alloc] : machine.nomad.allocs) namespaces.insert(alloc.alloc.namespace_);
  for (const std::string& name : namespaces)
    if (const auto list = api.get("/v1/allocations", {{"namespace", name}, {"per_page", "1"}});
        !list && list.error().status == 403)
      return std::unexpected(fmt::format("The token lacks read-job in namespace \"{}\". Use a management token", name));
  const auto node = api.get("/v1/node/" + cli::url_escaped(node_id));
  if (!node && node.error().status == 404) return out;
  const auto allocs = node ? api.get("/v1/node/" + cli::url_escaped(node_id) + "/allocations") : node;
  if (!allocs) return failed(allocs.error().text);
  out.knows_node = true;
  out.nomad_version = cli::text(cli::at(*node, {"Attributes", "nomad.version"}));
  std::map<std::string, std::string> attributes;
  for (const auto& [name, value] : cli::members(*node, "Attributes")) attributes.emplace(name, cli::text(*value));
  out.cloud = core::migration::cloud_of_node(attributes);
  for (const cli::Json& alloc : cli::items(*allocs)) {
    const std::string status = cli::text(alloc, "ClientStatus");
    ClusterView::Alloc& known = out.allocs[cli::text(alloc, "ID")];
    known = {cli::text(alloc, "Name"),
             static_cast<std::uint64_t>(cli::number(cli::at(alloc, {"Job", "Version"}))),
             cli::text(alloc, "DesiredStatus") == "run" &&
                 (status == "pending" || status == "running" || status == "unknown"),
             status == "running",
             {}};
    for (const auto& [name, state] : cli::members(alloc, "TaskStates")) known.tasks.push_back(name);
  }
  return out;
}

std::string find_own_server(cli::Api api, const config::AgentConfig& config) {
  api.options().patience = probe_timeout;
  if (is_own(api, Whose::any_member).value_or(false)) return api.options().address;
  const config::ServerConfig& server = config.server;
  for (const auto* const peers :
       {&server.retry_join, &server.start_join, &server.server_join.retry_join, &server.server_join.start_join})
    for (const std::string& peer : *peers) {
      if (peer.contains('=')) continue;  // a query to a cloud provider
      api.options().address =
          fmt::format("{}://{}:{}", config.tls.http ? "https" : "http", host_of(peer), config.ports.http);
      if (is_own(api, Whose::any_member).value_or(false)) return api.options().address;
    }
  return "";
}

}  // namespace agent::adopt
