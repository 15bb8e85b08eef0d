#include "simulator/tools/load/light_allocs.hpp"

#include <algorithm>
#include <chrono>

#include "core/client/services/health.hpp"
#include "core/client/task/task_event.hpp"

namespace simulator::load {
namespace {

// As in core/client/servers.
constexpr core::Duration light_report_delay = std::chrono::milliseconds(200);
constexpr std::size_t allocs_in_a_pull = 128;
constexpr std::size_t allocs_in_a_report = 256;
// The agent waits 10 s longer for a watch than the server holds it.
constexpr core::Duration repeat_watch_for = std::chrono::seconds(6);
constexpr std::uint64_t first_own_call = std::uint64_t{1} << 40U;  // above the agent's call IDs

core::model::TaskState light_task(core::WallTime started, core::WallTime stopped, core::Duration kill_timeout) {
  namespace events = core::client::task_event;
  core::model::TaskState state{.state = core::model::TaskRunState::running, .started_at = started};
  const auto add = [&](core::model::TaskEvent event, core::WallTime at) {
    event.time = at.unix_ns;
    state.events.push_back(std::move(event));
  };
  add(events::received(), started);
  add(events::building_task_dir(), started);
  add(events::started(), started);
  if (!stopped.is_set()) return state;
  add(events::killing(kill_timeout), stopped);
  add(events::terminated({.exit_code = 130, .signal = 2}), stopped);
  add(events::killed(), stopped);
  state.state = core::model::TaskRunState::dead;
  state.finished_at = stopped;
  return state;
}

}  // namespace

namespace rpc = core::wire::rpc;

void LightAllocs::watch(core::Instant now, rpc::CallId call, rpc::NodeAllocsWanted& wanted) {
  watched_at_ = now;
  watch_ = call;
  pull_ = {};
  is_connected_ = true;
  wanted.listed = held_.size();
  wanted.takes_changes = is_in_step_;
  if (wanted.min_index != 0) wanted.min_index = is_in_step_ ? empty_list_.index : 0;
  wanted_ = wanted;
}

void LightAllocs::registered(std::uint64_t index) {
  if (index <= life_) return;
  life_ = index;
  reports_ = 0;
}

void LightAllocs::heartbeat_answered() {
  outage_.end();
  if (!unreported_.empty()) report_at_ = {};
}

void LightAllocs::disconnected() {
  is_connected_ = false;
  watch_ = pull_ = report_ = {};
  unreported_.insert(in_report_.begin(), in_report_.end());
  in_report_.clear();
  if (!unreported_.empty()) report_at_ = {};
}

rpc::CallId LightAllocs::send(rpc::Body body, Out& out) {
  out.to_server.push_back({{first_own_call + ++calls_}, false, std::move(body)});
  return out.to_server.back().call;
}

bool LightAllocs::take(core::Now now, const Envelope& reply, Out& out) {
  if (!reply.reply || reply.call == rpc::CallId{}) return false;
  if (const auto* const list = core::base::get_if<rpc::NodeAllocs>(&reply.body)) {
    if (reply.call == watch_) listed(now.instant, *list, out);
  } else if (reply.call == pull_) {
    pull_ = {};
    if (const auto* const pulled = core::base::get_if<rpc::Allocs>(&reply.body)) {
      for (const core::model::Allocation& alloc : pulled->allocs) put(now, alloc);
      pull(now.instant, out);
    } else {
      out.to_agent.push_back({watch_, true, reply.body});
    }
  } else if (reply.call == report_) {
    report_ = {};
    const bool is_stored = core::base::holds_alternative<rpc::Done>(reply.body);
    if (!is_stored) unreported_.insert(in_report_.begin(), in_report_.end());
    in_report_.clear();
    if (is_stored) outage_.end();
    if (!is_stored)
      report_at_ = now.instant + outage_.next(now.instant, rng_);
    else if (!unreported_.empty() && (report_at_ <= now.instant || report_at_ == core::Instant::never()))
      report_at_ = now.instant + light_report_delay;
  } else {
    return reply.call.value > first_own_call;
  }
  return true;
}

void LightAllocs::listed(core::Instant now, const rpc::NodeAllocs& list, Out& out) {
  if (list.unchanged == 0)
    std::erase_if(held_, [&](const auto& entry) {
      if (list.alloc_modify_indexes.contains(entry.first)) return false;
      if (!entry.second.stopped_at.is_set()) tally_.tasks_ended += entry.second.group->second.kill_timeouts.size();
      return true;
    });
  to_pull_.clear();
  for (const auto& [id, index] : list.alloc_modify_indexes)
    if (const auto known = held_.find(id); known == held_.end() || known->second.modify_index != index)
      to_pull_.push_back(id);
  is_in_step_ = false;
  empty_list_ = {.index = list.index,
                 .state_index = list.state_index,
                 .unchanged = list.unchanged + list.alloc_modify_indexes.size()};
  pull(now, out);
}

// Repeats the watch as the agent would. Answering the agent's call costs more, so that is done only before it could
// time out.
void LightAllocs::end_watch(core::Instant now, Out& out) {
  is_in_step_ = std::exchange(empty_list_.unchanged, 0) == held_.size();
  if (!is_in_step_ || wanted_.min_index == 0 || now - watched_at_ > repeat_watch_for)
    return out.to_agent.push_back({std::exchange(watch_, {}), true, empty_list_});
  wanted_.min_index = empty_list_.index;
  wanted_.listed = held_.size();
  out.to_server.push_back({watch_, false, wanted_});
}

void LightAllocs::pull(core::Instant now, Out& out) {
  if (to_pull_.empty()) return end_watch(now, out);
  rpc::AllocsWanted wanted{.min_index = empty_list_.index, .node_id = wanted_.node_id, .secret_id = wanted_.secret_id};
  for (; !to_pull_.empty() && wanted.ids.size() < allocs_in_a_pull; to_pull_.pop_back())
    wanted.ids.push_back(std::move(to_pull_.back()));
  pull_ = send(std::move(wanted), out);
}

void LightAllocs::put(core::Now now, const core::model::Allocation& alloc) {
  const core::model::TaskGroup* const spec = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (spec == nullptr) return;
  Held& held = held_[alloc.id];
  held.modify_index = alloc.alloc_modify_index;
  const bool is_new = held.group == nullptr;
  const auto [group, is_first] = groups_.try_emplace({alloc.eval_id, alloc.task_group});
  held.group = &*group;
  if (is_first) {
    group->second = {alloc.namespace_, alloc.job_id, {}};
    for (const core::model::Task& task : spec->tasks)
      group->second.kill_timeouts[task.name] = task.kill_timeout.value_or(core::Duration{});
  }
  if (is_new) {
    held.started_at = now.wall;
    tally_.tasks_started += spec->tasks.size();
    note_change(now, alloc.id);
  }
  if (held.stopped_at.is_set()) return;
  if (alloc.terminal()) {
    held.stopped_at = now.wall;
    tally_.tasks_ended += spec->tasks.size();
    note_change(now, alloc.id);
  } else if (const auto rules = core::client::Health::rules_of(alloc)) {
    held.healthy_at = {};
    healthy_by_.emplace(now.instant + rules->min_healthy_time, alloc.id);
  }
}

void LightAllocs::note_change(core::Now now, const std::string& id) {
  unreported_.insert(id);
  if (report_at_ == core::Instant::never()) report_at_ = now.instant + light_report_delay;
}

core::model::Allocation LightAllocs::report_of(const std::string& id, const Held& held) const {
  const auto& [key, group] = *held.group;
  core::model::Allocation out{.id = id, .namespace_ = group.namespace_, .eval_id = key.first};
  out.node_id = wanted_.node_id;
  out.job_id = group.job_id;
  out.task_group = key.second;
  const bool has_ended = held.stopped_at.is_set();
  out.client_status = has_ended ? core::model::ClientStatus::complete : core::model::ClientStatus::running;
  out.client_description = has_ended ? "All tasks have completed" : "Tasks are running";
  for (const auto& [task, kill_timeout] : group.kill_timeouts)
    out.task_states[task] = light_task(held.started_at, held.stopped_at, kill_timeout);
  if (held.healthy_at.is_set())
    out.deployment_status = core::model::AllocDeploymentStatus{.healthy = true, .timestamp = held.healthy_at};
  return out;
}

void LightAllocs::wake(core::Now now, Out& out) {
  while (!healthy_by_.empty() && healthy_by_.begin()->first <= now.instant) {
    const std::string id = std::move(healthy_by_.extract(healthy_by_.begin()).mapped());
    const auto found = held_.find(id);
    if (found == held_.end() || found->second.stopped_at.is_set()) continue;
    found->second.healthy_at = now.wall;
    note_change(now, id);
  }
  if (!is_connected_ || report_ != rpc::CallId{} || report_at_ > now.instant) return;
  report_at_ = core::Instant::never();
  rpc::AllocsUpdate update{wanted_.node_id, wanted_.secret_id, {}, life_, ++reports_};
  while (!unreported_.empty() && update.allocs.size() < allocs_in_a_report) {
    std::string id = std::move(unreported_.extract(unreported_.begin()).value());
    const auto found = held_.find(id);
    if (found == held_.end()) continue;
    update.allocs.push_back(report_of(id, found->second));
    in_report_.push_back(std::move(id));
  }
  if (!update.allocs.empty()) report_ = send(std::move(update), out);
}

core::Instant LightAllocs::deadline() const {
  const bool may_report = is_connected_ && report_ == rpc::CallId{};
  return std::min(healthy_by_.empty() ? core::Instant::never() : healthy_by_.begin()->first,
                  may_report ? report_at_ : core::Instant::never());
}

}  // namespace simulator::load
