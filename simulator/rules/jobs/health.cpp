// VERDICT: an allocation in a deployment becomes healthy only after its main tasks have run for `min_healthy_time`. It
// becomes unhealthy only if a task has ended or `healthy_deadline` has passed. Its health is set by that deadline.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class HealthVerdicts final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs)
        if (!alloc->deployment_id.empty()) joined_at_[alloc->id] = moment.now;
  }

  Wrong starting(const Moment& moment, const Process& process) override {
    plays_processes_ = true;
    // End the previous run here, because no task exit is reported when a machine goes down.
    ended(moment, process, false);
    runs_[{process.alloc_id, process.task}].since = moment.now;
    return std::nullopt;
  }

  void ended(const Moment& moment, const Process& process, bool) override {
    Run& run = runs_[{process.alloc_id, process.task}];
    if (run.since) run.longest = std::max(run.longest, moment.now - *run.since);
    run.since.reset();
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr || after->deployment_id.empty() || !spec_of(*after).update) continue;
      if (before == nullptr || before->deployment_id != after->deployment_id) joined_at_[after->id] = change.now;
      if (before == nullptr || health_of(*before) || !health_of(*after) || !plays_processes_) continue;
      // After an in-place update or a restore, the health status may refer to earlier runs.
      if (after->alloc_modify_index != after->create_index) continue;
      if (past_.is_requested("/v1/deployment/allocation-health/" + after->deployment_id)) continue;
      if (change.hosts->plugin_faults(*after) == Hosts::PluginFaults::lied) continue;
      if (const Wrong wrong = judge(change.now, *after)) return fmt::format("{} is {}", title_of(*after), *wrong);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) {
        const auto joined = joined_at_.find(alloc->id);
        if (health_of(*alloc) || joined == joined_at_.end() || alloc->terminal()) continue;
        WallTime& away_at = away_at_.try_emplace(alloc->id, joined->second).first->second;
        const auto node = moment.state.node(alloc->node_id);
        if (node == nullptr || !moment.hosts.works(*node)) away_at = moment.now;
        if (!is_settled(moment.state, *alloc)) continue;
        const model::TaskGroup& spec = spec_of(*alloc);
        if (alloc->deployment_id.empty() || !rolls(*alloc->job, spec) || spec.update->health_check == "manual")
          continue;
        // An agent restart resets the deadline.
        const WallTime since = std::max({joined->second, moment.calm_since, away_at});
        if (alloc->client_status == model::ClientStatus::running &&
            is_over(moment.now, since, spec.update->healthy_deadline))
          debts.push_back(
              fmt::format("{} is neither healthy nor unhealthy after its healthy_deadline", title_of(*alloc)));
      }
  }

 private:
  struct Run {
    std::optional<WallTime> since;
    Duration longest{};
  };

  Wrong judge(WallTime now, const model::Allocation& alloc) {
    const model::TaskGroup& group = spec_of(alloc);
    if (health_of(alloc) == false) {
      const bool has_ended = std::ranges::any_of(alloc.task_states, [](const auto& task) {
        return task.second.state == model::TaskRunState::dead || task.second.failed || task.second.restarts > 0;
      });
      const bool may_be = has_ended || alloc.client_terminal() ||
                          may_be_over(now, WallTime{alloc.create_time}, group.update->healthy_deadline);
      return may_be ? Wrong() : Wrong("unhealthy before its healthy_deadline although no task has ended");
    }
    for (const model::Task& task : group.tasks) {
      const Run& run = runs_[{alloc.id, task.name}];
      const Duration longest = std::max(run.longest, run.since ? now - *run.since : Duration{});
      // Skip tasks that have exited. The client may report them as healthy because it notices an exit only after a
      // delay, which is long if the agent was down.
      const bool has_ended = !run.since && run.longest > Duration{};
      if (!task.lifecycle && !has_ended && judged(longest + terms_.clock_error < group.update->min_healthy_time))
        return fmt::format("healthy although task {} has not run for min_healthy_time", task.name);
    }
    return std::nullopt;
  }

  bool plays_processes_ = false;
  std::map<std::pair<std::string, std::string>, Run> runs_;  // keyed by allocation ID and task name
  std::map<std::string, WallTime> joined_at_;                // when each allocation joined its deployment
  // When each allocation's client last did not work. In the world `jobs`, that does not move `calm_since`.
  mutable std::map<std::string, WallTime> away_at_;
};

}  // namespace

std::unique_ptr<Promise> make_health(const Terms& terms, const Past& past) {
  return std::make_unique<HealthVerdicts>(terms, past);
}

}  // namespace simulator::promises
