#include "core/server/leader/unresponsive_nodes.hpp"

#include <algorithm>
#include <utility>

#include "core/model/unresponsive.hpp"
#include "core/server/leader/leader_role.hpp"

namespace core::server {
namespace {

constexpr Duration silence_before_asking = 4s;
constexpr Duration silence_before_marking = 8s;  // longer than the restart of an agent
constexpr Duration asking_interval = 1s;
constexpr Duration interval_without_peers = 1min;

}  // namespace

void UnresponsiveNodes::begin(Now now, Effects&) {
  leader_.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (model::is_unresponsive(*node)) in_doubt_[node->id] = now.instant;
    return true;
  });
  look_at_ = now.instant + asking_interval;
}

void UnresponsiveNodes::look_at_servers(Now now) {
  const std::set<std::string> before = std::exchange(silent_servers_, {});
  look_at_ =
      now.instant + (leader_.replica().peers().servers.size() > 1 ? silence_before_asking : interval_without_peers);
  for (const raft::Progress& peer : leader_.replica().raft().progress()) {
    const ServerMember* const member = leader_.pool()->find(peer.id);
    if (peer.heard + silence_before_asking > now.instant) {
      look_at_ = std::min(look_at_, peer.heard + silence_before_asking);
    } else if (member != nullptr && silent_servers_.insert(member->name).second && !before.contains(member->name)) {
      leader_.state().nodes("", [&](const state::Ref<model::Node>& node) {
        if (node->name + "." + member->region == member->name) in_doubt_.try_emplace(node->id, peer.heard);
        return true;
      });
    }
  }
}

void UnresponsiveNodes::wake(Now now, Effects& effects) {
  // Looking early, when the leader is awake anyway, costs an idle cluster no event.
  if (look_at_ > now.instant + (in_doubt_.empty() ? asking_interval : Duration{})) return;
  look_at_servers(now);
  std::erase_if(in_doubt_, [&](const auto& entry) {
    const auto node = leader_.state().node(entry.first);
    if (node == nullptr || node->status != model::NodeStatus::ready) return true;
    return !model::is_unresponsive(*node) && !marking_.contains(node->id) &&
           !silent_servers_.contains(node->name + "." + leader_.config().region);
  });
  for (const auto& [node_id, heard] : in_doubt_) {
    look_at_ = std::min(look_at_, now.instant + asking_interval);
    if (heard + silence_before_marking <= now.instant) mark(now, node_id, false, effects);
    ask(node_id, effects);
  }
}

void UnresponsiveNodes::ask(const std::string& node_id, Effects& effects) {
  const auto then = [this, node_id](Now now, const wire::rpc::Body& answer, Effects& out) {
    const auto* const reply = base::get_if<wire::rpc::ApiReply>(&answer);
    if (reply == nullptr || reply->status != 200 || !in_doubt_.contains(node_id)) return;
    in_doubt_[node_id] = now.instant;
    mark(now, node_id, true, out);
  };
  leader_.ask_region(leader_.config().region, {"GET", "/v1/agent/health?type=client", {}, {}, node_id}, then, effects);
}

// The command repeats the status, so it must not follow one that marks the node down.
void UnresponsiveNodes::mark(Now now, const std::string& node_id, bool responds, Effects& effects) {
  const auto node = leader_.state().node(node_id);
  if (node == nullptr || node->status != model::NodeStatus::ready || model::is_unresponsive(*node) != responds) return;
  if (leader_.leadership()->get<Nodes>().is_expiring(node_id) || !marking_.insert(node_id).second) return;
  log(effects, responds ? world::LogLevel::info : world::LogLevel::warn, "nomad.heartbeat",
      responds ? "node is responding again" : "node is not responding, so service discovery avoids it",
      {{"node_id", node_id}, {"node_name", node->name}});
  leader_.propose(
      now,
      state::UpdateNodeStatus{node_id, node->status, model::responsiveness_event(responds, now.wall), {}, now.wall},
      {.then = [this, node_id](Now, const Outcome&, Effects&) { marking_.erase(node_id); }}, effects);
}

}  // namespace core::server
