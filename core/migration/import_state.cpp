// Turns the state of a running Nomad cluster into the first state of a new cluster (see hand_over.hpp).
#include <algorithm>
#include <set>
#include <utility>

#include "core/migration/conversion.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/movable.hpp"
#include "core/state/holds.hpp"

namespace core::migration {
namespace {

class Import final : public Conversion {
 public:
  Import(const state::State& running, WallTime now) : Conversion(running, now) {
    out_.was_paused = running.scheduler_config().pause_eval_broker;
    running.hot_allocs([this](const state::Ref<model::Allocation>& alloc) {
      if (alloc->client_terminal()) return true;
      busy_nodes_.insert(alloc->node_id);
      claim_csi_volumes(*alloc);
      return true;
    });
  }

 private:
  void convert(const state::Record& record) override {
    base::visit([this](const auto& one) { take(one); }, record);
  }

  template <class Other>
  void take(const Other& record) {
    add(record);
  }

  // The pause was meant for the old cluster.
  void take(const state::SchedulerConfigRecord& record) {
    const auto& [stored] = record;
    const auto config = copy_of(stored);
    if (out_.was_paused) config->pause_eval_broker = config->reject_job_registration = false;
    add(state::SchedulerConfigRecord{config});
  }

  // A paused cluster leaves the allocations of a down node alone, so they may still be running.
  bool is_to_be_awaited(const model::Node* node) const {
    return node != nullptr && (node->status != model::NodeStatus::down || busy_nodes_.contains(node->id));
  }

  void take(const state::NodeRecord& record) {
    const auto node = copy_of(record.node);
    if (is_to_be_awaited(node.get())) {
      node->status = model::NodeStatus::initializing;
      node->status_description = state::node_not_moved;
    }
    node->status_updated_at = now_.unix_ns / 1'000'000'000;
    node->drain_strategy.reset();
    // These servers cannot call its plugins until it has arrived.
    node->csi_controller_plugins.clear();
    node->csi_node_plugins.clear();
    node->gc_volumes_on_node_gc = false;  // a down node may be garbage collected before it migrates
    add(state::NodeRecord{node});
  }

  // Whether the old cluster's scheduler may still place something of the job.
  bool has_unplaced_work(const model::Job& job) const {
    if (job.status != model::JobStatus::running) return job.status == model::JobStatus::pending;
    bool found = false;
    running_.evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
      found = !eval->terminal();
      return !found;
    });
    return found;
  }

  /// Returns why the job must be held, or an empty string.
  std::string_view reason_to_hold(const model::Job& job, bool was_held) const {
    if (job.stop || job.is_parameterized() || (out_.was_paused && !was_held)) return "";
    if (job.is_periodic()) return job.periodic->enabled ? "it is periodic" : "";
    if (!was_held && !has_unplaced_work(job)) return "";
    if (runs_to_an_end(job)) return "it has not ended";
    if (writes_to_a_volume(job)) return "it writes to a volume";
    const auto mounts = [](const auto& group) { return std::ranges::any_of(group.tasks, scheduler::mounts_host_data); };
    if (!job.is_system() && std::ranges::any_of(job.task_groups, mounts)) return "it mounts data from its node";
    return was_held ? "it was held" : "";
  }

  void take(const state::JobRecord& record) {
    const auto job = copy_of(record.job);
    const bool was_exported = is_paused_by_export(*job);
    if (was_exported) {
      set_paused(*job, false);
      job->status = status_without_allocs(*job, true);
    }
    add_job(job, reason_to_hold(*job, was_exported || state::is_held(running_, *job)));
  }

  // It could make no progress before its machines have moved, and would fail at its deadline.
  void take(const state::DeploymentRecord& record) {
    if (!record.deployment->active()) return add(record);
    const auto deployment = copy_of(record.deployment);
    deployment->status = model::DeploymentStatus::paused;
    deployment->status_description = model::deployment_text::paused;
    out_.paused_deployments.push_back({deployment->namespace_, deployment->job_id, deployment->id});
    add(state::DeploymentRecord{deployment});
  }

  void take(const state::AllocRecord& record) {
    const bool runs = !record.alloc->client_terminal();
    if (runs || record.alloc->client_description == state::alloc_not_moved) claim_sticky_volumes(*record.alloc);
    if (!runs) return add(record);
    const auto alloc = copy_of(record.alloc);
    alloc->desired_transition.migrate.reset();  // its node's drain has ended
    alloc->alloc_modify_index = alloc->modify_index = running_.index();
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
      if (!job->is_per_node() && !is_canary && (!alloc.server_terminal() || alloc.client_terminal()))
        claim.alloc_name = alloc.name;
      if (claim_keys_.insert(state::HostVolumeClaims::key(claim)).second)
        add(state::HostVolumeClaimRecord{std::make_shared<const model::HostVolumeClaim>(std::move(claim))});
    }
  }

  // Recreates the allocation's claims on CSI volumes. Nomad does not store what a controller answered, so the claims
  // start as `taken`, and the leader asks the controller again once its node has arrived.
  void claim_csi_volumes(const model::Allocation& alloc) {
    const auto node = running_.node(alloc.node_id);
    if (node == nullptr) return;
    for (const auto& [id, request] : model::volume_uses(alloc, "csi")) {
      const auto volume = running_.row<state::CsiVolumes>(state::pair_key(alloc.namespace_, id));
      const auto plugin = node->csi_node_plugins.find(volume != nullptr ? volume->plugin_id : "");
      if (volume == nullptr || plugin == node->csi_node_plugins.end() || !plugin->second.node_info) continue;
      model::CsiClaim claim = model::claim_for(*request);
      claim.alloc_id = alloc.id;
      claim.node_id = node->id;
      claim.external_node_id = plugin->second.node_info->id;
      claim.needs_controller = is_attached_by_controller(volume->plugin_id);
      csi_claims_[state::CsiVolumes::key(*volume)].emplace(alloc.id, std::move(claim));
    }
  }

  bool is_attached_by_controller(const std::string& plugin_id) {
    const auto [known, is_new] = attaching_plugins_.emplace(plugin_id, false);
    if (is_new)
      running_.nodes("", [&](const state::Ref<model::Node>& node) {
        const auto plugin = node->csi_controller_plugins.find(plugin_id);
        known->second = plugin != node->csi_controller_plugins.end() && plugin->second.controller_info &&
                        plugin->second.controller_info->supports_attach_detach;
        return !known->second;
      });
    return known->second;
  }

  void take(const state::CsiVolumeRecord& record) {
    const auto volume = copy_of(record.volume);
    volume->claims = std::move(csi_claims_[state::CsiVolumes::key(*volume)]);
    add(state::CsiVolumeRecord{volume});
  }

  void take(const state::HostVolumeRecord& record) {
    const auto volume = copy_of(record.volume);
    if (!is_to_be_awaited(running_.node(volume->node_id).get())) volume->state = model::HostVolumeState::unavailable;
    volume->changing = false;
    add(state::HostVolumeRecord{volume});
  }

  void add_rows_of(const Job& moved) override {
    const model::Job& job = *moved.job;
    model::JobSummary summary = summary_of(moved);
    summary.held = moved.waits;
    // These counts go down when allocations end, so they must match the allocations exactly.
    for (auto& [name, group] : summary.summary) group.queued = group.starting = group.running = group.unknown = 0;
    running_.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (alloc->client_terminal() || alloc->job == nullptr || alloc->job->create_index != job.create_index)
        return true;
      model::TaskGroupSummary& group = summary.summary[alloc->task_group];
      ++(alloc->client_status == model::ClientStatus::running   ? group.running
         : alloc->client_status == model::ClientStatus::unknown ? group.unknown
                                                                : group.starting);
      return true;
    });
    add(state::JobSummaryRecord{std::make_shared<const model::JobSummary>(std::move(summary))});
    if (moved.waits || job.is_periodic() || job.is_parameterized()) return;
    if (moved.had_open_eval || job.status == model::JobStatus::pending) add_evaluation_of(job);
  }

  std::set<std::string> busy_nodes_;  // IDs of the nodes with allocations that have not ended
  std::set<std::string> claim_keys_;
  std::map<std::string, std::map<std::string, model::CsiClaim>> csi_claims_;  // by volume key and allocation ID
  std::map<std::string, bool> attaching_plugins_;                             // by plugin ID
};

}  // namespace

HandedOver import_state(const state::State& running, WallTime now) { return Import(running, now).run(); }

}  // namespace core::migration
