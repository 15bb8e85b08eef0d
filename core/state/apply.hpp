// One command on its way into the tables. The folder's own: others call State::apply.
//
// Each on(...) first looks whether the command can be carried out, and answers an error with nothing changed;
// only then it writes. Job statuses and summaries, which many rows feed, are settled once, at the end.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/state/command.hpp"
#include "core/state/state.hpp"
#include "core/state/watch.hpp"

namespace core::state {

class Apply {
 public:
  Apply(Tables& tables, std::uint64_t index) : tables_(tables), index_(index) {}
  Applied run(const Command& command);
  /// Call before run() to record changes and the results of runs.
  void keep_history() { keeps_history_ = true; }
  /// Call as well to record dispatches. The commands of the other topics have an author only from that level on.
  void keep_full_history() { keeps_full_history_ = true; }
  /// Call before run() from level 6 on, so that a command cannot undo what was written after its author's snapshot. A
  /// plan then keeps an allocation's DesiredTransition, and a collection keeps an evaluation that is blocked again.
  void keep_later_writes() { keeps_later_writes_ = true; }
  /// As given, or later: a restored state may be of a longer log.
  std::uint64_t index() const { return index_; }

 private:
  using Error = std::string;  // empty: all is well
  struct NewStatus {
    bool eval_deleted = false;
  };

  // nodes.cpp
  Error on(const RegisterNode& command);
  Error on(const DeregisterNodes& command);
  Error on(const UpdateNodeStatus& command);
  Error on(const UpdateNodeEligibility& command);
  Error on(const DrainNode& command);
  void put_node(model::Node node);
  void stay_on(const std::string& node_id);

  // node_pools.cpp
  Error on(const PutNodePool& command);
  Error on(const DeleteNodePool& command);

  // rows.cpp
  Error on(const PutRows& command);
  Error on(const DeleteRows& command);
  Error on(const BootstrapAcl& command);
  template <class Of>
  void put_row(typename Of::Value value);
  template <class Of>
  void erase_row(const std::string& key);

  // variables.cpp
  Error on(const ChangeVariable& command);
  Error check_variable(const ChangeVariable& command, const model::Variable* before);
  /// An error that callers tell apart from others.
  Error with_code(ErrorCode code, Error error) {
    applied_.code = code;
    return error;
  }
  Error check_is_unused(const std::string& key_id) const;

  // volumes.cpp
  Error on(const PutHostVolume& command);
  Error on(const DeleteHostVolume& command);
  Error on(const DeleteHostVolumeClaim& command);
  Error on(const PutCsiVolume& command);
  Error on(const DeleteCsiVolume& command);
  Error on(const ChangeCsiClaim& command);
  Error check_is_unused(const model::DynamicHostVolume& volume) const;
  void erase_host_volume(const model::DynamicHostVolume& volume);
  void settle_host_volumes(const model::Node& node, bool is_removed);
  void claim_sticky_volumes(const model::Allocation& alloc, bool by_instance);
  /// Ends the namespace's claims for which `is_meant` holds, and returns their number.
  std::size_t release_claims(std::string_view namespace_,
                             const std::function<bool(const model::HostVolumeClaim&)>& is_meant);
  void erase_claims(const model::Job& job, bool keeps_claims = false);

  // trust.cpp
  Error on(const SetClusterTrust& command);
  Error on(const AddMember& command);
  Error on(const RenewCertificates& command);
  Error on(const RemoveMember& command);
  void keep_trust(const Tables& replaced);

  // holds.cpp
  Error on(const HoldJob& command);
  Error check_is_not_held(std::string_view namespace_, std::string_view job_id) const;

  // gates.cpp
  Error on(const ChangeGates& command);
  Ref<model::JobGate> gate_of(const std::string& key) const;
  Error check_has_no_cycle(const model::Job& job) const;
  /// Call before the job is registered. Returns false if the gate keeps it as an update, to register it later.
  bool pass_to_gate(const RegisterJob& command, const Ref<model::Job>& before);
  void begin_wait(const model::Job& job, const std::string& eval_id, bool skips_dependencies);
  void drop_gate(const std::string& key);
  void change_gate(const model::JobGate& before, const GateChange& change, std::vector<model::Evaluation>& evals);

  // admissions.cpp
  /// Stores the update as the job's newest version, which leaves the current one as it is.
  Ref<model::Job> store_update(model::Job update, const Ref<model::JobSource>& source);
  void apply_update(const model::JobGate& gate, const GateChange& change, std::vector<model::Evaluation>& evals);
  void note_as_met(const std::string& key, std::uint64_t version, const GateChange& change);
  void record_wait(const model::JobGate& gate, model::HistoryKind kind, const std::string& detail = {});

  // children.cpp
  void cancel_waiting_children(const model::Job& parent);
  void wait_for_slot(const model::Evaluation& eval);

  // rebalances.cpp
  Error on(const StartRebalance& command);
  Error on(const UpdateRebalance& command);
  void change_move(model::RebalanceMove& move, const MoveChange& change);

  // jobs.cpp
  Error on(const RegisterJob& command);
  Error on(const DeregisterJob& command);
  Error on(const LaunchJob& command);
  static Error check_job(const model::Job& job);
  void register_job(const model::Job& job, std::vector<model::Evaluation>& evals);
  void note_scaling(const model::Job& job, model::ScalingEvent event, std::uint64_t drop_oldest);
  void put_job_version(model::Job job, const Ref<model::Job>& before);
  void skip_shutdown_delays(const std::string& key);
  void purge_job(const model::Job& job, bool keeps_claims = false);
  void put_job(Ref<model::Job> job);
  void settle_job_status(const std::string& key, bool eval_deleted);

  // evals.cpp
  Error on(const UpdateEvals& command);
  Error on(const DeleteEvals& command);
  void put_evals(const std::vector<model::Evaluation>& evals);
  void put_eval(model::Evaluation eval);
  void store_eval(model::Evaluation eval);
  void cancel_blocked_evals(const model::Evaluation& successful);

  // plan.cpp
  Error on(const ApplyPlanResult& command);
  Error check_plan(const ApplyPlanResult& command) const;
  void stop_alloc(const model::AllocStop& stop, const std::string& preempted_by);
  void place_alloc(const model::Allocation& placement, const Ref<model::Job>& job, bool claims_by_instance);
  void update_alloc_in_place(model::Allocation alloc, const model::Allocation& before);
  void set_next_alloc(const std::string& alloc_id, const std::string& next_id);
  Ref<model::Job> shared_job(const Ref<model::Job>& job) const;

  // allocs.cpp
  Error on(const UpdateAllocsFromClient& command);
  Error on(const UpdateDesiredTransition& command);
  Error on(const DeleteServiceRegistration& command);
  /// Whether the servers have changed the job or one of its allocations after `index`. Index 0 gives false.
  bool has_job_changed(const std::string& key, std::uint64_t index) const;
  bool is_late(const ClientReport& report) const;
  void update_alloc_from_client(const model::Allocation& reported, const Ref<model::Allocation>& before);
  void wish(const std::string& alloc_id, const model::DesiredTransition& what);
  void put_alloc(model::Allocation alloc);
  /// `before` is the stored version, or null.
  void put_alloc(std::shared_ptr<model::Allocation> alloc, const Ref<model::Allocation>& before);
  void erase_alloc(const Ref<model::Allocation>& alloc);
  void touch_alloc(const model::Allocation& alloc);
  void touch_services(const model::Allocation* before, const model::Allocation* after);
  void note_serving(ServingChange change);
  /// Call before a node's row changes. `after` is null if the row is deleted.
  void note_reachability(const std::string& node_id, const model::Node* after);

  // job_versions.cpp
  Error on(const SetJobStability& command);
  Error on(const TagJobVersion& command);
  void set_stability(const std::string& namespace_, const std::string& job_id, std::uint64_t version, bool stable);
  void change_version(const std::string& key, std::uint64_t version, const std::function<void(model::Job&)>& change);
  void drop_oldest_version(const std::string& key);
  std::uint64_t next_version(const std::string& key) const;
  void store_version(const Ref<model::Job>& version);
  void keep_source(const model::Job& job, const Ref<model::JobSource>& given);
  void keep_source_of(const model::Job& stored, const Ref<model::JobSource>& given);
  void drop_source(const std::string& version);

  // deployments.cpp
  Error on(const UpdateDeployment& command);
  Error on(const PromoteDeployment& command);
  Error check_deployment(const std::string& id) const;
  void begin_deployment(const model::Deployment& deployment);
  void change_deployment(const model::DeploymentChange& change);
  void resize_deployment(const model::DeploymentSize& size);
  void count_in_deployment(const model::Allocation* before, const model::Allocation& alloc);
  void set_health(const std::string& alloc_id, bool healthy);
  model::Deployment* deployment_of(const std::string& id);
  void mark_changed(model::Deployment& deployment);
  void flush_deployments();

  // history.cpp. These and the next do nothing unless the history is kept.
  void record(model::HistoryEntry entry);
  /// Also gives the version its author's token, and a stop its time. Call before the version is stored.
  void record_version(model::Job& job);
  /// Call these four before the row changes.
  void record_rows(const std::vector<SnapshotEntry>& rows, bool are_deleted);
  void record_variable(const ChangeVariable& command, const model::Variable* before);
  void record_node(const model::Node& node);
  void record_deployment(const model::Deployment& deployment, const model::DeploymentChange& change);
  void record_plan(const ApplyPlanResult& plan);
  /// Records what the applied command shows by itself.
  void record_command();

  // runs.cpp
  void record_run_if_finished(const std::string& key);
  void record_purge(const model::Job& job);
  void record_run(const std::string& namespace_, const std::string& parent_id, model::JobRun run);

  // summaries.cpp
  void create_summary(const model::Job& job);
  void drop_summary(const std::string& key);
  void count_alloc(const model::Allocation& alloc, std::int32_t by);
  void count_placed(const model::Allocation& alloc);
  void count_queued(const model::Evaluation& eval);
  void count_child(const model::Job& child, std::optional<model::JobStatus> from, std::optional<model::JobStatus> to);
  void flush_summaries();
  model::JobSummary* summary_of(const std::string& key);

  // apply.cpp
  Error on(const SetClusterMetadata& command);
  Error on(const SetAutopilotConfig& command);
  Error on(const SetSchedulerConfig& command);
  Error on(const RestoreSnapshot& command);
  Error replace_all(const RestoreSnapshot& last);
  static Error check_id(std::string_view what, std::string_view id);
  static Error check_evals(const std::vector<model::Evaluation>& evals);
  void touch(Touched touched) { applied_.touched.push_back(std::move(touched)); }
  void touch_table(Table table) { tables_.set_index(table, index_); }
  /// So long after the command's time; not set when it has none.
  WallTime after(Duration time) const { return time_.is_set() ? time_ + time : time_; }
  std::int64_t unix_ns() const { return time_.is_set() ? time_.unix_ns : 0; }
  std::int64_t unix_seconds() const { return unix_ns() / 1'000'000'000; }

  Tables& tables_;
  std::uint64_t index_;
  WallTime time_;
  const Command* command_ = nullptr;
  CommandAuthor author_;
  bool keeps_history_ = false;
  bool keeps_full_history_ = false;
  bool keeps_later_writes_ = false;
  std::uint64_t recorded_ = 0;  // history entries of this command
  Applied applied_;
  // Jobs whose allocations or evaluations changed, and whether one of the latter was removed.
  std::map<std::string, NewStatus> unsettled_jobs_;
  // Working copies; nothing: the job has none.
  std::map<std::string, std::optional<model::JobSummary>> summaries_;
  struct ChangedDeployment {
    std::optional<model::Deployment> value;
    bool changed = false;
  };
  std::map<std::string, ChangedDeployment> deployments_;
  // For each evaluation whose list of allocations was touched, the key of a job whose list was touched too.
  std::map<std::string, std::string> touched_lists_;
};

template <class Of>
void Apply::put_row(typename Of::Value value) {
  const std::string key = Of::key(value);
  const auto* const before = tables_.rows<Of>().find(key);
  value.create_index = before != nullptr ? before->value->create_index : index_;
  value.modify_index = index_;
  tables_.put<Of>(std::make_shared<const typename Of::Value>(std::move(value)));
  touch(watch::row<Of>(key));
  touch_table(Of::id);
}

template <class Of>
void Apply::erase_row(const std::string& key) {
  tables_.erase<Of>(key);
  touch(watch::row<Of>(key));
  touch_table(Of::id);
}

}  // namespace core::state
