#include "core/scheduler/spread_moves.hpp"

#include <algorithm>
#include <ranges>

#include "core/model/volume_use.hpp"
#include "core/scheduler/balance.hpp"
#include "core/scheduler/constraint.hpp"
#include "core/scheduler/roster.hpp"
#include "core/scheduler/scale_in.hpp"

namespace core::scheduler {
namespace {

bool may_move_for_spread(const model::Job& job, const model::TaskGroup& group) {
  return (!job.spreads.empty() || !group.spreads.empty()) && !has_fixed_indexes(job, group) &&
         !has_sticky_disk(group) && (!group.migrate || group.migrate->max_parallel > 0);
}

bool is_equal_for_spreads(const model::Job& job, const model::TaskGroup& group, const model::Node& a,
                          const model::Node& b) {
  const auto is_equal = [&](const model::Spread& spread) {
    const Target attribute(spread.attribute);
    return attribute.resolve(a) == attribute.resolve(b);
  };
  return std::ranges::all_of(job.spreads, is_equal) && std::ranges::all_of(group.spreads, is_equal);
}

/// Carries out the moves of one group.
class SpreadMover {
 public:
  SpreadMover(Pass& pass, const model::Job& job, const model::TaskGroup& group)
      : pass_(pass), job_(job), group_(group), counts_(pass.out().plan.annotations[group.name]) {}

  /// Returns whether the lower allocation is replaced.
  bool move(const SpreadMove& move) {
    if (place(move)) return true;
    if (!move.stands_in) return false;
    pass_.stop({move.higher, not_needed});
    ++counts_.stop;
    --counts_.ignore;
    return false;
  }

 private:
  /// Tries the higher allocation's node first.
  bool place(const SpreadMove& move) {
    Cluster& cluster = pass_.cluster();
    const SlotIndex target = cluster.find(move.higher->node_id);
    if (target == no_slot) return false;
    const Missing missing{&group_, move.lower->name, move.lower, false, {}};
    pass_.stop({move.lower, being_migrated});
    cluster.look_for_volumes(group_, missing.name);
    auto choice = pass_.selector().select_on(group_, target);
    for (SlotIndex slot = 0; !choice && slot < cluster.size(); ++slot)
      if (is_equal_for_spreads(job_, group_, cluster.node(slot), cluster.node(target)))
        choice = pass_.selector().select_on(group_, slot);
    if (choice)
      pass_.place(*choice, missing);
    else
      pass_.unstop(*move.lower);
    return choice.has_value();
  }

  Pass& pass_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  model::DesiredUpdates& counts_;
};

}  // namespace

std::vector<SpreadMove> spread_moves(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                                     const std::map<std::int32_t, Claim>& holders,
                                     const std::set<std::int32_t>& stand_ins, WallTime now) {
  const std::int32_t count = group.count.value_or(1);
  if (holders.lower_bound(count) == holders.end() || !may_move_for_spread(job, group)) return {};
  // The highest comes first, so that index 0 is the last to move.
  AllocList allocs;
  std::vector<const model::Node*> nodes;
  for (const auto& [index, holder] : std::views::reverse(holders)) {
    if (holder.standing != Standing::running || index < 0 || stand_ins.contains(index)) continue;
    allocs.push_back(holder.alloc);
    nodes.push_back(snapshot.node(holder.alloc->node_id).get());
  }
  const Roster roster(snapshot, job, group, Roster::Purpose::lower_count, allocs, {.now = now});
  Balance balance(job, group, nodes);
  for (std::size_t i = 0; i < allocs.size(); ++i)
    if (allocs[i]->index() < count) balance.change(i, 1);
  const auto cost = [&](std::size_t i) { return balance.cost_on(i).spread; };

  std::vector<SpreadMove> moves;
  for (const auto condition : {Roster::Condition::serving, Roster::Condition::failing}) {
    std::vector<std::size_t> lower, higher;
    for (std::size_t i = 0; i < allocs.size(); ++i) {
      if (roster.instances().at(allocs[i]->id).condition != condition) continue;
      if (allocs[i]->index() >= count && nodes[i]->ready()) higher.push_back(i);
      if (allocs[i]->index() < count && allocs[i]->create_index < job.job_modify_index) lower.push_back(i);
    }
    while (!lower.empty() && !higher.empty()) {
      const auto from = std::ranges::max_element(lower, {}, cost);
      balance.change(*from, -1);
      const auto to = std::ranges::min_element(higher, {}, cost);
      const bool improves = cost(*to) < cost(*from);
      balance.change(improves ? *to : *from, 1);
      if (!improves) break;
      moves.push_back({allocs[*from], allocs[*to], condition == Roster::Condition::serving});
      lower.erase(from);
      higher.erase(to);
    }
  }
  return moves;
}

void place_spread_moves(Pass& pass, const model::Job& job, Reconciled& wanted) {
  for (const auto& [name, moves] : wanted.spread_moves) {
    SpreadMover mover(pass, job, *job.find_group(name));
    model::DesiredUpdates& counts = pass.out().plan.annotations[name];
    for (const SpreadMove& move : moves) {
      if (!mover.move(move)) continue;
      const auto updated = std::erase_if(wanted.in_place, [&](const InPlace& one) { return one.alloc == move.lower; });
      --(updated > 0 ? counts.in_place_update : counts.ignore);
      ++counts.migrate;
    }
  }
}

}  // namespace core::scheduler
