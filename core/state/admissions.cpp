// Stores an update that waits as a version, and notes which runs have met a version's dependencies. Everything here
// needs a job with an `admission`, or a change of level 6.
#include <memory>
#include <utility>

#include "core/state/apply.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

void set_met(model::Job& job, const GateChange& change) {
  model::JobAdmission admission = job.admission != nullptr ? *job.admission : model::JobAdmission{};
  admission.unmet = false;
  admission.met_by = change.met_by;
  job.admission = std::make_shared<const model::JobAdmission>(std::move(admission));
}

}  // namespace

Ref<model::Job> Apply::store_update(model::Job update, const Ref<model::JobSource>& source) {
  const std::string key = Jobs::key(update);
  update.create_index = tables_.rows<Jobs>().find(key)->value->create_index;
  update.modify_index = update.job_modify_index = index_;
  update.version = next_version(key);
  update.status = model::JobStatus::pending;
  update.admission = std::make_shared<const model::JobAdmission>(model::JobAdmission{.unmet = true, .is_update = true});
  record_version(update);
  auto stored = std::make_shared<const model::Job>(std::move(update));
  store_version(stored);
  keep_source_of(*stored, source);
  return stored;
}

// A job's number never falls. So an update that scaling or a rollback has overtaken runs under a new one.
void Apply::apply_update(const model::JobGate& gate, const GateChange& change, std::vector<model::Evaluation>& evals) {
  const std::string key = JobGates::key(gate);
  const Ref<model::Job> before = tables_.rows<Jobs>().find(key)->value;
  const std::string own_key = version_key(key, gate.update->version);
  std::optional<model::JobVersionTag> tag;
  if (tables_.rows<JobVersions>().contains(own_key))
    change_version(key, gate.update->version, [&](model::Job& version) {
      tag = std::exchange(version.version_tag, std::nullopt);
      set_met(version, change);
    });
  if (gate.update->version > before->version) tables_.erase<JobVersions>(own_key);
  model::Job update = *gate.update;
  set_met(update, change);
  const std::uint64_t version = next_version(key);
  put_job_version(std::move(update), before);
  if (tag) change_version(key, version, [&](model::Job& stored) { stored.version_tag = tag; });
  keep_source(*gate.update, gate.source);
  for (model::Evaluation& eval : evals) eval.job_modify_index = index_;
}

void Apply::note_as_met(const std::string& key, std::uint64_t version, const GateChange& change) {
  if (tables_.rows<JobVersions>().contains(version_key(key, version)))
    change_version(key, version, [&](model::Job& job) { set_met(job, change); });
}

void Apply::record_wait(const model::JobGate& gate, model::HistoryKind kind, const std::string& detail) {
  const Ref<model::Job> current = tables_.rows<Jobs>().find(JobGates::key(gate))->value;
  const model::Job& job = gate.update != nullptr ? *gate.update : *current;
  if (job.admission == nullptr || !job.parent_id.empty()) return;  // a child is a run
  record({.kind = kind,
          .namespace_ = job.namespace_,
          .subject_id = job.id,
          .version = job.version,
          .detail = detail,
          .to = static_cast<std::int64_t>(current->version)});
}

}  // namespace core::state
