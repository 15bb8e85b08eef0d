// RESULT: each finished child of a periodic or parameterized job gets a result. It is `succeeded` exactly if the
// processes of every instance exited with 0 by themselves. A parent keeps its results as long as it exists.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

using core::state::RunHistories;

constexpr std::size_t runs_kept = 20;

class Results final : public Promise {
 public:
  using Promise::Promise;

  Wrong starting(const Moment&, const Process&) override {
    plays_processes_ = true;
    return std::nullopt;
  }

  // A process may exit with 0 when it is told to stop. Other signals, as for a changed template, do not end its work.
  Wrong signalled(const Moment&, const Process& process, std::int32_t) override {
    if (process.on_client == nullptr || process.on_client->job->parent_id.empty()) return std::nullopt;
    const auto task = process.on_client->task_states.find(process.task);
    if (task != process.on_client->task_states.end() &&
        std::ranges::count(task->second.events, "Killing", &model::TaskEvent::type) > 0)
      killed_.emplace(process.alloc_id, process.task);
    return std::nullopt;
  }

  void ended(const Moment&, const Process& process, bool well) override {
    if (well && !killed_.contains({process.alloc_id, process.task})) finished_.emplace(process.alloc_id, process.task);
  }

  Wrong changed(const Change& change) override {
    if (!change.after.keeps_history()) return std::nullopt;
    for (const auto& [before, after] : change.allocs)
      if (after != nullptr && after->client_terminal() && !after->job->parent_id.empty())
        if (Wrong wrong = judge_child(change, change.after.job(after->namespace_, after->job_id))) return wrong;
    for (const auto& [before, after] : change.jobs) {
      if (Wrong wrong = judge_child(change, after)) return wrong;
      if (after != nullptr || change.after.job(before->namespace_, before->parent_id) == nullptr) continue;
      if (judged(run_of(change.before, *before) != nullptr && run_of(change.after, *before) == nullptr))
        return fmt::format("the result of job {} is deleted with the job", before->id);
    }
    return std::nullopt;
  }

 private:
  static Ref<model::RunHistory> history_of(const State& state, const model::Job& child) {
    return state.row<RunHistories>(core::state::job_key(child.namespace_, child.parent_id));
  }

  static const model::JobRun* run_of(const State& state, const model::Job& child) {
    const auto history = history_of(state, child);
    if (history == nullptr) return nullptr;
    const auto found = std::ranges::find(history->runs, child.create_index, &model::JobRun::launch_index);
    return found != history->runs.end() ? &*found : nullptr;
  }

  Wrong judge_child(const Change& change, const Ref<model::Job>& job) const {
    if (job == nullptr || job->parent_id.empty() || job->periodic || job->status != model::JobStatus::dead)
      return std::nullopt;
    const auto parent = change.after.job(job->namespace_, job->parent_id);
    if (parent == nullptr || parent->create_index > job->create_index) return std::nullopt;
    std::vector<Alloc> allocs;
    change.after.allocs_of_job(job->namespace_, job->id, [&](const Alloc& alloc) {
      if (alloc->job->create_index == job->create_index && alloc->job->version + (job->stop ? 1 : 0) >= job->version)
        allocs.push_back(alloc);
      return true;
    });
    const model::JobRun* const run = run_of(change.after, *job);
    if (run == nullptr) {
      const auto history = history_of(change.after, *job);
      const bool is_displaced = history != nullptr && history->runs.size() == runs_kept &&
                                history->runs.back().launch_index > job->create_index;
      if (is_displaced || !std::ranges::all_of(allocs, &model::Allocation::client_terminal)) return std::nullopt;
      return fmt::format("job {} has ended without a result", job->id);
    }
    if (const model::JobRun* const known = run_of(change.before, *job); known != nullptr && *known == *run)
      return std::nullopt;
    const char* const objection = objection_to(change, *run, *job, allocs);
    if (!judged(objection != nullptr)) return std::nullopt;
    return fmt::format("job {} has the result {}, but {}", job->id, core::describe::text_of(run->result), objection);
  }

  const char* objection_to(const Change& change, const model::JobRun& run, const model::Job& job,
                           const std::vector<Alloc>& allocs) const {
    if (const auto gate = gate_in(change.after, job); gate != nullptr && gate->blocks())
      return run.result == model::RunResult::failed ? nullptr : "its dependency has failed";
    std::set<std::pair<std::string, std::string>> placed, done, done_in_time;
    for (const Alloc& alloc : allocs) {
      const auto& instance = *placed.emplace(alloc->task_group, Past::place_of(*alloc)).first;
      if (!has_done_its_work(change, *alloc)) continue;
      done.insert(instance);
      if (!may_be_out_of_time(change, *alloc)) done_in_time.insert(instance);
    }
    std::int64_t wanted = 0;
    for (const model::TaskGroup& group : job.task_groups) wanted += group.count.value_or(0);
    wanted = std::max<std::int64_t>(std::ssize(placed), is_per_node(job) ? std::min<std::int64_t>(wanted, 1) : wanted);
    if (run.result == model::RunResult::succeeded)
      return std::ssize(done) < wanted ? "an instance has not finished its work" : nullptr;
    if (std::ssize(done_in_time) == wanted) return "every instance has finished its work";
    const Alloc alloc = change.after.alloc(run.alloc_id);
    if (alloc == nullptr) return std::ssize(placed) == wanted ? "it names no allocation" : nullptr;
    if ((run.result == model::RunResult::failed) == (alloc->client_status == model::ClientStatus::complete))
      return "its allocation has another status";
    if (run.result == model::RunResult::timed_out && !may_be_out_of_time(change, *alloc)) return "its time was not up";
    return nullptr;
  }

  bool may_be_out_of_time(const Change& change, const model::Allocation& alloc) const {
    const auto& limit = spec_of(alloc).max_run_duration;
    return limit && may_be_over(change.now, WallTime{alloc.create_time}, *limit);
  }

  bool has_done_its_work(const Change& change, const model::Allocation& alloc) const {
    if (alloc.client_status != model::ClientStatus::complete || was_cut_short(alloc)) return false;
    const bool has_seen_processes = plays_processes_ && !past_.is_inherited(alloc) &&
                                    change.hosts->plugin_faults(alloc) != Hosts::PluginFaults::lied;
    const auto& tasks = spec_of(alloc).tasks;
    const bool has_leader = std::ranges::any_of(tasks, &model::Task::leader);
    return std::ranges::all_of(tasks, [&](const model::Task& task) {
      if (has_leader ? !task.leader : task.lifecycle.has_value()) return true;
      if (has_seen_processes) return finished_.contains({alloc.id, task.name});
      const auto state = alloc.task_states.find(task.name);
      return !alloc.server_terminal() || (state != alloc.task_states.end() && state->second.started_at.is_set());
    });
  }

  bool plays_processes_ = false;                                     // model clients have none
  std::set<std::pair<std::string, std::string>> killed_, finished_;  // allocation and task
};

}  // namespace

std::unique_ptr<Promise> make_results(const Terms& terms, const Past& past) {
  return std::make_unique<Results>(terms, past);
}

}  // namespace simulator::promises
