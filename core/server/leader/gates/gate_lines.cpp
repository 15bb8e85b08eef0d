#include "core/server/leader/gates/gate_lines.hpp"

#include <algorithm>

#include "core/model/one_off.hpp"
#include "core/model/serving.hpp"
#include "core/server/leader/gates/batch_queue.hpp"
#include "core/server/leader/gates/pass_over.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/touched_job.hpp"
#include "core/state/cold_tables.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

std::string line_of_parent(const model::Job& child) {
  return static_cast<char>(GateLines::of_parent) + state::job_key(child.namespace_, child.parent_id);
}

std::pair<std::string, std::string> namespace_and_id(const std::string& job_key) {
  const std::size_t end = job_key.find('\0');
  return {job_key.substr(0, end), job_key.substr(end + 1)};
}

// An allocation is `failed` as soon as one task has failed, while others are still being killed or have yet to run.
bool runs_tasks(const state::State& state, const model::Allocation& alloc) {
  if (alloc.client_status != model::ClientStatus::failed) return !alloc.client_terminal();
  const auto is_dead = [](const auto& task) { return task.second.state == model::TaskRunState::dead; };
  return !std::ranges::all_of(alloc.task_states, is_dead) && model::is_reachable(state.node(alloc.node_id).get());
}

// Returns an allocation of the job whose tasks have not all stopped, or null.
state::Ref<model::Allocation> active_alloc(const state::State& state, const std::string& key) {
  const auto [namespace_, id] = namespace_and_id(key);
  state::Ref<model::Allocation> found;
  state.allocs_of_job(namespace_, id, [&](const state::Ref<model::Allocation>& alloc) {
    if (runs_tasks(state, *alloc)) found = alloc;
    return found == nullptr;
  });
  return found;
}

bool is_stalled(const state::State& state, const model::Job& job) {
  const auto summary = state.job_summary(job.namespace_, job.id);
  const auto is_queued = [](const auto& group) { return group.second.queued > 0; };
  return summary != nullptr && std::ranges::any_of(summary->summary, is_queued) && !state::is_gated(state, job) &&
         !holds_resources(state, job.namespace_, job.id) && blocked_evaluation(state, job) != nullptr;
}

}  // namespace

// A child has a slot from when it passes the limit until it is dead and its tasks have stopped.
bool has_slot(const state::State& state, const std::string& key, const model::Job* job) {
  if (job != nullptr && model::is_one_off(*job)) return false;
  const auto gate = state.row<state::JobGates>(key);
  const bool has_passed = gate == nullptr || !gate->blocks() || gate->stage == model::GateStage::queue;
  if (job != nullptr && has_passed && !job->stop && job->status != model::JobStatus::dead) return true;
  const auto alloc = active_alloc(state, key);
  return alloc != nullptr && (alloc->job == nullptr || !model::is_one_off(*alloc->job));
}

void GateLines::read_all(const state::State& state, VisitLine visit) {
  for (auto it = state.shortlists().node_uses().begin(); !it.at_end(); ++it)
    state.live_allocs_of_node(it->key, [&](const state::Ref<model::Allocation>& alloc) {
      if (alloc->job != nullptr && !alloc->job->parent_id.empty()) note_if_purged(state, state::Jobs::key(*alloc->job));
      return true;
    });
  read_gates(state, visit);
}

void GateLines::read_gates(const state::State& state, VisitLine visit) {
  state.rows<state::JobGates>("", [&](const state::Ref<model::JobGate>& gate) {
    remove(state::JobGates::key(*gate), visit);
    add(state, state::JobGates::key(*gate), visit);
    return true;
  });
}

void GateLines::read_again(const state::State& state, const state::Touched& row, VisitLine visit) {
  const auto read_job = [&](std::string_view job_key) {
    const std::string key(job_key);
    note_if_purged(state, key);
    remove(key, visit);
    add(state, key, visit);
    count_slot(state, key, visit);
    if (const std::string line = static_cast<char>(of_parent) + key; slots_.contains(line)) visit(line);
    judge_awaited(state, key, visit);
    judge_awaited(state, launcher_key(key), visit);
  };
  // A node that is lost cannot report that the last tasks of a failed allocation have stopped.
  if (row.table == state::Table::nodes)
    for (const std::string& key : std::exchange(ending_, {})) count_slot(state, key, visit);
  if (row.table == state::Table::node_pools) {
    const std::string line = static_cast<char>(of_pool) + row.key;
    if (!queues_.contains(line)) return;
    read_gates(state, visit);
    visit(line);
    if (const auto pool = state.row<state::NodePools>(row.key); !pool || !pool->batch_queue_config) queues_.erase(line);
  } else if (row.table == state::Table::job_gates) {
    read_job(row.key);
  } else if (row.table == state::Table::run_histories) {
    judge_awaited(state, row.key, visit);  // a launch may have been skipped
  } else if (row.table == state::Table::nodes ? !awaited_.empty()
                                              : !waiters_.empty() || !slots_.empty() || !purged_.empty()) {
    visit_touched_jobs(state, row, read_job);
  } else if (row.table == state::Table::job_summaries && state.row<state::JobGates>(row.key) != nullptr) {
    read_job(row.key);  // the only waiting job may have been released from a hold
  } else if (row.table == state::Table::job_summaries) {
    note_if_purged(state, row.key);
  }
}

const GateLines::Waiter* GateLines::waiter_in(const std::string& line) const {
  const auto found = waiters_.find(line.substr(1 + sizeof(std::uint64_t)));
  return found != waiters_.end() && found->second.line == line ? &found->second : nullptr;
}

const GateLines::Slots* GateLines::slots_of(const std::string& line) const {
  const auto found = slots_.find(line);
  return found != slots_.end() ? &found->second : nullptr;
}

void GateLines::add(const state::State& state, const std::string& key, VisitLine visit) {
  const auto gate = state.row<state::JobGates>(key);
  if (gate == nullptr || gate->stage == model::GateStage::failed) return;
  const auto job = state::waiting_version(state, *gate);
  // A job that an operator holds keeps its place, and lets the others pass.
  if (job == nullptr || (gate->waits() && state::is_held(state, *job))) return;
  const Order order{gate->create_index, key};
  Waiter& waiter = waiters_[key] = {gate, job, static_cast<char>(of_job) + state::sortable(order.first) + key};
  const auto pool = state.row<state::NodePools>(job->node_pool);
  if (gate->stage == model::GateStage::dependency) {
    for (const model::JobDependency& one : dependencies_of(*job)) {
      const WantedRun wanted(*job, one);
      Awaited& awaited = awaited_[state::job_key(job->namespace_, one.name)][wanted];
      if (awaited.by.empty()) awaited.state = dependency_state(state, wanted, zones_);
      awaited.by.insert(waiter.line);
    }
  } else if (gate->stage == model::GateStage::limit) {
    waiter.line = line_of_parent(*job);
    const auto [slots, is_new] = slots_.try_emplace(waiter.line);
    slots->second.waiting.insert(order);
    slots->second.last_arrival = ++arrivals_;
    if (is_new) count_slots(state, *job, visit);
  } else if (const auto tenant = state::queue_tenant(pool.get(), *job)) {
    waiter.line = static_cast<char>(of_pool) + job->node_pool;
    waiter.rank = Rank{*tenant, queue_priority(*pool, *job, {}, {}).total()};
    Queue& queue = queues_[waiter.line];
    (gate->waits() ? queue.waiting[*waiter.rank] : queue.placing).insert(order);
    if (gate->waits()) queue.last_arrival = ++arrivals_;
  }
  visit(waiter.line);
}

void GateLines::remove(const std::string& key, VisitLine visit) {
  const auto removed = waiters_.extract(key);
  if (!removed) return;
  const Waiter& waiter = removed.mapped();
  const Order order{waiter.gate->create_index, key};
  if (waiter.gate->stage == model::GateStage::dependency) {
    for (const model::JobDependency& one : dependencies_of(*waiter.job)) {
      const WantedRun wanted(*waiter.job, one);
      const auto runs = awaited_.try_emplace(state::job_key(waiter.job->namespace_, one.name)).first;
      runs->second[wanted].by.erase(waiter.line);
      if (runs->second[wanted].by.empty()) runs->second.erase(wanted);
      if (runs->second.empty()) awaited_.erase(runs);
    }
  } else if (waiter.gate->stage == model::GateStage::limit) {
    Slots& slots = slots_.at(waiter.line);
    slots.waiting.erase(order);
    if (slots.waiting.empty() && slots.taken == 0) slots_.erase(waiter.line);
  } else if (waiter.rank && queues_.contains(waiter.line)) {
    Queue& queue = queues_.at(waiter.line);
    queue.placing.erase(order);
    queue.waiting[*waiter.rank].erase(order);
    if (queue.waiting[*waiter.rank].empty()) queue.waiting.erase(*waiter.rank);
  }
  visit(waiter.line);
}

void GateLines::count_slots(const state::State& state, const model::Job& child, VisitLine visit) {
  state.hot_jobs(child.namespace_, child.parent_id + "/", [&](const state::Ref<model::Job>& sibling) {
    count_slot(state, state::Jobs::key(*sibling), visit);
    return true;
  });
  const std::string prefix = state::job_key(child.namespace_, child.parent_id + "/");
  for (auto it = purged_.lower_bound(prefix); it != purged_.end() && it->first.starts_with(prefix); ++it)
    count_slot(state, it->first, visit);
}

// Only its allocations still tell whose child a purged job was. A job has a summary until it is purged.
void GateLines::note_if_purged(const state::State& state, const std::string& key) {
  purged_.erase(key);
  if (state.row<state::JobSummaries>(key) != nullptr) return;
  const auto alloc = active_alloc(state, key);
  if (alloc != nullptr && alloc->job != nullptr && !alloc->job->parent_id.empty())
    purged_.emplace(key, line_of_parent(*alloc->job));
}

void GateLines::count_slot(const state::State& state, const std::string& key, VisitLine visit) {
  const auto job = state.row<state::Jobs>(key);
  const auto held = slot_holders_.find(key);
  const bool had_slot = held != slot_holders_.end();
  if (!had_slot && job == nullptr && !purged_.contains(key)) return;
  const auto slots = slots_.find(had_slot ? held->second : job != nullptr ? line_of_parent(*job) : purged_.at(key));
  if (slots == slots_.end()) return;
  const bool has = has_slot(state, key, job.get());
  if (has && (job == nullptr || job->status == model::JobStatus::dead || state::is_gated(state, *job)))
    ending_.insert(key);
  else
    ending_.erase(key);
  std::set<std::string>& stalled = slots->second.stalled;
  if (has && job != nullptr && is_stalled(state, *job) ? stalled.insert(key).second : stalled.erase(key) > 0)
    visit(slots->first);
  if (has == had_slot) return;
  slots->second.taken += had_slot ? -1 : 1;
  visit(slots->first);
  if (had_slot)
    slot_holders_.erase(held);
  else
    slot_holders_.emplace(key, slots->first);
  if (slots->second.waiting.empty() && slots->second.taken == 0) slots_.erase(slots);
}

// Thousands of jobs may wait for one, so only a new verdict reaches them.
void GateLines::judge_awaited(const state::State& state, const std::string& key, VisitLine visit) {
  const auto found = awaited_.find(key);
  if (found == awaited_.end()) return;
  for (auto& [wanted, awaited] : found->second) {
    const DependencyState before = std::exchange(awaited.state, dependency_state(state, wanted, zones_));
    if (before.verdict != awaited.state.verdict)
      for (const std::string& line : awaited.by) visit(line);
  }
}

}  // namespace core::server
