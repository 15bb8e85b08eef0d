// INTERRUPTED: a task that exits because the machine or the container engine shuts down counts as neither complete nor
// failed.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/jobs/kill_causes.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Interruptions final : public Promise {
 public:
  using Promise::Promise;

  Wrong starting(const Moment&, const Process& process) override {
    interrupted_.erase({process.alloc_id, process.task});
    return std::nullopt;
  }

  void ended(const Moment&, const Process& process, bool) override {
    if (process.interrupted) interrupted_.insert({process.alloc_id, process.task});
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr) continue;
      for (const auto& [name, state] : after->task_states)
        if (interrupted_.contains({after->id, name}) && judged(has_died_of_its_exit(state)))
          return fmt::format("task {} of {} was interrupted by a shutdown but counts as {}", name, title_of(*after),
                             state.failed ? "failed" : "complete");
    }
    return std::nullopt;
  }

 private:
  static bool has_died_of_its_exit(const model::TaskState& state) {
    if (state.state != model::TaskRunState::dead) return false;
    auto last = state.events.rbegin();
    if (last != state.events.rend() && last->type == "Not Restarting") ++last;
    // Exit code -1 means that the client does not know how the task ended.
    return last != state.events.rend() && last->type == "Terminated" && last->exit_code != -1 &&
           std::ranges::count(events_of_last_run(state), "Restart Signaled", &model::TaskEvent::type) == 0;
  }

  // (allocation, task) pairs whose last run was interrupted
  std::set<std::pair<std::string, std::string>> interrupted_;
};

}  // namespace

std::unique_ptr<Promise> make_interruptions(const Terms& terms, const Past& past) {
  return std::make_unique<Interruptions>(terms, past);
}

}  // namespace simulator::promises
