#include "simulator/rules/jobs/promises.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/rules/jobs/arrivals.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/row_changes.hpp"
#include "simulator/rules/jobs/spread_moves.hpp"

namespace simulator::promises {
namespace {

namespace state = core::state;

using checkers::Hook;
using checkers::Rule;

constexpr std::size_t max_earlier_states = 2000;

template <class Row>
void note_edit(std::vector<Edit<Row>>& edits, Ref<Row> before, Ref<Row> after) {
  if (before != after) edits.push_back({std::move(before), std::move(after)});
}

void note_edits(Change& change, const state::Touched& row) {
  const State& before = change.before;
  const State& after = change.after;
  if (row.table == state::Table::allocs)
    note_edit(change.allocs, before.alloc(row.key), after.alloc(row.key));
  else if (row.table == state::Table::jobs)
    note_edit(change.jobs, before.row<state::Jobs>(row.key), after.row<state::Jobs>(row.key));
  else if (row.table == state::Table::deployments)
    note_edit(change.deployments, before.deployment(row.key), after.deployment(row.key));
  else if (row.table == state::Table::nodes)
    note_edit(change.nodes, before.node(row.key), after.node(row.key));
  else if (row.table == state::Table::variables)
    note_edit(change.variables, before.row<state::Variables>(row.key), after.row<state::Variables>(row.key));
  else if (row.table == state::Table::evals)
    note_edit(change.evals, before.eval(row.key), after.eval(row.key));
}

// Returns nullopt if the state has no reason for the stop.
std::optional<StopCause> cause_in(const State& state, const model::Allocation& then, const Alloc& replacement) {
  const Group group = bare_group_in(state, then);
  if (!group.is_wanted() || !is_live(then) || !is_on_ready_node(state, then)) return StopCause::other;
  if (replacement == nullptr) {
    const auto has_its_place = [&](const Alloc& one) {
      return Past::place_of(*one) == Past::place_of(then) && one->id != then.id && !one->server_terminal() &&
             !is_on_trial(state, *one) && !(one->handover && one->handover->from == then.id) &&
             one->next_allocation != then.id;
    };
    if (is_on_trial(state, then) ||
        (is_per_node(*group.job) && (wants_distinct(*group.job, *group.spec) ||
                                     may_run_on(*group.job, *group.spec, *state.node(then.node_id)) != true)))
      return StopCause::other;
    const Alloc previous = state.alloc(then.previous_allocation);
    if (previous != nullptr && !previous->terminal()) return StopCause::other;  // it gives way to that one
    if (std::ranges::any_of(group_in(state, then).allocs, has_its_place)) return StopCause::other;
    if (then.index() >= group.count()) return is_migrating(then) ? StopCause::other : StopCause::lower_count;
  }
  if (is_migrating(then)) return StopCause::migration;
  if (moves_for_spread(state, then, replacement)) return StopCause::other;
  return has_version(then, *group.job) ? std::nullopt : std::optional(StopCause::update);
}

}  // namespace

StopCause Change::cause_of_stop(const model::Allocation& alloc) const {
  if (alloc.desired_status != model::DesiredStatus::stop) return StopCause::other;
  const Alloc next = after.alloc(alloc.next_allocation);
  const bool is_replaced =
      next != nullptr && !next->server_terminal() && (next->handover || before.alloc(next->id) == nullptr);
  std::optional<StopCause> found;
  const bool is_unclear = was_right([&](const State& state) {
    const Alloc then = state.alloc(alloc.id);
    const auto cause = then == nullptr || then->server_terminal()
                           ? std::nullopt
                           : cause_in(state, *then, is_replaced ? next : nullptr);
    return cause && std::exchange(found, cause).value_or(*cause) != *cause;
  });
  return is_unclear ? StopCause::other : found.value_or(StopCause::other);
}

bool Change::was_right(core::base::FunctionRef<bool(const State&)> is_right) const {
  if (is_right(before)) return true;
  for (auto one = earlier.rbegin(); one != earlier.rend() && one->state.index() >= oldest_index; ++one)
    if (excused("right in a recent state", is_right(one->state))) return true;
  return false;
}

bool Change::is_undisturbed_since(std::uint64_t index) const {
  using enum state::Table;
  return !excused("rows changed during the plan",
                  std::max({before.table_index(allocs), before.table_index(nodes), before.table_index(node_pools),
                            before.scheduler_config().modify_index}) > index);
}

std::vector<Process> Hosts::processes_on(std::uint32_t host) const {
  auto out = processes().value_or(std::vector<Process>{});
  std::erase_if(out, [&](const Process& one) { return one.host != host; });
  return out;
}

std::vector<Process> Hosts::processes_of(const std::string& alloc_id) const {
  auto out = processes().value_or(std::vector<Process>{});
  std::erase_if(out, [&](const Process& one) { return one.alloc_id != alloc_id; });
  return out;
}

std::vector<std::string_view> invariants() {
  std::vector<std::string_view> out;
  for (const checkers::RuleRow& row : checkers::job_rules()) out.push_back(row.name);
  return out;
}

Promises::Promises(const Terms& terms, const Hosts& hosts, std::string_view only)
    : terms_(terms), hosts_(hosts), only_(only) {
  make_rules();
}

void Promises::make_rules() {
  rules_ = {};
  for (const checkers::RuleRow& row : checkers::job_rules())
    if (only_.empty() || row.name == only_) rules_.add(row.name, row.make_promise(terms_, past_));
}

Promises::~Promises() = default;

template <class Ask>
void Promises::ask_all(Hook hook, const Ask& ask) {
  rules_.visit(hook, [&](std::string_view name, Rule& rule) {
    if (broken_) return;
    if (Wrong wrong = ask(rule)) broken_ = checkers::Violation{std::string(name), {}, std::move(*wrong)};
  });
}

void Promises::committed(WallTime now, std::uint64_t log_index, const state::Command& command) {
  State next = state_;
  const state::Applied result = next.apply(log_index, command);
  applied(now, command, result, std::move(next));
}

void Promises::applied(WallTime now, const state::Command& command, const state::Applied& result, State state) {
  if (result.replaced) return restart(now, std::move(state));
  // An entry may wait long for a quorum, so a state's age counts until the leader made the command.
  const WallTime decided_at = core::base::visit(
      [&](const auto& one) {
        if constexpr (requires { one.time.is_set(); })
          if (one.time.is_set()) return std::min(now, one.time);
        return now;
      },
      command);
  while (!earlier_.empty() &&
         (earlier_.front().replaced_at + terms_.decision_age < decided_at || earlier_.size() > max_earlier_states))
    earlier_.pop_front();
  Change change{now, state_, state, earlier_, oldest_index_for(command)};
  change.hosts = &hosts_;
  for (const state::Touched& row : result.touched) note_edits(change, row);
  ask_all(Hook::changed, [&](Rule& rule) { return rule.changed(change); });
  if (const Judging judging("ROWS"); !broken_ && (only_.empty() || only_ == "ROWS"))
    if (Wrong wrong = judge_watch_keys(change, result.touched))
      broken_ = checkers::Violation{"ROWS", {}, std::move(*wrong)};
  past_.take(change);
  // The state before a node joins matters only for decisions about jobs. A large cluster starts with thousands of
  // these.
  const bool is_startup =
      change.nodes.size() == 1 && state.table_index(state::Table::jobs) == 0 &&
      (change.nodes[0].before == nullptr || change.nodes[0].before->status == model::NodeStatus::initializing);
  if (!is_startup) earlier_.push_back({std::move(state_), now});
  state_ = std::move(state);
}

void Promises::restart(WallTime now, State restored) {
  past_.restart(now, state_, restored);
  state_ = std::move(restored);
  earlier_.clear();
  last_plans_.clear();
  owed_since_.clear();
  calm_since_ = now;
  make_rules();
  list_rows();
  rules_.visit(Hook::restored, [&](std::string_view, Rule& rule) { rule.restored(moment(now)); });
}

// Returns the oldest state index that the command can be based on, or 0 if unknown. The state that a plan was computed
// from always includes the plan's evaluation and the job's previous plan.
std::uint64_t Promises::oldest_index_for(const state::Command& command) {
  const auto* const plan = core::base::get_if<state::ApplyPlanResult>(&command);
  const auto eval = plan == nullptr ? nullptr : state_.eval(plan->eval_id);
  if (eval == nullptr) return 0;
  std::uint64_t& last = last_plans_[state::job_key(eval->namespace_, eval->job_id)];
  return std::max(eval->create_index, std::exchange(last, state_.index() + 1));
}

Moment Promises::moment(WallTime now) { return {now, calm_since_, state_, groups_, nodes_, hosts_}; }

void Promises::starting(WallTime now, const Process& process) {
  ask_all(Hook::starting, [&](Rule& rule) { return rule.starting(moment(now), process); });
}

void Promises::starting_elsewhere(WallTime now, const Process& process) {
  rules_.visit(Hook::starting, [&](std::string_view, Rule& rule) { rule.starting(moment(now), process); });
}

void Promises::signalled(WallTime now, const Process& process, std::int32_t signal) {
  if (const Judging judging("KILL"); past_.is_rewound(process.alloc_id)) return;
  ask_all(Hook::signalled, [&](Rule& rule) { return rule.signalled(moment(now), process, signal); });
}

void Promises::ended(WallTime now, const Process& process, bool well) {
  rules_.visit(Hook::ended, [&](std::string_view, Rule& rule) { rule.ended(moment(now), process, well); });
}

void Promises::list_rows() {
  if (std::exchange(listed_at_, state_.index()) == state_.index()) return;
  groups_ = groups_in(state_);
  nodes_.clear();
  state_.nodes("", [&](const Ref<model::Node>& node) {
    nodes_.push_back(node);
    return true;
  });
}

void Promises::look(WallTime now, bool is_calm) {
  if (!is_calm) calm_since_ = now;
  looked_at_ = now;
  past_.pass_time(now, now - calm_since_ >= terms_.patience ? now + -terms_.patience : WallTime{0});
  ask_all(Hook::looked, [&](Rule& rule) { return rule.looked(moment(now)); });
  list_rows();
  const bool schedules = !state_.scheduler_config().pause_eval_broker;
  const auto before = std::exchange(owed_since_, {});
  // Nothing is owed to a job while a part of it runs on a machine that has not moved.
  std::optional<std::vector<Group>> present;
  if (std::ranges::any_of(nodes_, [](const auto& node) { return has_not_moved(node.get()); }))
    std::erase_if(present.emplace(groups_),
                  [&](const Group& group) { return group.job != nullptr && runs_in_old_cluster(state_, *group.job); });
  const Moment owing{now, calm_since_, state_, present ? *present : groups_, nodes_, hosts_};
  rules_.visit(Hook::owed, [&](std::string_view name, const Rule& rule) {
    Debts debts;
    rule.owed(owing, debts);
    for (std::string& what : debts) {
      std::pair key{name, std::move(what)};
      const auto known = before.find(key);
      const WallTime since =
          !excused("a fault delays work", !is_calm || !schedules) && known != before.end() ? known->second : now;
      if (now - since >= terms_.patience && !broken_)
        broken_ = checkers::Violation{
            std::string(name),
            {},
            fmt::format("{} (unresolved for {})", key.second, core::describe::duration_text(terms_.patience))};
      owed_since_.emplace(std::move(key), since);
    }
  });
}

void Promises::look_sparsely(WallTime now, bool is_calm, Duration interval) {
  const auto is_old = [&](const auto& debt) { return looked_at_ - debt.second >= interval; };
  if (is_calm && (now - looked_at_ >= interval || std::ranges::any_of(owed_since_, is_old))) return look(now, true);
  if (!is_calm) {
    calm_since_ = now;
    for (auto& [key, since] : owed_since_) since = now, Judging::count(key.first.data(), "a fault delays work");
  }
  past_.pass_time(now, now - calm_since_ >= terms_.patience ? now + -terms_.patience : WallTime{0});
  ask_all(Hook::looked, [&](Rule& rule) { return rule.looked(moment(now)); });
}

std::vector<Broken> Promises::debts() const {
  std::vector<Broken> out;
  for (const auto& [key, since] : owed_since_) out.push_back({std::string(key.first), key.second});
  return out;
}

}  // namespace simulator::promises
