#include "core/migration/conversion.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/base/release.hpp"
#include "core/describe/hash.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"

namespace core::migration {
namespace {

// This `status_description` lets an import recognize a job that an export disabled or stopped.
constexpr std::string_view paused_by_export = "Paused by the export: run the job again to resume it";

}  // namespace

HandedOver hand_over(const state::State& running, Destination destination, WallTime now) {
  return destination == Destination::here ? import_state(running, now) : export_state(running, now);
}

Conversion::Conversion(const state::State& running, WallTime now)
    : running_(running), now_(now), rng_(running.hash() ^ describe::hash_of(now)) {}

HandedOver Conversion::run() && {
  // Record the current feature level, so that a server that knows neither holds nor awaited nodes rejects this state.
  add(state::SnapshotLevel{server::known_level(0), NOMAD_VERSION});
  running_.dump([this](const state::Record& record) {
    // Stop at the parts of an unfinished restore. They come last, and their rows belong to another state.
    if (base::holds_alternative<state::RestorePartRecord>(record)) return false;
    take(record);
    return true;
  });
  for (const auto& [key, job] : jobs_) add_rows_of(job);
  auto state = std::move(restore_).finish();
  check(state.has_value(), "the converted records form a valid state");
  out_.state = std::move(*state);
  return std::move(out_);
}

void Conversion::take(const state::Record& record) {
  if (base::holds_alternative<state::SnapshotLevel>(record) || base::holds_alternative<state::JobSummaryRecord>(record))
    return;
  if (const auto* const version = base::get_if<state::JobVersionRecord>(&record)) return take_version(*version);
  if (const auto* const eval = base::get_if<state::EvalRecord>(&record)) return take_eval(*eval);
  if (const auto* const one = base::get_if<state::VariableRecord>(&record); one && !one->variable->lock.id.empty())
    out_.left_behind.push_back(fmt::format(
        "Lock on {}/{}: the holder renews the lock only in the old cluster, so the new cluster releases it when its "
        "TTL expires",
        one->variable->namespace_, one->variable->path));
  convert(record);
}

void Conversion::take_version(const state::JobVersionRecord& record) {
  const auto current = jobs_.find(state::Jobs::key(*record.job));
  if (current == jobs_.end()) return;
  const state::Ref<model::Job>& job = current->second.job;
  add(state::JobVersionRecord{job->version == record.job->version ? job : record.job});
}

void Conversion::take_eval(const state::EvalRecord& record) {
  if (record.eval->terminal()) return add(record);
  const auto eval = copy_of(record.eval);
  if (const auto job = jobs_.find(state::job_key(eval->namespace_, eval->job_id)); job != jobs_.end())
    job->second.had_open_eval = true;
  eval->status = model::EvalStatus::canceled;
  eval->status_description = "canceled because the cluster has moved";
  add(state::EvalRecord{eval});
}

// A system job's host volumes do not count, because a node belongs to only one cluster at a time.
bool Conversion::writes_to_a_volume(const model::Job& job) {
  for (const model::TaskGroup& group : job.task_groups)
    for (const auto& [name, volume] : group.volumes)
      if (!volume.read_only && (!job.is_system() || volume.type == "csi")) return true;
  return false;
}

void Conversion::set_paused(model::Job& job, bool is_paused) {
  if (job.is_periodic())
    job.periodic->enabled = !is_paused;
  else
    job.stop = is_paused;
  job.status_description = is_paused ? paused_by_export : "";
}

bool Conversion::is_paused_by_export(const model::Job& job) { return job.status_description == paused_by_export; }

model::JobStatus Conversion::status_without_allocs(const model::Job& job, bool waits) {
  if (job.stop) return model::JobStatus::dead;
  if (job.is_system() || job.is_periodic() || job.is_parameterized()) return model::JobStatus::running;
  return waits || !runs_to_an_end(job) ? model::JobStatus::pending : model::JobStatus::dead;
}

void Conversion::add(const state::Record& record) {
  check(restore_.add(record).has_value(), "every converted record can be restored");
}

void Conversion::add_job(state::Ref<model::Job> job, std::string_view why_it_waits) {
  if (!why_it_waits.empty()) out_.waiting.push_back({job->namespace_, job->id, std::string(why_it_waits)});
  jobs_[state::Jobs::key(*job)] = {job, !why_it_waits.empty()};
  // A parent's ID is a prefix of its children's IDs, so the parent has already been visited.
  const auto parent = jobs_.find(state::job_key(job->namespace_, job->parent_id));
  if (parent != jobs_.end() && job->status == model::JobStatus::pending) ++parent->second.children.pending;
  if (parent != jobs_.end() && job->status == model::JobStatus::running) ++parent->second.children.running;
  add(state::JobRecord{std::move(job)});
}

void Conversion::add_evaluation_of(const model::Job& job) {
  const auto trigger = job.stop ? model::EvalTrigger::job_deregister : model::EvalTrigger::job_register;
  model::Evaluation eval = server::evaluation_of(job, trigger, {{}, now_}, rng_);
  eval.create_index = eval.modify_index = running_.index();
  add(state::EvalRecord{std::make_shared<const model::Evaluation>(std::move(eval))});
}

model::JobSummary Conversion::summary_of(const Job& moved) const {
  const model::Job& job = *moved.job;
  model::JobSummary summary{};
  if (const auto stored = running_.job_summary(job.namespace_, job.id)) summary = *stored;
  summary.namespace_ = job.namespace_;
  summary.job_id = job.id;
  summary.create_index = job.create_index;
  summary.modify_index = running_.index();
  summary.held = false;
  for (const model::TaskGroup& group : job.task_groups) summary.summary[group.name];
  if (summary.children) summary.children = {moved.children.pending, moved.children.running, summary.children->dead};
  return summary;
}

}  // namespace core::migration
