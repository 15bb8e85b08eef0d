#include "core/server/leader/drains.hpp"

#include <map>
#include <set>

#include "core/model/node_events.hpp"
#include "core/model/serving.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/batch_work.hpp"
#include "core/scheduler/pacing.hpp"
#include "core/server/leader/job_rows.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::server {
namespace {

constexpr std::uint32_t level_of_restart_turns = 4;

/// When a drain moves an allocation, unless its deadline comes first.
enum class DrainTurn { never, paced, at_deadline, last };

DrainTurn drain_turn(const model::Allocation& alloc, const model::DrainStrategy& drain) {
  if (alloc.job == nullptr || alloc.client_terminal()) return DrainTurn::never;
  if (alloc.job->is_system()) return drain.ignore_system_jobs ? DrainTurn::never : DrainTurn::last;
  if (model::runs_csi_plugin(*alloc.job)) return DrainTurn::last;  // the others need it to release their volumes
  return alloc.job->is_service() ? DrainTurn::paced : DrainTurn::at_deadline;
}

state::Ref<model::Node> draining_node(const state::State& state, std::string_view id) {
  return state.shortlists().draining_nodes().contains(id) ? state.node(id) : nullptr;
}

bool has_only_last(const state::State& state, const model::Node& node) {
  bool has_others = false;
  state.live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    const DrainTurn turn = drain_turn(*alloc, *node.drain_strategy);
    has_others = turn == DrainTurn::paced || turn == DrainTurn::at_deadline;
    return !has_others;
  });
  return !has_others;
}

/// What evaluations have seen since each deadline, by job key. A job may have thousands of allocations and evaluations.
using SeenSinceDeadline = std::map<std::pair<std::string, WallTime>, std::uint64_t>;

// Whether the allocation is to be marked now, without asking its group's roster. One that is marked already waits for
// capacity, and is evaluated once more when the deadline has passed.
bool is_forced_off(Now now, const state::State& state, const model::Allocation& alloc, const model::Node& node,
                   SeenSinceDeadline& seen) {
  const model::DrainStrategy& drain = *node.drain_strategy;
  const DrainTurn turn = drain_turn(alloc, drain);
  if (turn == DrainTurn::never || alloc.server_terminal()) return false;
  if (!drain.is_over(now.wall)) return turn == DrainTurn::last && !alloc.is_migrating() && has_only_last(state, node);
  if (!alloc.is_migrating()) return true;
  const WallTime deadline = drain.deadline < Duration{} ? WallTime{} : drain.force_deadline;
  const auto [known, is_new] = seen.try_emplace({state::Jobs::key(*alloc.job), deadline});
  if (is_new) known->second = evaluated_index(state, *alloc.job, deadline);
  return known->second < node.modify_index;
}

// Whether the drain ends work that is not repeated elsewhere.
bool cuts_off(const model::Allocation& alloc, const model::Node& node, WallTime now) {
  if (alloc.server_terminal() || alloc.desired_transition.cut_off || !alloc.next_allocation.empty()) return false;
  return alloc.job->is_batch() ? scheduler::ends_batch_work(node, now)
                               : alloc.job->is_sysbatch() && node.drain_strategy->is_over(now);
}

}  // namespace

void Drains::all_keys(VisitKey visit) {
  for (auto it = state().shortlists().draining_nodes().begin(); !it.at_end(); ++it)
    keys_of(state::watch::node(it->key), visit);
}

void Drains::keys_of(const state::Touched& row, VisitKey visit) {
  // An open node may offer the room that a job's last instance waits for.
  if (const auto node = row.table == state::Table::nodes ? state().node(row.key) : nullptr; node && node->ready())
    followed_keys([&](std::string_view key) {
      if (key.contains('\0')) visit(key);
    });
  else
    followed_jobs_of(row, visit);
  constexpr std::string_view of_node = "node:";  // see core/state/watch.hpp
  std::string_view id = row.key;
  if (row.table == state::Table::allocs && id.starts_with(of_node))
    id.remove_prefix(of_node.size());
  else if (row.table != state::Table::nodes)
    return;
  const auto node = draining_node(state(), id);
  if (node != nullptr || follows(id)) visit(id);
  if (node == nullptr) return;
  // The turn of the last ones depends on the other jobs of the node.
  state().live_allocs_of_node(id, [&](const state::Ref<model::Allocation>& alloc) {
    const DrainTurn turn = drain_turn(*alloc, *node->drain_strategy);
    const std::string key = state::job_key(alloc->namespace_, alloc->job_id);
    if (turn == DrainTurn::last || (turn != DrainTurn::never && !follows(key))) visit(key);
    return true;
  });
}

Decision Drains::decide(Now now, const std::string& key, Memory& /*memory*/) {
  return key.contains('\0') ? decide_job(now, key) : decide_node(now, key);
}

Decision Drains::decide_job(Now now, const std::string& key) const {
  Decision out{.takes_instances = true};
  state::UpdateDesiredTransition command{{}, {}, now.wall};
  std::set<std::string_view> paced;
  SeenSinceDeadline seen;
  state::Ref<model::Job> own_job;  // the job may have been purged
  for (const model::Allocation* const alloc : allocs_of(state(), key)) {
    const auto node = draining_node(state(), alloc->node_id);
    const DrainTurn turn = node != nullptr ? drain_turn(*alloc, *node->drain_strategy) : DrainTurn::never;
    if (turn == DrainTurn::never) continue;
    out.waits = true;
    own_job = alloc->job;
    const bool is_late = node->drain_strategy->is_over(now.wall);
    if (is_forced_off(now, state(), *alloc, *node, seen)) {
      command.transitions[alloc->id].migrate = true;
      command.transitions[alloc->id].cut_off =
          cuts_off(*alloc, *node, now.wall) && leader().knows(state::level_of_admissions);
    }
    if (!is_late && turn == DrainTurn::paced) paced.insert(alloc->id);
    if (!is_late && node->drain_strategy->force_deadline.is_set()) out.set_alarm(node->drain_strategy->force_deadline);
  }
  const auto job = state().row<state::Jobs>(key);
  // An update's plan may be on its way into the log. From the level of restart turns on, the state passes over marks
  // that were chosen without it. Below that level, the choice must wait.
  const bool is_guarded = state().level().level >= level_of_restart_turns && leader().knows(level_of_restart_turns);
  if (!paced.empty() && !is_guarded && leader().is_taking_instances()) {
    out.again = now.instant + gathering_window;
  } else if (!paced.empty() && job != nullptr) {
    const auto wish_of = [&](const model::Allocation& alloc) {
      if (command.transitions.contains(alloc.id)) return scheduler::MoveWish::moving;
      return paced.contains(alloc.id) ? scheduler::MoveWish::move : scheduler::MoveWish::stay;
    };
    for (const auto& alloc : scheduler::next_moves(state(), *job, wish_of)) {
      command.transitions[alloc->id].migrate = true;
      if (is_guarded) command.chosen_at_index = state().index();
    }
  }
  if (command.transitions.empty()) return out;
  command.evals = {
      evaluation_of(job != nullptr ? *job : *own_job, model::EvalTrigger::node_drain, now, leader().rng())};
  out.commands.emplace_back(std::move(command));
  return out;
}

// A down or disconnected node cannot report that its tasks have exited, so its drain ends at the deadline. Its
// allocations are marked first, because nothing looks at a node whose drain has completed.
Decision Drains::decide_node(Now now, const std::string& id) const {
  const auto node = draining_node(state(), id);
  if (node == nullptr) return {};
  const bool is_late = node->drain_strategy->is_over(now.wall);
  const bool is_silent = !model::is_reachable(node.get());
  bool waits = false;
  SeenSinceDeadline seen;
  state().live_allocs_of_node(id, [&](const state::Ref<model::Allocation>& alloc) {
    waits = is_late && is_silent ? is_forced_off(now, state(), *alloc, *node, seen)
                                 : drain_turn(*alloc, *node->drain_strategy) != DrainTurn::never;
    return !waits;
  });
  // Somebody else's evaluation can end this wait without a write to the node's allocations.
  if (waits && is_late && is_silent) return {.again = now.instant + gathering_window};
  if (waits) return {.waits = true, .alarm = is_late ? WallTime{} : node->drain_strategy->force_deadline};
  state::DrainNode command{.node_id = id, .drain = std::nullopt, .complete = true, .meta = {}};
  command.event = model::NodeEvent{model::node_event::drain_complete, "Drain", {}, now.wall, 0};
  if (is_late) command.event->details["deadline_reached"] = "true";
  command.time = now.wall;
  return {.commands = {std::move(command)},
          .notes = {{world::LogLevel::info, "nomad.drain", "node drain complete", {{"node_id", id}}}}};
}

}  // namespace core::server
