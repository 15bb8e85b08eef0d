#include "core/api/plans/drain_effects.hpp"

#include <fmt/format.h>

#include "core/api/overview/causes.hpp"
#include "core/model/unresponsive.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/roster.hpp"

namespace core::api {
namespace {

DrainEffect effect_on_batch_work(bool is_forced, bool has_deadline) {
  if (is_forced) return {DrainAction::stop, false, "is stopped before it finishes, and is not run again"};
  DrainEffect out{DrainAction::finish, true, "runs until it finishes"};
  out.notes.emplace_back(has_deadline ? "At the deadline it is stopped, and is not run again."
                                      : "The drain waits for it.");
  return out;
}

}  // namespace

DrainEffects::DrainEffects(const Call& call, const DrainForecast& forecast) : call_(call), forecast_(forecast) {
  forecast.before_deadline().nodes("", [&](const state::Ref<model::Node>& node) {
    if (!node->drain_strategy)
      for (const auto& [name, volume] : node->host_volumes) volumes_elsewhere_.insert(name);
    return call.budget.spend(20 + 20 * node->host_volumes.size());
  });
}

DrainEffect DrainEffects::of(const model::Allocation& alloc, const model::DrainStrategy& drain) {
  const model::Job& job = *alloc.job;
  if (alloc.server_terminal()) return {DrainAction::stopping, false, "is shutting down"};
  const bool is_forced = drain.is_over(call_.now.wall);
  const bool has_deadline = drain.force_deadline.is_set();
  if (job.is_system() && drain.ignore_system_jobs) return {DrainAction::keep, false, "keeps running"};
  if (job.is_system())
    return {DrainAction::stop, false, is_forced ? "is stopped" : "is stopped last, as it is a system job"};
  const auto early = forecast_.before_deadline().alloc(alloc.id);
  const bool waits = early != nullptr && !early->terminal() && !model::runs_csi_plugin(job);
  if (const auto next = forecast_.at_end().replacement_of(alloc.id)) return of_move(alloc, *next, waits, has_deadline);
  const model::AllocMetric* const failure = forecast_.failure_of(alloc);
  if (failure == nullptr && !job.is_service()) return effect_on_batch_work(is_forced, has_deadline);
  if (failure == nullptr) return {DrainAction::stop, waits, "is stopped and not replaced"};
  DrainEffect out{DrainAction::unplaced, waits, "cannot move: " + why_unplaced(alloc, *failure)};
  out.notes.emplace_back(!waits         ? "It is stopped, and stays down until a node can run it."
                         : has_deadline ? "It keeps running until the deadline, and is then stopped."
                                        : "It keeps running, and the drain does not end.");
  return out;
}

DrainEffect DrainEffects::of_move(const model::Allocation& alloc, const model::Allocation& next, bool waits,
                                  bool has_deadline) {
  DrainEffect out{DrainAction::move, waits, "moves"};
  if (waits && alloc.job->is_service()) {
    const Awaited& awaited = awaited_by(alloc);
    out.text = awaited.alloc_id == alloc.id ? awaited.own_text : awaited.text;
    if (has_deadline) out.text += ", or at the deadline";
  }
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr) return out;
  if (group->count == 1 && !(next.handover && next.handover->overlaps()))
    out.notes.emplace_back("It is the only instance, and is down until its replacement has started.");
  for (const auto& [name, request] : model::volume_uses(alloc, "host"))
    if (!request->read_only)
      out.notes.push_back(fmt::format("The data in its host volume \"{}\" is not copied.", name));
  if (group->ephemeral_disk && group->ephemeral_disk->sticky && !group->ephemeral_disk->migrate)
    out.notes.emplace_back("Its sticky disk starts empty.");
  return out;
}

std::string DrainEffects::why_unplaced(const model::Allocation& alloc, const model::AllocMetric& metric) const {
  for (const auto& [name, request] : model::volume_uses(alloc, "host")) {
    if (!volumes_elsewhere_.contains(name)) return fmt::format("its volume \"{}\" is only here", name);
    if (request->sticky && !metric.volume_waits.empty()) return fmt::format("its sticky volume \"{}\" is here", name);
  }
  const auto current = call_.state().job(alloc.namespace_, alloc.job_id);
  const model::Job& job = current->find_group(alloc.task_group) != nullptr ? *current : *alloc.job;
  if (metric.nodes_evaluated == 0)
    return fmt::format("its datacenters have no other eligible node in pool \"{}\"", job.node_pool);
  return placement_cause(job, *job.find_group(alloc.task_group), metric);
}

// Finds the instance that uses up the group's `migrate.max_parallel`.
const DrainEffects::Awaited& DrainEffects::awaited_by(const model::Allocation& alloc) {
  const auto [entry, is_new] = awaited_.try_emplace({alloc.namespace_, alloc.job_id, alloc.task_group});
  Awaited& awaited = entry->second;
  if (!is_new) return awaited;
  awaited.text = "moves when the group's missing instances run";
  const state::State& state = forecast_.before_deadline();
  const auto job = state.job(alloc.namespace_, alloc.job_id);
  const model::TaskGroup* const group = job != nullptr ? job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return awaited;
  using scheduler::Roster;
  const auto allocs = scheduler::allocs_by_group(state, *job)[group->name];
  call_.budget.spend(100 * allocs.size());
  const auto [kind, other, text, instance] =
      Roster(state, *job, *group, Roster::Purpose::migration, allocs).obstacle_for(alloc);
  if (kind == Roster::Obstacle::Kind::forbidden)
    awaited.text = "moves when its migrate.max_parallel is above 0";
  else if (other == &alloc && model::presence_of(*state.node(alloc.node_id)) == model::Presence::agent_stopped)
    awaited.text = "moves when the agent of its node runs again";
  else if (kind == Roster::Obstacle::Kind::leaving)
    awaited = {other->id, fmt::format("moves when {} has moved", other->name), "moves when its replacement is ready"};
  else if (other == nullptr && instance != alloc.name)
    awaited.text = fmt::format("moves when {} runs", instance);
  else if (kind == Roster::Obstacle::Kind::no_node)
    awaited.text = "is the last instance that serves. It moves when another node can take it";
  else if (other != nullptr)
    awaited = {other->id, fmt::format("moves when {} on {} is healthy", other->name, other->node_name),
               kind == Roster::Obstacle::Kind::recovering
                   ? "has not been healthy since its last move. It moves again when it becomes healthy"
                   : "is not healthy. It moves when its group has recovered"};
  return awaited;
}

}  // namespace core::api
