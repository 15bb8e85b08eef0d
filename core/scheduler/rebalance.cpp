#include "core/scheduler/rebalance.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/scheduler/balance.hpp"
#include "core/scheduler/movable.hpp"
#include "core/scheduler/selector.hpp"

namespace core::scheduler {
namespace {

constexpr std::uint64_t steps_to_read_a_row = 20;
constexpr std::uint64_t steps_to_try_a_node = 200;

/// The plan so far, and the state that it leads to.
struct RebalanceDraft {
  const state::State& snapshot;
  base::Budget& budget;
  std::uint64_t steps_spent = 0;
  state::State planned = snapshot;
  NodeView nodes{};
  Rng rng{1};
  RebalancePlan plan{};

  /// Returns false if planning must stop.
  bool spend(std::uint64_t steps) {
    steps_spent += steps;
    plan.is_partial = plan.is_partial || steps_spent > max_rebalance_steps || !budget.spend(steps);
    return !plan.is_partial;
  }
};

/// One pass over one group. It moves the worst placed allocation to its best node, again and again. A node is passed
/// over once one of its allocations has to stay.
class GroupRebalance {
 public:
  GroupRebalance(RebalanceDraft& draft, const model::Job& job, const model::TaskGroup& group)
      : draft_(draft),
        job_(job),
        group_(group),
        start_(draft.planned),
        cluster_(start_, draft.nodes, job.namespace_, job.id, job),
        selector_(cluster_, job, Algorithm::binpack, 0, draft.rng),
        balance_(job, group, read_nodes()) {
    for (const auto& [node, allocs] : movable_) balance_.change(node, static_cast<int>(allocs.size()));
  }

  /// Returns what keeps an allocation from a better node, or "".
  std::string run() {
    const std::size_t spreads = job_.spreads.size() + group_.spreads.size();
    while (!movable_.empty() && draft_.spend(nodes_.size() * (2 + spreads))) {
      const std::size_t from = worst_node();
      auto& allocs = movable_.at(from);
      const bool moved = try_to_move(*allocs.back(), from);
      allocs.pop_back();
      if (!moved || allocs.empty()) movable_.erase(from);
    }
    return obstacle_;
  }

 private:
  std::span<const model::Node* const> read_nodes() {
    for (SlotIndex slot = 0; slot < cluster_.size(); ++slot) nodes_.push_back(&cluster_.node(slot));
    std::map<std::string_view, std::size_t> ineligible;
    start_.allocs_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (alloc->terminal() || alloc->task_group != group_.name) return true;
      std::size_t node = cluster_.find(alloc->node_id);
      if (node == no_slot) node = ineligible.try_emplace(alloc->node_id, nodes_.size()).first->second;
      if (node == nodes_.size()) nodes_.push_back(start_.node(alloc->node_id).get());
      movable_[node].push_back(alloc.get());
      return true;
    });
    // Prefer an allocation that this plan has not moved yet, then the highest index.
    for (auto& [node, allocs] : movable_)
      std::ranges::sort(allocs, {}, [&](const model::Allocation* one) {
        return std::tuple(exists(*one), one->index(), std::string_view(one->id));
      });
    return nodes_;
  }

  bool exists(const model::Allocation& alloc) const { return alloc.create_index <= draft_.snapshot.index(); }

  std::size_t worst_node() {
    std::optional<std::pair<Balance::Cost, std::size_t>> worst;
    for (const auto& [node, allocs] : movable_) {
      balance_.change(node, -1);
      if (const Balance::Cost cost = balance_.cost_on(node); !worst || worst->first < cost) worst.emplace(cost, node);
      balance_.change(node, 1);
    }
    return worst->second;
  }

  bool try_to_move(const model::Allocation& alloc, std::size_t from) {
    balance_.change(from, -1);
    // With `start_before_stop`, the distinct constraints must allow both allocations at once.
    if (!group_.migrate || !group_.migrate->start_before_stop) selector_.stop(alloc);
    const Balance::Cost before = balance_.cost_on(from);
    const std::optional<Choice> choice = best_choice(before);
    if (choice && draft_.plan.moves.size() == max_rebalance_moves) draft_.plan.is_partial = true;
    if (!choice || draft_.plan.is_partial) {
      selector_.restore(alloc);
      balance_.change(from, 1);
      return false;
    }
    selector_.stop(alloc);
    add_move(alloc, *choice, before);
    balance_.change(choice->slot, 1);
    return true;
  }

  std::optional<Choice> best_choice(const Balance::Cost& before) {
    std::vector<std::pair<Balance::Cost, SlotIndex>> better;
    for (SlotIndex slot = 0; slot < cluster_.size(); ++slot)
      if (const Balance::Cost cost = balance_.cost_on(slot);
          cost.improves_on(before) && selector_.feasible(group_, slot))
        better.emplace_back(cost, slot);
    if (!draft_.spend(better.size() * steps_to_read_a_row)) return std::nullopt;
    std::ranges::sort(better);
    for (const auto& [cost, slot] : better) {
      if (!draft_.spend(steps_to_try_a_node)) break;
      if (auto choice = selector_.select_on(group_, slot)) return choice;
      if (obstacle_.empty()) obstacle_ = last_refusal(slot);
    }
    return std::nullopt;
  }

  std::string last_refusal(SlotIndex slot) const {
    const model::AllocMetric why = selector_.metrics();
    const std::string& node = nodes_[slot]->name;
    if (why.dimension_exhausted.empty())
      return fmt::format("{} would be better, but a distinct constraint excludes it", node);
    return fmt::format("{} would be better, but has no room ({})", node, why.dimension_exhausted.begin()->first);
  }

  void add_move(const model::Allocation& alloc, const Choice& choice, const Balance::Cost& before) {
    const Balance::Cost after = balance_.cost_on(choice.slot);
    const model::Node& to = *nodes_[choice.slot];
    std::string improves = after.spread < before.spread ? "spread" : "";
    if (after.aversion < before.aversion) improves += improves.empty() ? "affinity" : " and affinity";
    draft_.plan.moves.push_back({.namespace_ = job_.namespace_,
                                 .job_id = job_.id,
                                 .job_modify_index = job_.job_modify_index,
                                 .task_group = group_.name,
                                 .alloc_name = alloc.name,
                                 .alloc_id = exists(alloc) ? alloc.id : "",
                                 .from_node_id = alloc.node_id,
                                 .from_node_name = alloc.node_name,
                                 .to_node_id = to.id,
                                 .to_node_name = to.name,
                                 .improves = std::move(improves)});
    state::ApplyPlanResult result;
    result.stops.push_back({alloc.id, alloc.node_id, "", model::ClientStatus::complete, ""});
    model::Allocation& placed = result.placements.emplace_back();
    placed.id = fmt::format("move-{}", draft_.plan.moves.size());
    placed.name = alloc.name;
    placed.job = alloc.job;
    placed.task_group = group_.name;
    placed.node_id = to.id;
    placed.node_name = to.name;
    placed.allocated_resources = choice.resources;
    selector_.place(choice, placed.id, group_);
    const state::Applied applied = draft_.planned.apply(draft_.planned.log_index() + 1, std::move(result));
    check(applied.error.empty(), "the state accepts the move of a live allocation");
  }

  RebalanceDraft& draft_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  state::State start_;  // owns the rows that the members below point to
  Cluster cluster_;
  Selector selector_;
  std::vector<const model::Node*> nodes_;  // the cluster's slots, then the other nodes that run the group
  std::map<std::size_t, std::vector<const model::Allocation*>> movable_;  // by position in `nodes_`
  Balance balance_;
  std::string obstacle_;
};

struct RebalancedGroup {
  const model::Job* job;
  const model::TaskGroup* spec;
  std::uint64_t job_allocs;
  std::string reason;
  bool is_open = reason.empty();  // another pass may find a move
  bool has_moves = false;
};

void pass_over(RebalanceDraft& draft, RebalancedGroup& group) {
  const model::Job& job = *group.job;
  const std::size_t blocks = job.spreads.size() + group.spec->spreads.size() + affinities_in(job, *group.spec).size() +
                             job.constraints.size() + group.spec->constraints.size();
  if (!draft.spend((draft.nodes.rows().size() + group.job_allocs) * blocks * steps_to_read_a_row)) return;
  const std::size_t moves_before = draft.plan.moves.size();
  group.reason = GroupRebalance(draft, job, *group.spec).run();
  const bool moved = draft.plan.moves.size() > moves_before;
  group.has_moves = group.has_moves || moved;
  group.is_open = moved || !group.reason.empty() || draft.plan.is_partial;
}

}  // namespace

RebalancePlan plan_rebalance(const state::State& snapshot, std::span<const state::Ref<model::Job>> jobs,
                             base::Budget& budget) {
  RebalanceDraft draft{snapshot, budget};
  draft.nodes.update(snapshot);
  std::vector<RebalancedGroup> groups;
  for (const auto& job : jobs) {
    if (draft.plan.is_partial) break;
    std::uint64_t allocs = 0;
    snapshot.allocs_of_job(job->namespace_, job->id, [&](const auto&) { return ++allocs > 0; });
    for (const model::TaskGroup& group : job->task_groups)
      if (draft.spend((1 + allocs) * steps_to_read_a_row))
        groups.push_back({job.get(), &group, allocs, reason_to_stay(snapshot, *job, group)});
  }
  // A move frees room, which may allow a move that an earlier pass had to reject.
  for (bool moved = true; moved && !draft.plan.is_partial;) {
    const std::size_t moves_before = draft.plan.moves.size();
    for (RebalancedGroup& group : groups)
      if (group.is_open) pass_over(draft, group);
    moved = draft.plan.moves.size() > moves_before;
  }
  for (RebalancedGroup& group : groups) {
    if (group.is_open && draft.plan.is_partial) group.reason = "planning reached its limit";
    if (group.reason.empty() && !group.has_moves) group.reason = "no node is better";
    if (!group.reason.empty())
      draft.plan.stays.push_back({group.job->namespace_, group.job->id, group.spec->name, std::move(group.reason)});
  }
  return std::move(draft.plan);
}

}  // namespace core::scheduler
