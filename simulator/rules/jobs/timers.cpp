// TIMERS: the leader's timers fire neither early nor never, also after an election: progress deadlines, delayed
// evaluations, periodic launches and heartbeats. A deployment's deadline follows from its counters, which are exact.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/row_changes.hpp"

namespace simulator::promises {
namespace {

class LeaderTimers final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.deployments)
      if (const Wrong wrong = after != nullptr ? judge_deployment(change, before, *after) : Wrong())
        return fmt::format("the deployment of version {} of job {} {}", after->job_version, after->job_id, *wrong);
    for (const auto& [before, after] : change.evals)
      if (before && after && before->wait_until.is_set() && before->status == model::EvalStatus::pending &&
          after->status == model::EvalStatus::complete && judged(!may_be_over(change.now, before->wait_until, {})))
        return fmt::format("a delayed evaluation of job {} runs before its time", after->job_id);
    for (const auto& [before, after] : known_edits_of<core::state::PeriodicLaunches>(change))
      if (const Wrong wrong = after != nullptr ? judge_launch(change, before, *after) : Wrong())
        return fmt::format("periodic job {} {}", after->id, *wrong);
    for (const auto& [before, after] : change.nodes)
      if (plays_processes_ == false && before && after &&
          before->last_missed_heartbeat_index != after->last_missed_heartbeat_index && change.hosts->works(*after) &&
          judged(is_over(change.now, silent_at_.try_emplace(after->id, WallTime{0}).first->second, terms_.silence)))
        return fmt::format("node {} misses its heartbeat, although it has worked all the time", after->name);
    return std::nullopt;
  }

  Wrong looked(const Moment& moment) override {
    // Only now is it known whether there was a fault.
    const auto skip = std::exchange(skip_, std::nullopt);
    if (skip && !excused("a fault delays work", moment.calm_since + 5s >= skip->second))
      return fmt::format("periodic job {} has left out a launch time", skip->first);
    if (!plays_processes_) plays_processes_ = moment.hosts.processes().has_value();
    if (plays_processes_ == false)
      moment.state.nodes("", [&](const Ref<model::Node>& node) {
        if (!moment.hosts.works(*node)) silent_at_[node->id] = moment.now;
        return true;
      });
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (group.spec == nullptr || group.spec != &group.job->task_groups.front()) continue;
      const model::Job& job = *group.job;
      const auto schedule = has_exact_clocks() ? schedule_of(job, moment.now) : std::nullopt;
      if (!schedule || job.stop || moment.state.job_summary(job.namespace_, job.id)->held) continue;
      const auto last = moment.state.periodic_launch(job.namespace_, job.id);
      if (judged(is_over(moment.now, std::max(WallTime{job.submit_time}, last ? last->launch : WallTime{0}),
                         schedule->period)))
        debts.push_back(fmt::format("periodic job {} is neither launched nor skipped", job.id));
    }
    // NODESTATE judges the heartbeats of real clients.
    if (plays_processes_ != false) return;
    for (const Ref<model::Node>& node : moment.nodes)
      if (judged(node->status == model::NodeStatus::ready && !moment.hosts.works(*node)) && !past_.has_left(node->id) &&
          is_over(moment.now, moment.calm_since, terms_.silence))
        debts.push_back(fmt::format("node {} is silent, but stays ready", node->name));
  }

 private:
  struct Schedule {
    Duration period;
    Duration offset;
    bool has(WallTime time) const { return Duration{time.unix_ns} % period == offset; }
  };

  bool has_exact_clocks() const { return terms_.clock_error < 3s; }

  // A generated job tells in `meta.sim_schedule` what its expressions mean in the first 25 minutes of 2026: "20+5" is
  // every 20 seconds, from second 5 on.
  static std::optional<Schedule> schedule_of(const model::Job& job, WallTime at) {
    constexpr WallTime new_year{1'767'225'600'000'000'000};
    const auto told = job.meta.find("sim_schedule");
    if (!job.is_periodic() || told == job.meta.end() || at < new_year || at > new_year + 25min) return std::nullopt;
    const std::string_view text = told->second;
    const std::size_t plus = text.find('+');
    const auto period = core::base::parse_number<int>(text.substr(0, plus));
    const auto start = plus == std::string_view::npos ? 0 : core::base::parse_number<int>(text.substr(plus + 1));
    if (!period || *period <= 0 || !start) return std::nullopt;
    return Schedule{std::chrono::seconds(*period), std::chrono::seconds(*start)};
  }

  Wrong judge_launch(const Change& change, const Ref<model::PeriodicLaunch>& before,
                     const model::PeriodicLaunch& after) {
    const auto job = change.before.job(after.namespace_, after.id);
    const auto schedule = job != nullptr ? schedule_of(*job, after.launch) : std::nullopt;
    const std::string path = "/v1/job/" + after.id;
    if (!schedule || past_.is_requested(path + "/periodic/force") || past_.is_requested(path + "/release"))
      return std::nullopt;
    const auto is_scheduled = [&](const State& state) {
      const auto then = state.job(after.namespace_, after.id);
      const auto times = then != nullptr ? schedule_of(*then, after.launch) : std::nullopt;
      return !times || times->has(after.launch);
    };
    if (judged(!change.was_right(is_scheduled))) return "is launched for a time that its expressions do not match";
    if (!may_be_over(change.now, after.launch, {})) return "is launched early";
    if (before != nullptr && job->job_modify_index < before->modify_index && has_exact_clocks() &&
        schedule->has(before->launch) && after.launch > before->launch + schedule->period)
      skip_.emplace(after.id, before->launch);
    return std::nullopt;
  }

  Wrong judge_deployment(const Change& change, const Ref<model::Deployment>& before,
                         const model::Deployment& after) const {
    using enum model::DeploymentStatus;
    for (const auto& [name, group] : after.task_groups) {
      const bool is_new = before == nullptr || !before->task_groups.contains(name);
      const Wrong wrong = is_new ? judge_settings(change, after, name) : judge_group(change, *before, after, name);
      if (wrong) return fmt::format("{} in group {}", *wrong, name);
    }
    if (before == nullptr || before->status == after.status) return std::nullopt;
    const auto version = change.after.job_version(after.namespace_, after.job_id, after.job_version);
    if (after.status == successful && version != nullptr && !version->stable)
      return "succeeds, but its version is not stable";
    if (after.status != failed || past_.is_requested("/v1/deployment/fail/" + after.id) ||
        past_.is_requested("/v1/deployment/allocation-health/" + after.id))
      return std::nullopt;
    return judged(change.was_right([&](const State& state) { return may_fail(state, after); }))
               ? Wrong()
               : "fails before its progress deadline, although no allocation is unhealthy";
  }

  static bool may_fail(const State& state, const model::Deployment& failed) {
    const auto then = state.deployment(failed.id);
    if (then == nullptr) return false;
    bool has_cause = std::ranges::any_of(then->task_groups, [&](const auto& entry) {
      const model::DeploymentState& group = entry.second;
      const WallTime due = group.require_progress_by.is_set() ? group.require_progress_by
                                                              : WallTime{then->create_time} + group.progress_deadline;
      return group.progress_deadline > Duration{} && due <= WallTime{failed.modify_time} &&
             then->status != model::DeploymentStatus::paused;
    });
    state.allocs_of_job(failed.namespace_, failed.job_id, [&](const Alloc& alloc) {
      has_cause =
          has_cause || (alloc->deployment_id == failed.id && !health_of(*alloc).value_or(!alloc->client_terminal()));
      return !has_cause;
    });
    return has_cause;
  }

  static Wrong judge_settings(const Change& change, const model::Deployment& deployment, const std::string& name) {
    const auto job = change.before.job_version(deployment.namespace_, deployment.job_id, deployment.job_version);
    if (job == nullptr || !has_version(deployment, *job)) return std::nullopt;
    const model::TaskGroup* const spec = job->find_group(name);
    if (spec == nullptr || !rolls(*job, *spec)) return std::nullopt;
    const model::DeploymentState& group = deployment.task_groups.at(name);
    return judged(group.auto_revert != spec->update->auto_revert ||
                  group.progress_deadline != spec->update->progress_deadline ||
                  (group.desired_canaries > 0 && group.auto_promote != spec->update->auto_promote))
               ? Wrong("has other settings than the update block")
               : Wrong();
  }

  Wrong judge_group(const Change& change, const model::Deployment& before, const model::Deployment& after,
                    const std::string& name) const {
    const model::DeploymentState &was = before.task_groups.at(name), &is = after.task_groups.at(name);
    model::DeploymentState wanted = was;
    bool becomes_healthy = false;
    for (const auto& [old, alloc] : change.allocs) {
      if (alloc == nullptr || alloc->deployment_id != after.id || alloc->task_group != name) continue;
      const bool joins = old == nullptr || old->deployment_id != after.id;
      const std::optional<bool> had = joins ? std::nullopt : health_of(*old), has = health_of(*alloc);
      wanted.placed_allocs += joins;
      wanted.healthy_allocs += (has == true) - (had == true);
      wanted.unhealthy_allocs += (has == false) - (had == false);
      becomes_healthy = becomes_healthy || (has == true && had != true);
      if (joins && is_canary(*alloc) && std::ranges::count(is.placed_canaries, alloc->id) == 0)
        return "does not list a canary";
    }
    if (judged(wanted.placed_allocs != is.placed_allocs || wanted.healthy_allocs != is.healthy_allocs ||
               wanted.unhealthy_allocs != is.unhealthy_allocs))
      return "miscounts its allocations";
    if (was.promoted && !is.promoted) return "forgets its promotion";
    if (is.progress_deadline <= Duration{} || !after.active()) return std::nullopt;
    const WallTime restarted = WallTime{after.modify_time} + is.progress_deadline;
    const bool is_running = was.require_progress_by.is_set();
    const bool restarts = before.status != after.status || becomes_healthy ||
                          (is_running ? was.promoted != is.promoted || was.desired_total != is.desired_total
                                      : is.placed_allocs > was.placed_allocs);
    if (restarts) {
      const bool is_right =
          is.require_progress_by == restarted || is.require_progress_by == std::max(restarted, was.require_progress_by);
      return is_right ? Wrong() : "does not restart its progress deadline";
    }
    if (is.require_progress_by == was.require_progress_by || was.desired_canaries != is.desired_canaries ||
        past_.is_requested("/v1/deployment/pause/" + after.id) ||
        past_.is_requested("/v1/deployment/promote/" + after.id))
      return std::nullopt;
    // A promotion also reaches the groups that were promoted before.
    if (is.promoted && before.requires_promotion() && !after.requires_promotion()) return std::nullopt;
    return "moves its progress deadline without progress";
  }

  std::optional<std::pair<std::string, WallTime>> skip_;  // a job, and its last launch before a gap
  std::optional<bool> plays_processes_;
  std::map<std::string, WallTime> silent_at_;  // when each modelled client was last seen not to work
};

}  // namespace

std::unique_ptr<Promise> make_timers(const Terms& terms, const Past& past) {
  return std::make_unique<LeaderTimers>(terms, past);
}

}  // namespace simulator::promises
