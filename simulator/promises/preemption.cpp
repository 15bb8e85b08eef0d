// PREEMPT: an allocation is evicted only for one whose priority is higher by 10 or more, whose type of job may preempt,
// and which has no room on the node otherwise.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/promises/fit.hpp"
#include "simulator/promises/list.hpp"

namespace simulator::promises {
namespace {

class Preemption final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr || after == nullptr || before->server_terminal()) continue;
      if (after->desired_status != model::DesiredStatus::evict) continue;
      const Alloc winner = change.after.alloc(after->preempted_by_allocation);
      if (winner == nullptr || winner->node_id != after->node_id)
        return fmt::format("{} is evicted, and nothing takes its room", title_of(*after));
      if (const Wrong wrong = judge(change, *after, *winner))
        return fmt::format("{} is evicted for {}, {}", title_of(*after), title_of(*winner), *wrong);
    }
    return std::nullopt;
  }

 private:
  static Wrong judge(const Change& change, const model::Allocation& victim, const model::Allocation& winner) {
    constexpr std::int32_t least_difference = 10;
    const model::Job& job = *winner.job;
    const auto is_less_important = [&](const State& state) {
      const Alloc then = state.alloc(victim.id);
      return then != nullptr && then->job->priority + least_difference <= job.priority;
    };
    if (!change.was_right(is_less_important))
      return fmt::format("and their priorities are {} and {}", victim.job->priority, job.priority);
    if (!change.was_right([&](const State& state) { return may_preempt(state, job.type); }))
      return fmt::format("and preemption is off for {} jobs", job.type);
    const auto was_needed = [&](const State& state) {
      const auto node = state.node(victim.node_id);
      return node != nullptr && !has_room(state, job, spec_of(winner), *node);
    };
    const auto placed_there = std::ranges::count_if(change.allocs, [&](const Edit<model::Allocation>& edit) {
      return edit.before == nullptr && edit.after->node_id == victim.node_id;
    });
    if (placed_there == 1 && !change.was_right(was_needed)) return "which has room without that";
    return std::nullopt;
  }

  static bool may_preempt(const State& state, const std::string& type) {
    const model::PreemptionConfig config = state.scheduler_config().preemption_config;
    if (type == "system") return config.system_scheduler_enabled;
    if (type == "sysbatch") return config.sysbatch_scheduler_enabled;
    return type == "batch" ? config.batch_scheduler_enabled : config.service_scheduler_enabled;
  }
};

}  // namespace

std::unique_ptr<Promise> make_preemption(const Terms& terms, const Past& past) {
  return std::make_unique<Preemption>(terms, past);
}

}  // namespace simulator::promises
