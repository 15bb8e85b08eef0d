// STATUS: a job is dead if and only if it has nothing left to do, and its summary matches its allocations. No
// evaluation stays pending after it is due. A job has at most one blocked evaluation, and is not evaluated repeatedly
// without a change.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/model/broken_plan.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Statuses final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    constexpr int max_in_vain = 8;
    if (!change.allocs.empty() || !change.jobs.empty() || !change.nodes.empty() || !change.deployments.empty() ||
        std::exchange(disturbances_, past_.disturbances()) != past_.disturbances())
      evals_without_change_.clear();
    for (const auto& [before, after] : change.evals) {
      if (after == nullptr) continue;
      if (after->create_time == 0 || after->modify_time == 0)
        return fmt::format("evaluation {} of job {} has no create time or modify time", after->id, after->job_id);
      if (model::broken_plan.matches(after->status_description))
        return fmt::format("a plan of job {} is refused: {}", after->job_id, after->status_description);
      // Each request to stop a job gets an evaluation, also if the job is stopped already.
      const bool is_expected = after->wait_until.is_set() || after->triggered_by == model::EvalTrigger::job_deregister;
      if (before == nullptr && !is_expected && ++evals_without_change_[after->job_id] > max_in_vain)
        return fmt::format("job {} is evaluated repeatedly although nothing changes", after->job_id);
      if (before != nullptr && !before->terminal() && after->status == model::EvalStatus::complete &&
          leaves_follow_up(change.after, *after))
        return fmt::format("job {} is stopped, but an evaluation is still waiting to replace an allocation",
                           after->job_id);
    }
    for (const auto& [before, after] : change.allocs)
      if (change.after.table_index(core::state::Table::services) ==
              change.before.table_index(core::state::Table::services) &&
          listed(before) != listed(after))
        return fmt::format("the services of {} change, but their index does not",
                           title_of(after != nullptr ? *after : *before));
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (group.spec == nullptr) continue;
      owe_summary(moment.state, group, debts);
      if (group.spec != &group.job->task_groups.front()) continue;
      owe_status(moment.state, group, debts);
      owe_evaluations(moment, *group.job, debts);
    }
  }

 private:
  static std::vector<model::ServiceInstance> listed(const Alloc& alloc) {
    if (alloc == nullptr || !alloc->lists_services()) return {};
    std::vector<model::ServiceInstance> out = alloc->services;
    for (model::ServiceInstance& instance : out) instance.while_pending = false;  // the API does not show it
    return out;
  }

  bool leaves_follow_up(const State& state, const model::Evaluation& done) const {
    const auto job = state.job(done.namespace_, done.job_id);
    if (excused("older servers", terms_.has_older_servers) || job == nullptr || !job->stop ||
        job->job_modify_index > done.snapshot_index)
      return false;
    bool found = false;
    state.evals_of_job(done.namespace_, done.job_id, [&](const Ref<model::Evaluation>& eval) {
      found = eval->status == model::EvalStatus::pending && eval->triggered_by == model::EvalTrigger::alloc_failure &&
              eval->wait_until.is_set() && eval->create_index <= done.snapshot_index;
      return !found;
    });
    return found;
  }

  static void owe_summary(const State& state, const Group& group, Debts& debts) {
    const auto summary = state.job_summary(group.job->namespace_, group.job->id);
    if (summary == nullptr) return debts.push_back(fmt::format("job {} has no summary", group.job->id));
    const auto found = summary->summary.find(group.spec->name);
    const auto told = found == summary->summary.end() ? model::TaskGroupSummary{} : found->second;
    for (const auto& [status, number] :
         {std::pair{model::ClientStatus::running, told.running}, std::pair{model::ClientStatus::pending, told.starting},
          std::pair{model::ClientStatus::unknown, told.unknown}}) {
      const auto has_status = [&, wanted = status](const Alloc& alloc) {
        return alloc->client_status == wanted && alloc->job->create_index == group.job->create_index;
      };
      if (const auto real = std::ranges::count_if(group.allocs, has_status); judged(real != number))
        debts.push_back(fmt::format("the summary of {} reports {} {} allocations, but there are {}", group.title(),
                                    number, core::describe::text_of(status), real));
    }
    if (told.queued > 0 && !group.is_blocked)
      debts.push_back(
          fmt::format("the summary of {} reports queued allocations, but no evaluation is waiting", group.title()));
  }

  static void owe_status(const State& state, const Group& group, Debts& debts) {
    const model::Job& job = *group.job;
    bool is_live = false;
    const auto gate = gate_in(state, job);
    bool may_go_on = group.is_blocked || (gate != nullptr && gate->waits());
    state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
      const bool may_repeat = alloc->client_status == model::ClientStatus::lost ||
                              (alloc->client_status == model::ClientStatus::failed && !alloc->server_terminal());
      is_live = is_live || !alloc->terminal();
      may_go_on = may_go_on || !alloc->client_terminal() ||
                  (!job.stop && may_repeat && alloc->next_allocation.empty() && !is_per_node(job));
      return true;
    });
    const bool is_dead = job.status == model::JobStatus::dead;
    const bool ends = job.stop || (is_batch(job) && !job.is_periodic() && !job.is_parameterized());
    if (is_live && !job.stop && job.status != model::JobStatus::running)
      debts.push_back(fmt::format("job {} has live allocations, but its status is not running", job.id));
    if (ends && !may_go_on && !is_dead)
      debts.push_back(fmt::format("job {} has nothing left to do but is not dead", job.id));
    if (job.stop && group.is_blocked)
      debts.push_back(fmt::format("job {} is stopped but has a blocked evaluation", job.id));
    // A sysbatch job that never ends would block all later launches of a parent with prohibit_overlap.
    if (job.type == "sysbatch" && !job.stop) owe_end_of_sysbatch(state, job, debts);
  }

  static void owe_end_of_sysbatch(const State& state, const model::Job& job, Debts& debts) {
    state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
      const auto node = state.node(alloc->node_id);
      if (!alloc->terminal() && (node == nullptr || node->status == model::NodeStatus::down))
        debts.push_back(fmt::format("job {} waits for {}, whose node is down", job.id, title_of(*alloc)));
      return true;
    });
  }

  void owe_evaluations(const Moment& moment, const model::Job& job, Debts& debts) const {
    int blocked = 0;
    moment.state.evals_of_job(job.namespace_, job.id, [&](const Ref<model::Evaluation>& eval) {
      blocked += eval->status == model::EvalStatus::blocked ? 1 : 0;
      if (eval->status == model::EvalStatus::pending && !waits_at_gate(moment.state, *eval) &&
          (!eval->wait_until.is_set() || is_over(moment.now, eval->wait_until, {})))
        debts.push_back(fmt::format("evaluation {} of job {} is pending", eval->id, job.id));
      return true;
    });
    if (blocked > 1) debts.push_back(fmt::format("job {} has several blocked evaluations", job.id));
  }

  std::uint64_t disturbances_ = 0;
  std::map<std::string, int> evals_without_change_;  // evaluations per job since the last other change
};

}  // namespace

std::unique_ptr<Promise> make_statuses(const Terms& terms, const Past& past) {
  return std::make_unique<Statuses>(terms, past);
}

}  // namespace simulator::promises
