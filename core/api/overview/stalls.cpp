#include "core/api/overview/stalls.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/api/allocs/task_events.hpp"
#include "core/api/overview/waits.hpp"
#include "core/model/serving.hpp"
#include "core/state/holds.hpp"

namespace core::api {
namespace {

constexpr Duration max_stall = 1min;
constexpr Duration max_download = 10min;  // its client reports no progress, or only every two minutes

Duration longest_check_interval(const model::TaskGroup& group) {
  Duration out{};
  const auto add = [&](const std::vector<model::Service>& services) {
    for (const model::Service& service : services)
      for (const model::ServiceCheck& check : service.checks) out = std::max(out, check.interval);
  };
  add(group.services);
  for (const model::Task& task : group.tasks) add(task.services);
  return out;
}

Duration time_to_become_healthy(const model::TaskGroup& group) {
  Duration out = group.migrate ? group.migrate->min_healthy_time : Duration{};
  if (group.update) out = std::max({out, group.update->min_healthy_time, group.update->stagger});
  return out + longest_check_interval(group);
}

Duration time_to_shut_down(const model::TaskGroup& group) {
  Duration out = group.shutdown_delay.value_or(Duration{});
  for (const model::Task& task : group.tasks) out += task.shutdown_delay + task.kill_timeout.value_or(Duration{});
  return out;
}

bool is_download(const model::TaskEvent& event) {
  return event.type == "Downloading Artifacts" || event.details.contains("image");
}

// Whether the allocation has not started, and its client only reports further reasons for the same wait.
bool repeats_wait(const model::Allocation& alloc) {
  if (alloc.client_status != model::ClientStatus::pending || alloc.server_terminal()) return false;
  bool repeats = false;
  for (const auto& [name, task] : alloc.task_states) {
    if (task.started_at.is_set()) return false;
    const std::vector<model::TaskEvent> events = events_of(task);
    if (!events.empty() && is_download(events.back())) return false;
    repeats = repeats || (events.size() > 1 && events.back().type == events[events.size() - 2].type);
  }
  return repeats;
}

// Whether the allocation has been stopped or has failed, and a poststop task of it is being retried.
bool repeats_poststop(const model::Allocation& alloc, const model::TaskGroup& group) {
  return alloc.terminal() && std::ranges::any_of(alloc.task_states, [&](const auto& task) {
           const model::Task* const spec = group.find_task(task.first);
           return task.second.restarts > 0 && task.second.state != model::TaskRunState::dead && spec != nullptr &&
                  spec->lifecycle && spec->lifecycle->hook == "poststop";
         });
}

// An instance that serves goes on reporting events, such as errors of Vault, and one that has ended is reported again
// whenever its client starts. Neither is progress.
std::int64_t last_progress_of(const model::Allocation& alloc) {
  if (repeats_wait(alloc)) return alloc.create_time;
  if (alloc.client_terminal()) {
    // A lost allocation has no time for its end. The placement of its replacement counts instead.
    const std::int64_t otherwise = alloc.next_allocation.empty() ? alloc.modify_time : alloc.create_time;
    WallTime ended;
    for (const auto& [name, task] : alloc.task_states) {
      if (!task.finished_at.is_set()) return otherwise;
      ended = std::max(ended, task.finished_at);
    }
    return ended.is_set() ? std::min(ended.unix_ns, alloc.modify_time) : otherwise;
  }
  if (!alloc.serves() || model::serving_if_reachable(alloc) != model::Serving::serving) return alloc.modify_time;
  WallTime out{alloc.create_time};
  for (const auto& [name, task] : alloc.task_states) out = std::max(out, task.started_at);
  if (alloc.deployment_status) out = std::max(out, alloc.deployment_status->timestamp);
  return std::min(out.unix_ns, alloc.modify_time);
}

class StallSearch {
 public:
  StallSearch(const Call& call, const model::Job& job, const Unfinished& left) : call_(call), job_(job), left_(left) {}

  std::optional<Problem> find() && {
    // The scheduler ignores such a job, so nothing that happens to its allocations is progress.
    if (left_.awaited != nullptr && !is_recent())
      return of_alloc(*left_.awaited, "",
                      fmt::format("The job is not scheduled until node \"{}\" has moved to this cluster.",
                                  left_.awaited->node_name));
    if (left_.deployment != nullptr) changed_at(left_.deployment->modify_time);
    if (is_recent()) return std::nullopt;
    call_.state().evals_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Evaluation>& eval) {
      if (eval->status == model::EvalStatus::pending && eval->wait_until <= call_.now.wall) note_pending(*eval);
      return spend_on_row(call_.budget);
    });
    call_.state().allocs_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Allocation>& alloc) {
      note(*alloc);
      return spend_on_row(call_.budget);
    });
    for (const model::TaskGroup& group : job_.task_groups) {
      if (left_.deployment != nullptr && group.update && group.update->health_check == "manual" && starting_ == nullptr)
        return std::nullopt;
      if (left_.deployment != nullptr || left_.is_drained) allow(time_to_become_healthy(group));
    }
    return is_recent() ? std::nullopt : explain();
  }

 private:
  void changed_at(std::int64_t time) { since_ = std::max(since_, WallTime{time}); }
  void allow(Duration time) { allowed_ = std::max(allowed_, time); }
  bool is_recent() const { return call_.now.wall < since_ + max_stall + allowed_; }

  // The oldest one counts, or a stream of new evaluations would hide that none is processed.
  void note_pending(const model::Evaluation& eval) {
    if (pending_ == nullptr || eval.create_index < pending_->create_index) pending_ = &eval;
  }

  void note(const model::Allocation& alloc) {
    const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
    const bool is_in_poststop_loop = group != nullptr && repeats_poststop(alloc, *group);
    changed_at(is_in_poststop_loop ? alloc.create_time : last_progress_of(alloc));
    if (alloc.client_terminal() || group == nullptr) return;
    if (const auto node = call_.state().node(alloc.node_id); node != nullptr && node->drain_strategy)
      changed_at(node->drain_strategy->started_at.unix_ns);
    if (alloc.server_terminal() || alloc.tasks_stopping) {
      const auto runs = [](const auto& task) { return task.second.state == model::TaskRunState::running; };
      if (!is_in_poststop_loop && std::ranges::any_of(alloc.task_states, runs)) allow(time_to_shut_down(*group));
      stopping_ = &alloc;
    } else if (model::serving_if_reachable(alloc) == model::Serving::checks_pending) {
      allow(longest_check_interval(*group));
    } else if (model::serving_if_reachable(alloc) == model::Serving::tasks_not_running) {
      note_start(alloc);
    }
  }

  void note_start(const model::Allocation& alloc) {
    if (alloc.task_states.empty() && starting_ == nullptr) starting_ = &alloc;
    for (const auto& [name, task] : alloc.task_states) {
      if (task.state != model::TaskRunState::pending) continue;
      const model::Task* const spec = alloc.job->find_group(alloc.task_group)->find_task(name);
      if (spec != nullptr && spec->lifecycle && spec->lifecycle->hook == "poststop") continue;
      if (starting_ == nullptr) starting_ = &alloc;
      const std::vector<model::TaskEvent> events = events_of(task);
      if (events.empty()) continue;
      const model::TaskEvent& last = events.back();
      if (is_download(last)) allow(max_download - max_stall);
      if (last_event_ && last_event_->time >= last.time) continue;
      starting_ = &alloc;
      task_ = name;
      last_event_ = last;
    }
    is_preparing_ = is_preparing_ || prestart_wait(alloc).has_value();
  }

  Problem of_alloc(const model::Allocation& alloc, std::string task, std::string text) const {
    Problem out = alloc_problem(alloc, cause_of("stalled", std::move(task), std::move(text), since_.unix_ns));
    out.own_count = 0;
    return out;
  }

  // A replacement may wait for the allocation before it, whose poststop task can fail again and again.
  std::string predecessor_note() const {
    const auto before = call_.state().alloc(starting_->previous_allocation);
    if (before == nullptr || !before->server_terminal() || before->client_terminal()) return "";
    return fmt::format(" It replaces allocation {:.8}, which has not stopped.", before->id);
  }

  std::optional<Problem> explain() const {
    if (is_preparing_) return std::nullopt;  // that has a kind of its own
    if (last_event_)
      return of_alloc(*starting_, task_,
                      fmt::format("Task \"{}\" has not started.{} Its last event: {}", task_, predecessor_note(),
                                  last_event_->display_message));
    if (starting_ != nullptr) return of_alloc(*starting_, "", "Its client has not reported on the allocation yet.");
    if (pending_ != nullptr) {
      const WallTime due = std::max(WallTime{pending_->modify_time}, pending_->wait_until);
      if (call_.now.wall < due + max_stall || call_.state().scheduler_config().pause_eval_broker) return std::nullopt;
      Problem out = job_problem(job_, "stalled",
                                fmt::format("No scheduler has finished evaluation {:.8}.", pending_->id), due.unix_ns);
      out.facts.advice = "Check the leader's load, and its settings num_schedulers and enabled_schedulers.";
      return out;
    }
    // The other instances of a batch job may have finished, and been garbage collected.
    if (job_.runs_to_completion()) return std::nullopt;
    if (stopping_ != nullptr) return of_alloc(*stopping_, "", "The allocation has not stopped.");
    const std::vector<GroupWait> waits = waits_of(call_.state(), job_, read_current_allocs(call_, job_));
    return job_problem(job_, "stalled",
                       !waits.empty()          ? waits.front().text
                       : left_.lacks_instances ? "The job has too few instances, and none is starting."
                       : left_.is_drained      ? "The job has not left a node that is draining."
                                               : "The deployment has not finished.",
                       since_.unix_ns);
  }

  const Call& call_;
  const model::Job& job_;
  const Unfinished& left_;
  WallTime since_{job_.submit_time};
  Duration allowed_{};
  bool is_preparing_ = false;
  const model::Evaluation* pending_ = nullptr;
  const model::Allocation* stopping_ = nullptr;
  const model::Allocation* starting_ = nullptr;
  std::string task_;  // of `starting_`, with `last_event_`
  std::optional<model::TaskEvent> last_event_;
};

}  // namespace

std::optional<Problem> stall_problem(const Call& call, const model::Job& job, const Unfinished& left) {
  const bool is_unfinished =
      left.lacks_instances || left.deployment != nullptr || left.is_drained || left.awaited != nullptr;
  if (!is_unfinished || state::is_held(call.state(), job)) return std::nullopt;
  return StallSearch(call, job, left).find();
}

}  // namespace core::api
