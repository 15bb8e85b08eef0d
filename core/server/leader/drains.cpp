#include "core/server/leader/drains.hpp"

#include <algorithm>

#include "core/scheduler/pacing.hpp"
#include "core/server/leader/drain_order.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/touched_job.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

constexpr std::uint32_t level_of_restart_turns = 4;

}  // namespace

void Drains::Moves::add(const model::Allocation& alloc) {
  command.transitions[alloc.id].migrate = true;
  if (alloc.job != nullptr) jobs.emplace(JobKey{alloc.namespace_, alloc.job_id}, alloc.job);
}

// Marks the allocation for migration. If it is already marked, it is waiting for capacity, and is evaluated once more
// when the drain deadline passes.
void Drains::move(const model::Allocation& alloc, bool late, Moves& moves) {
  if (alloc.server_terminal()) return;
  const bool waits = alloc.is_migrating();
  if (waits && (!late || !forced_.insert(alloc.id).second)) return;
  moves.add(alloc);
}

void Drains::begin(Now now, Effects&) {
  for (auto it = leader_.state().shortlists().draining_nodes().begin(); !it.at_end(); ++it) draining_.insert(it->key);
  if (!draining_.empty()) look_at_ = now.instant;
}

void Drains::applied(Now now, const state::Command&, const state::Applied& result, Effects&) {
  for (const state::Touched& row : result.touched) {
    if (row.table == state::Table::nodes) waiting_.clear();
    if (!waiting_.empty())
      visit_touched_jobs(leader_.state(), row, [&](std::string_view key) { waiting_.erase(std::string(key)); });
    if (row.table == state::Table::nodes) {
      const auto node = leader_.state().node(row.key);
      if (node != nullptr && node->drain_strategy)
        draining_.insert(row.key);
      else if (draining_.erase(row.key) == 0)
        continue;
    } else if ((row.table != state::Table::allocs && row.table != state::Table::jobs) || draining_.empty()) {
      continue;
    }
    look_at_ = std::min(look_at_, now.instant + gathering_window);
  }
}

void Drains::wake(Now now, Effects& effects) {
  if (proposing_ != 0 || look_at_ > now.instant) return;
  look_at_ = Instant::never();
  if (draining_.empty()) forced_.clear();
  Moves moves;
  moves.command.time = now.wall;
  std::set<JobKey> services;
  std::vector<state::Ref<model::Node>> drained;
  for (const std::string& id : draining_)
    if (auto node = leader_.state().node(id); node && node->drain_strategy && look(now, *node, moves, services))
      drained.push_back(std::move(node));
  // An update's plan may be on its way into the log. From the level of restart turns on, the state passes over marks
  // that were chosen without it. Below that level, the choice must wait.
  const bool is_guarded =
      leader_.state().level().level >= level_of_restart_turns && leader_.knows(level_of_restart_turns);
  if (!is_guarded && !services.empty() && leader_.is_taking_instances()) {
    services.clear();
    look_at_ = std::min(look_at_, now.instant + gathering_window);
  }
  for (const JobKey& job : services) {
    std::string key = state::job_key(job.first, job.second);
    if (waiting_.contains(key) || !drained.empty()) continue;  // the end of a drain causes another look
    move_some(job, moves);
    if (!moves.jobs.contains(job)) waiting_.insert(std::move(key));
  }
  // A drain that ends now could not repeat a move that was passed over.
  if (is_guarded && drained.empty()) moves.command.chosen_at_index = leader_.state().index();
  // Propose the migrations first, because a new leader ignores nodes whose drain has completed.
  propose_moves(now, std::move(moves), effects);
  for (const auto& node : drained) end_drain(now, *node, node->drain_strategy->is_over(now.wall), effects);
}

void Drains::propose_moves(Now now, Moves moves, Effects& effects) {
  if (moves.command.transitions.empty()) return;
  for (const auto& [key, job] : moves.jobs) {
    const auto current = leader_.state().job(key.first, key.second);
    moves.command.evals.push_back(
        evaluation_of(current != nullptr ? *current : *job, model::EvalTrigger::node_drain, now, leader_.rng()));
  }
  propose(now, std::move(moves.command), effects);
}

bool Drains::look(Now now, const model::Node& node, Moves& moves, std::set<JobKey>& services) {
  const model::DrainStrategy& drain = *node.drain_strategy;
  const bool late = drain.is_over(now.wall);
  std::vector<state::Ref<model::Allocation>> last;
  bool others = false;
  leader_.state().live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->job == nullptr) return true;
    if (alloc->job->is_system()) {
      if (!drain.ignore_system_jobs) last.push_back(alloc);
      return true;
    }
    if (is_csi_plugin(*alloc->job)) {
      last.push_back(alloc);
      return true;
    }
    others = true;
    if (late)
      move(*alloc, late, moves);
    else if (alloc->job->is_service())
      services.emplace(alloc->namespace_, alloc->job_id);
    return true;
  });
  if (late || !others)
    for (const auto& alloc : last) move(*alloc, late, moves);
  // A down or disconnected node cannot report that its tasks have exited.
  const bool silent = node.status == model::NodeStatus::down || node.status == model::NodeStatus::disconnected;
  if ((!others && last.empty()) || (late && silent)) return true;
  if (!late && drain.force_deadline.is_set())
    look_at_ = std::min(look_at_, now.instant + std::min(drain.force_deadline - now.wall, longest_wait));
  return false;
}

void Drains::move_some(const JobKey& key, Moves& moves) const {
  const auto job = leader_.state().job(key.first, key.second);
  if (job == nullptr) return;
  const auto wish_of = [&](const model::Allocation& alloc) {
    if (moves.command.transitions.contains(alloc.id)) return scheduler::MoveWish::moving;
    return draining_.contains(alloc.node_id) ? scheduler::MoveWish::move : scheduler::MoveWish::stay;
  };
  for (const auto& alloc : scheduler::next_moves(leader_.state(), *job, wish_of)) moves.add(*alloc);
}

void Drains::end_drain(Now now, const model::Node& node, bool late, Effects& effects) {
  log(effects, world::LogLevel::info, "nomad.drain", "node drain complete", {{"node_id", node.id}});
  state::DrainNode command{.node_id = node.id, .drain = std::nullopt, .complete = true, .meta = {}};
  command.event = model::NodeEvent{"Node drain complete", "Drain", {}, now.wall, 0};
  if (late) command.event->details["deadline_reached"] = "true";
  command.time = now.wall;
  propose(now, std::move(command), effects);
}

void Drains::propose(Now now, state::Command command, Effects& effects) {
  ++proposing_;
  const auto then = [this](Now at, const Outcome& outcome, Effects&) {
    --proposing_;
    look_at_ = std::min(look_at_, at.instant + (outcome.is_applied() ? gathering_window : 1s));
  };
  leader_.propose(now, std::move(command), {.then = then, .takes_instances = true}, effects);
}

}  // namespace core::server
