// LIFECYCLE: every task of an allocation eventually starts, and the allocation ends when its main tasks or its leader
// end. A stop waits for `shutdown_delay`, then stops the leader first and sidecars last. `complete` is reported only
// after all tasks, including poststop tasks, have ended. ORDER checks in every run that no task starts too early.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Lifecycle final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    for (const Process& process : moment.hosts.processes().value_or(std::vector<Process>{})) starting(moment, process);
  }

  Wrong starting(const Moment&, const Process& process) override {
    Seen& seen = seen_.try_emplace(process.alloc_id, Seen{process.agent_life}).first->second;
    seen.started.insert(process.task);
    seen.signalled.erase(process.task);
    return std::nullopt;
  }

  Wrong signalled(const Moment& moment, const Process& process, std::int32_t) override {
    const Alloc alloc = moment.state.alloc(process.alloc_id);
    const auto seen = seen_.find(process.alloc_id);
    if (alloc == nullptr || seen == seen_.end() || !seen->second.stopped_at) return std::nullopt;
    if (seen->second.agent_life != process.agent_life || !is_plain(*alloc)) return std::nullopt;
    if (moment.hosts.plugin_faults(*alloc) != Hosts::PluginFaults::none) return std::nullopt;
    const bool is_first = seen->second.signalled.empty();
    if (!seen->second.signalled.insert(process.task).second) return std::nullopt;
    const model::TaskGroup& group = spec_of(*alloc);
    const Duration delay = group.shutdown_delay.value_or(Duration{}) + group.tasks.front().shutdown_delay;
    const bool is_delayed = is_first && group.tasks.size() == 1 && !alloc->desired_transition.no_shutdown_delay;
    if (is_delayed && !may_be_over(moment.now, *seen->second.stopped_at, delay))
      return fmt::format("{} is signalled before its shutdown_delay has elapsed", title_of(*alloc));
    const model::Task& task = *group.find_task(process.task);
    for (const Process& other : moment.hosts.processes_of(alloc->id))
      if (judged(stop_order_of(*group.find_task(other.task)) < stop_order_of(task)))
        return fmt::format("task {} of {} is signalled while {} still runs", task.name, title_of(*alloc), other.task);
    return std::nullopt;
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      const auto seen = before == nullptr || after == nullptr ? seen_.end() : seen_.find(after->id);
      if (seen == seen_.end()) continue;
      if (!has_version(*before, *after->job)) updated_.insert(after->id);
      if (!before->server_terminal() && after->server_terminal() &&
          before->client_status == model::ClientStatus::running)
        seen->second.stopped_at = change.now;
      if (before->client_terminal() || after->client_status != model::ClientStatus::complete) continue;
      if (change.hosts->plugin_faults(*after) == Hosts::PluginFaults::lied) continue;
      if (const Wrong wrong = judge_complete(*after, seen->second))
        return fmt::format("{} is reported as complete, {}", title_of(*after), *wrong);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    const auto processes = moment.hosts.processes();
    if (!processes) return;
    for (const Process& process : *processes) {
      const Alloc alloc = moment.state.alloc(process.alloc_id);
      const auto node = alloc == nullptr ? nullptr : moment.state.node(alloc->node_id);
      if (node == nullptr || !moment.hosts.works(*node) || alloc->server_terminal()) continue;
      const bool is_believed = moment.hosts.plugin_faults(*alloc) != Hosts::PluginFaults::lied;
      const model::Task& task = *spec_of(*alloc).find_task(process.task);
      if (!has_hook(task, "poststop") && is_over_for(*alloc, task))
        debts.push_back(fmt::format("task {} of {} is still running although the allocation has ended", task.name,
                                    title_of(*alloc)));
      if (const auto seen = seen_.find(alloc->id);
          is_believed && !task.lifecycle && seen != seen_.end() && !alloc->terminal())
        for (const model::Task& other : spec_of(*alloc).tasks)
          if (has_hook(other, "poststart") && is_only_main(*alloc) && judged(!has_started(*alloc, seen->second, other)))
            debts.push_back(fmt::format("task {} of {} does not start", other.name, title_of(*alloc)));
    }
  }

 private:
  struct Seen {
    std::uint64_t agent_life = 0;
    std::set<std::string> started{};
    std::set<std::string> signalled{};
    std::optional<WallTime> stopped_at{};  // when the servers marked the running allocation to stop
  };

  bool has_started(const model::Allocation& alloc, const Seen& seen, const model::Task& task) const {
    const auto state = alloc.task_states.find(task.name);
    return seen.started.contains(task.name) ||
           (past_.is_inherited(alloc) && state != alloc.task_states.end() && state->second.started_at.is_set());
  }

  static bool is_only_main(const model::Allocation& alloc) {
    const auto is_main = [](const model::Task& task) { return !task.lifecycle; };
    const auto needs_more = [](const model::Task& task) { return !task.templates.empty() || !task.artifacts.empty(); };
    const std::vector<model::Task>& tasks = spec_of(alloc).tasks;
    return std::ranges::count_if(tasks, is_main) == 1 && std::ranges::none_of(tasks, needs_more);
  }

  // Returns the task's position in the stop order.
  static int stop_order_of(const model::Task& task) {
    if (has_hook(task, "poststop")) return 3;
    return task.leader ? 0 : task.lifecycle && task.lifecycle->sidecar ? 2 : 1;
  }

  // Returns true if the allocation has one main task and nothing unusual can affect how its tasks start and stop, such
  // as an in-place update, a disconnect, a time limit, or a restart or signal from an operator.
  bool is_plain(const model::Allocation& alloc) const {
    const model::TaskGroup& group = spec_of(alloc);
    return !updated_.contains(alloc.id) && !past_.has_left(alloc.node_id) && alloc.alloc_states.empty() &&
           !stop_on_client_after(group) && !group.max_run_duration && is_only_main(alloc) &&
           !past_.was_asked("/v1/client/allocation/" + alloc.id + "/restart") &&
           !past_.was_asked("/v1/client/allocation/" + alloc.id + "/signal");
  }

  // Whether the reported task states require `task` to stop: a task has failed, the leader is dead, or only sidecars
  // are left.
  static bool is_over_for(const model::Allocation& alloc, const model::Task& task) {
    bool is_other_left = false;
    for (const model::Task& other : spec_of(alloc).tasks) {
      const auto state = alloc.task_states.find(other.name);
      const bool is_dead = state != alloc.task_states.end() && state->second.state == model::TaskRunState::dead;
      if (is_dead && (other.leader || state->second.failed)) return true;
      is_other_left = is_other_left || (!is_dead && stop_order_of(other) < 2);
    }
    return !is_other_left && stop_order_of(task) == 2;
  }

  Wrong judge_complete(const model::Allocation& alloc, const Seen& seen) const {
    const bool has_begun =
        std::ranges::any_of(alloc.task_states, [](const auto& task) { return task.second.started_at.is_set(); });
    for (const model::Task& task : spec_of(alloc).tasks) {
      const auto state = alloc.task_states.find(task.name);
      if (state == alloc.task_states.end() || state->second.state != model::TaskRunState::dead)
        return fmt::format("but its task {} is not dead", task.name);
      if (state->second.failed) return fmt::format("but its task {} has failed", task.name);
      if (has_hook(task, "poststop") && has_begun && is_plain(alloc) && !has_started(alloc, seen, task))
        return fmt::format("but its poststop task {} has not run", task.name);
    }
    return std::nullopt;
  }

  std::map<std::string, Seen> seen_;  // keyed by allocation ID; added when its first process starts
  std::set<std::string> updated_;     // allocations updated in place; the client may use either version
};

}  // namespace

std::unique_ptr<Promise> make_lifecycle(const Terms& terms, const Past& past) {
  return std::make_unique<Lifecycle>(terms, past);
}

}  // namespace simulator::promises
