#include "core/server/leader/rebalancing.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/model/serving.hpp"
#include "core/scheduler/pacing.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::server {
namespace {

using model::MoveStatus;

constexpr Duration usual_move_timeout = 5min;

/// The timeouts of the moves that wait for an allocation to serve, by position.
struct MoveTimeouts {
  std::string rebalance_id;
  std::map<std::size_t, Instant> until;
};

/// What the jobs share during one look at the rebalance.
struct RebalanceLook {
  Now now;
  const state::State& state;
  const model::Rebalance& rebalance;
  const std::map<std::size_t, Instant>& earlier_timeouts;
  std::map<std::size_t, Instant> timeouts{};
  std::map<std::string_view, std::size_t> first_departures{};  // the first open move off each node
  std::vector<state::MoveChange> changes{};
};

/// Advances the moves of one job.
class JobMoves {
 public:
  JobMoves(RebalanceLook& look, const model::Job& job, const std::vector<std::size_t>& moves)
      : look_(look), job_(job), moves_(moves) {
    look.state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (!alloc->terminal()) live_.push_back(alloc.get());
      if (alloc->create_index <= look.rebalance.create_index) return true;
      const model::Allocation*& first = replacements_[alloc->previous_allocation];
      if (first == nullptr || alloc->create_index < first->create_index) first = alloc.get();
      return true;
    });
  }

  void advance() {
    std::vector<std::size_t> pending;
    const std::size_t changes_before = look_.changes.size();
    for (const std::size_t at : moves_) {
      if (move(at).status == MoveStatus::pending) pending.push_back(at);
      if (move(at).status != MoveStatus::moving) continue;
      is_moving_ = true;
      follow(at);
    }
    if (pending.empty() || look_.changes.size() > changes_before) return;
    const std::string_view outdated = why_outdated();
    if (outdated.empty()) return begin_some(pending);
    for (const std::size_t at : pending) change(at, MoveStatus::skipped, outdated);
  }

 private:
  const model::RebalanceMove& move(std::size_t at) const { return look_.rebalance.moves[at]; }
  void change(std::size_t at, MoveStatus status, std::string_view why = "") {
    look_.changes.push_back({at, status, std::string(why)});
  }
  model::Serving serving_of(const model::Allocation& alloc) const {
    return model::serving_of(alloc, look_.state.node(alloc.node_id).get());
  }

  // The timer runs for as long as each look calls this.
  bool has_timed_out(std::size_t at) {
    const auto& migrate = job_.find_group(move(at).task_group)->migrate;
    const auto known = look_.earlier_timeouts.find(at);
    const Instant until = known != look_.earlier_timeouts.end()
                              ? known->second
                              : look_.now.instant + (migrate ? migrate->healthy_deadline : usual_move_timeout);
    look_.timeouts.emplace(at, until);
    return until <= look_.now.instant;
  }

  void follow(std::size_t at) {
    const auto old = look_.state.alloc(move(at).alloc_id);
    if (const auto next = replacements_.find(move(at).alloc_id);
        next != replacements_.end() && next->second->node_id == move(at).to_node_id)
      return follow_replacement(at, old.get(), *next->second);
    if (old == nullptr || old->terminal() || old->desired_transition.migrate_to.empty())
      return change(at, MoveStatus::skipped, "the allocation was changed for another reason");
    if (!has_due_evaluation(look_.state, job_))
      change(at, MoveStatus::skipped, "the node can no longer take the allocation");
  }

  // The client gives its health verdict within `healthy_deadline`, so that wait needs no timer.
  void follow_replacement(std::size_t at, const model::Allocation* old, const model::Allocation& next) {
    const std::optional<bool> healthy = next.deployment_status ? next.deployment_status->healthy : std::nullopt;
    const model::Serving serving = serving_of(next);
    if (healthy == false || serving == model::Serving::stopped || serving == model::Serving::node_unreachable ||
        (healthy == true && serving != model::Serving::serving && has_timed_out(at)))
      return change(at, MoveStatus::failed, fmt::format("the replacement {:.8} does not serve", next.id));
    const bool has_left = old == nullptr || old->client_terminal() ||
                          (old->server_terminal() && !model::is_reachable(look_.state.node(old->node_id).get()));
    if (healthy == true && serving == model::Serving::serving && has_left) change(at, MoveStatus::complete);
  }

  // A move is an improvement only if the job's other allocations are where the plan expects them.
  std::string_view why_outdated() const {
    std::set<std::string_view> moved;
    std::set<std::string_view> groups;
    for (const std::size_t at : moves_) {
      if (move(at).status == MoveStatus::skipped) return "an earlier move of the job was skipped";
      if (move(at).status != MoveStatus::pending) moved.insert(move(at).alloc_id);
      groups.insert(move(at).task_group);
    }
    const auto is_unplanned = [&](const model::Allocation* alloc) {
      return groups.contains(alloc->task_group) && alloc->create_index > look_.rebalance.create_index &&
             !moved.contains(alloc->previous_allocation);
    };
    return std::ranges::any_of(live_, is_unplanned) ? "the job's allocations have changed" : "";
  }

  // Moves begin in the planned order. With `distinct_property`, a move may need a value that the one before frees.
  void begin_some(const std::vector<std::size_t>& pending) {
    if (has_due_evaluation(look_.state, job_)) return;
    std::set<std::string_view> begun;
    for (const std::size_t at : pending) {
      const auto departure = look_.first_departures.find(move(at).to_node_id);
      if (departure != look_.first_departures.end() && departure->second < at) return;
      if (is_moving_ && (move(at).alloc_id.empty() || has_distinct_property(move(at)))) return;
      const auto found = std::ranges::find_if(live_, [&](const model::Allocation* one) {
        return one->name == move(at).alloc_name && one->node_id == move(at).from_node_id;
      });
      if (found == live_.end()) return change(at, MoveStatus::skipped, "the allocation has stopped");
      if (!may_begin(**found, begun)) {
        if (!is_moving_ && has_timed_out(at)) change(at, MoveStatus::skipped, "too few allocations of the group serve");
        return;
      }
      look_.changes.push_back({at, MoveStatus::moving, "", (*found)->id});
      begun.insert((*found)->id);
      is_moving_ = true;
    }
  }

  bool has_distinct_property(const model::RebalanceMove& one) const {
    const auto is_in = [](const auto& block) {
      return std::ranges::count(block.constraints, "distinct_property", &model::Constraint::operand) > 0;
    };
    return is_in(job_) || is_in(*job_.find_group(one.task_group));
  }

  bool may_begin(const model::Allocation& alloc, const std::set<std::string_view>& begun) const {
    const auto wish_of = [&](const model::Allocation& one) {
      if (begun.contains(one.id)) return scheduler::MoveWish::moving;
      return one.id == alloc.id ? scheduler::MoveWish::move : scheduler::MoveWish::stay;
    };
    return serving_of(alloc) == model::Serving::serving && !scheduler::next_moves(look_.state, job_, wish_of).empty();
  }

  RebalanceLook& look_;
  const model::Job& job_;
  const std::vector<std::size_t>& moves_;
  std::vector<const model::Allocation*> live_;
  std::map<std::string_view, const model::Allocation*> replacements_;  // by the ID of the old allocation
  bool is_moving_ = false;
};

state::UpdateRebalance next_update(RebalanceLook& look) {
  const model::Rebalance& rebalance = look.rebalance;
  const auto is_open = [&](std::size_t at) { return rebalance.moves[at].is_open(); };
  std::map<std::string, std::vector<std::size_t>> by_job;
  for (std::size_t at = 0; at < rebalance.moves.size(); ++at) {
    by_job[state::job_key(rebalance.moves[at].namespace_, rebalance.moves[at].job_id)].push_back(at);
    if (is_open(at)) look.first_departures.emplace(rebalance.moves[at].from_node_id, at);
  }
  std::erase_if(by_job, [&](const auto& of_job) { return std::ranges::none_of(of_job.second, is_open); });
  for (const auto& [key, moves] : by_job) {
    const auto job = look.state.row<state::Jobs>(key);
    const auto is_for_job = [&](std::size_t at) {
      return job->job_modify_index == rebalance.moves[at].job_modify_index &&
             job->find_group(rebalance.moves[at].task_group) != nullptr;
    };
    if (job != nullptr && !job->stop && std::ranges::all_of(moves, is_for_job)) {
      JobMoves(look, *job, moves).advance();
      continue;
    }
    for (const std::size_t at : moves)
      if (is_open(at)) look.changes.push_back({at, MoveStatus::skipped, "the job has changed"});
  }

  state::UpdateRebalance command{.rebalance_id = rebalance.id, .moves = std::move(look.changes), .time = look.now.wall};
  if (std::ranges::count(command.moves, MoveStatus::failed, &state::MoveChange::status) > 0) {
    std::erase_if(command.moves, [](const state::MoveChange& change) { return change.status == MoveStatus::moving; });
    command.status = model::RebalanceStatus::halted;
    command.description = "a moved allocation does not serve";
  } else if (by_job.empty()) {
    command.status = model::RebalanceStatus::complete;
    if (const auto skipped = std::ranges::count(rebalance.moves, MoveStatus::skipped, &model::RebalanceMove::status))
      command.description = fmt::format("skipped {} of {} moves", skipped, rebalance.moves.size());
  } else {
    command.chosen_at_index = look.state.index();
  }
  return command;
}

}  // namespace

void Rebalancing::all_keys(VisitKey visit) { visit(state::Rebalances::latest); }

void Rebalancing::keys_of(const state::Touched& row, VisitKey visit) {
  using enum state::Table;
  const bool is_of_jobs = row.table == jobs || row.table == allocs || row.table == evals || row.table == deployments;
  if (row.table == rebalances || ((is_of_jobs || row.table == nodes) && follows(state::Rebalances::latest)))
    all_keys(visit);
}

Decision Rebalancing::decide(Now now, const std::string& key, Memory& memory) {
  const auto rebalance = state().row<state::Rebalances>(key);
  if (rebalance == nullptr || !rebalance->is_running()) return {};
  auto& timeouts = memory.as<MoveTimeouts>();
  if (timeouts.rebalance_id != rebalance->id) timeouts = {rebalance->id, {}};
  RebalanceLook look{now, state(), *rebalance, timeouts.until};
  state::UpdateRebalance command = next_update(look);
  timeouts.until = std::move(look.timeouts);

  Decision out{.takes_instances = true, .waits = true};
  for (const auto& [move, until] : timeouts.until) out.again = std::min(out.again, until);
  if (command.moves.empty() && command.status == model::RebalanceStatus::running) return out;
  if (command.status == model::RebalanceStatus::halted)
    out.notes = {{world::LogLevel::warn,
                  "nomad.rebalance",
                  "rebalance halted",
                  {{"rebalance_id", rebalance->id}, {"reason", command.description}}}};
  command.evals = evaluations_of_rebalance(state(), command, now, leader().rng());
  out.commands.emplace_back(std::move(command));
  return out;
}

}  // namespace core::server
