// GARBAGE: garbage collection removes only terminal objects, and not before their threshold unless an operator forces
// it. It eventually removes stopped jobs, finished batch jobs and down nodes.
#include <algorithm>

#include <fmt/format.h>

#include "core/model/one_off.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Garbage final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (after != nullptr) continue;
      if (judged(!before->client_terminal()))
        return fmt::format("{} is garbage collected before it has ended", title_of(*before));
      if (is_early(change.now, end_of(*before), std::min(terms_.eval_threshold, terms_.job_threshold)))
        return fmt::format("{} is garbage collected before its GC threshold has elapsed", title_of(*before));
      if (terms_.eval_threshold > Duration{} && !past_.is_requested("/v1/system/gc") &&
          !may_be_over(change.now, WallTime{before->create_time}, 72h) &&
          change.after.job(before->namespace_, before->job_id) != nullptr &&
          judged(!change.was_right([&](const State& state) { return !is_last_crash(state, *before); })))
        return fmt::format("{} is garbage collected although it has its group's last crash", title_of(*before));
    }
    for (const auto& [before, after] : change.jobs) {
      if (after != nullptr || past_.is_requested("/v1/job/" + before->id + "?purge=true")) continue;
      if (model::is_one_off(*before)) continue;  // it ends with its caller
      if (before->status != model::JobStatus::dead || !(before->stop || is_batch(*before)))
        return fmt::format("job {} is garbage collected before it has ended", before->id);
      if (!change.was_right([&](const State& state) { return !is_kept_for_its_logs(state, *before); }) &&
          terms_.job_threshold > Duration{} && !past_.is_requested("/v1/system/gc"))
        return fmt::format("job {} is garbage collected although it is its parent's last success or failure",
                           before->id);
      if (is_early(change.now, WallTime{before->submit_time}, terms_.job_threshold))
        return fmt::format("job {} is garbage collected before the job GC threshold has elapsed", before->id);
    }
    // While the broker is paused, an operator may delete any evaluation.
    for (const auto& [before, after] : change.evals)
      if (after == nullptr && !before->terminal() && !change.before.scheduler_config().pause_eval_broker)
        return fmt::format("evaluation {} of job {} is garbage collected before it has finished", before->id,
                           before->job_id);
    for (const auto& [before, after] : change.deployments)
      if (after == nullptr && before->active() && change.after.job(before->namespace_, before->job_id) != nullptr)
        return fmt::format("a deployment of job {} is garbage collected while it is running", before->job_id);
    for (const auto& [before, after] : change.nodes) {
      if (after != nullptr || past_.is_requested("/v1/node/" + before->id + "/purge")) continue;
      bool is_member = change.after.row<core::state::ClusterTrusts>("trust") == nullptr;
      change.after.rows<core::state::ClusterMembers>("", [&is_member, name = before->name](const auto& member) {
        is_member = is_member || member->name == name;
        return !is_member;
      });
      if (!is_member) continue;
      if (judged(before->status != model::NodeStatus::down))
        return fmt::format("{} is garbage collected but is not down", before->name);
      if (is_early(change.now, down_since(*before), terms_.node_threshold))
        return fmt::format("{} is garbage collected before the node GC threshold has elapsed", before->name);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Ref<model::Node>& node : moment.nodes) {
      if (node->status != model::NodeStatus::down || !is_late(moment.now, down_since(*node), terms_.node_threshold))
        continue;
      // A node is kept while one of its allocations is waiting for capacity elsewhere or must not be replaced.
      bool is_needed = false;
      moment.state.allocs_of_node(node->id, [&](const Alloc& alloc) {
        is_needed = (!alloc->terminal() && !is_per_node(*alloc->job)) ||
                    !is_late(moment.now, WallTime{alloc->modify_time}, terms_.node_threshold);
        return !is_needed;
      });
      if (!is_needed)
        debts.push_back(fmt::format(
            "{} has been down longer than the node GC threshold but has not been garbage collected", node->name));
    }
    for (const Group& group : moment.groups)
      if (group.spec != nullptr && group.spec == &group.job->task_groups.front() && is_forgotten(moment, *group.job))
        debts.push_back(fmt::format(
            "job {} has been dead longer than the job GC threshold but has not been garbage collected", group.job->id));
  }

 private:
  static WallTime down_since(const model::Node& node) {
    return WallTime{0} + std::chrono::seconds(node.status_updated_at);
  }

  static bool is_kept_for_its_logs(const State& state, const model::Job& job) {
    const auto runs = state.row<core::state::RunHistories>(core::state::job_key(job.namespace_, job.parent_id));
    if (runs == nullptr || job.stop || job.type != "batch" || !job.dispatch_idempotency_token.empty()) return false;
    return (runs->last_success && runs->last_success->launch_index == job.create_index) ||
           (runs->last_failure && runs->last_failure->launch_index == job.create_index);
  }

  // A task of another allocation that has restarted may have crashed, too.
  static bool is_last_crash(const State& state, const model::Allocation& alloc) {
    if (state.job(alloc.namespace_, alloc.job_id) == nullptr || state.node(alloc.node_id) == nullptr ||
        is_batch(*alloc.job))
      return false;
    WallTime own, others;
    state.allocs_of_job(alloc.namespace_, alloc.job_id, [&](const Alloc& one) {
      if (one->task_group != alloc.task_group || !one->client_terminal()) return true;
      for (const auto& [name, task] : one->task_states) {
        if (one->id == alloc.id && task.failed && task.started_at.is_set()) own = std::max(own, task.finished_at);
        if (one->id != alloc.id && (task.failed || task.restarts > 0))
          others = std::max({others, task.finished_at, task.last_restart});
      }
      return true;
    });
    return own > others;
  }

  bool is_early(WallTime now, WallTime since, Duration threshold) const {
    return !may_be_over(now, since, threshold) && !past_.is_requested("/v1/system/gc");
  }

  bool is_late(WallTime now, WallTime since, Duration threshold) const {
    return is_over(now, since, threshold + terms_.collection_interval + 1s);
  }

  bool is_forgotten(const Moment& moment, const model::Job& job) const {
    if (job.status != model::JobStatus::dead || !(job.stop || job.type == "batch" || !job.parent_id.empty()))
      return false;
    if (is_kept_for_its_logs(moment.state, job)) return false;
    const auto is_old = [&](std::int64_t time) { return is_late(moment.now, WallTime{time}, terms_.job_threshold); };
    bool is_all_old = is_old(job.submit_time);
    if (!is_all_old) return false;
    const auto depends_on_it = [&](const Ref<model::Job>& other) {
      return other != nullptr && other->namespace_ == job.namespace_ && other->dependencies &&
             std::ranges::count(other->dependencies->jobs, job.id, &model::JobDependency::name) > 0;
    };
    for (const Group& group : moment.groups) {
      if (group.job == nullptr || group.job->status == model::JobStatus::dead) continue;
      const auto gate = gate_in(moment.state, *group.job);
      if (depends_on_it(group.job) || (gate != nullptr && gate->waits() && depends_on_it(gate->update))) return false;
    }
    moment.state.submitted_versions(job.namespace_, job.id, [&](const Ref<model::Job>& version) {
      return is_all_old = is_all_old && !version->version_tag;
    });
    moment.state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
      return is_all_old = is_all_old && alloc->client_terminal() && is_old(alloc->modify_time);
    });
    moment.state.evals_of_job(job.namespace_, job.id, [&](const Ref<model::Evaluation>& eval) {
      return is_all_old = is_all_old && is_old(eval->modify_time);
    });
    return is_all_old;
  }
};

}  // namespace

std::unique_ptr<Promise> make_garbage(const Terms& terms, const Past& past) {
  return std::make_unique<Garbage>(terms, past);
}

}  // namespace simulator::promises
