// Removes a machine. Each request takes the next step, and the caller repeats it until the answer says `Removed`.
//
// A server leaves Raft before its key is revoked, because the others may need it to commit that change.
#include <fmt/format.h>
#include <algorithm>
#include "core/api/cluster/routes.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/trust/authority.hpp"

namespace core::api::cluster {
namespace {

Answer removal_answer(bool is_removed) { return json_answer(boost::json::object{{"Removed", is_removed}}, false); }

WriteAnswer removal_written(Answer answer) {
  return [answer = std::move(answer)](std::uint64_t, const state::Applied&, const state::State&) { return answer; };
}

// Returns a server that can lead without this one.
std::expected<std::string, Answer> remaining_voter(const Call& call, const RaftPeer& leaving) {
  std::vector<std::string> healthy;
  std::size_t voters = 0;
  const AutopilotHealth health = call.view.autopilot_health();
  for (const RaftPeer& peer : call.view.raft_peers()) {
    if (!peer.voter || peer.id == leaving.id) continue;
    ++voters;
    const auto seen = std::ranges::find(health.servers, peer.id, &AutopilotServer::id);
    if (seen != health.servers.end() && seen->healthy && !trust::is_excluded(call.state(), peer.node))
      healthy.push_back(peer.id);
  }
  if (2 * healthy.size() > voters) return healthy.front();
  return std::unexpected(
      failure(409, voters == 0 ? "this is the only voting server, so the cluster would lose its quorum"
                               : fmt::format("the cluster would lose its quorum: only {} of the other {} voting "
                                             "servers are healthy; repair or remove the unhealthy ones first",
                                             healthy.size(), voters)));
}

std::optional<Outcome> leave_raft(const Call& call, const model::ClusterMember& machine) {
  for (const RaftPeer& peer : call.view.raft_peers()) {
    const bool is_named = peer.node == machine.name + '.' + call.view.region();
    // Gossip may have forgotten a dead server.
    if (!is_named && (peer.address != machine.rpc_address || !trust::is_excluded(call.state(), peer.node))) continue;
    const auto successor = remaining_voter(call, peer);
    if (!successor) return successor.error();
    if (call.query.flag("dry_run")) break;
    if (peer.leader) return TransferLeadership{*successor, "", [] { return removal_answer(false); }};
    if (machine.leaving) return is_named ? Outcome(removal_answer(false)) : RemovePeer{peer.id, ""};
  }
  if (machine.leaving || call.query.flag("dry_run")) return std::nullopt;
  return Write{state::RemoveMember{machine.key_id, true}, removal_written(removal_answer(false))};
}

// Empty if no node has the name. A node's secret is a credential too, so its row must go.
state::DeregisterNodes purge_of_nodes(Call& call) {
  state::DeregisterNodes out{{}, {}, call.now.wall};
  call.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->name != call.id) return true;
    out.node_ids.push_back(node->id);
    std::ranges::move(
        server::evaluations_of_node(call.state(), *node, model::EvalTrigger::node_update, call.now, call.rng),
        std::back_inserter(out.evals));
    return true;
  });
  return out;
}

Outcome purge_nodes(Call& call, Answer otherwise, const Answer& purged) {
  state::DeregisterNodes purge = purge_of_nodes(call);
  if (purge.node_ids.empty()) return otherwise;
  if (call.query.flag("dry_run")) return removal_answer(false);
  return Write{std::move(purge), removal_written(purged)};
}

}  // namespace

Outcome remove_member(Call& call) {
  state::Ref<model::ClusterMember> machine;
  call.state().rows<state::ClusterMembers>("", [&](const auto& one) {
    if (one->name == call.id) machine = one;
    return machine == nullptr;
  });
  if (machine == nullptr)
    return purge_nodes(call, failure(404, "no machine has this name; see `nomad cluster members`"),
                       removal_answer(true));
  if (machine->server)
    if (auto step = leave_raft(call, *machine)) return std::move(*step);
  if (call.query.flag("dry_run")) return removal_answer(false);
  boost::json::object result{{"Removed", true}};
  if (machine->server) {
    result["TwoVoters"] = call.view.has_two_voters();
    result["GossipKeyReplacement"] = trust::trust_of(call.state())->gossip_keyring.empty() ? "after-upgrade" : "now";
  }
  const auto purge = [removed = json_answer(result, false)](Call& later, const auto&) {
    return purge_nodes(later, removed, removed);
  };
  return Write{.command = state::RemoveMember{machine->key_id},
               .answer = nullptr,
               .next = std::make_shared<const NextStep>(NextStep{purge})};
}

}  // namespace core::api::cluster
