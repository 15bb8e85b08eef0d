#include "core/server/leader/node_leave.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "core/model/node_events.hpp"
#include "core/scheduler/batch_work.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::server {
namespace {

constexpr const char* leaving_message = "Node is leaving";
constexpr const char* life_detail = "agent_life";
constexpr const char* before_detail = "before";

std::string leave_detail(const model::NodeEvent& event, const char* name) {
  const auto found = event.details.find(name);
  return found == event.details.end() ? "" : found->second;
}

bool decides_eligibility(const model::NodeEvent& event) {
  namespace message = model::node_event;
  if (event.subsystem == "Drain") return event.message != message::drain_complete;
  return event.message == message::marked_eligible || event.message == message::marked_ineligible ||
         event.message == message::too_many_rejections;
}

// Returns the node's "Node is leaving" event if that leave can still be reverted, or else null. A leave recorded by an
// earlier release cannot be reverted, because its event lacks the node's previous state.
const model::NodeEvent* open_leave(const model::Node& node) {
  if (node.scheduling_eligibility == model::Eligibility::eligible) return nullptr;
  for (auto event = node.events.rbegin(); event != node.events.rend(); ++event) {
    if (event->message == leaving_message) return leave_detail(*event, before_detail).empty() ? nullptr : &*event;
    if (decides_eligibility(*event)) return nullptr;
  }
  return nullptr;
}

std::string standing_before_leave(const model::Node& node) {
  if (const model::NodeEvent* earlier = open_leave(node)) return leave_detail(*earlier, before_detail);
  if (node.drain_strategy) return "draining";
  return node.scheduling_eligibility == model::Eligibility::eligible ? "eligible" : "ineligible";
}

state::DrainNode drain_for(const wire::rpc::NodeLeave& leave, model::NodeEvent event, Now now) {
  const bool is_forced = leave.deadline <= Duration{};
  state::DrainNode command;
  command.node_id = leave.node_id;
  command.drain = model::DrainStrategy{is_forced ? Duration{-1} : leave.deadline, leave.ignore_system_jobs,
                                       is_forced ? WallTime{} : now.wall + leave.deadline, now.wall};
  command.meta = {{"message", scheduler::leave_drain_message}};
  command.event = std::move(event);
  command.time = now.wall;
  return command;
}

}  // namespace

bool has_left(const model::Node& node) { return open_leave(node) != nullptr; }

std::vector<state::Command> commands_to_leave(const state::State& state, const model::Node& node,
                                              const wire::rpc::NodeLeave& leave, bool knows_drains, Now now, Rng& rng) {
  const std::string life = std::to_string(leave.life);
  std::vector<state::Command> out;
  const model::NodeEvent* const earlier = open_leave(node);
  if (knows_drains && earlier != nullptr && leave_detail(*earlier, life_detail) == life) return out;
  // The agent asks again while its node is eligible, which must not override an operator who has made it so.
  const auto is_this_leave = [&](const model::NodeEvent& event) { return leave_detail(event, life_detail) == life; };
  if (knows_drains && leave.life != 0 && std::ranges::any_of(node.events, is_this_leave)) return out;
  model::NodeEvent event{
      leaving_message, "Drain", {{life_detail, life}, {before_detail, standing_before_leave(node)}}, now.wall, 0};
  if (knows_drains) {
    out.emplace_back(drain_for(leave, std::move(event), now));
    return out;
  }
  out.emplace_back(
      state::UpdateNodeEligibility{node.id, model::Eligibility::ineligible, std::move(event), {}, now.wall});
  state::UpdateDesiredTransition moves;
  moves.time = now.wall;
  state.live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    const bool stays = leave.ignore_system_jobs && alloc->job != nullptr && alloc->job->is_system();
    if (!alloc->terminal() && !stays) moves.transitions[alloc->id].migrate = true;
    return true;
  });
  if (moves.transitions.empty()) return out;
  moves.evals = evaluations_of_node(state, node, model::EvalTrigger::node_drain, now, rng);
  out.emplace_back(std::move(moves));
  return out;
}

std::optional<state::Command> command_to_return(const state::State& state, const model::Node& node, AgentLife life,
                                                Now now, Rng& rng) {
  const model::NodeEvent* const leave = open_leave(node);
  if (leave == nullptr) return std::nullopt;
  // Clients of earlier releases do not identify their process when they leave, so the recorded number is 0.
  const std::string left = leave_detail(*leave, life_detail);
  if (left == "0" ? !life.is_starting : left == std::to_string(life.number)) return std::nullopt;
  const std::string before = leave_detail(*leave, before_detail);
  const bool was_eligible = before == "eligible";
  if (!was_eligible && (before == "draining" || !node.drain_strategy)) return std::nullopt;

  model::NodeEvent event{"Node is back after leaving", "Drain", {}, now.wall, 0};
  std::vector<model::Evaluation> evals;
  if (was_eligible) evals = evaluations_of_node(state, node, model::EvalTrigger::node_update, now, rng);
  if (!node.drain_strategy)
    return state::Command(state::UpdateNodeEligibility{node.id, model::Eligibility::eligible, std::move(event),
                                                       std::move(evals), now.wall});
  return state::Command(
      state::DrainNode{node.id, std::nullopt, was_eligible, false, {}, std::move(event), std::move(evals), now.wall});
}

}  // namespace core::server
