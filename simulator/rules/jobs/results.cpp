// RESULT: each finished child of a periodic or parameterized job gets a result. It is `succeeded` exactly if the
// processes of every instance exited with 0 by themselves. A parent keeps its results as long as it exists.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/model/one_off.hpp"
#include "simulator/rules/jobs/finished_work.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

using core::state::RunHistories;

constexpr std::size_t runs_kept = 20;

class Results final : public Promise {
 public:
  using Promise::Promise;

  Wrong starting(const Moment&, const Process&) override {
    work_.starting();
    return std::nullopt;
  }

  Wrong signalled(const Moment&, const Process& process, std::int32_t) override {
    work_.signalled(process);
    return std::nullopt;
  }

  void ended(const Moment&, const Process& process, bool well) override { work_.ended(process, well); }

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
    if (model::is_one_off(*job))
      return run_of(change.after, *job) != nullptr ? Wrong(job->id + " is a one-off job, but has a result") : Wrong();
    const auto parent = change.after.job(job->namespace_, job->parent_id);
    if (parent == nullptr || parent->create_index > job->create_index) return std::nullopt;
    const std::uint64_t first_version = job->stop && job->version > 0 ? job->previous_version() : job->version;
    std::vector<Alloc> allocs;
    change.after.allocs_of_job(job->namespace_, job->id, [&](const Alloc& alloc) {
      if (alloc->job->create_index == job->create_index && alloc->job->version >= first_version)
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
    if (const auto gate = gate_in(change.after, job); gate != nullptr && gate->blocks()) {
      if (gate->skipped) return run.result == model::RunResult::skipped ? nullptr : "it was not needed";
      return run.result == model::RunResult::failed ? nullptr : "its dependency has failed";
    }
    std::set<std::pair<std::string, std::string>> placed, done, done_in_time;
    for (const Alloc& alloc : allocs) {
      const auto& instance = *placed.emplace(alloc->task_group, Past::place_of(*alloc)).first;
      if (!work_.is_done(*change.hosts, *alloc)) continue;
      done.insert(instance);
      if (!may_be_out_of_time(change, *alloc)) done_in_time.insert(instance);
    }
    const std::int64_t wanted = std::max<std::int64_t>(std::ssize(placed), instances_of_run(job));
    if (run.result == model::RunResult::succeeded)
      return std::ssize(done) < wanted ? "an instance has not finished its work" : nullptr;
    if (std::ssize(done_in_time) == wanted) return "every instance has finished its work";
    const Alloc alloc = change.after.alloc(run.alloc_id);
    if (alloc == nullptr) return std::ssize(placed) == wanted ? "it names no allocation" : nullptr;
    if (alloc->desired_transition.cut_off && run.result != model::RunResult::timed_out)
      return run.result == model::RunResult::failed ? nullptr : "a drain has cut it off";
    if ((run.result == model::RunResult::failed) == (alloc->client_status == model::ClientStatus::complete))
      return "its allocation has another status";
    if (run.result == model::RunResult::timed_out && !may_be_out_of_time(change, *alloc)) return "its time was not up";
    return nullptr;
  }

  bool may_be_out_of_time(const Change& change, const model::Allocation& alloc) const {
    const auto& limit = spec_of(alloc).max_run_duration;
    return limit && may_be_over(change.now, WallTime{alloc.create_time}, *limit);
  }

  FinishedWork work_{past_};
};

}  // namespace

std::unique_ptr<Promise> make_results(const Terms& terms, const Past& past) {
  return std::make_unique<Results>(terms, past);
}

}  // namespace simulator::promises
