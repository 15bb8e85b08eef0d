// Implements `nomad operator migrate resume` and `abandon`.
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <algorithm>

#include "agent/cli/files.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/migrate/old_cluster.hpp"
#include "agent/cli/operator/key_service.hpp"
#include "agent/cli/operator/nomad_archive.hpp"
#include "core/state/holds.hpp"

namespace agent::cli {
namespace {

// Returns the names of the nodes whose allocations the old cluster would replace as soon as it is resumed.
std::expected<std::set<std::string>, ApiError> absent_nodes_of(Api& old) {
  const auto nodes = migrate::list_all(old, "/v1/nodes", migrate::Reads::consistent);
  if (!nodes) return std::unexpected(nodes.error());
  const auto allocs = migrate::list_all(old, "/v1/allocations", migrate::Reads::consistent);
  if (!allocs) return std::unexpected(allocs.error());
  std::set<std::string> busy, absent;
  for (const Json& alloc : *allocs)
    if (migrate::is_live_alloc(alloc)) busy.insert(text(alloc, "NodeID"));
  for (const Json& node : *nodes)
    if (text(node, "Status") != "ready" && busy.contains(text(node, "ID"))) absent.insert(text(node, "Name"));
  return absent;
}

// Returns the names of the live servers that do not vote. The old leader may need a minute to notice that a server of
// ours has become one of its own again. Until then that server has no leader, and its client may be marked down.
std::expected<std::set<std::string>, ApiError> absent_servers_of(Api& old) {
  const auto members = old.get("/v1/agent/members");
  if (!members) return std::unexpected(members.error());
  const auto raft = old.get("/v1/operator/raft/configuration");
  if (!raft) return std::unexpected(raft.error());
  std::set<std::string> voters, absent;
  for (const Json& server : items(*raft, "Servers"))
    if (truth(server, "Voter")) voters.insert(text(server, "ID"));
  for (const Json& member : items(*members, "Members")) {
    const Json& tags = at(member, "Tags");
    const bool is_here = text(member, "Status") == "alive" && text(tags, "region") == text(*members, "ServerRegion");
    if (is_here && !voters.contains(text(tags, "id"))) absent.insert(text(member, "Name"));
  }
  return absent;
}

// Returns why the old cluster should stay paused, or "".
std::string refusal_to_resume(Api& old) {
  const auto nodes = absent_nodes_of(old);
  if (!nodes) return nodes.error().text;
  if (!nodes->empty())
    return fmt::format(
        "these nodes are not ready, and their allocations would be replaced: {}\n\nNothing was changed. Move them "
        "back first, or use -force.",
        fmt::join(*nodes, ", "));
  const auto servers = absent_servers_of(old);
  if (!servers) return servers.error().text;
  if (servers->empty()) return "";
  return fmt::format(
      "these servers are not voters yet: {}\n\nNothing was changed. Try again in a minute, or use -force.",
      fmt::join(*servers, ", "));
}

// A paused cluster goes on launching periodic jobs, but does not place them. The new cluster has run those launches.
std::expected<std::size_t, ApiError> purge_unplaced_launches(Api& old) {
  const auto jobs = migrate::list_all(old, "/v1/jobs", migrate::Reads::consistent);
  if (!jobs) return std::unexpected(jobs.error());
  std::size_t purged = 0;
  for (const Json& job : *jobs) {
    if (!migrate::is_periodic_launch(job) || text(job, "Status") != "pending") continue;
    // Nomad may call a launch pending again after a restart, although it has run.
    const auto has_run = [](const auto& group) {
      return number(*group.second, "Complete") + number(*group.second, "Failed") > 0;
    };
    if (std::ranges::any_of(members(at(job, "JobSummary"), "Summary"), has_run)) continue;
    const Query query{{"namespace", text(job, "Namespace")}, {"purge", "true"}};
    if (const auto done = old.remove("/v1/job/" + url_escaped(text(job, "ID")), query); !done)
      return std::unexpected(done.error());
    ++purged;
  }
  return purged;
}

}  // namespace

int operator_migrate_resume(Call& call) {
  bool force = false;
  call.flags.add("force", force,
                 "Resume even if nodes or servers are missing. The allocations of those nodes are then replaced.");
  if (!call.parse_one("<old address>")) return call.exit();
  const auto fail = [&](const std::string& why) { return call.fail("Error resuming the old cluster: " + why); };
  auto old = migrate::connect_to_old_cluster(call, call.args[0]);
  if (!old) return fail(old.error());
  const auto paused = migrate::is_paused(*old, migrate::Reads::consistent);
  if (!paused) return fail(paused.error());
  if (!*paused) {
    call.output("The old cluster is not paused");
    return 0;
  }
  if (const std::string why = force ? "" : refusal_to_resume(*old); !why.empty()) return fail(why);
  const auto purged = purge_unplaced_launches(*old);
  if (!purged) return fail(purged.error().text);
  if (const auto resumed = migrate::resume_old_cluster(*old); !resumed) return fail(resumed.error());
  if (*purged > 0) call.output(fmt::format("Periodic launches of the pause that were purged: {}", *purged));
  call.output("The old cluster is resumed");
  return 0;
}

int operator_migrate_abandon(Call& call) {
  if (!call.parse_one("<node>")) return call.exit();
  const auto id = find_node(call, call.args[0]);
  if (!id) return id.error();
  const auto node = call.api().get("/v1/node/" + *id);
  if (!node) return call.fail("Error querying node: " + node.error().text);
  const std::string name = quoted(text(*node, "Name"));
  if (text(*node, "StatusDescription") != core::state::node_not_moved)
    return call.fail(fmt::format("This cluster is not waiting for node {}: it is {}", name, text(*node, "Status")));
  if (const auto purged = call.api().put("/v1/node/" + *id + "/purge"); !purged)
    return call.fail("Error purging node: " + purged.error().text);
  call.output(fmt::format("Node {} is abandoned, and its allocations will be replaced", name));
  return 0;
}

}  // namespace agent::cli
