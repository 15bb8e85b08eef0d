#include "core/server/leader/gates/gates.hpp"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/server/leader/gates/batch_queue.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/server/leader/gates/pass_over.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"

namespace core::server {
namespace {

using model::GateStage;

constexpr std::size_t max_gate_changes = 256;     // in one log entry
constexpr Duration upgrade_check_interval = 10s;  // while a decision waits for level 6
constexpr std::size_t max_stalled_children = 64;  // of one parent, in one search

class Recount final : public world::Work {
 public:
  Recount(state::State snapshot, state::Ref<model::NodePool> pool, WallTime now)
      : snapshot_(std::move(snapshot)), pool_(std::move(pool)), now_(now) {}
  void run() override {
    shares_ = tenant_shares(snapshot_, *pool_, now_);
    snapshot_ = {};
  }
  TenantShares take() { return std::move(shares_); }

 private:
  state::State snapshot_;
  state::Ref<model::NodePool> pool_;
  WallTime now_;
  TenantShares shares_;
};

/// The tenants' shares of a queue with dynamic priorities.
struct QueueShares {
  state::Ref<model::NodePool> pool;
  TenantShares shares{};
  Instant valid_until{};
  std::shared_ptr<Recount> recount{};
};

struct LineMemory {
  PassOver pass_over{};
  QueueShares shares{};
  PassOver::Jobs successors{};  // the children for which the last decision has taken slots back
};

/// One decision for one line.
class LineMoves {
 public:
  using Waiter = GateLines::Waiter;
  LineMoves(Now now, Leader& leader, const GateLines& lines) : now_(now), leader_(leader), lines_(lines) {}

  bool depends_on_nodes() const { return depends_on_nodes_; }

  void check_dependencies(const Waiter& waiter) {
    if (waiter.gate->stage != GateStage::dependency) return move(waiter, GateStage::open);
    using enum DependencyState::Verdict;
    const model::JobGate& gate = *waiter.gate;
    const model::Job& job = *waiter.job;
    const bool knows_admissions = leader_.knows(state::level_of_admissions);
    if (gate.update != nullptr && !gate.update->is_unapplied_update()) {
      if (knows_admissions)
        return changes_.push_back({.namespace_ = gate.namespace_,
                                   .job_id = gate.job_id,
                                   .gate_index = gate.modify_index,
                                   .stores_update = true});
      out_.again = now_.instant + upgrade_check_interval;
    }
    const model::JobDependency* decisive = nullptr;
    DependencyState found{met, {}};
    std::vector<model::DependencyRun> runs;
    for (const model::JobDependency& one : dependencies_of(job)) {
      const DependencyState& own = lines_.state_of(job, one);
      runs.push_back(own.run);
      if (own.verdict <= found.verdict) continue;
      decisive = &one;
      found = own;
    }
    if (decisive == nullptr) {
      move(waiter, stage_after(waiter));
      if (knows_admissions) changes_.back().met_by = std::move(runs);
      return;
    }
    const std::string unmet = fmt::format("job \"{}\" {}", decisive->name, found.description);
    if (found.verdict == not_needed && knows_admissions) return skip(waiter, "it is not needed, because " + unmet);
    if (found.verdict != open)
      return move(waiter, GateStage::failed,
                  fmt::format("a dependency on {} cannot be met, because {}", decisive->status, unmet));
    out_.alarm = dependency_deadline(gate, job).value_or(WallTime{});
    if (out_.alarm.is_set() && out_.alarm <= now_.wall)
      move(waiter, GateStage::failed,
           fmt::format("a dependency timed out after {}, because {}",
                       describe::duration_text(job.dependencies->timeout), unmet));
  }

  void fill(const GateLines::Slots& slots, LineMemory& memory) {
    out_.waits = !slots.waiting.empty();
    std::set<GateLines::Order> successors;
    for (const auto& job : std::exchange(memory.successors, {}))
      if (const auto gate = state::gate_of(leader_.state(), *job))
        if (GateLines::Order order{gate->create_index, state::Jobs::key(*job)}; slots.waiting.contains(order))
          successors.insert(std::move(order));
    admit(successors.empty() ? slots.waiting : successors, slots.taken);
    if (changes_.empty() && !slots.waiting.empty() && !slots.stalled.empty()) take_slots_back(slots, memory);
  }

  void advance(const GateLines::Queue& queue, LineMemory& memory) {
    out_.waits = true;  // the shares stay valid while the queue is empty
    QueueShares& known = memory.shares;
    const model::BatchQueueConfig& config = *known.pool->batch_queue_config;
    for (const GateLines::Order& order : queue.placing) {
      if (holds_up_queue(lines_.waiter(order), config.constraint_timeout, queue, memory.pass_over)) return;
      move(lines_.waiter(order), GateStage::open);
    }
    if (queue.waiting.empty() || (config.dynamic_priority && !has_shares(known))) return;
    std::optional<std::pair<std::int64_t, GateLines::Order>> best;
    for (const auto& [rank, orders] : queue.waiting) {
      const Waiter& oldest = lines_.waiter(*orders.begin());
      const std::pair one{
          -queue_priority(*known.pool, *oldest.job, known.shares, now_.wall - oldest.gate->since).total(),
          *orders.begin()};
      if (!best || one < *best) best = one;
    }
    const Waiter& next = lines_.waiter(best->second);
    // Without this charge, one tenant's whole burst would pass before the next recount.
    known.shares.charge(next.rank->first, requested_by(*next.job));
    move(next, GateStage::placing);
  }

  Decision take() {
    if (!changes_.empty()) out_.commands.emplace_back(state::ChangeGates{std::move(changes_), now_.wall});
    return std::move(out_);
  }

 private:
  void admit(const std::set<GateLines::Order>& orders, std::int64_t taken) {
    for (const GateLines::Order& order : orders) {
      const Waiter& waiter = lines_.waiter(order);
      const std::int32_t limit = limit_of(leader_.state(), *waiter.gate, *waiter.job);
      if ((limit > 0 && taken >= limit) || changes_.size() >= max_gate_changes) return;
      ++taken;
      move(waiter, stage_after(waiter));
    }
  }

  // The successors follow in the next decision, because a child that has been placed meanwhile keeps its slot.
  void take_slots_back(const GateLines::Slots& slots, LineMemory& memory) {
    if (!leader_.knows(state::level_of_admissions)) {
      out_.again = now_.instant + upgrade_check_interval;
      return;
    }
    const state::State& state = leader_.state();
    PassOver::Line line{{}, GateStage::limit, slots.last_arrival};
    for (auto key = slots.stalled.begin(); key != slots.stalled.end() && line.stalled.size() < max_stalled_children;
         ++key)
      line.stalled.push_back(state.row<state::Jobs>(*key));
    depends_on_nodes_ = true;
    PassOver::Found found = memory.pass_over.find(state, std::move(line), out_);
    for (const auto& job : found.unfit) {
      const auto gate = state::gate_of(state, *job);
      changes_.push_back({.namespace_ = job->namespace_,
                          .job_id = job->id,
                          .gate_index = gate != nullptr ? gate->modify_index : 0,
                          .stage = GateStage::limit,
                          .eval = evaluation_of(*job, model::EvalTrigger::job_register, now_, leader_.rng()),
                          .returns_slot = true});
    }
    memory.successors = std::move(found.fitting);
  }

  bool has_shares(QueueShares& known) {
    if (known.recount != nullptr) {
      known.shares = std::exchange(known.recount, nullptr)->take();
      const Duration interval = known.pool->batch_queue_config->dynamic_priority->calc_interval;
      known.valid_until = now_.instant + std::clamp<Duration>(interval, 1s, 24h);
    }
    if (now_.instant < known.valid_until) return true;
    if (!changes_.empty()) return false;  // the recount follows them
    known.recount = std::make_shared<Recount>(leader_.state(), known.pool, now_.wall);
    out_.computation = {.label = "count the shares of a queue", .work = known.recount};
    return false;
  }

  bool holds_up_queue(const Waiter& waiter, Duration constraint_timeout, const GateLines::Queue& queue,
                      PassOver& pass_over) {
    const state::State& state = leader_.state();
    const auto blocked = blocked_evaluation(state, *waiter.job);
    if (blocked == nullptr) return has_due_evaluation(state, *waiter.job);
    if (constraint_timeout > Duration{}) {
      constexpr Duration longest = std::chrono::years(100);  // keeps the sum in range
      if (const WallTime until = waiter.gate->stage_since + std::min(constraint_timeout, longest); until > now_.wall) {
        out_.alarm = until;
        return true;
      }
      const auto failures = last_failures(state, *blocked);
      const auto lacks_only_room = [](const auto& group) { return group.second.nodes_exhausted > 0; };
      if (failures != nullptr && !std::ranges::all_of(failures->failed_tg_allocs, lacks_only_room)) return false;
    }
    if (queue.waiting.empty() || !changes_.empty()) return true;
    depends_on_nodes_ = true;
    return pass_over.find(state, {{waiter.job}, GateStage::queue, queue.last_arrival}, out_).unfit.empty();
  }

  GateStage stage_after(const Waiter& waiter) const {
    const state::State& state = leader_.state();
    if (waiter.gate->update != nullptr) return GateStage::open;
    if (waiter.gate->stage == GateStage::dependency && limit_of(state, *waiter.gate, *waiter.job) > 0)
      return GateStage::limit;
    return state::queue_tenant(state.row<state::NodePools>(waiter.job->node_pool).get(), *waiter.job) ? GateStage::queue
                                                                                                      : GateStage::open;
  }

  void move(const Waiter& waiter, GateStage stage, std::string description = {}) {
    const model::JobGate& gate = *waiter.gate;
    state::GateChange change{gate.namespace_, gate.job_id, gate.modify_index, stage, std::move(description)};
    if (gate.waits() && stage >= GateStage::placing) {
      const auto stored = leader_.state().eval(gate.eval_id);  // an operator may have deleted it
      change.eval = stored != nullptr
                        ? *stored
                        : evaluation_of(*waiter.job, model::EvalTrigger::job_register, now_, leader_.rng());
      change.eval->status = stage == GateStage::failed ? model::EvalStatus::failed : model::EvalStatus::pending;
      change.eval->status_description = change.description;
    }
    changes_.push_back(std::move(change));
  }

  void skip(const Waiter& waiter, std::string description) {
    move(waiter, GateStage::failed, std::move(description));
    state::GateChange& change = changes_.back();
    change.skipped = true;
    if (change.eval) change.eval->status = model::EvalStatus::canceled;
  }

  Now now_;
  Leader& leader_;
  const GateLines& lines_;
  std::vector<state::GateChange> changes_;
  Decision out_;
  bool depends_on_nodes_ = false;
};

}  // namespace

void Gates::all_keys(VisitKey visit) { lines_.read_all(state(), visit); }

void Gates::keys_of(const state::Touched& row, VisitKey visit) {
  lines_.read_again(state(), row, visit);
  if (row.table == state::Table::nodes)
    for (const std::string& line : stalled_lines_) visit(line);
}

Decision Gates::decide(Now now, const std::string& key, Memory& memory) {
  LineMoves moves(now, leader(), lines_);
  if (key.front() == GateLines::of_job) {
    if (const auto* const waiter = lines_.waiter_in(key)) moves.check_dependencies(*waiter);
  } else if (key.front() == GateLines::of_parent) {
    if (const auto* const slots = lines_.slots_of(key)) moves.fill(*slots, memory.as<LineMemory>());
  } else if (const auto queue = lines_.queues().find(key); queue != lines_.queues().end()) {
    auto& known = memory.as<LineMemory>();
    if (const auto pool = state().row<state::NodePools>(key.substr(1)); pool != known.shares.pool)
      known.shares = {pool};
    moves.advance(queue->second, known);
  }
  if (moves.depends_on_nodes())
    stalled_lines_.insert(key);
  else
    stalled_lines_.erase(key);
  return moves.take();
}

void Gates::add_metrics(std::vector<base::Metric>& out) const {
  for (const auto& [line, queue] : lines_.queues()) {
    std::size_t jobs = queue.placing.size();
    for (const auto& [rank, orders] : queue.waiting) jobs += orders.size();
    out.push_back(
        base::Metric::gauge_of("nomad.queue.jobs", static_cast<double>(jobs), {{"node_pool", line.substr(1)}}));
  }
}

}  // namespace core::server
