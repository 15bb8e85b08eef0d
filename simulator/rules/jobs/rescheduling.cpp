// RESCHEDULE: a failed allocation of a service or batch job is replaced exactly as often and as soon as its
// `reschedule` block specifies. The delays follow its `delay_function`.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

using core::describe::duration_text;

class Rescheduling final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr) chains_.erase(before->id);
      if (before != nullptr || is_per_node(*after->job)) continue;
      const Alloc failed = change.before.alloc(after->previous_allocation);
      if (failed == nullptr || !has_version(*failed, *after->job)) continue;
      const auto is_other_repair = [&](const State& state) {
        const Alloc then = state.alloc(failed->id);
        return then != nullptr && (then->client_status != model::ClientStatus::failed || then->server_terminal() ||
                                   then->desired_transition.force_reschedule.value_or(false) || is_migrating(*then));
      };
      if (change.was_right(is_other_repair)) continue;
      if (const Wrong wrong = judge(change.now, *failed, *after))
        return fmt::format("{} is rescheduled {}", title_of(*failed), *wrong);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (!group.is_wanted() || is_per_node(*group.job)) continue;
      for (const Alloc& alloc : group.allocs)
        if (is_due(moment, group, *alloc))
          owe_placement(moment, group, alloc->job.get(), title_of(*alloc) + " has failed but is not rescheduled",
                        debts);
    }
  }

 private:
  struct Attempt {
    WallTime at;
    Duration delay;
  };
  struct Chain {
    // the job version that the attempts belong to; other versions may have a different policy
    std::uint64_t version = 0;
    std::vector<Attempt> attempts;
  };

  // Returns the time of the first task failure. Other tasks may have ended later.
  static WallTime failure_of(const model::Allocation& alloc) {
    WallTime first = end_of(alloc);
    for (const auto& [name, task] : alloc.task_states)
      if (task.failed && task.finished_at.is_set()) first = std::min(first, task.finished_at);
    return first;
  }

  Wrong judge(WallTime now, const model::Allocation& failed, const model::Allocation& successor) {
    if (judged(!may_be_rescheduled(spec_of(failed)))) return "although its policy allows no attempts";
    const model::ReschedulePolicy& policy = *spec_of(failed).reschedule_policy;
    Chain chain = chains_[failed.id];
    if (chain.version != failed.job->version) chain = {failed.job->version, {}};
    const auto recent = std::ranges::count_if(chain.attempts, [&](const Attempt& attempt) {
      return !may_be_over(WallTime{failed.modify_time}, attempt.at, policy.interval);
    });
    if (!policy.unlimited && recent >= policy.attempts)
      return fmt::format("after {} attempts within the interval, but only {} are allowed", recent, policy.attempts);
    if (!successor.reschedule_tracker || successor.reschedule_tracker->events.empty())
      return "without a record of the attempt";
    const Duration delay = successor.reschedule_tracker->events.back().delay;
    constexpr Duration early = 1s;  // an evaluation also reschedules allocations due within this window
    if (delay < policy.delay || !may_be_over(now, failure_of(failed), delay - early))
      return fmt::format("before its delay of {} has elapsed", duration_text(std::max(delay, policy.delay)));
    if (const auto wanted = next_delay(policy, chain, failed); wanted && *wanted != delay)
      return fmt::format("with a delay of {}, but its {} delay should be {}", duration_text(delay),
                         policy.delay_function, duration_text(*wanted));
    chain.attempts.push_back({WallTime{successor.create_time}, delay});
    chains_[successor.id] = std::move(chain);
    return std::nullopt;
  }

  // Returns the expected delay of the next attempt. Returns nullopt if the delay sequence may have been reset, or if it
  // includes attempts that are not in `chain`.
  std::optional<Duration> next_delay(const model::ReschedulePolicy& policy, const Chain& chain,
                                     const model::Allocation& failed) const {
    const std::size_t recorded = failed.reschedule_tracker ? failed.reschedule_tracker->events.size() : 0;
    if (policy.delay_function == "constant" || recorded == 0) return policy.delay;
    const std::vector<Attempt>& attempts = chain.attempts;
    if (attempts.size() != recorded || may_be_over(end_of(failed), attempts.back().at, policy.max_delay))
      return std::nullopt;
    const Duration last = attempts.back().delay;
    if (policy.delay_function == "exponential") return std::min(policy.max_delay, 2 * last);
    if (attempts.size() == 1) return policy.delay;
    const Duration before = attempts[attempts.size() - 2].delay;
    return before > last ? std::nullopt : std::optional(std::min(policy.max_delay, last + before));
  }

  bool is_due(const Moment& moment, const Group& group, const model::Allocation& alloc) const {
    if (alloc.client_status != model::ClientStatus::failed || alloc.server_terminal()) return false;
    if (!alloc.next_allocation.empty() || !may_be_rescheduled(spec_of(alloc))) return false;
    const bool is_current = has_version(alloc, *group.job);
    if (!is_current && (is_batch(*group.job) || is_canary(alloc) || !past_.is_held(moment.state, group))) return false;
    if (!is_current && was_stopped_since(moment.state, *group.job, alloc)) return false;
    const auto deployment = moment.state.deployment(alloc.deployment_id);
    if (deployment != nullptr && is_current && deployment->status != model::DeploymentStatus::successful &&
        deployment->status != model::DeploymentStatus::running)
      return false;
    const model::ReschedulePolicy& policy = *spec_of(alloc).reschedule_policy;
    const Duration longest = policy.delay_function == "constant" ? policy.delay : policy.max_delay;
    if (!is_over(moment.now, end_of(alloc), longest) || is_surplus(group, alloc)) return false;
    if (policy.unlimited) return true;
    std::int64_t recent = 0;
    if (alloc.reschedule_tracker)
      for (const model::RescheduleEvent& event : alloc.reschedule_tracker->events)
        recent += is_over(failure_of(alloc), WallTime{event.reschedule_time}, policy.interval) ? 0 : 1;
    return recent < policy.attempts && longest < policy.interval;
  }

  // Returns true if the job was stopped or recreated after the allocation's job version. Both clear the job's failure
  // history.
  static bool was_stopped_since(const State& state, const model::Job& job, const model::Allocation& alloc) {
    bool found = alloc.job->create_index != job.create_index;
    state.job_versions(job.namespace_, job.id, [&](const Ref<model::Job>& version) {
      found = found || (version->stop && version->version > alloc.job->version);
      return !found;
    });
    return found;
  }

  static bool is_surplus(const Group& group, const model::Allocation& failed) {
    const auto others = std::ranges::count_if(group.allocs, [&](const Alloc& alloc) {
      return alloc->id != failed.id && !alloc->server_terminal() && is_canary(*alloc) == is_canary(failed) &&
             (!alloc->client_terminal() || alloc->next_allocation.empty());
    });
    return others >= (is_canary(failed) && group.spec->update ? group.spec->update->canary : group.count());
  }

  std::map<std::string, Chain> chains_;  // keyed by the allocation that the last attempt placed
};

}  // namespace

std::unique_ptr<Promise> make_rescheduling(const Terms& terms, const Past& past) {
  return std::make_unique<Rescheduling>(terms, past);
}

}  // namespace simulator::promises
