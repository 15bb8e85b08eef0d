// KILL: a client stops a task only if its allocation is stopped or another of its tasks has ended, and allows it
// `kill_timeout` to exit. A stopped allocation eventually becomes terminal.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Kills final : public Promise {
 public:
  using Promise::Promise;

  Wrong starting(const Moment&, const Process& process) override {
    asked_.erase({process.alloc_id, process.task});
    return std::nullopt;
  }

  Wrong signalled(const Moment& moment, const Process& process, std::int32_t signal) override {
    const Alloc alloc = moment.state.alloc(process.alloc_id);
    const model::Task* const task = alloc == nullptr ? nullptr : spec_of(*alloc).find_task(process.task);
    if (task == nullptr || has_other_reasons(*alloc, *task)) return std::nullopt;
    const auto [asked, is_first] =
        asked_.try_emplace({process.alloc_id, process.task}, Asked{moment.now, process.agent_life});
    if (!alloc->terminal() && spec_of(*alloc).tasks.size() == 1 && signal != sigkill)
      return fmt::format("task {} of {} gets its kill signal although the allocation is not stopped", task->name,
                         title_of(*alloc));
    constexpr Duration max_kill_timeout = 30s;
    const Duration timeout = std::min<Duration>(task->kill_timeout.value_or(5s), max_kill_timeout);
    if (signal == sigkill && !is_first && asked->second.agent_life == process.agent_life &&
        !may_be_over(moment.now, asked->second.at, timeout))
      return fmt::format("task {} of {} is killed before its kill_timeout has elapsed", task->name, title_of(*alloc));
    return std::nullopt;
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs)
      if (before != nullptr && after != nullptr && !has_version(*before, *after->job)) updated_.insert(after->id);
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) {
        if (!alloc->server_terminal() || alloc->client_terminal()) continue;
        const auto node = moment.state.node(alloc->node_id);
        const bool can_tell = node != nullptr && node->status == model::NodeStatus::ready && moment.hosts.works(*node);
        const bool is_given_up = node == nullptr || node->status == model::NodeStatus::down;
        if ((can_tell && is_over(moment.now, WallTime{alloc->modify_time}, time_to_stop(spec_of(*alloc)))) ||
            is_given_up)
          debts.push_back(fmt::format("{} is stopped but is not reported as ended or lost", title_of(*alloc)));
      }
  }

 private:
  static constexpr std::int32_t sigkill = 9;
  struct Asked {
    WallTime at;
    std::uint64_t agent_life = 0;
  };

  bool has_other_reasons(const model::Allocation& alloc, const model::Task& task) const {
    const model::TaskGroup& group = spec_of(alloc);
    const std::string path = "/v1/client/allocation/" + alloc.id;
    return !task.templates.empty() || task.vault || !group.services.empty() || !task.services.empty() ||
           group.max_run_duration || stop_on_client_after(group) || updated_.contains(alloc.id) ||
           past_.has_left(alloc.node_id) || past_.was_asked(path + "/restart") || past_.was_asked(path + "/signal");
  }

  static Duration time_to_stop(const model::TaskGroup& group) {
    Duration total = group.shutdown_delay.value_or(Duration{});
    for (const model::Task& task : group.tasks) {
      total += task.shutdown_delay + task.kill_timeout.value_or(5s);
      // A failing poststop task is restarted according to its restart policy, indefinitely in mode "delay".
      if (task.lifecycle && task.lifecycle->hook == "poststop" && task.restart_policy)
        total += task.restart_policy->mode == "delay" ? 1000h
                                                      : 2 * task.restart_policy->attempts * task.restart_policy->delay;
    }
    return total;
  }

  std::map<std::pair<std::string, std::string>, Asked> asked_;  // first signal per allocation and task
  std::set<std::string> updated_;  // allocations updated in place; the client may use either version
};

}  // namespace

std::unique_ptr<Promise> make_kills(const Terms& terms, const Past& past) {
  return std::make_unique<Kills>(terms, past);
}

}  // namespace simulator::promises
