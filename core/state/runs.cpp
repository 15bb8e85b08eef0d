#include "core/state/runs.hpp"

#include <algorithm>

#include "core/model/one_off.hpp"
#include "core/model/run_result.hpp"
#include "core/state/apply.hpp"

namespace core::state {
namespace {

constexpr std::size_t max_runs = 20;

std::optional<model::JobRun> explained(std::optional<model::JobRun> run, const Ref<model::JobGate>& gate) {
  if (run && gate != nullptr && gate->blocks() && gate->stage == model::GateStage::failed) {
    run->result = gate->skipped ? model::RunResult::skipped : model::RunResult::failed;
    run->cause = gate->description;
    run->end_time = gate->stage_since.unix_ns;
  }
  return run;
}

const model::JobRun* recorded_run(const Tables& tables, const model::Job& child) {
  const auto* const row = tables.rows<RunHistories>().find(job_key(child.namespace_, child.parent_id));
  if (row == nullptr) return nullptr;
  const model::RunHistory& history = *row->value;
  for (const auto* last : {&history.last_success, &history.last_failure})
    if (*last && (*last)->launch_index == child.create_index) return &**last;
  const auto found = std::ranges::find(history.runs, child.create_index, &model::JobRun::launch_index);
  return found != history.runs.end() ? &*found : nullptr;
}

// `changed` may have had another result before, because a child can be run again.
void update_last(std::optional<model::JobRun>& last, const std::vector<model::JobRun>& runs, std::uint64_t changed,
                 bool (*counts)(const model::JobRun&)) {
  if (last && last->launch_index == changed) last.reset();
  const auto newest = std::ranges::find_if(runs, counts);
  if (newest != runs.end() && (!last || newest->launch_index > last->launch_index)) last = *newest;
}

}  // namespace

std::optional<model::JobRun> finished_run(const State& state, const model::Job& job) {
  if (job.status != model::JobStatus::dead) return std::nullopt;
  std::vector<const model::Allocation*> allocs;
  state.allocs_of_job(job.namespace_, job.id, [&](const Ref<model::Allocation>& alloc) {
    allocs.push_back(alloc.get());
    return true;
  });
  return explained(model::finished_run(job, allocs), state.row<JobGates>(Jobs::key(job)));
}

std::optional<model::JobRun> finished_run(const Tables& tables, const model::Job& job) {
  if (job.status != model::JobStatus::dead) return std::nullopt;
  std::vector<const model::Allocation*> allocs;
  for_each_prefixed(tables.allocs_by_job(), pair_key(Jobs::key(job), ""), [&](const Ref<model::Allocation>& alloc) {
    allocs.push_back(alloc.get());
    return true;
  });
  const auto* const gate = tables.rows<JobGates>().find(Jobs::key(job));
  return explained(model::finished_run(job, allocs), gate != nullptr ? gate->value : nullptr);
}

Ref<model::RunHistory> run_history(const State& state, const model::Job& parent) {
  return state.row<RunHistories>(Jobs::key(parent));
}

void Apply::record_run_if_finished(const std::string& key) {
  if (!keeps_history_) return;
  const auto* const row = tables_.rows<Jobs>().find(key);
  if (row == nullptr || row->value->parent_id.empty() || model::is_one_off(*row->value)) return;
  const model::Job& child = *row->value;
  // Garbage collection removes the allocations that a result is made of.
  if (base::holds_alternative<DeleteEvals>(*command_) && child.modify_index != index_) return;
  auto run = finished_run(tables_, child);
  if (!run) return;
  const model::JobRun* const known = recorded_run(tables_, child);
  if (known != nullptr && (child.stop || (known->result == run->result && known->alloc_id == run->alloc_id))) return;
  if (run->alloc_id.empty()) run->end_time = unix_ns();
  if (const auto* const first = tables_.rows<JobVersions>().find(version_key(key, 0)))
    run->launch_time = first->value->submit_time;
  record_run(child.namespace_, child.parent_id, std::move(*run));
}

void Apply::record_purge(const model::Job& job) {
  if (!keeps_history_) return;
  if (const std::string key = Jobs::key(job); tables_.rows<RunHistories>().contains(key)) erase_row<RunHistories>(key);
  if (!base::holds_alternative<DeregisterJob>(*command_) || model::is_one_off(job)) return;
  // Scripts purge their finished dispatches, which would displace all other changes.
  const bool is_run = !job.parent_id.empty() && !job.is_periodic();
  if (is_run && (recorded_run(tables_, job) != nullptr || finished_run(tables_, job))) return;
  record({model::HistoryKind::purged, job.namespace_, job.id, job.version});
  if (is_run)
    record_run(job.namespace_, job.parent_id,
               {job.id, model::RunResult::cancelled, "The job was purged", "", job.submit_time, unix_ns(), 1,
                job.create_index});
}

void Apply::record_run(const std::string& namespace_, const std::string& parent_id, model::JobRun run) {
  const std::string key = job_key(namespace_, parent_id);
  // A stopped parent may be cold, but its summary never is. One that is newer than the run is another job.
  const auto* const summary = tables_.rows<JobSummaries>().find(key);
  if (summary == nullptr || summary->value->create_index > run.launch_index) return;
  const auto* const row = tables_.rows<RunHistories>().find(key);
  model::RunHistory history = row != nullptr ? *row->value : model::RunHistory{namespace_, parent_id};
  std::vector<model::JobRun>& runs = history.runs;
  // A skip continues the series unless a child has been launched, started or ended since.
  if (run.job_id.empty() && !runs.empty() && runs.front().job_id.empty() &&
      summary->value->modify_index < history.modify_index) {
    run.count += runs.front().count;
    run.launch_time = runs.front().launch_time;
    run.launch_index = runs.front().launch_index;
  }
  const std::uint64_t changed = run.launch_index;
  std::erase_if(runs, [&](const model::JobRun& one) { return one.launch_index == changed; });
  const auto place = std::ranges::find_if(runs, [&](const model::JobRun& one) { return one.launch_index < changed; });
  runs.insert(place, std::move(run));
  update_last(history.last_success, runs, changed,
              [](const model::JobRun& one) { return one.result == model::RunResult::succeeded; });
  update_last(history.last_failure, runs, changed, [](const model::JobRun& one) { return one.is_failure(); });
  if (runs.size() > max_runs) runs.pop_back();
  put_row<RunHistories>(std::move(history));
}

}  // namespace core::state
