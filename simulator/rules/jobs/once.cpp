// ONCE: a finished batch or sysbatch allocation is not run again for the same job version, even after garbage
// collection, drains or new nodes. Only `reschedule` and operators rerun failed allocations.

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Once final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr || !is_batch(*after->job)) continue;
      const Endings& endings = past_.endings(*after->job, after->task_group);
      const auto found = endings.find(Past::place_of(*after));
      if (found == endings.end() || found->second.version != after->job->version) continue;
      const Ending& ending = found->second;
      if (change.was_right([&](const State& state) { return state.index() < ending.index; })) continue;
      if (const char* const how = forbids(ending, *after))
        return fmt::format("{} is placed on {} although the same instance has already {}", title_of(*after),
                           after->node_name, how);
    }
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && judged(is_drained_again(change, *after)))
        return fmt::format("{} reruns a batch allocation that a drain has stopped", title_of(*after));
    return std::nullopt;
  }

 private:
  // If the earlier ending forbids placing `alloc`, returns words that describe that ending. Otherwise returns null.
  static const char* forbids(const Ending& ending, const model::Allocation& alloc) {
    if (ending.how == Ending::How::completed) return "completed";
    if (ending.how == Ending::How::drained) return "been drained";
    if (ending.how != Ending::How::failed) return nullptr;
    return is_per_node(*alloc.job) || alloc.previous_allocation.empty() ? "failed" : nullptr;
  }

  bool is_drained_again(const Change& change, const model::Allocation& alloc) const {
    if (alloc.job->type != "batch") return false;
    if (past_.was_asked("/v1/allocation/" + alloc.previous_allocation + "/stop")) return false;
    return !change.was_right([&](const State& state) {
      const Alloc previous = state.alloc(alloc.previous_allocation);
      return previous == nullptr || !has_version(*previous, *alloc.job) ||
             previous->client_status != model::ClientStatus::running || !is_on_ready_node(state, *previous) ||
             !is_drained_for_good(state, previous->id, WallTime{alloc.create_time});
    });
  }
};

}  // namespace

std::unique_ptr<Promise> make_once(const Terms& terms, const Past& past) { return std::make_unique<Once>(terms, past); }

}  // namespace simulator::promises
