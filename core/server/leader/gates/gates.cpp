#include "core/server/leader/gates/gates.hpp"

#include <span>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/touched_job.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"

namespace core::server {
namespace {

using model::GateStage;

constexpr std::size_t max_gate_changes = 256;  // in one log entry
constexpr Duration gate_retry = 1s;

std::span<const model::JobDependency> dependencies_of(const model::Job& job) {
  return job.dependencies ? job.dependencies->jobs : std::span<const model::JobDependency>();
}

std::string parent_key_of(const model::Job& job) { return state::job_key(job.namespace_, job.parent_id); }

std::pair<std::string, std::string> namespace_and_id(const std::string& job_key) {
  const std::size_t end = job_key.find('\0');
  return {job_key.substr(0, end), job_key.substr(end + 1)};
}

// A child has a slot from when it passes the limit until it is dead and its tasks have stopped.
bool has_slot(const state::State& state, const std::string& key, const model::Job* job) {
  const auto gate = state.row<state::JobGates>(key);
  const bool has_passed = gate == nullptr || !gate->blocks() || gate->stage == GateStage::queue;
  if (job != nullptr && has_passed && !job->stop && job->status != model::JobStatus::dead) return true;
  const auto [namespace_, id] = namespace_and_id(key);
  return holds_resources(state, namespace_, id);
}

}  // namespace

class Gates::Recount final : public world::Work {
 public:
  Recount(state::State snapshot, state::Ref<model::NodePool> pool, WallTime now)
      : snapshot_(std::move(snapshot)), pool_(std::move(pool)), now_(now) {}
  void run() override {
    shares_ = tenant_shares(snapshot_, *pool_, now_);
    snapshot_ = {};
  }
  const state::Ref<model::NodePool>& pool() const { return pool_; }
  TenantShares take() { return std::move(shares_); }

 private:
  state::State snapshot_;
  state::Ref<model::NodePool> pool_;
  WallTime now_;
  TenantShares shares_;
};

void Gates::begin(Now now, Effects&) {
  leader_.state().rows<state::JobGates>("", [&](const state::Ref<model::JobGate>& gate) {
    refresh(state::JobGates::key(*gate));
    look_at_ = now.instant;
    return true;
  });
}

void Gates::applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) {
  const bool follows_jobs = !waiters_.empty() || !slots_.empty();
  std::set<std::string> keys;
  for (const state::Touched& row : result.touched) {
    if (row.table == state::Table::job_gates) {
      keys.insert(row.key);
    } else if (row.table == state::Table::node_pools && queues_.contains(row.key)) {
      queues_.at(row.key).recount_at = {};
      look_at_ = now.instant;
      begin(now, effects);
    } else if (follows_jobs && (row.table != state::Table::nodes || !awaited_.empty())) {
      visit_touched_jobs(leader_.state(), row, [&](std::string_view key) { keys.emplace(key); });
    }
  }
  if (const auto* const hold = base::get_if<state::HoldJob>(&command))
    keys.insert(state::job_key(hold->namespace_, hold->job_id));
  for (const std::string& key : keys) {
    const bool waited = waiters_.contains(key);
    refresh(key);
    job_changed(key);
    if (waited || waiters_.contains(key) || !unchecked_.empty() || !changed_slots_.empty()) look_at_ = now.instant;
  }
}

void Gates::refresh(const std::string& key) {
  if (const auto known = waiters_.extract(key)) unindex({known.mapped().gate->create_index, key}, known.mapped());
  const auto gate = leader_.state().row<state::JobGates>(key);
  if (gate == nullptr || gate->stage == GateStage::failed) return;
  const auto job = state::waiting_version(leader_.state(), *gate);
  // A job that an operator holds keeps its place, and lets the others pass.
  if (job == nullptr || (gate->waits() && state::is_held(leader_.state(), *job))) return;
  index({gate->create_index, key}, waiters_.emplace(key, Waiter{gate, job}).first->second);
}

void Gates::index(const Order& order, Waiter& waiter) {
  const state::State& state = leader_.state();
  const model::Job& job = *waiter.job;
  const auto pool = state.row<state::NodePools>(job.node_pool);
  if (waiter.gate->stage == GateStage::dependency) {
    for (const model::JobDependency& one : dependencies_of(job)) {
      Awaited& awaited = awaited_[state::job_key(job.namespace_, one.name)][one.status];
      if (awaited.by.empty()) awaited.state = dependency_state(state, job.namespace_, one);
      awaited.by.insert(order);
    }
    if (const auto deadline = dependency_deadline(*waiter.gate, job)) timeouts_.emplace(*deadline, order);
    unchecked_.insert(order);
  } else if (waiter.gate->stage == GateStage::limit) {
    const auto [slots, is_new] = slots_.try_emplace(parent_key_of(job));
    slots->second.waiting.insert(order);
    changed_slots_.insert(slots->first);
    if (is_new)
      state.hot_jobs(job.namespace_, job.parent_id + "/", [&](const state::Ref<model::Job>& child) {
        count_slot(state::Jobs::key(*child));
        return true;
      });
  } else if (const auto tenant = state::queue_tenant(pool.get(), job)) {
    waiter.rank = Rank{*tenant, queue_priority(*pool, job, {}, {}).total()};
    Queue& queue = queues_[job.node_pool];
    (waiter.gate->waits() ? queue.waiting[*waiter.rank] : queue.placing).insert(order);
  } else {
    unchecked_.insert(order);  // its queue was removed
  }
}

void Gates::unindex(const Order& order, const Waiter& waiter) {
  const model::Job& job = *waiter.job;
  unchecked_.erase(order);
  if (waiter.gate->stage == GateStage::dependency) {
    for (const model::JobDependency& one : dependencies_of(job)) {
      const std::string key = state::job_key(job.namespace_, one.name);
      auto& by_status = awaited_[key];
      by_status[one.status].by.erase(order);
      if (by_status[one.status].by.empty()) by_status.erase(one.status);
      if (by_status.empty()) awaited_.erase(key);
    }
    if (const auto deadline = dependency_deadline(*waiter.gate, job)) timeouts_.erase({*deadline, order});
  } else if (waiter.gate->stage == GateStage::limit) {
    slots_.at(parent_key_of(job)).waiting.erase(order);
    changed_slots_.insert(parent_key_of(job));
  } else if (waiter.rank) {
    Queue& queue = queues_.at(job.node_pool);
    queue.placing.erase(order);
    queue.waiting[*waiter.rank].erase(order);
    if (queue.waiting[*waiter.rank].empty()) queue.waiting.erase(*waiter.rank);
  }
}

void Gates::count_slot(const std::string& key) {
  const auto job = leader_.state().row<state::Jobs>(key);
  const auto held = slot_holders_.find(key);
  const bool had_slot = held != slot_holders_.end();
  if (!had_slot && job == nullptr) return;
  const auto slots = slots_.find(had_slot ? held->second : parent_key_of(*job));
  if (slots == slots_.end() || has_slot(leader_.state(), key, job.get()) == had_slot) return;
  slots->second.taken += had_slot ? -1 : 1;
  changed_slots_.insert(slots->first);
  if (had_slot)
    slot_holders_.erase(held);
  else
    slot_holders_.emplace(key, slots->first);
}

void Gates::job_changed(const std::string& key) {
  count_slot(key);
  if (slots_.contains(key)) changed_slots_.insert(key);
  const auto found = awaited_.find(key);
  if (found == awaited_.end()) return;
  const auto [namespace_, id] = namespace_and_id(key);
  for (auto& [status, awaited] : found->second) {
    const auto before = awaited.state.verdict;
    awaited.state = dependency_state(leader_.state(), namespace_, {id, status});
    if (awaited.state.verdict != before) unchecked_.insert(awaited.by.begin(), awaited.by.end());
  }
}

void Gates::wake(Now now, Effects& effects) {
  if (deadline() > now.instant) return;
  look_at_ = Instant::never();
  while (!timeouts_.empty() && timeouts_.begin()->first <= now.wall)
    unchecked_.insert(timeouts_.extract(timeouts_.begin()).value().second);
  if (!timeouts_.empty()) look_within(now, timeouts_.begin()->first - now.wall);
  std::erase_if(queues_, [&](const auto& one) {
    const auto pool = leader_.state().row<state::NodePools>(one.first);
    return pool == nullptr || !pool->batch_queue_config;
  });
  for (auto& [pool, queue] : queues_) advance(now, pool, queue, effects);
  while (!changed_slots_.empty() && changes_.size() < max_gate_changes) {
    const auto slots = slots_.find(changed_slots_.extract(changed_slots_.begin()).value());
    fill(now, slots->second);
    if (slots->second.waiting.empty() && slots->second.taken == 0) slots_.erase(slots);
  }
  while (!unchecked_.empty() && changes_.size() < max_gate_changes)
    check_waiter(now, waiters_.at(unchecked_.extract(unchecked_.begin()).value().second));
  if (changes_.empty()) return;

  const auto then = [this](Now at, const Outcome& outcome, Effects& out) {
    is_proposing_ = false;
    look_at_ = at.instant;
    if (outcome.is_applied()) return;
    not_before_ = at.instant + gate_retry;
    begin(at, out);
  };
  is_proposing_ = true;
  leader_.propose(now, state::ChangeGates{std::exchange(changes_, {}), now.wall}, {.then = then}, effects);
}

void Gates::check_waiter(Now now, const Waiter& waiter) {
  if (waiter.gate->stage != GateStage::dependency) return move(now, waiter, GateStage::open);
  const model::Job& job = *waiter.job;
  std::string unmet;
  for (const model::JobDependency& one : dependencies_of(job)) {
    const DependencyState& found = awaited_.at(state::job_key(job.namespace_, one.name)).at(one.status).state;
    if (found.verdict == DependencyState::Verdict::met) continue;
    unmet = fmt::format("job \"{}\" {}", one.name, found.description);
    if (found.verdict == DependencyState::Verdict::impossible)
      return move(now, waiter, GateStage::failed,
                  fmt::format("a dependency on {} cannot be met, because {}", one.status, unmet));
  }
  if (unmet.empty()) return move(now, waiter, stage_after(waiter));
  if (const auto deadline = dependency_deadline(*waiter.gate, job); deadline && *deadline <= now.wall)
    move(now, waiter, GateStage::failed,
         fmt::format("a dependency timed out after {}, because {}", describe::duration_text(job.dependencies->timeout),
                     unmet));
}

void Gates::fill(Now now, const Slots& slots) {
  std::int64_t taken = slots.taken;
  for (const Order& order : slots.waiting) {
    const Waiter& waiter = waiters_.at(order.second);
    const std::int32_t limit = limit_of(leader_.state(), *waiter.gate, *waiter.job);
    if ((limit > 0 && taken >= limit) || changes_.size() >= max_gate_changes) return;
    ++taken;
    move(now, waiter, stage_after(waiter));
  }
}

void Gates::advance(Now now, const std::string& pool_name, Queue& queue, Effects& effects) {
  const auto pool = leader_.state().row<state::NodePools>(pool_name);
  for (const Order& order : queue.placing) {
    const Waiter& waiter = waiters_.at(order.second);
    if (holds_up_queue(now, waiter, pool->batch_queue_config->constraint_timeout)) return;
    move(now, waiter, GateStage::open);
  }
  if (queue.waiting.empty()) return;
  if (pool->batch_queue_config->dynamic_priority && queue.recount_at <= now.instant) {
    if (recount_ != nullptr) return;
    recount_ = std::make_shared<Recount>(leader_.state(), pool, now.wall);
    recount_token_ = leader_.next_computation();
    effects.world.emplace_back(world::Compute{recount_token_, "count the shares of a queue", recount_});
    return;
  }
  std::optional<std::pair<std::int64_t, Order>> best;
  for (const auto& [rank, orders] : queue.waiting) {
    const Waiter& oldest = waiters_.at(orders.begin()->second);
    const std::pair one{-queue_priority(*pool, *oldest.job, queue.shares, now.wall - oldest.gate->since).total(),
                        *orders.begin()};
    if (!best || one < *best) best = one;
  }
  const Waiter& next = waiters_.at(best->second.second);
  // Without this charge, one tenant's whole burst would pass before the next recount.
  queue.shares.charge(next.rank->first, requested_by(*next.job));
  move(now, next, GateStage::placing);
}

bool Gates::computed(Now now, world::ComputeToken token, Effects&) {
  if (recount_ == nullptr || token != recount_token_) return false;
  const auto done = std::exchange(recount_, nullptr);
  const auto queue = queues_.find(done->pool()->name);
  if (queue != queues_.end() && leader_.state().row<state::NodePools>(queue->first) == done->pool()) {
    queue->second.shares = done->take();
    queue->second.recount_at =
        now.instant + std::clamp<Duration>(done->pool()->batch_queue_config->dynamic_priority->calc_interval, 1s, 24h);
  }
  look_at_ = now.instant;
  return true;
}

bool Gates::holds_up_queue(Now now, const Waiter& waiter, Duration constraint_timeout) {
  const state::State& state = leader_.state();
  if (has_due_evaluation(state, *waiter.job)) return true;
  state::Ref<model::Evaluation> blocked;
  state.evals_of_job(waiter.job->namespace_, waiter.job->id, [&](const state::Ref<model::Evaluation>& eval) {
    if (eval->status == model::EvalStatus::blocked) blocked = eval;
    return blocked == nullptr;
  });
  if (blocked == nullptr || state::is_held(state, *waiter.job)) return false;
  const auto failures = last_failures(state, *blocked);
  const auto lacks_only_room = [](const auto& group) { return group.second.nodes_exhausted > 0; };
  if (constraint_timeout <= Duration{} || failures == nullptr ||
      std::ranges::all_of(failures->failed_tg_allocs, lacks_only_room))
    return true;
  const Duration waited = std::max(now.wall - waiter.gate->stage_since, Duration{});
  if (waited >= constraint_timeout) return false;
  look_within(now, constraint_timeout - waited);
  return true;
}

model::GateStage Gates::stage_after(const Waiter& waiter) const {
  const state::State& state = leader_.state();
  if (waiter.gate->update != nullptr) return GateStage::open;
  if (waiter.gate->stage == GateStage::dependency && limit_of(state, *waiter.gate, *waiter.job) > 0)
    return GateStage::limit;
  return state::queue_tenant(state.row<state::NodePools>(waiter.job->node_pool).get(), *waiter.job) ? GateStage::queue
                                                                                                    : GateStage::open;
}

void Gates::move(Now now, const Waiter& waiter, model::GateStage stage, std::string description) {
  const model::JobGate& gate = *waiter.gate;
  state::GateChange change{gate.namespace_, gate.job_id, gate.modify_index, stage, std::move(description)};
  if (gate.waits() && stage >= GateStage::placing) {
    const auto stored = leader_.state().eval(gate.eval_id);  // an operator may have deleted it
    change.eval =
        stored != nullptr ? *stored : evaluation_of(*waiter.job, model::EvalTrigger::job_register, now, leader_.rng());
    change.eval->status = stage == GateStage::failed ? model::EvalStatus::failed : model::EvalStatus::pending;
    change.eval->status_description = change.description;
  }
  changes_.push_back(std::move(change));
}

void Gates::look_within(Now now, Duration wait) {
  look_at_ = std::min(look_at_, now.instant + std::min(wait, longest_wait));
}

void Gates::add_metrics(std::vector<base::Metric>& out) const {
  for (const auto& [pool, queue] : queues_) {
    std::size_t jobs = queue.placing.size();
    for (const auto& [rank, orders] : queue.waiting) jobs += orders.size();
    out.push_back(base::Metric::gauge_of("nomad.queue.jobs", static_cast<double>(jobs), {{"node_pool", pool}}));
  }
}

}  // namespace core::server
