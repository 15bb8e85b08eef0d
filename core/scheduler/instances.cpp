#include "core/scheduler/instances.hpp"

#include <tuple>
#include <utility>

#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reconcile.hpp"

namespace core::scheduler {
namespace {

bool was_replaced(const Claim& claim) { return !claim.alloc->next_allocation.empty(); }

bool has_older_version(const Claim& claim, const Claim& other) {
  return other.alloc->job != nullptr && is_older(*claim.alloc, *other.alloc->job);
}

/// Ranks a claim. Lower is better.
int rank_of(const Claim& claim) {
  if (claim.standing == Standing::running) return 0;
  if (claim.standing == Standing::done) return 1;
  if (was_replaced(claim)) return 4;
  return claim.standing == Standing::migrating ? 2 : 3;
}

/// Whether `later` is preferred over `earlier` when both claim the same instance.
bool later_one_wins(const model::TaskGroup& group, const Claim& earlier, const Claim& later) {
  const bool later_is_newer = has_older_version(earlier, later);
  if (later_is_newer && was_replaced(earlier)) return true;
  if (rank_of(earlier) != rank_of(later)) return rank_of(later) < rank_of(earlier);
  if (later_is_newer || has_older_version(later, earlier)) return later_is_newer;
  if (earlier.standing != Standing::running) return true;
  if (away_since(*earlier.alloc)) return keeps_replacement(group, *earlier.alloc, *later.alloc);
  return was_replaced(earlier);
}

bool is_placed_before(const Claim& a, const Claim& b) {
  return std::tie(a.alloc->create_index, a.alloc->id) < std::tie(b.alloc->create_index, b.alloc->id);
}

}  // namespace

Instances::Instances(const model::TaskGroup& group, const std::vector<Claim>& claims) {
  std::vector<Claim> losers;
  for (const Claim& claim : claims) {
    const auto [place, is_first] = holders_.emplace(claim.index, claim);
    if (is_first) continue;
    Claim& holder = place->second;
    const bool wins =
        is_placed_before(holder, claim) ? later_one_wins(group, holder, claim) : !later_one_wins(group, claim, holder);
    losers.push_back(wins ? std::exchange(holder, claim) : claim);
  }
  for (const Claim& loser : losers) add_loser(loser);
}

void Instances::add_loser(const Claim& loser) {
  const Claim& holder = holders_.at(loser.index);
  const bool may_return =
      loser.standing == Standing::away || (loser.standing == Standing::unheard && !has_older_version(loser, holder));
  if (may_return && was_replaced(loser) && holder.standing != Standing::done) {
    standbys_.push_back(loser);
    return;
  }
  const bool original_is_back = was_replaced(holder) && is_placed_before(holder, loser);
  surplus_.push_back({loser, original_is_back ? came_back : not_needed});
}

void Instances::limit_to(std::int32_t count) {
  std::set<std::int32_t> outside;
  for (const auto& [index, holder] : holders_)
    if (index < 0 || index >= count) outside.insert(index);
  drop(outside);
}

void Instances::drop(const std::set<std::int32_t>& indexes) {
  for (const std::int32_t index : indexes) {
    surplus_.push_back({holders_.at(index), not_needed, Surplus::Was::holder});
    holders_.erase(index);
  }
  std::erase_if(standbys_, [&](const Claim& claim) {
    if (!indexes.contains(claim.index)) return false;
    surplus_.push_back({claim, not_needed, Surplus::Was::standby});
    return true;
  });
}

std::map<std::int32_t, Claim> Instances::take_back(const std::set<std::int32_t>* only) {
  std::map<std::int32_t, Claim> dropped;
  std::erase_if(surplus_, [&](const Surplus& one) {
    if (one.was == Surplus::Was::duplicate || one.claim.index < 0 || (only && !only->contains(one.claim.index)))
      return false;
    if (one.was == Surplus::Was::holder)
      dropped.emplace(one.claim.index, one.claim);
    else
      standbys_.push_back(one.claim);
    return true;
  });
  return dropped;
}

std::vector<std::int32_t> Instances::empty_indexes(std::int32_t count) const {
  std::vector<std::int32_t> out;
  for (std::int32_t index = 0; std::ssize(holders_) + std::ssize(out) < count; ++index)
    if (!holders_.contains(index)) out.push_back(index);
  return out;
}

bool Instances::replace_holder(const Claim& old, const Claim& next) {
  const auto holder = holders_.find(next.index);
  if (holder == holders_.end() || holder->second.alloc != old.alloc) return false;
  holder->second = next;
  return true;
}

// Whether a surplus allocation may take over another instance. It must be running, and must not have been superseded by
// its replacement, its reconnected original or a promoted canary.
bool Instances::may_stand_in(const Surplus& spare, const Rollout& rollout) const {
  const Claim& claim = spare.claim;
  if (claim.standing != Standing::running || model::stop_reason(spare.why) == StopReason::reconnect ||
      away_since(*claim.alloc))
    return false;
  if (rollout.is_canary(*claim.alloc) || spare.was != Surplus::Was::duplicate) return false;
  const auto holder = holders_.find(claim.index);
  return holder != holders_.end() && !was_replaced(claim) && !has_older_version(claim, holder->second);
}

void Instances::fill_from_surplus(std::int32_t count, const model::Job& job, const Rollout& rollout) {
  std::vector<Surplus> spares;
  std::erase_if(surplus_, [&](const Surplus& one) {
    if (!may_stand_in(one, rollout)) return false;
    spares.push_back(one);
    return true;
  });
  auto next = spares.begin();
  for (const std::int32_t index : empty_indexes(count))
    if (next != spares.end()) holders_.emplace(index, (next++)->claim);
  for (auto& [index, holder] : holders_) {
    // An allocation of the current version is not updated, so it would keep the wrong name.
    if (next == spares.end() || !is_older(*next->claim.alloc, job)) break;
    if (holder.standing != Standing::failed) continue;
    surplus_.push_back({std::exchange(holder, next->claim), not_needed});
    ++next;
  }
  surplus_.insert(surplus_.end(), next, spares.end());
}

}  // namespace core::scheduler
