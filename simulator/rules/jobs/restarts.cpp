// RESTART: a task that exits is restarted according to its `restart` block: after the delay, at most `attempts` times
// per interval, and not after it has completed. It fails only when no attempts are left. A live allocation has a
// running process.
#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "core/model/event_reason.hpp"
#include "simulator/rules/jobs/kill_causes.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"

namespace simulator::promises {
namespace {

class Restarts final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) active_at_[alloc->id] = moment.now;
  }

  Wrong starting(const Moment& moment, const Process& process) override {
    const Alloc alloc = moment.state.alloc(process.alloc_id);
    const model::Task* const task = alloc == nullptr ? nullptr : spec_of(*alloc).find_task(process.task);
    if (task == nullptr) return std::nullopt;
    active_at_[alloc->id] = moment.now;
    const Runs fresh{moment.now, process.agent_life, alloc->job->version};
    const auto [place, is_first] = runs_.try_emplace({process.alloc_id, process.task}, fresh);
    Runs& runs = place->second;
    if (is_first && past_.is_inherited(*alloc)) runs.is_plain = false;  // its restart interval began at an unknown time
    if (is_first) return std::nullopt;
    // Stop checking this task after an agent restart or a job update. The agent may not know how the task ended, and
    // the new version may have a different restart policy. restart_attempts.cpp goes on with the reported events.
    runs.is_plain = runs.is_plain && runs.agent_life == process.agent_life && runs.version == alloc->job->version;
    // A run that its plugin has lost is repeated without counting as a restart.
    runs.is_plain = runs.is_plain && moment.hosts.plugin_faults(*alloc) == Hosts::PluginFaults::none;
    ++runs.restarts;
    const auto ended = std::exchange(runs.ended_at, std::nullopt);
    if (!runs.is_plain || !ended || !restarts_only_by_policy(*alloc, *task)) return std::nullopt;
    const Wrong wrong = judge(moment.now, *alloc, *task, runs, *ended);
    return wrong ? Wrong(fmt::format("task {} of {} restarts {}", task->name, title_of(*alloc), *wrong)) : wrong;
  }

  void ended(const Moment& moment, const Process& process, bool well) override {
    const auto runs = runs_.find({process.alloc_id, process.task});
    active_at_[process.alloc_id] = moment.now;
    if (runs == runs_.end()) return;
    runs->second.ended_at = moment.now;
    runs->second.ended_well = well;
    if (process.interrupted) runs->second.is_plain = false;  // the INTERRUPTED rule checks this case
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr || after == nullptr || before->client_terminal()) continue;
      for (const auto& [name, state] : after->task_states)
        if (const auto runs = runs_.find({after->id, name}); runs != runs_.end() && gave_up(state))
          if (runs->second.is_plain && runs->second.version == after->job->version &&
              has_attempts(*after, name, state) &&
              !excused("a stopped allocation cannot mount its CSI volume again", may_have_lost_claim(*after, state)))
            return fmt::format("task {} of {} is not restarted although its policy allows it", name, title_of(*after));
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    if (!moment.hosts.processes()) return;
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs)
        if (is_settled(moment.state, *alloc) && moment.hosts.works(*moment.state.node(alloc->node_id)) &&
            moment.hosts.processes_of(alloc->id).empty() && !may_wait(moment, *alloc))
          debts.push_back(fmt::format("{} is live, but none of its tasks is running", title_of(*alloc)));
  }

 private:
  struct Runs {
    WallTime first_start;
    std::uint64_t agent_life = 0;
    std::uint64_t version = 0;
    std::int32_t restarts = 0;
    std::optional<WallTime> ended_at{};
    bool ended_well = false;
    bool is_plain = true;
  };

  static model::RestartPolicy policy_of(const model::Allocation& alloc, const model::Task& task) {
    return task.restart_policy.value_or(spec_of(alloc).restart_policy.value_or(model::RestartPolicy{}));
  }

  bool restarts_only_by_policy(const model::Allocation& alloc, const model::Task& task) const {
    return task.templates.empty() && !task.vault && spec_of(alloc).networks.empty() &&
           !past_.was_asked("/v1/client/allocation/" + alloc.id + "/restart");
  }

  Wrong judge(WallTime now, const model::Allocation& alloc, const model::Task& task, const Runs& runs,
              WallTime ended) const {
    const model::RestartPolicy policy = policy_of(alloc, task);
    const bool is_to_end = task.lifecycle ? !task.lifecycle->sidecar : is_batch(*alloc.job);
    if (is_to_end && runs.ended_well) return "after it has completed";
    if (policy.attempts == 0 && policy.mode == "fail") return "although its policy allows no attempts";
    if (may_be_over(now, runs.first_start, policy.interval)) return std::nullopt;
    if (judged(runs.restarts > policy.attempts))
      return fmt::format("after {} attempts within the interval", policy.attempts);
    return may_be_over(now, ended, policy.delay) ? Wrong() : Wrong("before its delay has elapsed");
  }

  static bool gave_up(const model::TaskState& state) {
    if (!state.failed) return false;  // reading the events would unpack them
    const auto has = [&](const char* type) {
      return std::ranges::find(state.events, type, &model::TaskEvent::type) != state.events.end();
    };
    // The manual: "A failed provider program fails the task without a restart."
    const bool has_no_secret = std::ranges::any_of(state.events, [](const model::TaskEvent& event) {
      const model::EventCause cause = model::event_cause(event.display_message);
      return cause.reason == model::EventReason::secrets_failed && model::provider_failed.matches(cause.subject);
    });
    return has("Not Restarting") && has("Terminated") && !has("Driver Failure") && !has_no_secret;
  }

  // A restarted agent claims its CSI volumes again. The manual: "A poststop task fails if its allocation has
  // lost its claim".
  static bool may_have_lost_claim(const model::Allocation& alloc, const model::TaskState& state) {
    return alloc.terminal() && std::ranges::count(state.events, "Setup Failure", &model::TaskEvent::type) > 0 &&
           std::ranges::any_of(spec_of(alloc).volumes, [](const auto& volume) { return volume.second.type == "csi"; });
  }

  static bool has_attempts(const model::Allocation& alloc, const std::string& name, const model::TaskState& state) {
    const model::RestartPolicy policy = policy_of(alloc, *spec_of(alloc).find_task(name));
    return policy.attempts > 0 && (policy.mode == "delay" || std::cmp_less(state.restarts, policy.attempts));
  }

  bool may_wait(const Moment& moment, const model::Allocation& alloc) const {
    bool is_room_held = false;
    moment.state.allocs_of_node(alloc.node_id, [&](const Alloc& other) {
      const auto goes_on = [](const auto& task) { return task.second.state != model::TaskRunState::dead; };
      is_room_held = other->client_status == model::ClientStatus::failed
                         ? std::ranges::any_of(other->task_states, goes_on)
                         : other->server_terminal() && !other->client_terminal();
      return !is_room_held;
    });
    if (is_room_held || (outgoing_of(moment.state, alloc) != nullptr && !alloc.handover->overlaps())) return true;
    for (Alloc previous = moment.state.alloc(alloc.previous_allocation); previous != nullptr;
         previous = moment.state.alloc(previous->previous_allocation))
      if (previous->server_terminal() && !previous->client_terminal()) return true;
    const auto awaits_driver = [](const auto& task) {  // for example, the driver is pulling an image
      return !task.second.events.empty() && task.second.events.back().type == "Driver";
    };
    if (std::ranges::any_of(alloc.task_states, awaits_driver)) return true;
    const auto active = active_at_.find(alloc.id);
    const model::TaskGroup& group = spec_of(alloc);
    return !group.volumes.empty() || std::ranges::any_of(group.tasks, [&](const model::Task& task) {
      if (!task.templates.empty() || !task.artifacts.empty() || task.vault) return true;
      // A restart delay that has already started continues after an in-place update.
      const auto runs = runs_.find({alloc.id, task.name});
      if (runs != runs_.end() && runs->second.ended_at && runs->second.version != alloc.job->version) return true;
      const model::RestartPolicy policy = policy_of(alloc, task);
      const Duration longest = policy.mode == "delay" ? policy.interval : 2 * policy.delay;
      // A start that the driver or a device plugin refuses has no process, but is followed by the same delay.
      const bool needs_plugin = has_external_driver(task) || (task.resources && !task.resources->devices.empty());
      if (const auto state = alloc.task_states.find(task.name); state != alloc.task_states.end())
        for (const model::TaskEvent& event : state->second.events)
          if ((event.type == "Driver Failure" || (event.type == "Restarting" && needs_plugin)) &&
              !is_over(moment.now, WallTime{event.time}, longest))
            return true;
      return active != active_at_.end() && !is_over(moment.now, active->second, longest);
    });
  }

  std::map<std::pair<std::string, std::string>, Runs> runs_;  // keyed by allocation ID and task name
  std::map<std::string, WallTime> active_at_;                 // last task start or exit of each allocation
};

}  // namespace

std::unique_ptr<Promise> make_restarts(const Terms& terms, const Past& past) {
  return std::make_unique<Restarts>(terms, past);
}

}  // namespace simulator::promises
