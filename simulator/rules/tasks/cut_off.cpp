#include "simulator/rules/tasks/cut_off.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "core/base/log_lines.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/jobs/rows.hpp"

namespace simulator::checkers {
namespace {

class CutOff final : public Rule {
 public:
  explicit CutOff(const Cluster& cluster) : cluster_(cluster) {}

  std::optional<Violation> task_launching(const TaskLaunch& launch) override {
    if (launch.alloc == nullptr || !limit_of(*launch.alloc)) return std::nullopt;
    const auto [client, is_new] = clients_.try_emplace(launch.node);
    if (is_new) {
      client->second.life = cluster_.world().life(launch.node);
      note_contact(launch.node, client->second, true);
    }
    client->second.allocs.try_emplace(launch.alloc->id);
    return std::nullopt;
  }

  std::optional<Violation> client_handled(const Handled& step) override {
    const auto found = clients_.find(step.node);
    if (found == clients_.end()) return std::nullopt;
    Client& client = found->second;
    follow_restart(step.node, client);
    if (Wrong wrong = judge_waking(step, client)) return Violation{"CUTOFF", step.at, std::move(*wrong), step.node};
    const bool is_from_outside = core::base::holds_alternative<core::world::StreamReceived>(step.event);
    if (has_own_answer(step.node, client) || is_from_outside) note_contact(step.node, client, is_from_outside);
    for (const core::world::Effect& effect : step.effects) {
      if (const auto* const batch = core::base::get_if<core::world::DiskBatch>(&effect))
        client.unfinished_writes.emplace(batch->token);
      if (const auto* const logged = core::base::get_if<core::world::Logged>(&effect))
        if (Wrong wrong = judge_stop(step.node, client, *logged))
          return Violation{"CUTOFF", step.at, std::move(*wrong), step.node};
    }
    const auto* const done = core::base::get_if<core::world::DiskBatchDone>(&step.event);
    if (done != nullptr && done->error.empty() && client.unfinished_writes.erase(done->token) > 0 &&
        client.unfinished_writes.empty())
      for (auto& [id, alloc] : client.allocs) alloc.stored_heartbeat = alloc.heartbeat;
    return std::nullopt;
  }

  Wrong at_intervals(const Round& round) override {
    for (auto& [node, client] : clients_) {
      follow_restart(node, client);
      if (cluster_.world().is_paused(node)) {
        client.paused_since = std::min(client.paused_since, round.at);
        for (auto& [id, watched] : client.allocs) watched.overdue_since.reset();
        continue;
      }
      const core::client::Client* const agent = client_on(node);
      if (agent == nullptr || !agent->has_started()) continue;
      std::erase_if(client.allocs, [&](const auto& entry) {
        const core::model::Allocation* const alloc = agent->alloc(entry.first);
        return alloc == nullptr || !limit_of(*alloc) || is_ending(*alloc);
      });
      for (auto& [id, watched] : client.allocs)
        if (Wrong wrong = judge_running(round.at, node, client, *agent->alloc(id), watched)) return wrong;
    }
    return std::nullopt;
  }

 private:
  // All wall times are read from the client's own clock.
  struct Watched {
    core::WallTime heartbeat;         // the last answered one that the agent must know of
    core::WallTime stored_heartbeat;  // the last one after which all disk writes succeeded
    std::optional<TrueTime> overdue_since;
  };
  struct Client {
    std::uint64_t life = 0;
    core::WallTime received_at;  // of any bytes, so the last server contact was no later
    core::Instant reported_heartbeat;
    bool is_registered = false;
    core::Duration longest_ttl{};
    std::set<core::world::DiskToken> unfinished_writes;  // includes those that failed
    std::map<std::string, Watched> allocs;
    TrueTime paused_since = TrueTime::never();  // until its next event
    TrueTime woke_at{};
    core::Duration last_pause{};
  };
  static constexpr core::Duration tolerance = std::chrono::seconds(1);
  // A restarted agent first gives a server 3 s to answer.
  static constexpr core::Duration time_to_act = std::chrono::seconds(6);

  static std::optional<core::Duration> limit_of(const core::model::Allocation& alloc) {
    const core::model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
    return group == nullptr ? std::nullopt : promises::stop_on_client_after(*group);
  }

  static bool is_ending(const core::model::Allocation& alloc) {
    return alloc.client_terminal() || std::ranges::any_of(alloc.task_states, [](const auto& task) {
             return std::ranges::count(task.second.events, "Killing", &core::model::TaskEvent::type) > 0;
           });
  }

  // Poststop tasks run after a stop, and a CSI plugin outlives the allocations that need it.
  static bool has_task_to_stop(const core::model::Allocation& alloc) {
    const auto& tasks = promises::spec_of(alloc).tasks;
    const auto runs = [&](const core::model::Task& task) {
      const auto state = alloc.task_states.find(task.name);
      return state != alloc.task_states.end() && state->second.state == core::model::TaskRunState::running &&
             !promises::has_hook(task, "poststop");
    };
    return std::ranges::any_of(tasks, runs) &&
           std::ranges::none_of(tasks, [](const auto& task) { return task.csi_plugin_config.has_value(); });
  }

  static std::int64_t whole_seconds(core::Duration time) {
    return std::chrono::floor<std::chrono::seconds>(time).count();
  }

  const core::client::Client* client_on(NodeId node) const {
    const core::agent::Agent* const agent = cluster_.agent(node);
    return agent == nullptr ? nullptr : agent->client();
  }
  core::WallTime wall(NodeId node) const { return cluster_.world().clock_reading(node).wall; }

  void follow_restart(NodeId node, Client& client) const {
    if (std::exchange(client.life, cluster_.world().life(node)) == cluster_.world().life(node)) return;
    client.reported_heartbeat = {};
    client.paused_since = TrueTime::never();
    client.unfinished_writes.clear();
    for (auto& [id, alloc] : client.allocs) alloc = {alloc.stored_heartbeat, alloc.stored_heartbeat, std::nullopt};
  }

  // The agent's own server answers without the network.
  bool has_own_answer(NodeId node, Client& client) const {
    if (!cluster_.is_server(node)) return false;
    const core::client::Status status = client_on(node)->status();
    const bool was_registered = std::exchange(client.is_registered, status.registered);
    return status.last_heartbeat != client.reported_heartbeat || (status.registered && !was_registered);
  }

  // Just after a suspension, an answer may be old, and the agent's own server may wrongly take itself for the leader.
  void note_contact(NodeId node, Client& client, bool is_from_outside) const {
    using std::chrono::seconds;
    const TrueTime now = cluster_.world().now();
    if (is_from_outside || client.last_pause < seconds(7) || now >= client.woke_at + seconds(1))
      client.received_at = wall(node);
    const core::client::Client* const agent = client_on(node);
    if (agent == nullptr) return;
    const core::client::Status status = agent->status();
    client.longest_ttl = std::max(client.longest_ttl, status.heartbeat_ttl);
    if (std::exchange(client.reported_heartbeat, status.last_heartbeat) != status.last_heartbeat &&
        now >= client.woke_at + seconds(2))
      for (auto& [id, alloc] : client.allocs) alloc.heartbeat = client.received_at;
  }

  Wrong judge_waking(const Handled& step, Client& client) const {
    constexpr core::Duration heartbeat_grace = std::chrono::seconds(10);
    if (client.paused_since == TrueTime::never()) return std::nullopt;
    const core::Duration pause = step.at - std::exchange(client.paused_since, TrueTime::never());
    client.woke_at = step.at;
    client.last_pause = pause;
    for (const auto& [id, watched] : client.allocs) {
      const core::model::Allocation* const alloc = client_on(step.node)->alloc(id);
      const auto limit = alloc != nullptr ? limit_of(*alloc) : std::nullopt;
      if (limit && pause > std::max(*limit, client.longest_ttl + heartbeat_grace) + tolerance &&
          judged(has_task_to_stop(*alloc) && !is_ending(*alloc)))
        return fmt::format("{} still runs {} after a suspension of {} s, although its stop_on_client_after is {} s",
                           cluster_.name(step.node), promises::title_of(*alloc), whole_seconds(pause),
                           whole_seconds(*limit));
    }
    return std::nullopt;
  }

  Wrong judge_stop(NodeId node, const Client& client, const core::world::Logged& logged) const {
    if (logged.message != core::log_line::stopped_for_silence) return std::nullopt;
    for (const core::world::LogField& field : logged.fields) {
      const auto watched = client.allocs.find(field.value);
      const core::model::Allocation* const alloc = client_on(node)->alloc(field.value);
      if (watched == client.allocs.end() || alloc == nullptr || !watched->second.heartbeat.is_set()) continue;
      const core::Duration silence = wall(node) - watched->second.heartbeat;
      if (const auto limit = limit_of(*alloc); limit && judged(silence + tolerance < *limit))
        return fmt::format("{} stops {} only {} s after a heartbeat, although its stop_on_client_after is {} s",
                           cluster_.name(node), promises::title_of(*alloc), whole_seconds(silence),
                           whole_seconds(*limit));
    }
    return std::nullopt;
  }

  Wrong judge_running(TrueTime now, NodeId node, const Client& client, const core::model::Allocation& alloc,
                      Watched& watched) const {
    const core::Duration limit = limit_of(alloc).value_or(core::Duration{});
    const core::Duration silence = wall(node) - client.received_at;
    if (silence < limit + client.longest_ttl || !has_task_to_stop(alloc)) {
      watched.overdue_since.reset();
      return std::nullopt;
    }
    if (!watched.overdue_since) watched.overdue_since = now;
    if (judged(now - *watched.overdue_since < time_to_act + cluster_.world().lag(node))) return std::nullopt;
    return fmt::format("{} still runs {} after {} s without server contact, although its stop_on_client_after is {} s",
                       cluster_.name(node), promises::title_of(alloc), whole_seconds(silence), whole_seconds(limit));
  }

  const Cluster& cluster_;
  std::map<NodeId, Client> clients_;  // those that have started a task with a limit
};

}  // namespace

std::unique_ptr<Rule> make_cut_off(const Cluster& cluster, const Scenario& scenario) {
  const auto misleads = [](const auto& entry) {
    return core::base::holds_alternative<ClockChange>(entry.action) ||
           core::base::holds_alternative<DiskCorrupt>(entry.action);
  };
  const DiskPlan& disks = scenario.disks;
  if (std::ranges::any_of(scenario.timeline, misleads) || std::ranges::any_of(scenario.nemeses, misleads) ||
      disks.lost.high + disks.misdirected.high + disks.corrupt.high > 0)
    return nullptr;
  return std::make_unique<CutOff>(cluster);
}

}  // namespace simulator::checkers
