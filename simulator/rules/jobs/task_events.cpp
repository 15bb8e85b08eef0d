// EVENTS: the API reports tasks accurately. A task's events are in a valid order, agree with its state and restart
// count, and match the processes that actually ran, including their exit codes.
#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class TaskEvents final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    plays_processes_ = moment.hosts.processes().has_value();
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs)
        for (const auto& [name, state] : alloc->task_states)
          if (state.events.empty()) without_history_.insert(alloc->id);
  }

  Wrong starting(const Moment&, const Process& process) override {
    plays_processes_ = true;
    Lives& lives = lives_.try_emplace({process.alloc_id, process.task}, Lives{process.agent_life}).first->second;
    ++lives.starts;
    lives.is_watched = lives.is_watched && lives.agent_life == process.agent_life;
    return std::nullopt;
  }

  void ended(const Moment&, const Process& process, bool) override {
    if (const auto lives = lives_.find({process.alloc_id, process.task}); lives != lives_.end())
      lives->second.ends.push_back(process);
  }

  Wrong changed(const Change& change) override {
    if (!plays_processes_) return std::nullopt;  // model clients have no processes
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr || without_history_.contains(after->id)) continue;
      for (const auto& [name, state] : after->task_states) {
        Wrong wrong = judge_order(state);
        if (!wrong) wrong = judge_state(state);
        if (!wrong && !past_.is_inherited(*after) && change.hosts->plugin_faults(*after) != Hosts::PluginFaults::lied)
          wrong = judge_processes(state, {after->id, name});
        if (wrong) return fmt::format("task {} of {} {}", name, title_of(*after), *wrong);
      }
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    if (!moment.hosts.processes()) return;
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) {
        if (!is_settled(moment.state, *alloc) || !moment.hosts.works(*moment.state.node(alloc->node_id))) continue;
        const std::vector<Process> processes = moment.hosts.processes_of(alloc->id);
        for (const model::Task& task : spec_of(*alloc).tasks) {
          const auto process = std::ranges::find(processes, task.name, &Process::task);
          const bool runs = process != processes.end();
          if (runs && process->is_starting) continue;  // the host has not told its agent yet
          const auto state = alloc->task_states.find(task.name);
          const auto lives = lives_.find({alloc->id, task.name});
          if (runs != (state != alloc->task_states.end() && state->second.state == model::TaskRunState::running))
            debts.push_back(fmt::format("task {} of {} is {}reported as running, after {} starts", task.name,
                                        title_of(*alloc), runs ? "not " : "wrongly ",
                                        lives == lives_.end() ? 0 : lives->second.starts));
        }
      }
  }

 private:
  using Key = std::pair<std::string, std::string>;  // allocation and task
  struct Lives {
    std::uint64_t agent_life = 0;
    bool is_watched = true;  // true if the same agent process made every start of this task
    std::int64_t starts = 0;
    std::vector<Process> ends{};
  };

  static bool is_whole(const model::TaskState& state) {
    constexpr std::size_t events_kept = 10;
    return state.events.size() < events_kept;
  }
  static std::int64_t count_of(const model::TaskState& state, std::string_view type) {
    return std::ranges::count(state.events, type, &model::TaskEvent::type);
  }

  static Wrong judge_order(const model::TaskState& state) {
    if (!is_whole(state) || state.events.empty()) return std::nullopt;
    if (state.events.front().type != "Received") return "does not have Received as its first event";
    bool runs = false;
    bool may_start = true;
    bool is_being_killed = false;
    for (const model::TaskEvent& event : state.events) {
      if (event.time == 0 || event.display_message.empty()) return "has an event without a time or a message";
      if (event.type == "Started" && (runs || !may_start))
        return "has two Started events without a restart between them";
      if (event.type == "Killed" && (runs || !is_being_killed))
        return "has a Killed event before Killing or Terminated";
      if (event.type == "Restarting" && runs) return "has a Restarting event before Terminated";
      if (event.type == "Started") runs = std::exchange(may_start, false);
      if (event.type == "Terminated" || event.type == "Failed Restoring Task") runs = false;
      if (event.type == "Restarting" || event.type == "Failed Restoring Task") may_start = true;
      is_being_killed = is_being_killed || event.type == "Killing";
    }
    if (judged(runs != (state.state == model::TaskRunState::running)))
      return "has a state that does not match its events";
    return std::nullopt;
  }

  static Wrong judge_state(const model::TaskState& state) {
    if ((state.state == model::TaskRunState::dead) != state.finished_at.is_set())
      return "is dead without a finish time, or has a finish time but is not dead";
    if ((state.restarts > 0) != state.last_restart.is_set())
      return "has a restart count that does not match its last restart time";
    if (count_of(state, "Started") > 0 && !state.started_at.is_set()) return "has started but has no start time";
    if (!is_whole(state)) return std::nullopt;
    if (std::cmp_not_equal(state.restarts, count_of(state, "Restarting")))
      return "has a restart count that does not match its events";
    if (state.failed && std::ranges::none_of(state.events, &model::TaskEvent::fails_task))
      return "has failed, but no event gives the cause";
    return std::nullopt;
  }

  Wrong judge_processes(const model::TaskState& state, const Key& key) const {
    const auto found = lives_.find(key);
    const Lives lives = found == lives_.end() ? Lives{} : found->second;
    if (count_of(state, "Started") > lives.starts) return "has more Started events than process starts";
    for (const model::TaskEvent& event : state.events) {
      // Skip Terminated events that have a message. A message means that the client did not observe the exit or that
      // the kernel killed the process.
      if (event.type != "Terminated" || !event.message.empty() || !lives.is_watched) continue;
      const auto is_that = [&](const Process& end) {
        return end.exit_code == event.exit_code && end.signal == event.signal;
      };
      const auto detail = event.details.find("exit_code");
      if (std::ranges::none_of(lives.ends, is_that) || detail == event.details.end() ||
          detail->second != std::to_string(event.exit_code))
        return fmt::format("has a Terminated event with exit code {} and signal {}, which matches no process",
                           event.exit_code, event.signal);
    }
    return std::nullopt;
  }

  bool plays_processes_ = false;
  std::set<std::string> without_history_;  // allocations restored without their events, as in a rehearsal
  std::map<Key, Lives> lives_;
};

}  // namespace

std::unique_ptr<Promise> make_task_events(const Terms& terms, const Past& past) {
  return std::make_unique<TaskEvents>(terms, past);
}

}  // namespace simulator::promises
