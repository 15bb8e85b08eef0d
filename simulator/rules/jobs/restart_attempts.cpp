// RESTART, for the reported events: a small model counts each task's attempts, and every decision of the restart policy
// must agree with it. The events outlast the agent, so this also holds across its restarts.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class RestartAttempts final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr || after == nullptr) continue;
      if (before->job != after->job && has_other_policy(*before, *after)) with_new_policy_.insert(after->id);
      for (const auto& [name, state] : after->task_states) {
        const auto earlier = before->task_states.find(name);
        const bool is_first = earlier == before->task_states.end();
        if (state.restarts == (is_first ? 0 : earlier->second.restarts) &&
            state.failed == (!is_first && earlier->second.failed))
          continue;
        const model::Task* const task = spec_of(*after).find_task(name);
        if (task == nullptr || is_exempt(*after, *task)) continue;
        if (const Wrong wrong = follow(counts_[{after->id, name}], state, policy_in(*after, *task)))
          return fmt::format("task {} of {} {}", name, title_of(*after), *wrong);
      }
    }
    return std::nullopt;
  }

 private:
  // The API tells these decisions apart only by an event's RestartReason, whose values are Nomad's.
  static constexpr std::string_view within_policy = "Restart within policy";
  static constexpr std::string_view no_attempts_left = "Exceeded allowed attempts";

  struct Count {
    std::uint64_t restarts = 0;     // that the model has seen, for any reason
    std::int64_t last_restart = 0;  // the time of the last one's event
    std::int64_t interval_start = 0;
    std::int32_t attempts = 0;
    bool has_gap = false;
  };

  static model::RestartPolicy policy_in(const model::Allocation& alloc, const model::Task& task) {
    return task.restart_policy.value_or(spec_of(alloc).restart_policy.value_or(model::RestartPolicy{}));
  }

  static bool has_other_policy(const model::Allocation& before, const model::Allocation& after) {
    return std::ranges::any_of(spec_of(after).tasks, [&](const model::Task& task) {
      const model::Task* const earlier = spec_of(before).find_task(task.name);
      if (earlier == nullptr) return true;
      const model::RestartPolicy one = policy_in(before, *earlier);
      const model::RestartPolicy other = policy_in(after, task);
      return one.attempts != other.attempts || one.interval != other.interval || one.delay != other.delay ||
             one.mode != other.mode;
    });
  }

  // A run that completes uses an attempt without an event, which matters if an operator starts the task again.
  bool is_exempt(const model::Allocation& alloc, const model::Task& task) const {
    const bool completes = task.lifecycle ? !task.lifecycle->sidecar : is_batch(*alloc.job);
    return past_.is_inherited(alloc) || excused("the policy has changed", with_new_policy_.contains(alloc.id)) ||
           (completes && past_.was_asked("/v1/client/allocation/" + alloc.id + "/restart"));
  }

  static Wrong follow(Count& count, const model::TaskState& state, const model::RestartPolicy& policy) {
    const std::vector<model::TaskEvent>& events = state.events;
    const auto listed = static_cast<std::uint64_t>(std::ranges::count(events, "Restarting", &model::TaskEvent::type));
    // Events are displaced by later ones, and an impaired node may report some that it then loses.
    count.has_gap =
        count.has_gap || state.restarts < std::max(count.restarts, listed) || state.restarts > count.restarts + listed;
    std::uint64_t number = state.restarts - listed;
    for (const model::TaskEvent& event : events) {
      const bool restarts = event.type == "Restarting";
      if (restarts && ++number == count.restarts && event.time != count.last_restart) count.has_gap = true;
      if (excused("events are missing", count.has_gap)) return std::nullopt;
      // Not our words: Nomad's API
      const bool is_exhausted = event.restart_reason.starts_with(no_attempts_left);
      if (event.type == "Not Restarting" && is_exhausted) return judge(count, event, policy);
      if (!restarts || number <= count.restarts) continue;
      count.restarts = number;
      count.last_restart = event.time;
      if (event.restart_reason != within_policy && !is_exhausted) continue;
      if (Wrong wrong = judge(count, event, policy)) return wrong;
      count = with_attempt(count, event, policy);
    }
    return std::nullopt;
  }

  static Count with_attempt(Count count, const model::TaskEvent& event, const model::RestartPolicy& policy) {
    if (count.attempts == 0 || Duration(event.time - count.interval_start) > policy.interval) {
      count.interval_start = event.time;
      count.attempts = 0;
    }
    ++count.attempts;
    return count;
  }

  static Wrong judge(const Count& before, const model::TaskEvent& event, const model::RestartPolicy& policy) {
    const Count count = with_attempt(before, event, policy);
    const bool is_within = count.attempts <= policy.attempts;
    if (judged(is_within != (event.restart_reason == within_policy)))
      return fmt::format("gets \"{}\" at attempt {} of {} in its interval", event.restart_reason, count.attempts,
                         policy.attempts);
    const bool restarts = event.type == "Restarting";
    if (!is_within && restarts != (policy.mode == "delay")) return "does not follow the mode of its restart policy";
    const Duration delay(event.start_delay);
    const Duration rest = std::min(policy.interval, policy.interval - Duration(event.time - count.interval_start));
    if (restarts && (is_within ? delay < policy.delay || delay > policy.delay + policy.delay / 4 : delay != rest))
      return fmt::format("restarts with a delay of {} ms, which its policy does not give", delay / 1ms);
    return std::nullopt;
  }

  std::map<std::pair<std::string, std::string>, Count> counts_;  // keyed by allocation ID and task name
  std::set<std::string> with_new_policy_;                        // allocations
};

}  // namespace

std::unique_ptr<Promise> make_restart_attempts(const Terms& terms, const Past& past) {
  return std::make_unique<RestartAttempts>(terms, past);
}

}  // namespace simulator::promises
