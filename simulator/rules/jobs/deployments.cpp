// DEPLOYMENT: a deployment succeeds if and only if its allocations are healthy. It fails only because of an unhealthy
// allocation, a missed progress deadline or an operator request, and then reverts to the last stable version if
// `auto_revert` is set. Canaries are promoted only when healthy, by an operator or by `auto_promote`. Every deployment
// either finishes or waits for an operator.
#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/jobs/arrivals.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/rollouts.hpp"

namespace simulator::promises {
namespace {

using Status = model::DeploymentStatus;

class Deployments final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    moment.state.deployments("", [&](const Ref<model::Deployment>& deployment) {
      progress_at_[deployment->id] = moment.now;
      return true;
    });
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.deployments) {
      if (after == nullptr) {
        progress_at_.erase(before->id);
        continue;
      }
      if (before == nullptr || has_progressed(*before, *after)) progress_at_[after->id] = change.now;
      if (const Wrong wrong = before == nullptr ? judge_begin(change, *after) : judge_step(change, *before, *after))
        return fmt::format("{} {}", name_of(*after), *wrong);
    }
    return std::nullopt;
  }

  // A leader fails a stalled deployment by its own clock, whatever faults the other machines have.
  Wrong looked(const Moment& moment) override {
    constexpr Duration time_to_fail = 30s;
    const auto leader = moment.hosts.leader();
    auto before = std::exchange(late_since_, {});
    if (!leader) return std::nullopt;
    if (std::exchange(term_, leader->term) != leader->term) before.clear();
    for (const auto& [id, progress_at] : progress_at_) {
      const auto deployment = moment.state.deployment(id);
      if (!is_late(moment.state, *deployment, leader->clock)) continue;
      const WallTime since = late_since_[id] = before.try_emplace(id, moment.now).first->second;
      if (moment.now - since >= time_to_fail)
        return name_of(*deployment) + " has missed its progress deadline, but the leader does not fail it";
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const auto& [id, progress_at] : progress_at_) {
      const auto deployment = moment.state.deployment(id);
      if (!deployment->active()) continue;
      const auto job = moment.state.job(deployment->namespace_, deployment->job_id);
      if (job != nullptr && is_superseded(moment.state, *deployment) && runs_in_old_cluster(moment.state, *job))
        continue;
      if (const Wrong next = next_step(moment, *deployment, progress_at))
        debts.push_back(fmt::format("{} {}", name_of(*deployment), *next));
    }
  }

 private:
  static std::string name_of(const model::Deployment& deployment) {
    return fmt::format("the deployment of version {} of job {}", deployment.job_version, deployment.job_id);
  }

  static bool is_late(const State& state, const model::Deployment& deployment, WallTime now) {
    if (!deployment.active() || deployment.status == Status::paused || is_superseded(state, deployment)) return false;
    return std::ranges::any_of(deployment.task_groups, [&](const auto& entry) {
      const model::DeploymentState& group = entry.second;
      return !group.is_done() && group.require_progress_by.is_set() && group.require_progress_by <= now;
    });
  }

  static bool has_progressed(const model::Deployment& before, const model::Deployment& after) {
    return before.status != after.status || std::ranges::any_of(after.task_groups, [&](const auto& entry) {
             const auto was = before.task_groups.find(entry.first);
             return was == before.task_groups.end() || was->second.promoted != entry.second.promoted ||
                    was->second.healthy_allocs < entry.second.healthy_allocs ||
                    was->second.desired_total != entry.second.desired_total ||
                    (was->second.placed_allocs == 0 && entry.second.placed_allocs > 0);
           });
  }

  Wrong judge_begin(const Change& change, const model::Deployment& deployment) const {
    const auto job = change.before.job_version(deployment.namespace_, deployment.job_id, deployment.job_version);
    const auto earlier = job == nullptr ? nullptr : past_.deployment_of(change.before, *job);
    if (earlier == nullptr || !has_version(deployment, *job)) return std::nullopt;
    if (earlier->status == Status::failed) return "begins again after it has failed";
    if (earlier->active()) return "starts while another deployment of that version is running";
    if (earlier->status == Status::successful && deployment.requires_promotion())
      return "requires promotion after it has succeeded";
    return std::nullopt;
  }

  Wrong judge_step(const Change& change, const model::Deployment& before, const model::Deployment& after) const {
    if (!before.active() && before.status != after.status) return "changes its status after it has ended";
    for (const auto& [name, group] : after.task_groups) {
      if (!awaits_promotion(before, name) || !group.promoted) continue;
      if (!group.auto_promote && !past_.is_requested("/v1/deployment/promote/" + after.id))
        return "is promoted without a request";
      if (judged(healthy_canaries(change.before, before, name) < group.desired_canaries))
        return fmt::format("is promoted before the canaries of group {} are healthy", name);
    }
    if (before.status == after.status) return std::nullopt;
    const auto was = [&](const auto& is_right) {
      return change.was_right([&](const State& state) {
        const auto then = state.deployment(after.id);
        return then != nullptr && is_right(state, *then);
      });
    };
    if (after.status == Status::successful && judged(!was(may_succeed)))
      return "succeeds before its allocations are healthy";
    const auto has_healthy = [](const model::Deployment& one) {
      return std::ranges::any_of(one.task_groups, [](const auto& group) { return group.second.healthy_allocs > 0; });
    };
    const auto is_untested = [&](const State& state, const model::Deployment& then) {
      return !has_healthy(then) && has_lost_its_nodes(state, then);
    };
    if (after.status == Status::successful && !has_healthy(after))
      return "succeeds although none of its allocations was healthy";
    if (after.status == Status::cancelled && !was(is_superseded) && !was(is_untested))
      return "is cancelled although its job has not changed";
    if (after.status != Status::failed) return std::nullopt;
    const auto has_cause = [&](const State& state, const model::Deployment& then) {
      return may_fail(change.now, state, then);
    };
    if (!past_.is_requested("/v1/deployment/fail/" + after.id) && judged(!was(has_cause)))
      return fmt::format("fails without a cause (\"{}\")", after.status_description);
    return judge_revert(change, after);
  }

  bool may_fail(WallTime now, const State& state, const model::Deployment& deployment) const {
    if (past_.was_asked("/v1/deployment/allocation-health/" + deployment.id)) return true;
    return std::ranges::any_of(deployment.task_groups, [&](const auto& entry) {
      WallTime progress{deployment.create_time};
      for (const Alloc& alloc : allocs_in(state, deployment, entry.first)) {
        const bool has_failed = alloc->client_status == model::ClientStatus::failed;
        if (!health_of(*alloc).value_or(!has_failed)) return true;
        if (health_of(*alloc) == true) progress = std::max(progress, alloc->deployment_status->timestamp);
      }
      const Duration deadline = entry.second.progress_deadline;
      return entry.second.unhealthy_allocs > 0 ||
             (deadline > Duration{} && may_be_over(now, progress, deadline) && deployment.status != Status::paused &&
              !is_complete(state, deployment, entry.first));
    });
  }

  static Wrong judge_revert(const Change& change, const model::Deployment& deployment) {
    const auto before = change.before.job(deployment.namespace_, deployment.job_id);
    const auto after = change.after.job(deployment.namespace_, deployment.job_id);
    if (before == nullptr || after == nullptr) return std::nullopt;
    const bool is_reverted = before->version != after->version;
    if (is_superseded(change.before, deployment))
      return is_reverted ? Wrong("rolls back the job although an operator has since changed or stopped the job")
                         : Wrong();
    const auto reverts = [](const auto& entry) { return entry.second.auto_revert; };
    if (is_reverted && std::ranges::none_of(deployment.task_groups, reverts)) return "rolls back without auto_revert";
    Ref<model::Job> stable;
    change.before.job_versions(before->namespace_, before->id, [&](const Ref<model::Job>& version) {
      if (version->stable) stable = version;
      return stable == nullptr;
    });
    const auto differs_from_stable = [&](const model::Job& job) {
      return std::ranges::any_of(job.task_groups, [&](const model::TaskGroup& group) {
        return update_between(*stable, job, group.name) == Update::destructive;
      });
    };
    if (is_reverted && (stable == nullptr || differs_from_stable(*after)))
      return "rolls back to something other than the last stable version";
    if (!is_reverted && stable != nullptr && std::ranges::all_of(deployment.task_groups, reverts) &&
        differs_from_stable(*before))
      return fmt::format("fails and does not roll back to version {}", stable->version);
    return std::nullopt;
  }

  Wrong next_step(const Moment& moment, const model::Deployment& deployment, WallTime progress_at) const {
    if (is_superseded(moment.state, deployment)) return "is not cancelled, though its job has changed";
    if (deployment.status == Status::paused) return std::nullopt;
    bool is_all_complete = true, has_canaries = false, promotes_itself = true, waits = false;
    Duration longest{};
    for (const auto& [name, group] : deployment.task_groups) {
      const bool on_trial = awaits_promotion(deployment, name);
      is_all_complete = is_all_complete && is_complete(moment.state, deployment, name);
      has_canaries = has_canaries || on_trial;
      promotes_itself = promotes_itself && (group.auto_promote || !on_trial);
      waits = waits || group.progress_deadline <= Duration{} ||
              (on_trial && !group.auto_promote && group.healthy_allocs >= group.desired_canaries);
      longest = std::max(longest, group.progress_deadline);
    }
    if (is_all_complete && has_canaries) return promotes_itself ? Wrong("does not promote its canaries") : Wrong();
    if (is_all_complete && is_whole_job(moment.state, deployment))
      return "does not succeed, though all its allocations are healthy";
    if (!waits && is_over(moment.now, std::max(progress_at, moment.calm_since), longest))
      return "is still running after its progress deadline";
    return std::nullopt;
  }

  std::map<std::string, WallTime> progress_at_;  // time of each deployment's last progress, keyed by deployment ID
  std::map<std::string, WallTime> late_since_;   // when each was first seen past its deadline in `term_`
  std::uint64_t term_ = 0;
};

}  // namespace

std::unique_ptr<Promise> make_deployments(const Terms& terms, const Past& past) {
  return std::make_unique<Deployments>(terms, past);
}

}  // namespace simulator::promises
