// Turns the state of a running cluster into one that HashiCorp's Nomad can start from (see hand_over.hpp).
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/migration/conversion.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"

namespace core::migration {
namespace {

constexpr std::string_view cancelled_by_move = "Cancelled because the cluster has moved";

class Export final : public Conversion {
 public:
  using Conversion::Conversion;

 private:
  void convert(const state::Record& record) override {
    base::visit([this](const auto& one) { take(one); }, record);
  }

  template <class Other>
  void take(const Other& record) {
    add(record);
  }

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

  /// Returns why the job must not run in both clusters, or an empty string if it may.
  static std::string_view reason_to_wait(const model::Job& job, bool was_held) {
    if (job.stop || job.is_parameterized()) return "";
    if (job.is_periodic()) return job.periodic->enabled ? "it is periodic" : "";
    if (runs_to_an_end(job)) return job.status != model::JobStatus::dead || was_held ? "it has not ended" : "";
    if (writes_to_a_volume(job)) return "it writes to a volume";
    return was_held ? "it was held" : "";
  }

  void take(const state::JobRecord& record) {
    const auto job = copy_of(record.job);
    const bool was_paused = is_paused_by_export(*job);
    if (was_paused) set_paused(*job, false);
    const std::string_view why =
        reason_to_wait(*job, was_paused || state::is_held(running_, *job) || state::is_gated(running_, *job));
    if (!why.empty()) {
      set_paused(*job, true);
      // Nomad's garbage collector measures the age of a stopped job from its submit time.
      if (job->stop) job->submit_time = now_.unix_ns;
    }
    job->status = status_without_allocs(*job, !why.empty());
    add_job(job, why);
  }

  void take(const state::JobGateRecord& record) {
    if (record.gate->update != nullptr && record.gate->waits())
      out_.left_behind.push_back(fmt::format("Update of {}/{}: it still waits for its dependencies",
                                             record.gate->namespace_, record.gate->job_id));
  }

  void take(const state::NodePoolRecord& record) {
    const auto pool = copy_of(record.pool);
    if (std::exchange(pool->batch_queue_config, std::nullopt))
      out_.left_behind.push_back(
          fmt::format("Queue of node pool {}: apply the pool's file again under Nomad 2.1", pool->name));
    add(state::NodePoolRecord{pool});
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
  // new cluster would place.
  void note_failed(const model::Deployment& deployment) {
    const auto job = running_.job(deployment.namespace_, deployment.job_id);
    if (job == nullptr || job->stop || job->version == 0 || job->version != deployment.job_version ||
        running_.latest_deployment(job->namespace_, job->id)->id != deployment.id)
      return;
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
    if (record.alloc->client_terminal()) return add(record);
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

  void add_rows_of(const Job& moved) override {
    const model::Job& job = *moved.job;
    model::JobSummary summary = summary_of(moved);
    for (auto& [name, group] : summary.summary) {
      const std::int64_t lost = std::int64_t{group.lost} + group.running + group.starting + group.unknown;
      group = {.complete = group.complete,
               .failed = group.failed,
               .lost = static_cast<std::int32_t>(std::clamp<std::int64_t>(lost, 0, INT32_MAX))};
    }
    add(state::JobSummaryRecord{std::make_shared<const model::JobSummary>(std::move(summary))});
    // Every new Nomad leader requires a periodic job's last launch time, and launches the job immediately if that time
    // is too old.
    if (job.is_periodic())
      add(state::PeriodicLaunchRecord{std::make_shared<const model::PeriodicLaunch>(
          model::PeriodicLaunch{job.namespace_, job.id, now_, job.create_index, running_.index()})});
    if (job.status != model::JobStatus::pending || moved.waits) return;
    if (job.is_service()) add_cancelled_deployment(job);
    add_evaluation_of(job);
  }
};

}  // namespace

HandedOver export_state(const state::State& running, WallTime now) { return Export(running, now).run(); }

}  // namespace core::migration
