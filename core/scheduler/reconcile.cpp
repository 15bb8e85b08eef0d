#include "core/scheduler/reconcile.hpp"

#include <algorithm>
#include <set>

#include "core/scheduler/alloc_names.hpp"
#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reschedule.hpp"

namespace core::scheduler {
namespace {

using model::Allocation;
using model::ClientStatus;
using Allocs = std::vector<const Allocation*>;

constexpr int most_heirs = 100;

class Reconciler {
 public:
  Reconciler(const state::State& snapshot, const model::Job* job, const model::Evaluation& eval, WallTime now,
             bool deployments)
      : snapshot_(snapshot), job_(job), eval_(eval), now_(now), rollout_(snapshot, job, eval, deployments) {}

  Reconciled run() {
    std::map<std::string_view, Allocs> by_group;
    snapshot_.allocs_of_job(eval_.namespace_, eval_.job_id, [&](const state::Ref<Allocation>& alloc) {
      by_group[alloc->task_group].push_back(alloc.get());
      return true;
    });
    for (const auto& [name, allocs] : by_group) mark_lost_stops(allocs);
    const bool stopped = job_ == nullptr || job_->stop;
    for (const auto& [name, allocs] : by_group)
      if (stopped || job_->find_group(name) == nullptr) stop_all(allocs);
    if (!stopped)
      for (const model::TaskGroup& group : job_->task_groups) reconcile_group(group, by_group[group.name]);
    out_.rollout = rollout_.finish();
    if (std::ranges::any_of(out_.rollout.changes,
                            [](const auto& change) { return change.status == model::DeploymentStatus::successful; }))
      release_held();
    forget_returned_that_go();
    return std::move(out_);
  }

 private:
  struct Sets {
    Allocs kept;  // on a node that is fine, or ended in a way that counts as done
    Allocs migrating;
    Allocs lost;
    Allocs away;    // on a node that may come back; another is to take its place meanwhile
    Allocs failed;  // to be placed anew now
  };

  bool is_down(const Allocation& alloc) const {
    const auto node = snapshot_.node(alloc.node_id);
    return node == nullptr || node->status == model::NodeStatus::down;
  }
  /// Its node is gone, and with it the allocation. One that is away may come back within the time that the group
  /// allows.
  bool is_lost(const Allocation& alloc, const model::TaskGroup* group) const {
    const auto node = snapshot_.node(alloc.node_id);
    if (node == nullptr || node->status == model::NodeStatus::down) return true;
    if (node->status != model::NodeStatus::disconnected) return false;
    const auto patience = group != nullptr ? lost_after(*group) : std::nullopt;
    if (!patience || alloc.client_status == ClientStatus::pending) return true;
    const auto since = away_since(alloc);
    return since && *since + *patience <= now_;
  }
  bool is_away(const Allocation& alloc) const {
    const auto node = snapshot_.node(alloc.node_id);
    return node != nullptr && node->status == model::NodeStatus::disconnected;
  }

  /// Its node is drained, and has time: it goes on until something can take its place.
  bool may_wait(const Allocation& alloc) const {
    const auto node = snapshot_.node(alloc.node_id);
    return node != nullptr && node->drain_strategy && !node->drain_strategy->is_over(now_);
  }

  void stop(const Allocation& alloc, std::string_view why, ClientStatus status = ClientStatus::pending) {
    out_.stops.push_back({&alloc, why, status});
  }

  /// Those that were told to stop, on a node that will never say that they did.
  void mark_lost_stops(const Allocs& allocs) {
    for (const Allocation* alloc : allocs) {
      const bool open = alloc->client_status == ClientStatus::running || alloc->client_status == ClientStatus::pending;
      if (alloc->server_terminal() && open && is_down(*alloc)) stop(*alloc, lost_with_node, ClientStatus::lost);
    }
  }

  void stop_all(const Allocs& allocs) {
    for (const Allocation* alloc : allocs) {
      if (alloc->terminal()) continue;
      const bool lost = is_lost(*alloc, nullptr);
      stop(*alloc, lost ? lost_with_node : not_needed, lost ? ClientStatus::lost : ClientStatus::pending);
      ++out_.updates[alloc->task_group].stop;
    }
  }

  /// The client's end of a batch allocation counts for the version that it ran, not for later ones.
  bool of_older_version(const Allocation& alloc) const {
    return alloc.job == nullptr || alloc.job->version < job_->version || alloc.job->create_index < job_->create_index;
  }

  void classify(const Allocation& alloc, const model::TaskGroup& group, Sets& sets) {
    const bool batch = job_->type == "batch";
    if (batch && alloc.terminal() && of_older_version(alloc)) return;
    if (!alloc.terminal()) {
      if (alloc.desired_transition.migrate.value_or(false) && !is_lost(alloc, &group)) {
        sets.migrating.push_back(&alloc);
      } else if (is_lost(alloc, &group)) {
        sets.lost.push_back(&alloc);
      } else if (is_away(alloc)) {
        lose_sight_of(alloc, group);
        (replaces_the_away(group) ? sets.away : sets.kept).push_back(&alloc);
      } else if (!is_unheard(alloc)) {
        sets.kept.push_back(&alloc);
      } else if (of_older_version(alloc)) {
        stop(alloc, not_needed);
        ++out_.updates[group.name].stop;
      }
      return;
    }
    if (!alloc.next_allocation.empty()) return;  // replaced already
    if (alloc.server_terminal()) {
      if (batch && alloc.desired_status == model::DesiredStatus::stop && ran_successfully(alloc) &&
          !was_cut_short(alloc))
        sets.kept.push_back(&alloc);
      return;
    }
    if (alloc.client_status == ClientStatus::failed) {
      classify_failed(alloc, sets);
    } else if (batch) {
      sets.kept.push_back(&alloc);  // done, and not done again
    }
  }

  /// Its node is back, but its client has not told yet how it is, and another has its place: they are compared then.
  bool is_unheard(const Allocation& alloc) const {
    return alloc.client_status == ClientStatus::unknown && heir_of(alloc) != nullptr;
  }

  /// What has its place now, after however many others. Null: nothing.
  state::Ref<Allocation> heir_of(const Allocation& alloc) const {
    auto next = alloc.next_allocation.empty() ? nullptr : snapshot_.alloc(alloc.next_allocation);
    for (int i = 0; i < most_heirs && next != nullptr && next->terminal(); ++i)
      next = next->next_allocation.empty() ? nullptr : snapshot_.alloc(next->next_allocation);
    return next != nullptr && !next->terminal() ? next : nullptr;
  }

  void lose_sight_of(const Allocation& alloc, const model::TaskGroup& group) {
    if (!away_since(alloc)) out_.later.push_back({&alloc, now_ + *lost_after(group), true});
  }

  /// One that came back and is stopped all the same is not welcomed: that would bring it back to life.
  void forget_returned_that_go() {
    std::set<const Allocation*> going;
    for (const Stop& stop : out_.stops) going.insert(stop.alloc);
    for (const auto* list : {&out_.destructive, &out_.missing})
      for (const Missing& missing : *list)
        if (!missing.stop_previous.empty()) going.insert(missing.previous);
    std::erase_if(out_.returned, [&](const Allocation* alloc) { return going.contains(alloc); });
  }

  /// Of an allocation that was away and what took its place one is enough.
  void settle_returns(const model::TaskGroup& group, Allocs& kept, model::DesiredUpdates& updates) {
    std::set<const Allocation*> dropped;
    for (const Allocation* alloc : kept) {
      if (alloc->terminal() || !away_since(*alloc) || is_away(*alloc)) continue;
      const auto heir = heir_of(*alloc);
      const auto replacement = heir == nullptr
                                   ? kept.end()
                                   : std::ranges::find(kept, heir->id, [](const Allocation* one) { return one->id; });
      if (replacement == kept.end()) {
        out_.returned.push_back(alloc);
        continue;
      }
      const bool stays = !of_older_version(*alloc) && !keeps_replacement(group, *alloc, **replacement);
      const Allocation* const goes = stays ? *replacement : alloc;
      if (stays) out_.returned.push_back(alloc);
      if (!dropped.insert(goes).second) continue;
      stop(*goes, stays ? came_back : not_needed);
      ++updates.stop;
    }
    std::erase_if(kept, [&](const Allocation* alloc) { return dropped.contains(alloc); });
  }

  void classify_failed(const Allocation& alloc, Sets& sets) {
    // Whoever watches over the deployment says whether another one may be tried.
    if (rollout_.is_under_way(alloc) && !alloc.desired_transition.reschedule.value_or(false)) {
      sets.kept.push_back(&alloc);
      held_.push_back(&alloc);
      return;
    }
    if (alloc.desired_transition.force_reschedule.value_or(false)) {
      sets.failed.push_back(&alloc);
      return;
    }
    const auto at = reschedule_time(alloc);
    const bool now =
        at && ((!eval_.id.empty() && alloc.followup_eval_id == eval_.id) || *at - now_ <= reschedule_window);
    if (now) {
      sets.failed.push_back(&alloc);
      return;
    }
    sets.kept.push_back(&alloc);  // counts as there: nothing takes its place (yet)
    if (at && alloc.followup_eval_id.empty()) later_.push_back({&alloc, *at});
  }

  /// One that failed after it was healthy does not keep its deployment from succeeding, and no other evaluation
  /// follows.
  void release_held() {
    for (const Allocation* alloc : held_) {
      const auto at = reschedule_time(*alloc);
      if (at && std::ranges::find(out_.stops, alloc, &Stop::alloc) == out_.stops.end())
        out_.later.push_back({alloc, std::max(*at, now_)});
    }
  }

  void reconcile_group(const model::TaskGroup& group, Allocs allocs) {
    const std::int32_t count = std::max(0, group.count.value_or(1));
    model::DesiredUpdates& updates = out_.updates[group.name];
    Rollout::Part part = rollout_.part_of(group);
    stop_left_over(allocs, updates);
    Sets sets;
    later_.clear();
    for (const Allocation* alloc : allocs) classify(*alloc, group, sets);
    settle_returns(group, sets.kept, updates);
    count_names_once(sets.kept);
    updates.stop += sets.lost.size();
    // Canaries come on top of the count until the rest follows them; then what they were tried beside goes.
    Allocs canaries;
    for (const Allocation* alloc : sets.kept)
      if (rollout_.is_canary(*alloc)) canaries.push_back(alloc);
    if (part.canarying()) std::erase_if(sets.kept, [&](const Allocation* alloc) { return rollout_.is_canary(*alloc); });
    stop_surplus(sets, count, part.canarying() ? Allocs{} : canaries, updates);
    AllocNames names(job_->id, group.name);
    for (const auto* list : {&sets.kept, &sets.migrating})
      for (const Allocation* alloc : *list) names.take(*alloc);
    Changes changes = changes_of(group, sets.kept, updates);
    if (part.canarying()) updates.ignore += canaries.size();
    const bool wants_canaries = rollout_.governs(group) && !changes.replaced.empty() && !part.state.promoted &&
                                std::ssize(canaries) < group.update->canary;
    if (wants_canaries) place_canaries(group, part, canaries, changes.replaced, names, updates);
    const std::set<const Allocation*> still_kept(sets.kept.begin(), sets.kept.end());
    for (const Later& later : later_)
      if (still_kept.contains(later.alloc) || rollout_.is_canary(*later.alloc)) out_.later.push_back(later);

    const std::size_t missing_before = out_.missing.size();
    place(group, sets, count, part, names, updates);
    const auto placed = static_cast<std::int32_t>(out_.missing.size() - missing_before - sets.migrating.size());
    const bool may_replace = !changes.replaced.empty() || !sets.migrating.empty();
    const std::int32_t allowed = rollout_.may_change(group, part, sets.kept, may_replace) - placed;
    if (!part.known)
      part.state.desired_total = static_cast<std::int32_t>(changes.replaced.size() + changes.in_place) + placed;
    const auto going = static_cast<std::int32_t>(rollout_.first_to_go(group, sets.kept, changes.replaced, allowed));
    replace(group, changes.replaced, going, names, updates);
    if (changes.in_place > 0)
      out_.replaceable[group.name] =
          std::max<std::int32_t>(0, rollout_.may_change(group, part, sets.kept, true) - placed - going);
    const bool changed = !changes.replaced.empty() || changes.in_place > 0;
    const bool begins =
        changed || std::ranges::none_of(allocs, [&](const Allocation* alloc) { return is_current(*alloc); });
    const bool open = changed || wants_canaries || out_.missing.size() > missing_before || !later_.empty();
    rollout_.settle(group, std::move(part), begins, open);
  }

  bool is_current(const Allocation& alloc) const {
    return alloc.job != nullptr && alloc.job->version == job_->version && alloc.job->create_index == job_->create_index;
  }

  /// Canaries of a deployment that came to nothing. One whose node is gone is made anew as a canary, not moved.
  void stop_left_over(Allocs& allocs, model::DesiredUpdates& updates) {
    std::erase_if(allocs, [&](const Allocation* alloc) {
      if (alloc->terminal()) return rollout_.is_left_over(*alloc) || was_never_promoted(*alloc);
      if (rollout_.is_left_over(*alloc)) {
        stop(*alloc, not_needed);
        ++updates.stop;
        return true;
      }
      if (!rollout_.is_canary(*alloc) || !alloc->deployment_status || !alloc->deployment_status->canary) return false;
      const bool lost = is_lost(*alloc, job_->find_group(alloc->task_group));
      if (!lost && !alloc->desired_transition.migrate.value_or(false)) return false;
      stop(*alloc, lost ? lost_with_node : being_migrated, lost ? ClientStatus::lost : ClientStatus::pending);
      return true;
    });
  }

  /// A canary of an earlier deployment that came to nothing: it never had a place of the job's own.
  bool was_never_promoted(const Allocation& alloc) const {
    return alloc.deployment_status && alloc.deployment_status->canary && !rollout_.is_of_current(alloc);
  }

  /// A canary has the name of one that it is to replace, while there are any.
  void place_canaries(const model::TaskGroup& group, Rollout::Part& part, const Allocs& canaries, Allocs& replaced,
                      AllocNames& names, model::DesiredUpdates& updates) {
    part.state.desired_canaries = group.update->canary;
    if (rollout_.is_paused() || rollout_.has_failed()) return;
    std::set<std::string_view> tried;
    for (const Allocation* canary : canaries) tried.insert(canary->name);
    auto next = replaced.begin();
    for (auto missing = group.update->canary - std::ssize(canaries); missing > 0; --missing) {
      while (next != replaced.end() && tried.contains((*next)->name)) ++next;
      std::string name = next != replaced.end() ? (*next++)->name : names.lowest_free();
      out_.missing.push_back({.group = &group, .name = std::move(name), .stop_previous = {}, .canary = true});
      ++updates.canary;
    }
  }

  /// A batch allocation that was given up with its node may have ended well there all the same, and what took its place
  /// is there too: together they are one.
  void count_names_once(Allocs& kept) const {
    std::map<std::string_view, const Allocation*> counted;
    for (const Allocation* alloc : kept) {
      if (rollout_.is_canary(*alloc)) continue;  // it has the name of one that it may replace
      const auto [place, is_first] = counted.emplace(alloc->name, alloc);
      if (!is_first && place->second->terminal()) place->second = alloc;
    }
    std::erase_if(kept, [&](const Allocation* alloc) {
      return alloc->terminal() && !rollout_.is_canary(*alloc) && counted[alloc->name] != alloc;
    });
  }

  /// Takes what is too much out of the sets: those that canaries were tried beside, then migrating ones, then failed
  /// ones, then those whose name another has, then the highest numbers.
  void stop_surplus(Sets& sets, std::int32_t count, const Allocs& promoted, model::DesiredUpdates& updates) {
    std::size_t surplus = sets.kept.size() + sets.migrating.size();
    surplus -= std::min(surplus, static_cast<std::size_t>(count));
    const auto by_number = [](const Allocation* a, const Allocation* b) {
      return a->index() != b->index() ? a->index() < b->index() : a->id < b->id;
    };
    // Stops, from the highest number down, those that `chosen` picks, until nothing is too much.
    const auto drop_where = [&](Allocs& from, const auto& chosen) {
      Allocs rest;
      for (auto at = from.rbegin(); at != from.rend(); ++at) {
        if (surplus == 0 || !chosen(**at)) {
          rest.push_back(*at);
          continue;
        }
        stop(**at, not_needed);
        ++updates.stop;
        --surplus;
      }
      std::ranges::reverse(rest);
      from = std::move(rest);
    };
    std::ranges::sort(sets.migrating, by_number);
    std::ranges::sort(sets.kept, by_number);
    std::set<std::string_view> tried;
    for (const Allocation* canary : promoted) tried.insert(canary->name);
    drop_where(sets.kept, [&](const Allocation& alloc) {
      return !alloc.terminal() && !rollout_.is_canary(alloc) && tried.contains(alloc.name);
    });
    drop_where(sets.migrating, [](const Allocation&) { return true; });
    drop_where(sets.kept, [](const Allocation& alloc) { return alloc.client_status == ClientStatus::failed; });
    std::map<std::string_view, std::size_t> named;
    for (const Allocation* alloc : sets.kept) ++named[alloc->name];
    drop_where(sets.kept, [&](const Allocation& alloc) { return !alloc.terminal() && named[alloc.name]-- > 1; });
    drop_where(sets.kept, [](const Allocation& alloc) { return !alloc.terminal(); });
  }

  struct Changes {
    Allocs replaced;  // by allocations of the new version, sooner or later; no longer in `kept`
    std::size_t in_place = 0;
  };

  /// Divides the running allocations into those that stay, those updated in place and those to be replaced.
  Changes changes_of(const model::TaskGroup& group, Allocs& kept, model::DesiredUpdates& updates) {
    Changes changes;
    Allocs staying;
    for (const Allocation* alloc : kept) {
      const bool same = alloc->job != nullptr && alloc->job->job_modify_index == job_->job_modify_index &&
                        alloc->job->create_index == job_->create_index;
      if (!same && (alloc->job == nullptr || needs_replacement(*alloc->job, *job_, group.name))) {
        changes.replaced.push_back(alloc);
        continue;
      }
      staying.push_back(alloc);
      if (same || alloc->terminal()) {
        ++updates.ignore;
      } else {
        out_.in_place.push_back({alloc, &group});
        ++updates.in_place_update;
        ++changes.in_place;
      }
    }
    kept = std::move(staying);
    replaced_ = static_cast<std::int32_t>(changes.replaced.size());
    return changes;
  }

  /// As many as may change now; the others wait for those to be healthy.
  void replace(const model::TaskGroup& group, const Allocs& replaced, std::int32_t allowed, AllocNames& names,
               model::DesiredUpdates& updates) {
    for (const Allocation* alloc : replaced) {
      if (allowed-- <= 0) {
        ++updates.ignore;
        continue;
      }
      out_.destructive.push_back({&group, names.heir_of(*alloc), alloc, false, being_updated});
      ++updates.destructive_update;
    }
  }

  /// What takes the place of an allocation. While canaries are tried it is the version that the allocation was.
  Missing successor(const model::TaskGroup& group, const Rollout::Part& part, const Allocation& previous,
                    std::string name) const {
    Missing out{.group = &group, .name = std::move(name), .previous = &previous, .stop_previous = {}};
    out.canary = part.canarying() && rollout_.is_canary(previous);
    if (!part.canarying() || out.canary || previous.job == nullptr || is_current(previous)) return out;
    const model::TaskGroup* const before = previous.job->find_group(group.name);
    if (before == nullptr) return out;
    out.group = before;
    out.older = previous.job;
    return out;
  }

  void place(const model::TaskGroup& group, const Sets& sets, std::int32_t count, const Rollout::Part& part,
             AllocNames& names, model::DesiredUpdates& updates) {
    std::int32_t have = static_cast<std::int32_t>(sets.kept.size() + sets.migrating.size()) + replaced_;
    // What is there is kept up whatever becomes of a deployment; more waits until it goes on.
    for (const Allocation* alloc : sets.migrating) {
      Missing missing = successor(group, part, *alloc, names.heir_of(*alloc));
      if (may_wait(*alloc))
        missing.stop_previous = being_migrated;
      else
        stop(*alloc, being_migrated);
      out_.missing.push_back(std::move(missing));
      ++updates.migrate;
    }
    for (const Allocation* alloc : sets.failed) {
      const bool canary = part.canarying() && rollout_.is_canary(*alloc);
      if (have >= count && !canary) {
        stop(*alloc, not_needed);
        ++updates.stop;
        continue;
      }
      if (rollout_.has_failed() && rollout_.is_of_current(*alloc)) continue;
      if (!canary) ++have;
      Missing missing = successor(group, part, *alloc, canary ? alloc->name : names.successor_of(*alloc, count));
      missing.rescheduled = true;
      missing.stop_previous = was_rescheduled;
      out_.missing.push_back(std::move(missing));
      ++updates.place;
    }
    // Who may come back goes on until something takes its place.
    for (const Allocation* alloc : sets.lost) {
      const bool comes_back = snapshot_.node(alloc->node_id) != nullptr;
      const bool wanted = have < count;
      if (!comes_back || !wanted) stop(*alloc, lost_with_node, ClientStatus::lost);
      if (!wanted) continue;
      ++have;
      Missing missing = successor(group, part, *alloc, names.successor_of(*alloc, count));
      if (comes_back) missing.stop_previous = lost_with_node;
      missing.stop_status = ClientStatus::lost;
      out_.missing.push_back(std::move(missing));
      ++updates.place;
    }
    // Who is away goes on where it is, and may come back.
    for (const Allocation* alloc : sets.away) {
      if (have >= count) break;
      ++have;
      out_.missing.push_back(successor(group, part, *alloc, names.successor_of(*alloc, count)));
      ++updates.place;
    }
    if (!rollout_.goes_on(part)) return;
    for (; have < count; ++have) {
      out_.missing.push_back({&group, names.lowest_free(), nullptr, false, {}});
      ++updates.place;
    }
  }

  const state::State& snapshot_;
  const model::Job* job_;
  const model::Evaluation& eval_;
  WallTime now_;
  Rollout rollout_;
  Reconciled out_;
  Allocs held_;                // failed, and not rescheduled while their deployment runs
  std::vector<Later> later_;   // of the group at hand
  std::int32_t replaced_ = 0;  // of the group, which is to be replaced sooner or later
};

}  // namespace

Reconciled reconcile(const state::State& snapshot, const model::Job* job, const model::Evaluation& eval, WallTime now,
                     bool deployments) {
  return Reconciler(snapshot, job, eval, now, deployments).run();
}

}  // namespace core::scheduler
