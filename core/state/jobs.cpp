// Jobs: registration, versions, status (server-internals §16).
#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "core/describe/compare.hpp"
#include "core/state/apply.hpp"
#include "core/state/dispatch.hpp"
#include "core/state/gates.hpp"
#include "core/state/spec.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

std::string check_enforced(const RegisterJob& command, const Ref<model::Job>& before, const Ref<model::JobGate>& gate) {
  if (!command.enforce_index) return {};
  const std::uint64_t wanted = *command.enforce_index;
  if (before == nullptr)
    return wanted == 0 ? "" : fmt::format("Enforcing job modify index {}: job does not exist", wanted);
  if (wanted == 0) return "Enforcing job modify index 0: job already exists";
  // Scaling keeps a waiting update, so it cannot overwrite one.
  const std::uint64_t index = checked_index(*before, command.scaling ? nullptr : gate.get());
  if (wanted != index)
    return fmt::format("Enforcing job modify index {}: job exists with conflicting job modify index: {}", wanted,
                       index);
  return {};
}

bool is_token_used(const Tables& tables, const model::Job& job) {
  bool used = false;
  for_each_prefixed(tables.rows<Jobs>(), job_key(job.namespace_, dispatch_prefix(job.parent_id)), [&](const auto& row) {
    used = has_token(*row.value, job.parent_id, job.dispatch_idempotency_token);
    return !used;
  });
  return used;
}

// `job` may be a copy of another version, or of its parent.
Ref<model::JobAdmission> admission_as_current(const model::Job& job, std::uint64_t skipped_versions,
                                              const model::JobGate* gate) {
  if (!job.dependencies && skipped_versions == 0) return nullptr;
  model::JobAdmission out = job.admission != nullptr ? *job.admission : model::JobAdmission{};
  out.unmet = out.unmet || (waits_for_dependencies(gate) && gate->blocks());
  out.is_update = false;
  out.skipped_versions = skipped_versions;
  return std::make_shared<const model::JobAdmission>(std::move(out));
}

model::JobStatus status_of(const model::Job& job, const JobUse& use, bool eval_deleted) {
  using model::JobStatus;
  if (job.is_system() || job.is_periodic() || job.is_parameterized())
    return job.stop ? JobStatus::dead : JobStatus::running;
  if (use.live_allocs > 0) return JobStatus::running;
  if (use.live_evals > 0) return JobStatus::pending;
  return use.allocs > 0 || use.evals > 0 || eval_deleted ? JobStatus::dead : JobStatus::pending;
}

}  // namespace

bool spec_changed(const model::Job& before, model::Job job) {
  job.status = before.status;
  job.status_description = before.status_description;
  job.stable = before.stable;
  if (before.version_tag && before.version_tag->kept) job.version_tag = before.version_tag;
  job.admission = before.admission;
  job.version = before.version;
  job.submit_time = before.submit_time;
  job.create_index = before.create_index;
  job.modify_index = before.modify_index;
  job.job_modify_index = before.job_modify_index;
  return !describe::equal(before, job);
}

Apply::Error Apply::check_job(const model::Job& job) {
  if (auto error = check_id("job namespace", job.namespace_); !error.empty()) return error;
  return check_id("job", job.id);
}

Apply::Error Apply::on(const RegisterJob& command) {
  const model::Job& job = command.job;
  if (auto error = check_job(job); !error.empty()) return error;
  std::vector<model::Evaluation> evals;
  if (command.eval) evals.push_back(*command.eval);
  if (auto error = check_evals(evals); !error.empty()) return error;
  const auto* row = tables_.rows<Jobs>().find(job_key(job.namespace_, job.id));
  const Ref<model::Job> before = row != nullptr ? row->value : nullptr;
  if (auto error = check_enforced(command, before, gate_of(Jobs::key(job))); !error.empty()) return error;
  if (command.once_per_token && is_token_used(tables_, job))
    return with_code(ErrorCode::conflict, "a job has been dispatched with this idempotency token");
  if (auto error = command.scaling ? "" : check_has_no_cycle(job); !error.empty()) return error;
  if (pass_to_gate(command, before)) {
    register_job(job, evals);
    keep_source(job, command.source);
    // A version that has waited may be submitted again unchanged.
    if (job.admission && !job.admission->unmet && before != nullptr && before->admission && before->admission->unmet &&
        !spec_changed(*before, job) && !waits_for_dependencies(gate_of(Jobs::key(job)).get()))
      note_as_met(Jobs::key(job), before->version, {.namespace_ = {}, .job_id = {}, .met_by = job.admission->met_by});
  } else {
    const Ref<model::Job> update = gate_of(Jobs::key(job))->update;
    evals.front().job_modify_index = (update->is_unapplied_update() ? update : before)->job_modify_index;
  }
  put_evals(evals);
  if (command.scaling) note_scaling(job, *command.scaling, command.drop_scaling_events);
  return {};
}

void Apply::note_scaling(const model::Job& job, model::ScalingEvent event, std::uint64_t drop_oldest) {
  constexpr std::ptrdiff_t most_of_a_group = 20;
  const auto* row = tables_.rows<ScalingEvents>().find(job_key(job.namespace_, job.id));
  auto noted = row != nullptr ? *row->value : model::JobScalingEvents{job.namespace_, job.id, {}, 0};
  noted.events.resize(noted.events.size() - std::min<std::uint64_t>(drop_oldest, noted.events.size()));
  event.create_index = index_;
  noted.modify_index = index_;
  noted.events.insert(noted.events.begin(), std::move(event));
  const auto is_of_group = [&](const model::ScalingEvent& one) {
    return one.task_group == noted.events.front().task_group;
  };
  if (std::ranges::count_if(noted.events, is_of_group) > most_of_a_group) {
    const auto oldest = std::ranges::find_if(noted.events.rbegin(), noted.events.rend(), is_of_group);
    noted.events.erase(std::next(oldest).base());
  }
  tables_.put<ScalingEvents>(std::make_shared<const model::JobScalingEvents>(std::move(noted)));
  touch_table(Table::scaling_events);
  touch(watch::scaling_events(job.namespace_, job.id));
}

void Apply::register_job(const model::Job& job, std::vector<model::Evaluation>& evals) {
  const auto* row = tables_.rows<Jobs>().find(job_key(job.namespace_, job.id));
  const Ref<model::Job> before = row != nullptr ? row->value : nullptr;
  std::uint64_t job_modify_index = index_;
  if (before != nullptr && !spec_changed(*before, job))
    job_modify_index = before->job_modify_index;
  else
    put_job_version(job, before);
  for (auto& eval : evals) eval.job_modify_index = job_modify_index;
}

// The time is noted down even when nothing was launched for it, so that it is not caught up with.
Apply::Error Apply::on(const LaunchJob& command) {
  const std::string key = job_key(command.namespace_, command.job_id);
  if (!tables_.rows<Jobs>().contains(key)) return fmt::format("job \"{}\" does not exist", command.job_id);
  if (auto error = check_is_not_held(command.namespace_, command.job_id); !error.empty()) return error;
  std::vector<model::Evaluation> evals;
  if (command.eval) evals.push_back(*command.eval);
  if (auto error = check_evals(evals); !error.empty()) return error;
  if (command.child)
    if (auto error = check_job(*command.child); !error.empty()) return error;
  const auto* row = tables_.rows<PeriodicLaunches>().find(key);
  const std::uint64_t create_index = row != nullptr ? row->value->create_index : index_;
  tables_.put<PeriodicLaunches>(std::make_shared<const model::PeriodicLaunch>(
      model::PeriodicLaunch{command.namespace_, command.job_id, command.launch, create_index, index_}));
  touch_table(Table::periodic_launches);
  // Two leaders may both have had it in mind.
  if (!command.child || tables_.rows<Jobs>().contains(job_key(command.child->namespace_, command.child->id))) return {};
  if (command.eval) begin_wait(*command.child, command.eval->id, false);
  register_job(*command.child, evals);
  put_evals(evals);
  return {};
}

Apply::Error Apply::on(const DeregisterJob& command) {
  const auto* row = tables_.rows<Jobs>().find(job_key(command.namespace_, command.job_id));
  if (row == nullptr && command.cancels_waiting_children) {  // children outlive a purge of their parent
    model::Job purged;
    purged.namespace_ = command.namespace_;
    purged.id = command.job_id;
    cancel_waiting_children(purged);
    return {};
  }
  if (row == nullptr)
    return fmt::format("job \"{}\" in namespace \"{}\" doesn't exist to be deregistered", command.job_id,
                       command.namespace_);
  std::vector<model::Evaluation> evals;
  if (command.eval) evals.push_back(*command.eval);
  if (auto error = check_evals(evals); !error.empty()) return error;

  const Ref<model::Job> before = row->value;
  std::uint64_t job_modify_index = index_;
  if (command.cancels_waiting_children) cancel_waiting_children(*before);
  if (const auto gate = gate_of(Jobs::key(*before)); has_waiting_update(gate.get()))
    record_wait(*gate, model::HistoryKind::discarded);
  if (command.purge) {
    purge_job(*before);
  } else if (before->stop) {
    job_modify_index = before->job_modify_index;
  } else {
    drop_gate(Jobs::key(*before));
    model::Job stopped = *before;
    stopped.stop = true;
    stopped.stable = false;
    put_job_version(std::move(stopped), before);
  }
  if (command.no_shutdown_delay) skip_shutdown_delays(job_key(command.namespace_, command.job_id));
  for (auto& eval : evals) eval.job_modify_index = job_modify_index;
  put_evals(evals);
  return {};
}

void Apply::skip_shutdown_delays(const std::string& key) {
  std::vector<std::string> running;
  for_each_prefixed(tables_.allocs_by_job(), pair_key(key, ""), [&](const Ref<model::Allocation>& alloc) {
    if (!alloc->client_terminal()) running.push_back(alloc->id);
    return true;
  });
  model::DesiredTransition at_once;
  at_once.no_shutdown_delay = true;
  for (const std::string& id : running) wish(id, at_once);
}

void Apply::put_job_version(model::Job job, const Ref<model::Job>& before) {
  const std::string key = job_key(job.namespace_, job.id);
  job.create_index = before != nullptr ? before->create_index : index_;
  job.modify_index = index_;
  job.job_modify_index = index_;
  job.version = before != nullptr ? next_version(key) : 0;
  if (const std::uint64_t skipped = before != nullptr ? job.version - before->version - 1 : 0;
      skipped > 0 || job.admission != nullptr)
    job.admission = admission_as_current(job, skipped, gate_of(key).get());
  // The name is that of the version before.
  if (job.version_tag && job.version_tag->kept) job.version_tag.reset();
  // A new job's first status is what it comes to without evaluations; settle_job_status has the last word.
  job.status = before != nullptr ? before->status : status_of(job, JobUse{}, false);
  record_version(job);
  const auto stored = std::make_shared<const model::Job>(std::move(job));
  put_job(stored);
  store_version(stored);
  create_summary(*stored);
  if (before == nullptr) count_child(*stored, std::nullopt, stored->status);
  unsettled_jobs_[key];
}

// Its allocations and evaluations stay: an evaluation stops the ones, garbage collection takes both.
void Apply::purge_job(const model::Job& job, bool keeps_claims) {
  record_purge(job);
  const std::string key = job_key(job.namespace_, job.id);
  std::vector<std::string> versions;
  for_each_prefixed(tables_.rows<JobVersions>(), pair_key(key, ""), [&](const auto& row) {
    versions.push_back(version_key(key, row.value->version));
    return true;
  });
  for (const auto& version : versions) {
    tables_.erase<JobVersions>(version);
    drop_source(version);
  }
  // To its parent a child that is gone has died.
  if (job.status != model::JobStatus::dead) count_child(job, job.status, model::JobStatus::dead);
  tables_.erase<Jobs>(key);
  erase_claims(job, keeps_claims);
  drop_gate(key);
  if (tables_.rows<PeriodicLaunches>().contains(key)) {
    tables_.erase<PeriodicLaunches>(key);
    touch_table(Table::periodic_launches);
  }
  if (tables_.rows<ScalingEvents>().contains(key)) {
    tables_.erase<ScalingEvents>(key);
    touch_table(Table::scaling_events);
    touch(watch::scaling_events(job.namespace_, job.id));
  }
  drop_summary(key);
  touch_table(Table::jobs);
  touch_table(Table::job_versions);
  touch(watch::job(job.namespace_, job.id));
  touch(watch::job_versions(job.namespace_, job.id));
}

void Apply::put_job(Ref<model::Job> job) {
  touch(watch::job(job->namespace_, job->id));
  tables_.put<Jobs>(std::move(job));
  touch_table(Table::jobs);
}

void Apply::settle_job_status(const std::string& key, bool eval_deleted) {
  const auto* row = tables_.rows<Jobs>().find(key);
  if (row == nullptr) return;
  const Ref<model::Job> before = row->value;
  auto status = status_of(*before, tables_.job_use(key), eval_deleted);
  // An operator may have deleted the evaluation of a waiting job.
  if (const auto gate = status == model::JobStatus::dead ? gate_of(key) : nullptr; gate != nullptr && gate->waits())
    status = model::JobStatus::pending;
  // A held job has work to do, and must not be collected.
  if (status == model::JobStatus::dead && !before->stop)
    if (const model::JobSummary* const summary = summary_of(key); summary != nullptr && summary->held)
      status = model::JobStatus::pending;
  if (status == before->status) return;
  // Not make_shared: with its reference counts, a job would need the allocator's next larger block size.
  auto job = std::make_unique<model::Job>(*before);
  job->status = status;
  job->modify_index = index_;
  count_child(*job, before->status, status);
  put_job(std::move(job));
}

}  // namespace core::state
