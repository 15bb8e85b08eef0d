#include "core/migration/hand_over.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/base/release.hpp"
#include "core/describe/hash.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/holds.hpp"
#include "core/state/restore.hpp"

namespace core::migration {
namespace {

using model::JobStatus;

// This `status_description` lets an import recognize a job that an export disabled or stopped.
constexpr std::string_view paused_by_export = "Paused by the export: run the job again to resume it";

constexpr std::string_view cancelled_by_move = "Cancelled because the cluster has moved";

bool runs_to_an_end(const model::Job& job) { return job.type == "batch" || job.type == "sysbatch"; }

// Whether the job writes to a volume that both clusters could use. A system job's host volumes do not count, because a
// node belongs to only one cluster at a time.
bool writes_to_a_volume(const model::Job& job) {
  for (const model::TaskGroup& group : job.task_groups)
    for (const auto& [name, volume] : group.volumes)
      if (!volume.read_only && (job.type != "system" || volume.type == "csi")) return true;
  return false;
}

/// Returns why the job must not run in both clusters, or an empty string if it may.
std::string_view reason_to_wait(const model::Job& job, bool was_held) {
  if (job.stop || job.is_parameterized()) return "";
  if (job.is_periodic()) return job.periodic->enabled ? "it is periodic" : "";
  if (runs_to_an_end(job)) return job.status != JobStatus::dead || was_held ? "it has not ended" : "";
  if (writes_to_a_volume(job)) return "it writes to a volume";
  return was_held ? "it was held" : "";
}

void set_paused(model::Job& job, bool is_paused) {
  if (job.is_periodic())
    job.periodic->enabled = !is_paused;
  else
    job.stop = is_paused;
  job.status_description = is_paused ? paused_by_export : "";
}

JobStatus status_without_allocs(const model::Job& job, bool waits) {
  if (job.stop) return JobStatus::dead;
  if (job.type == "system" || job.is_periodic() || job.is_parameterized()) return JobStatus::running;
  return waits || !runs_to_an_end(job) ? JobStatus::pending : JobStatus::dead;
}

class HandOver {
 public:
  HandOver(const state::State& running, Destination destination, WallTime now)
      : running_(running), destination_(destination), now_(now), rng_(running.hash() ^ describe::hash_of(now)) {}

  HandedOver run() && {
    // Record the current feature level, so that a server that does not support job holds rejects this state.
    add(state::SnapshotLevel{server::known_level(0), NOMAD_VERSION});
    running_.dump([this](const state::Record& record) {
      // Stop at the parts of an unfinished restore. They come last, and their rows belong to another state.
      if (base::holds_alternative<state::RestorePartRecord>(record)) return false;
      base::visit([this](const auto& one) { take(one); }, record);
      return true;
    });
    for (const auto& [key, job] : jobs_) add_rows_of(job);
    auto state = std::move(restore_).finish();
    check(state.has_value(), "the converted records form a valid state");
    out_.state = std::move(*state);
    return std::move(out_);
  }

 private:
  struct Job {
    state::Ref<model::Job> job;
    bool waits = false;
    model::JobChildrenSummary children{};  // non-terminal child jobs
  };

  void add(const state::Record& record) {
    check(restore_.add(record).has_value(), "every converted record can be restored");
  }

  template <class Row>
  static std::shared_ptr<Row> copy_of(const state::Ref<Row>& row) {
    return std::make_shared<Row>(*row);
  }

  template <class Other>
  void take(const Other& record) {
    add(record);
  }
  void take(const state::SnapshotLevel&) {}
  void take(const state::JobSummaryRecord&) {}  // rebuilt by add_rows_of

  void take(const state::NodeRecord& record) {
    const auto node = copy_of(record.node);
    node->status = model::NodeStatus::down;
    node->status_description = state::node_not_moved;
    node->status_updated_at = now_.unix_ns / 1'000'000'000;
    node->drain_strategy.reset();
    node->csi_controller_plugins.clear();
    node->csi_node_plugins.clear();
    node->gc_volumes_on_node_gc = false;  // the node may be garbage collected before it migrates
    add(state::NodeRecord{node});
  }

  void take(const state::JobRecord& record) {
    const auto job = copy_of(record.job);
    const bool was_paused = job->status_description == paused_by_export;
    if (was_paused) set_paused(*job, false);
    const std::string_view why = reason_to_wait(*job, was_paused || state::is_held(running_, *job));
    if (!why.empty()) out_.waiting.push_back({job->namespace_, job->id, std::string(why)});
    if (!why.empty() && destination_ == Destination::nomad) {
      set_paused(*job, true);
      // Nomad's garbage collector measures the age of a stopped job from its submit time.
      if (job->stop) job->submit_time = now_.unix_ns;
    }
    job->status = status_without_allocs(*job, !why.empty());
    jobs_[state::Jobs::key(*job)] = {job, !why.empty()};
    // A parent's ID is a prefix of its children's IDs, so the parent has already been visited.
    const auto parent = jobs_.find(state::job_key(job->namespace_, job->parent_id));
    if (parent != jobs_.end() && job->status == JobStatus::pending) ++parent->second.children.pending;
    if (parent != jobs_.end() && job->status == JobStatus::running) ++parent->second.children.running;
    add(state::JobRecord{job});
  }

  void take(const state::JobVersionRecord& record) {
    const auto current = jobs_.find(state::Jobs::key(*record.job));
    if (current == jobs_.end()) return;
    const state::Ref<model::Job>& job = current->second.job;
    add(state::JobVersionRecord{job->version == record.job->version ? job : record.job});
  }

  void take(const state::EvalRecord& record) {
    if (record.eval->terminal()) return add(record);
    const auto eval = copy_of(record.eval);
    eval->status = model::EvalStatus::canceled;
    eval->status_description = "canceled because the cluster has moved";
    add(state::EvalRecord{eval});
  }

  void take(const state::DeploymentRecord& record) {
    if (record.deployment->status == model::DeploymentStatus::failed) note_failed(*record.deployment);
    if (!record.deployment->active()) return add(record);
    const auto deployment = copy_of(record.deployment);
    deployment->status = model::DeploymentStatus::cancelled;
    deployment->status_description = cancelled_by_move;
    out_.left_behind.push_back(fmt::format(
        "Deployment of {}/{}: it is still active, and version {} would be placed all at once, without canaries",
        deployment->namespace_, deployment->job_id, deployment->job_version));
    add(state::DeploymentRecord{deployment});
  }

  // Reports a job whose latest deployment failed, because its running allocations may have an older version than the
  // new cluster would place. Only our scheduler places the older version, and only if the deployment had canaries.
  void note_failed(const model::Deployment& deployment) {
    const auto job = running_.job(deployment.namespace_, deployment.job_id);
    if (job == nullptr || job->stop || job->version == 0 || job->version != deployment.job_version ||
        running_.latest_deployment(job->namespace_, job->id)->id != deployment.id)
      return;
    const auto has_canaries = [](const auto& group) {
      return group.second.desired_canaries > 0 && !group.second.promoted;
    };
    if (destination_ == Destination::here && std::ranges::all_of(deployment.task_groups, has_canaries)) return;
    out_.left_behind.push_back(fmt::format(
        "Older versions of {}/{}: the deployment of version {} has failed, and only that version would be placed",
        job->namespace_, job->id, job->version));
  }

  // Adds a cancelled, unfinished deployment so that Nomad does not create a new one for a service job without
  // allocations. A new deployment would fail if the nodes return slowly, and Nomad places nothing after a failed
  // deployment.
  void add_cancelled_deployment(const model::Job& job) {
    model::Deployment deployment;
    for (const model::TaskGroup& group : job.task_groups)
      if (group.update && group.update->max_parallel > 0 && group.count.value_or(0) > 0)
        deployment.task_groups[group.name].desired_total = *group.count;
    if (deployment.task_groups.empty()) return;
    deployment.id = rng_.uuid();
    deployment.namespace_ = job.namespace_;
    deployment.job_id = job.id;
    deployment.job_version = job.version;
    deployment.job_modify_index = job.modify_index;
    deployment.job_spec_modify_index = job.job_modify_index;
    deployment.job_create_index = job.create_index;
    deployment.status = model::DeploymentStatus::cancelled;
    deployment.status_description = cancelled_by_move;
    deployment.create_index = deployment.modify_index = running_.index();
    deployment.create_time = deployment.modify_time = now_.unix_ns;
    add(state::DeploymentRecord{std::make_shared<const model::Deployment>(std::move(deployment))});
  }

  void take(const state::AllocRecord& record) {
    const bool was_running = !record.alloc->client_terminal();
    if (destination_ == Destination::here &&
        (was_running || record.alloc->client_description == state::alloc_not_moved))
      claim_sticky_volumes(*record.alloc);
    if (!was_running) return add(record);
    const auto alloc = copy_of(record.alloc);
    if (!alloc->server_terminal()) alloc->desired_description = "alloc stays in the cluster that has moved";
    alloc->desired_status = model::DesiredStatus::stop;
    alloc->desired_transition = {};
    alloc->client_status = model::ClientStatus::lost;
    alloc->client_description = state::alloc_not_moved;
    alloc->services.clear();
    alloc->modify_time = now_.unix_ns;
    add(state::AllocRecord{alloc, record.job});
  }

  // Recreates the allocation's claims on sticky host volumes, which Nomad's archives do not contain.
  void claim_sticky_volumes(const model::Allocation& alloc) {
    const auto job = running_.job(alloc.namespace_, alloc.job_id);
    const model::TaskGroup* const group = job != nullptr ? job->find_group(alloc.task_group) : nullptr;
    if (group == nullptr || !alloc.next_allocation.empty()) return;
    for (const auto& [name, request] : group->volumes) {
      const auto volume = running_.host_volume_on(alloc.node_id, request.source);
      if (request.type != "host" || !request.sticky || volume == nullptr) continue;
      model::HostVolumeClaim claim{rng_.uuid(), alloc.namespace_, alloc.job_id,       alloc.task_group,  alloc.id,
                                   volume->id,  request.source,   alloc.create_index, alloc.create_index};
      // Nomad may have placed a canary on another volume than the one with its instance's data.
      const bool is_canary = alloc.deployment_status && alloc.deployment_status->canary;
      if (!job->type.starts_with("sys") && !is_canary && (!alloc.server_terminal() || alloc.client_terminal()))
        claim.alloc_name = alloc.name;
      if (claim_keys_.insert(state::HostVolumeClaims::key(claim)).second)
        add(state::HostVolumeClaimRecord{std::make_shared<const model::HostVolumeClaim>(std::move(claim))});
    }
  }

  void take(const state::VariableRecord& record) {
    const model::Variable& variable = *record.variable;
    if (!variable.lock.id.empty())
      out_.left_behind.push_back(
          fmt::format("Lock on {}/{}: the holder renews the lock only in the old cluster, so the new cluster releases "
                      "it when its TTL expires",
                      variable.namespace_, variable.path));
    add(record);
  }

  void take(const state::HostVolumeRecord& record) {
    const auto volume = copy_of(record.volume);
    volume->state = model::HostVolumeState::unavailable;
    volume->changing = false;
    add(state::HostVolumeRecord{volume});
  }

  void take(const state::CsiVolumeRecord& record) {
    const auto volume = copy_of(record.volume);
    volume->claims.clear();
    add(state::CsiVolumeRecord{volume});
  }

  model::JobSummary summary_of(const Job& moved) const {
    const model::Job& job = *moved.job;
    model::JobSummary summary{};
    if (const auto stored = running_.job_summary(job.namespace_, job.id)) summary = *stored;
    summary.namespace_ = job.namespace_;
    summary.job_id = job.id;
    summary.create_index = job.create_index;
    summary.modify_index = running_.index();
    summary.held = moved.waits && destination_ == Destination::here;
    for (const model::TaskGroup& group : job.task_groups) summary.summary[group.name];
    for (auto& [name, group] : summary.summary) {
      const std::int64_t lost = std::int64_t{group.lost} + group.running + group.starting + group.unknown;
      group = {.complete = group.complete,
               .failed = group.failed,
               .lost = static_cast<std::int32_t>(std::clamp<std::int64_t>(lost, 0, INT32_MAX))};
    }
    if (summary.children) summary.children = {moved.children.pending, moved.children.running, summary.children->dead};
    return summary;
  }

  void add_rows_of(const Job& moved) {
    const model::Job& job = *moved.job;
    add(state::JobSummaryRecord{std::make_shared<const model::JobSummary>(summary_of(moved))});
    // Every new Nomad leader requires a periodic job's last launch time, and launches the job immediately if that time
    // is too old.
    if (job.is_periodic() && destination_ == Destination::nomad)
      add(state::PeriodicLaunchRecord{std::make_shared<const model::PeriodicLaunch>(
          model::PeriodicLaunch{job.namespace_, job.id, now_, job.create_index, running_.index()})});
    if (job.status != JobStatus::pending || moved.waits) return;
    if (job.type == "service" && destination_ == Destination::nomad) add_cancelled_deployment(job);
    model::Evaluation eval = server::evaluation_of(job, model::EvalTrigger::job_register, {{}, now_}, rng_);
    eval.create_index = eval.modify_index = running_.index();
    add(state::EvalRecord{std::make_shared<const model::Evaluation>(std::move(eval))});
  }

  const state::State& running_;
  Destination destination_;
  WallTime now_;
  Rng rng_;
  state::Restore restore_;
  std::map<std::string, Job> jobs_;  // by job key
  std::set<std::string> claim_keys_;
  HandedOver out_;
};

}  // namespace

HandedOver hand_over(const state::State& running, Destination destination, WallTime now) {
  return HandOver(running, destination, now).run();
}

}  // namespace core::migration
