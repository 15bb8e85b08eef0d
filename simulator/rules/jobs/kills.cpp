// KILL: a client signals a task only if its allocation has to stop, if its DNS server has moved, or for a cause in
// kill_causes.hpp. It sends the kill signal first, and allows the task `kill_timeout` to exit. A stopped allocation
// eventually becomes terminal, and a task that is told to restart does so, even if its agent restarts meanwhile.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "core/model/event_reason.hpp"
#include "core/model/one_off.hpp"
#include "simulator/rules/jobs/kill_causes.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class Kills final : public Promise {
 public:
  using Promise::Promise;

  Wrong starting(const Moment& moment, const Process& process) override {
    const Alloc stored = moment.state.alloc(process.alloc_id);
    if (const auto node = stored != nullptr ? moment.state.node(stored->node_id) : nullptr)
      if (const auto server = node->attributes.find("unique.dns.address"); server != node->attributes.end())
        name_servers_[process.host].emplace(server->second);
    asked_[{process.alloc_id, process.task}].reset();
    return std::nullopt;
  }

  Wrong signalled(const Moment& moment, const Process& process, std::int32_t signal) override {
    const model::Allocation* const alloc = process.on_client;
    if (alloc == nullptr || !alloc->task_states.contains(process.task)) return std::nullopt;
    const model::Task& task = *spec_of(*alloc).find_task(process.task);
    const auto wrong = [&](std::string_view what) {
      return fmt::format("task {} of {} {}", task.name, title_of(*alloc), what);
    };
    if (signal == sigkill && is_given_up(moment, *alloc, task)) return std::nullopt;
    if (has_to_stop(moment, *alloc)) stopping_.insert(alloc->id);
    const bool may_end =
        stopping_.contains(alloc->id) || has_own_cause(past_, *alloc, task) || follows_name_server(process, *alloc);
    const bool may_be_notice = is_notified(past_, *alloc, task, signal);
    // There is no entry if the task started before this rule did.
    const auto run = asked_.find({process.alloc_id, process.task});
    if (judged(!may_end && !may_be_notice) && (signal != sigkill || (run != asked_.end() && !run->second)))
      return wrong(fmt::format("gets signal {} without a cause, although the allocation is not stopped", signal));
    if (!may_end || run == asked_.end()) return std::nullopt;

    std::optional<Asked>& asked = run->second;
    if (signal != sigkill && !asked && !may_be_notice && judged(!is_kill_signal(*alloc, task, signal)))
      return wrong(fmt::format("is asked to stop with signal {}, which is not its kill_signal", signal));
    if (signal != sigkill && !asked)
      asked = Asked{moment.now, std::min<Duration>(task.kill_timeout.value_or(5s), process.max_kill_timeout)};
    if (signal != sigkill || may_be_notice || task.kill_signal.ends_with("KILL")) return std::nullopt;
    if (asked && !may_be_over(moment.now, asked->at, asked->timeout))
      return wrong("is killed before its kill_timeout has elapsed");
    // A container engine can lose the request for the kill signal.
    if (!asked && !excused("a container", task.config.is_object() && task.config.get_object().contains("image")))
      return wrong("is killed without its kill signal");
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) {
        for (const auto& [name, state] : alloc->task_states)
          if (is_restart_overdue(moment, *alloc, state))
            debts.push_back(fmt::format("task {} of {} was told to restart, but runs on", name, title_of(*alloc)));
        if (!alloc->server_terminal() || alloc->client_terminal()) continue;
        const auto node = moment.state.node(alloc->node_id);
        const bool can_tell = node != nullptr && node->status == model::NodeStatus::ready && moment.hosts.works(*node);
        const bool is_away = node == nullptr || node->status == model::NodeStatus::down;
        if (is_away || (can_tell && !is_plugin_in_use(moment.state, *alloc) &&
                        is_over(moment.now, WallTime{alloc->modify_time}, time_to_stop(*alloc))))
          debts.push_back(fmt::format("{} is stopped but is not reported as ended or lost", title_of(*alloc)));
      }
  }

 private:
  static constexpr std::int32_t sigkill = 9;
  struct Asked {
    WallTime at;
    Duration timeout;
  };

  // Other drivers have a default of their own, and an engine may deliver a signal after the job has been updated.
  static bool is_kill_signal(const model::Allocation& alloc, const model::Task& task, std::int32_t signal) {
    if (task.driver == "raw_exec" || task.driver == "exec")
      return signal_named(task.kill_signal.empty() ? "SIGINT" : task.kill_signal) == signal;
    return task.kill_signal.empty() || signal_named(task.kill_signal) == signal ||
           excused("the allocation was updated", alloc.alloc_modify_index != alloc.create_index);
  }

  bool is_restart_overdue(const Moment& moment, const model::Allocation& alloc, const model::TaskState& state) const {
    if (asked_.empty() || state.state != model::TaskRunState::running) return false;
    const auto events = events_of_last_run(state);
    const auto order = std::ranges::find(events, "Restart Signaled", &model::TaskEvent::type);
    return order != events.end() && std::ranges::count(events, "Killing", &model::TaskEvent::type) == 0 &&
           is_settled(moment.state, alloc) && moment.hosts.works(*moment.state.node(alloc.node_id)) &&
           judged(is_over(moment.now, WallTime{order->time}, time_to_stop(alloc)));
  }

  // A client destroys a run of an external driver whose start it has not seen confirmed, or that the plugin has lost.
  static bool is_given_up(const Moment& moment, const model::Allocation& on_client, const model::Task& task) {
    return has_external_driver(task) && (on_client.task_states.at(task.name).state != model::TaskRunState::running ||
                                         moment.hosts.plugin_faults(on_client) != Hosts::PluginFaults::none);
  }

  // A service restarts for its client's DNS server only if that had another address when a task started there.
  bool follows_name_server(const Process& process, const model::Allocation& on_client) const {
    const auto known = name_servers_.find(process.host);
    if (known == name_servers_.end() || on_client.job->is_batch()) return false;
    return std::ranges::any_of(events_of_last_run(on_client.task_states.at(process.task)), [&](const auto& event) {
      const model::EventCause cause = model::event_cause(event.restart_reason);
      return cause.reason == model::EventReason::name_server_moved &&
             known->second != std::set{std::string(cause.subject)};
    });
  }

  bool has_to_stop(const Moment& moment, const model::Allocation& on_client) const {
    const Alloc stored = moment.state.alloc(on_client.id);
    // After a restore, only the client may know that the servers had stopped the allocation.
    if (stored == nullptr || stored->terminal() || on_client.server_terminal()) return true;
    const auto node = moment.state.node(stored->node_id);
    if (node == nullptr || is_ended_by_sibling(on_client)) return true;
    if (model::is_one_off(*on_client.job)) return true;  // its caller ends it, and judges that by the exit code
    const model::TaskGroup& group = spec_of(on_client);
    if (group.max_run_duration && may_be_over(moment.now, WallTime{stored->create_time}, *group.max_run_duration))
      return true;
    return stop_on_client_after(group) && may_have_lost_contact(moment, *node);
  }

  bool may_have_lost_contact(const Moment& moment, const model::Node& node) const {
    const WallTime ready_since = WallTime{0} + std::chrono::seconds(node.status_updated_at);
    return node.status != model::NodeStatus::ready || !moment.hosts.works(node) ||
           !is_over(moment.now, std::max(ready_since, moment.calm_since), terms_.silence);
  }

  static Duration time_to_stop(const model::Allocation& alloc) {
    const model::TaskGroup& group = spec_of(alloc);
    Duration total = group.shutdown_delay.value_or(Duration{});
    for (const model::Task& task : group.tasks) {
      total += task.shutdown_delay + task.kill_timeout.value_or(5s);
      // A failing poststop task waits for its next attempt, each of which modifies the allocation.
      const auto state = alloc.task_states.find(task.name);
      if (task.lifecycle && task.lifecycle->hook == "poststop" && task.restart_policy &&
          state != alloc.task_states.end() && state->second.restarts > 0)
        total += 2 * task.restart_policy->delay +
                 (task.restart_policy->mode == "delay" ? task.restart_policy->interval : Duration{});
    }
    return total;
  }

  // the first kill signal of each task's current run, keyed by allocation and task
  std::map<std::pair<std::string, std::string>, std::optional<Asked>> asked_;
  std::set<std::string> stopping_;                               // allocations that have had a reason to stop
  std::map<std::uint32_t, std::set<std::string>> name_servers_;  // by host
};

}  // namespace

std::unique_ptr<Promise> make_kills(const Terms& terms, const Past& past) {
  return std::make_unique<Kills>(terms, past);
}

}  // namespace simulator::promises
