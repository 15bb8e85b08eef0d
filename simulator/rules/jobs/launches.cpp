// LAUNCHES: a periodic job that is not stopped launches once per scheduled time, also across a restore. With
// `prohibit_overlap`, it launches only after the previous launch has ended. A dispatch creates one job per idempotency
// token.
#include <cstdlib>
#include <map>

#include <fmt/format.h>

#include "core/model/one_off.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Launches final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    for (const Group& group : moment.groups)
      if (group.job != nullptr && group.job->is_periodic())
        busy_at_[{group.job->namespace_, group.job->id}] = moment.now;
  }

  Wrong changed(const Change& change) override {
    for (auto& [id, busy_at] : busy_at_)
      if (is_on_hold(change.before, id)) busy_at = change.now;
    for (const auto& [before, after] : change.jobs) {
      if (after == nullptr) continue;
      if (after->is_periodic() && (before == nullptr || before->version != after->version))
        busy_at_[{after->namespace_, after->id}] = change.now;
      if (after->parent_id.empty() || model::is_one_off(*after)) continue;
      busy_at_[{after->namespace_, after->parent_id}] = change.now;
      if (before != nullptr) continue;
      if (const Wrong wrong = after->dispatched ? judge_dispatch(change, *after) : judge_launch(change, *after))
        return fmt::format("job {} is launched {}", after->id, *wrong);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (group.spec == nullptr || group.spec != &group.job->task_groups.front()) continue;
      const model::Job& job = *group.job;
      if (!job.is_periodic() || job.is_parameterized() || job.stop || !job.periodic->enabled) continue;
      if (is_on_hold(moment.state, {job.namespace_, job.id}) || waiting_children(moment.state, job) >= 10) continue;
      const auto period = period_of(*job.periodic);
      const auto busy = busy_at_.find({job.namespace_, job.id});
      if (!period || busy == busy_at_.end() || !is_over(moment.now, busy->second, *period)) continue;
      if (!job.periodic->prohibit_overlap || !(has_open_child(moment.state, job) || has_stopping_child(moment, job)))
        debts.push_back(fmt::format("periodic job {} is not launched", job.id));
    }
  }

 private:
  using JobName = std::pair<std::string, std::string>;  // namespace and ID

  static bool is_on_hold(const State& state, const JobName& job) {
    const auto summary = state.job_summary(job.first, job.second);
    return summary != nullptr && summary->held;
  }

  // Returns the time between launches for the cron expression "*/N * * * * * *" (every N seconds), or nullopt for other
  // expressions.
  static std::optional<Duration> period_of(const model::PeriodicConfig& periodic) {
    const std::string& spec = periodic.specs.empty() ? periodic.spec : periodic.specs.front();
    if (!spec.starts_with("*/") || !spec.ends_with(" * * * * * *")) return std::nullopt;
    return std::chrono::seconds(std::strtol(spec.c_str() + 2, nullptr, 10));
  }

  static int waiting_children(const State& state, const model::Job& parent) {
    int count = 0;
    state.rows<core::state::JobGates>(core::state::Jobs::key(parent) + "/", [&](const Ref<model::JobGate>& gate) {
      count += gate->waits() ? 1 : 0;
      return true;
    });
    return count;
  }

  static bool has_open_child(const State& state, const model::Job& parent) {
    bool found = false;
    state.jobs(parent.namespace_, parent.id + "/periodic-", [&](const Ref<model::Job>& child) {
      found = child->parent_id == parent.id && child->status != model::JobStatus::dead;
      return !found;
    });
    return found;
  }

  static bool has_stopping_child(const Moment& moment, const model::Job& parent) {
    return std::ranges::any_of(moment.groups, [&](const Group& group) {
      return group.job != nullptr && group.job->parent_id == parent.id &&
             !std::ranges::all_of(group.allocs, [](const Alloc& alloc) { return alloc->client_terminal(); });
    });
  }

  Wrong judge_launch(const Change& change, const model::Job& child) const {
    if (past_.is_requested("/v1/job/" + child.parent_id + "/periodic/force")) return std::nullopt;
    if (past_.was_launched(child)) return "a second time";
    Wrong wrong;
    const auto may_launch = [&](const State& state) {
      const auto parent = state.job(child.namespace_, child.parent_id);
      if (judged(parent == nullptr || parent->stop || !parent->is_periodic()))
        wrong = "by a job that is stopped";
      else if (parent->periodic->prohibit_overlap && has_open_child(state, *parent))
        wrong = "while another launch is running, despite prohibit_overlap";
      else
        return true;
      return false;
    };
    return change.was_right(may_launch) ? Wrong() : wrong;
  }

  static Wrong judge_dispatch(const Change& change, const model::Job& child) {
    const std::string& token = child.dispatch_idempotency_token;
    Wrong wrong;
    change.before.jobs(child.namespace_, child.parent_id + "/", [&](const Ref<model::Job>& other) {
      if (!token.empty() && other->parent_id == child.parent_id && other->dispatch_idempotency_token == token)
        wrong = fmt::format("with the same idempotency token as {}", other->id);
      return !wrong;
    });
    return wrong;
  }

  // when each parent job was last on hold, or it or one of its children last changed
  std::map<JobName, WallTime> busy_at_;
};

}  // namespace

std::unique_ptr<Promise> make_launches(const Terms& terms, const Past& past) {
  return std::make_unique<Launches>(terms, past);
}

}  // namespace simulator::promises
