#include "core/server/leader/node_presence.hpp"

#include <algorithm>
#include <utility>

#include "core/describe/text.hpp"
#include "core/model/unresponsive.hpp"

namespace core::server {
namespace {

constexpr Duration quick_heartbeat_slack = 1s;  // a node may be silent for two intervals and this
constexpr Duration time_to_reconnect = 5s;

// A task that has just started may serve before its client has reported that.
bool expects_services(const state::State& state, const model::Node& node) {
  const auto has_native = [](const std::vector<model::Service>& services) {
    return std::ranges::any_of(services, [](const model::Service& one) { return one.provider == "nomad"; });
  };
  bool out = false;
  state.live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    const model::TaskGroup* const group = alloc->job != nullptr ? alloc->job->find_group(alloc->task_group) : nullptr;
    out = group != nullptr && !alloc->terminal() &&
          (has_native(group->services) || std::ranges::any_of(group->tasks, has_native, &model::Task::services));
    return !out;
  });
  return out;
}

}  // namespace

// Quick heartbeats share the limit of all heartbeats, and end where they would be no quicker than the others.
Duration NodePresence::quick_interval() const {
  const HeartbeatConfig& config = leader_.config().heartbeats;
  if (config.unlist_after <= quick_heartbeat_slack) return {};
  const Duration wanted = (config.unlist_after - quick_heartbeat_slack) / 2;
  const Duration allowed{
      static_cast<std::int64_t>(static_cast<double>(leader_.state().node_count()) / config.max_per_second * 1e9)};
  if (allowed <= wanted) return wanted;
  return allowed < config.min_ttl ? allowed : Duration{};
}

bool NodePresence::has_services(const model::Node& node) const {
  bool out = false;
  leader_.state().live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    out = alloc->lists_services() && !alloc->services.empty();
    return !out;
  });
  return out;
}

bool NodePresence::is_quick(const model::Node& node) const {
  return node.attributes.contains(model::quick_heartbeats_attribute) && quick_interval() > Duration{} &&
         has_services(node);
}

// The mark's time is from another leader's clock, which must not make the grace time longer than it is.
std::optional<Instant> NodePresence::grace_end(Now now, const model::Node& node) {
  const auto stop = model::announced_stop(node);
  if (!stop || stop->grace == Duration{}) return std::nullopt;
  return now.instant + std::clamp(stop->time + stop->grace - now.wall, Duration{}, stop->grace);
}

void NodePresence::expect(Now now, const model::Node& node, bool has_had_outage) {
  const Duration silence =
      2 * quick_interval() + quick_heartbeat_slack + (has_had_outage ? time_to_reconnect : Duration{});
  due_.away_until(node.id, std::max(now.instant + silence, grace_end(now, node).value_or(now.instant)));
}

bool NodePresence::heard(Now now, const model::Node& node, const wire::rpc::NodeHeartbeat& heartbeat, Proposal answer,
                         Effects& effects) {
  // A heartbeat that the agent has sent before its announcement may arrive after it.
  if (const auto stop = model::announced_stop(node); stop && stop->life == heartbeat.life) return false;
  if (heartbeat.stop != wire::rpc::Stop::none) return announce(now, node, heartbeat, std::move(answer), effects);
  if (model::presence_of(node) == model::Presence::present || marking_.contains(node.id)) return false;
  log(effects, world::LogLevel::info, "nomad.heartbeat", "node is responding again",
      {{"node_id", node.id}, {"node_name", node.name}});
  mark(now, node, model::responsiveness_event(true, now.wall), std::move(answer), effects);
  return true;
}

// Nomad waits for the failover TTL if the stopped agent was the leader, and otherwise for the heartbeat.
bool NodePresence::announce(Now now, const model::Node& node, const wire::rpc::NodeHeartbeat& heartbeat,
                            Proposal answer, Effects& effects) {
  const HeartbeatConfig& config = leader_.config().heartbeats;
  const bool keeps_tasks = heartbeat.stop == wire::rpc::Stop::agent;
  const bool is_own = node.name == leader_.config().node_name;
  const Duration by_heartbeat = config.min_ttl + config.grace;
  Duration grace{};
  if (keeps_tasks && heartbeat.stop_grace > Duration{})
    grace = std::min(heartbeat.stop_grace, model::longest_stop_grace);
  else if (keeps_tasks)
    grace = is_own ? config.failover_ttl : by_heartbeat + config.min_ttl;
  const bool waits_long = grace > by_heartbeat + config.min_ttl;
  if (!waits_long && !has_services(node) && !(keeps_tasks && expects_services(leader_.state(), node))) return false;

  // Work that is placed there would wait for the whole grace time. The agent's next registration takes this back. A
  // sole server places nothing while it is stopped, and must not find its node closed when it starts.
  if (waits_long && node.impairment.empty() && (!is_own || leader_.server_addresses().size() > 1)) {
    state::RegisterNode closed{node, {}, now.wall, {}};
    closed.node.events.clear();
    closed.node.impairment = "its agent is stopped";
    leader_.propose(now, std::move(closed), {}, effects);
  }
  std::vector<world::LogField> fields{{"node_id", node.id}, {"node_name", node.name}};
  if (keeps_tasks) fields.push_back({"grace", describe::duration_text(grace)});
  log(effects, world::LogLevel::info, "nomad.heartbeat",
      keeps_tasks ? "agent is stopping, and its tasks keep running" : "machine is shutting down", std::move(fields));
  mark(now, node, model::stop_event({heartbeat.life, now.wall, grace}), std::move(answer), effects);
  return true;
}

void NodePresence::wake(Now now, const std::set<std::string>& expiring, Effects& effects) {
  if (due_.deadline() > now.instant) return;
  for (const std::string& node_id : due_.expired(now)) {
    const auto node = leader_.state().node(node_id);
    if (node == nullptr || node->status != model::NodeStatus::ready || expiring.contains(node_id)) continue;
    if (marking_.contains(node_id)) {
      due_.look_again(now, node_id);
    } else if (!model::is_unresponsive(*node) && has_services(*node)) {
      log(effects, world::LogLevel::warn, "nomad.heartbeat", "node is not responding, so service discovery avoids it",
          {{"node_id", node_id}, {"node_name", node->name}});
      mark(now, *node, model::responsiveness_event(false, now.wall), {}, effects);
    }
  }
}

void NodePresence::mark(Now now, const model::Node& node, model::NodeEvent event, Proposal answer, Effects& effects) {
  marking_.insert(node.id);
  answer.then = [this, node_id = node.id, then = std::move(answer.then)](Now at, const Outcome& outcome, Effects& out) {
    marking_.erase(marking_.find(node_id));
    if (then) then(at, outcome, out);
  };
  leader_.propose(now, state::UpdateNodeStatus{node.id, node.status, std::move(event), {}, now.wall}, std::move(answer),
                  effects);
}

}  // namespace core::server
