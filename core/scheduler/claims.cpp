#include "core/scheduler/claims.hpp"

#include <algorithm>
#include <utility>

#include "core/scheduler/batch_work.hpp"
#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reconcile.hpp"
#include "core/scheduler/reschedule.hpp"

namespace core::scheduler {

using model::Allocation;
using model::ClientStatus;

bool forbids_replacement(const Claim& claim) {
  if (claim.standing != Standing::away) return claim.standing == Standing::cut_off;
  return !replaces_the_away(*claim.alloc->job->find_group(claim.alloc->task_group));
}

bool is_node_gone(const state::State& snapshot, const Allocation& alloc) {
  const auto node = snapshot.node(alloc.node_id);
  return node == nullptr || node->status == model::NodeStatus::down;
}

Claim Classifier::claim_of(const Allocation& alloc) const {
  Claim claim{.alloc = &alloc, .index = alloc.index()};
  if (alloc.terminal())
    classify_ended(claim);
  else
    classify_live(claim);
  claim.is_due = claim.replace_at && *claim.replace_at - now_for(alloc) <= reschedule_window;
  return claim;
}

// A follow-up evaluation treats its wait time as reached, even if the clock was set back.
WallTime Classifier::now_for(const Allocation& alloc) const {
  return alloc.followup_eval_id == eval_.id ? std::max(now_, eval_.wait_until) : now_;
}

void Classifier::classify_live(Claim& claim) const {
  const Allocation& alloc = *claim.alloc;
  const auto node = snapshot_.node(alloc.node_id);
  if (node == nullptr || node->status == model::NodeStatus::down) return classify_silent(claim, true);
  if (node->status == model::NodeStatus::disconnected) {
    classify_silent(claim, false);
    if (claim.standing != Standing::away) return;
  } else {
    claim.standing = alloc.client_status == ClientStatus::unknown ? Standing::unheard : Standing::running;
  }
  // A rebalance has planned its move for a running allocation of the current version.
  if (!alloc.desired_transition.migrate_to.empty() && (claim.standing != Standing::running || is_older(alloc, job_)))
    return;
  if (alloc.is_migrating()) classify_migrating(claim, *node);
}

// Classifies an allocation whose node is disconnected, down or unknown. Uses the group from the allocation's own job
// version, because the client acts on that version.
void Classifier::classify_silent(Claim& claim, bool node_is_gone) const {
  const Allocation& alloc = *claim.alloc;
  claim.standing = Standing::lost;
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return;
  const WallTime since = alloc.client_status == ClientStatus::unknown ? away_since(alloc).value_or(now_) : now_;
  if (const auto stop_time = client_stop_time(*group)) {
    // A single successful heartbeat restarts the client's timer, even if the allocation stayed unknown.
    const auto node = snapshot_.node(alloc.node_id);
    claim.lost_at = (node != nullptr ? std::max(since, silent_since(*node)) : since) + *stop_time;
    if (claim.lost_at > now_for(alloc)) claim.standing = Standing::cut_off;
    return;
  }
  const auto timeout = lost_after(*group);
  if (node_is_gone || !timeout || alloc.client_status == ClientStatus::pending) return;
  claim.lost_at = since + *timeout;
  if (claim.lost_at <= now_for(alloc)) return;
  claim.standing = Standing::away;
  if (!forbids_replacement(claim)) claim.replace_at = next_attempt(alloc, since);
}

void Classifier::classify_migrating(Claim& claim, const model::Node& node) const {
  const Allocation& alloc = *claim.alloc;
  const bool is_running = std::exchange(claim.standing, Standing::migrating) == Standing::running;
  claim.replace_at.reset();
  if (!job_.is_batch() || is_older(alloc, job_)) return;
  if (alloc.desired_transition.reschedule.value_or(false)) return reschedule(claim, next_attempt(alloc, now_));
  // A replaced allocation does not decide for its instance, unless it has reconnected and outlived the replacement.
  const auto next = snapshot_.alloc(alloc.next_allocation);
  const bool decides = alloc.next_allocation.empty() || (is_running && (next == nullptr || next->terminal()));
  if (decides && (ends_batch_work(node, now_) || has_outlived_drain(alloc, node))) claim.standing = Standing::done;
}

void Classifier::classify_ended(Claim& claim) const {
  const Allocation& alloc = *claim.alloc;
  const bool batch = job_.is_batch();
  if (batch && is_older(alloc, job_)) return;
  if (batch && is_work_done(alloc, job_)) {
    claim.standing = Standing::done;
    return;
  }
  if (!alloc.server_terminal() && counts_as_failed(alloc)) return classify_failed(claim);
  if (!alloc.next_allocation.empty()) return;
  const bool migrated = stop_reason(alloc) == StopReason::migration;
  if (batch && migrated && alloc.desired_transition.reschedule.value_or(false))
    return reschedule(claim, next_attempt(alloc, failure_time(alloc)));
  if (alloc.desired_status != model::DesiredStatus::stop || migrated || stop_reason(alloc) == StopReason::node_lost)
    claim.standing = Standing::vacated;
}

void Classifier::classify_failed(Claim& claim) const {
  const Allocation& alloc = *claim.alloc;
  if (is_from_before_a_stop(alloc)) return;
  const bool forced = alloc.desired_transition.force_reschedule.value_or(false);
  // Until an instance has been healthy in its deployment, the deployment controls its rescheduling.
  const bool on_trial = rollout_.is_of_current(alloc) && rollout_.has_group(alloc.task_group) && !was_healthy(alloc) &&
                        !progress_.is_proven(claim.index);
  const bool allowed = rollout_.has_failed() ? forced : alloc.desired_transition.reschedule.value_or(false);
  if (on_trial && !allowed) return reschedule(claim, std::nullopt);
  reschedule(claim, forced ? now_ : reschedule_time(alloc));
}

// Marks the claim as failed and sets its replacement time. An existing follow-up evaluation's time is taken into
// account, because failure_time can change with each write to the allocation.
void Classifier::reschedule(Claim& claim, std::optional<WallTime> at) const {
  claim.standing = Standing::failed;
  claim.replace_at = at;
  if (!at || claim.alloc->followup_eval_id.empty()) return;
  const auto follow_up = snapshot_.eval(claim.alloc->followup_eval_id);
  if (follow_up != nullptr && follow_up->triggered_by == model::EvalTrigger::alloc_failure)
    claim.replace_at = std::min(*at, follow_up->wait_until);
}

// Whether the job was stopped or purged after this allocation's version. A restarted job places all its instances
// again, including those that had no reschedule attempts left.
bool Classifier::is_from_before_a_stop(const Allocation& alloc) const {
  if (!is_older(alloc, job_)) return false;
  if (alloc.job == nullptr || alloc.job->create_index != job_.create_index) return true;
  bool stopped = false;
  snapshot_.job_versions(job_.namespace_, job_.id, [&](const state::Ref<model::Job>& version) {
    stopped = version->stop && version->version > alloc.job->version;
    return !stopped;
  });
  return stopped;
}

}  // namespace core::scheduler
