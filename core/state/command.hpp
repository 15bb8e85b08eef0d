// What the Raft log carries: every change of a cluster's state is one of these, applied in log order on
// every server. Time comes with the command; nothing in here asks a clock or draws chance.
//
// The alternatives' names and fields are the log's format (proto/command.proto): numbers are never reused.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/variant.hpp"
#include "core/model/acl.hpp"
#include "core/model/autopilot.hpp"
#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/node.hpp"
#include "core/model/node_pool.hpp"
#include "core/model/plan.hpp"
#include "core/model/scheduler_config.hpp"
#include "core/model/variable.hpp"
#include "core/state/record.hpp"
#include "core/state/trust_commands.hpp"
#include "core/state/volume_commands.hpp"

namespace core::state {

/// Who asked for a command, for the history of changes. Null in the servers' own commands. Level 5.
using CommandAuthor = std::shared_ptr<const model::Author>;

/// A client registers, or registers again with other properties. Keeps the creation index and, for a node
/// that was there, its eligibility and drain.
struct RegisterNode {
  model::Node node;
  std::vector<model::Evaluation> evals;
  WallTime time;
  std::vector<model::NodeEvent> events{};  // reported by the client; level 4
};
struct DeregisterNodes {
  std::vector<std::string> node_ids;
  std::vector<model::Evaluation> evals;
  WallTime time;
  CommandAuthor author{};
};
struct UpdateNodeStatus {
  std::string node_id;
  model::NodeStatus status = model::NodeStatus::ready;
  std::optional<model::NodeEvent> event;
  std::vector<model::Evaluation> evals;
  WallTime time;
};
struct UpdateNodeEligibility {
  std::string node_id;
  model::Eligibility eligibility = model::Eligibility::eligible;
  std::optional<model::NodeEvent> event;
  std::vector<model::Evaluation> evals;
  WallTime time;
  CommandAuthor author{};
};
/// `enforce_index`: refuse unless the stored job's job_modify_index is this (0: unless there is none).
struct RegisterJob {
  model::Job job;
  std::optional<std::uint64_t> enforce_index;
  std::optional<model::Evaluation> eval;
  WallTime time;
  std::optional<model::ScalingEvent> scaling;        // what the job is registered for
  std::shared_ptr<const model::JobSource> source{};  // only its text and variables count
  std::uint64_t drop_scaling_events = 0;  // of the oldest, before `scaling` is added: the row has a size limit
  bool once_per_token = false;            // refuse if its parent has a child with its idempotency token
  CommandAuthor author{};
  std::optional<std::uint64_t> reverts_to{};  // a version, for the history; level 5
  bool skips_dependencies = false;  // they are met, or a running job returns to a version that ran before; level 5
};
struct DeregisterJob {
  std::string namespace_;
  std::string job_id;
  bool purge = false;
  std::optional<model::Evaluation> eval;
  WallTime time;
  bool no_shutdown_delay = false;  // of the job's allocations, whatever their groups and tasks say
  CommandAuthor author{};
  bool cancels_waiting_children = false;  // also stops the children that have not started; level 6
};
/// Stores evaluations, new or changed.
struct UpdateEvals {
  std::vector<model::Evaluation> evals;
  WallTime time;
};
struct JobName {
  std::string namespace_;
  std::string job_id;
};
/// Removes what nobody needs any more. A job or a node that is in use again by now stays.
struct DeleteEvals {
  std::vector<std::string> eval_ids;
  std::vector<std::string> alloc_ids;
  std::vector<std::string> deployment_ids{};
  std::vector<JobName> jobs{};
  std::vector<std::string> node_ids{};
  WallTime time{};
  /// The index of the state that the lists were made from. Allocations and jobs that changed since then stay, the jobs
  /// with their allocations and evaluations. 0: no such check.
  std::uint64_t chosen_at_index = 0;
  bool keeps_claims = false;  // the jobs' claims stay if `outlives_collection` holds for them; level 6
};
/// What the plan applier let through. `eval_id` is marked with the index; `job` goes into each placement.
struct ApplyPlanResult {
  std::string eval_id;
  std::shared_ptr<const model::Job> job;
  std::vector<model::AllocStop> stops;
  std::vector<model::Allocation> placements;
  std::vector<model::Evaluation> preemption_evals;
  WallTime time;
  std::shared_ptr<const model::Deployment> deployment{};  // begins
  std::vector<model::DeploymentChange> deployment_changes{};
  std::vector<model::DeploymentSize> deployment_sizes{};
  bool claims_by_instance = false;  // the placements' claims on sticky volumes name their instance; level 4
};
/// What a client reports of its allocations: client status, description, task states, deployment health.
/// Which of a client's reports a command holds: the newest. One that is no newer than what was applied changes nothing.
struct ClientReport {
  std::string node_id;
  std::uint64_t life = 0;
  std::uint64_t number = 0;
};
struct UpdateAllocsFromClient {
  std::vector<model::Allocation> allocs;  // only the client's fields count
  std::vector<model::Evaluation> evals;
  WallTime time;
  std::vector<ClientReport> reports{};
};
/// Wishes of operators and drainers, by allocation id.
struct UpdateDesiredTransition {
  std::map<std::string, model::DesiredTransition> transitions;
  std::vector<model::Evaluation> evals;
  WallTime time;
  /// The index of the state that the allocations were chosen from. The allocations of a job are passed over if the
  /// servers have since changed the job or one of them, so that two duties cannot both use a group's last spare
  /// instance. 0: no such check. Level 4.
  std::uint64_t chosen_at_index = 0;
  CommandAuthor author{};
  bool waits_for_slot = false;  // a dead child that `evals` revive waits for a slot of its parent; level 6
};
/// The cluster's name for itself, written once by its first leader.
struct SetClusterMetadata {
  std::string cluster_id;
  WallTime time;
  /// Makes this an entry of level 5, which starts the history. `cluster_id` may then be empty.
  bool starts_history = false;
  bool starts_full_history = false;  // makes this an entry of level 6, from which on all topics are recorded
};
/// How the leader is to keep the set of servers. `enforce_index`: refuse unless the stored one's modify_index is this.
struct SetAutopilotConfig {
  model::AutopilotConfig config;  // its indexes do not count
  std::optional<std::uint64_t> enforce_index;
  WallTime time;
};
/// The next part of a saved state that is to take the place of this one: its records, in the order of State::dump.
/// Parts count from 0 and are kept aside; with the last one all of them take the place of the whole state, at once.
/// Part 0 begins anew, and so gives up what an earlier restore had come to; with an empty id it does only that.
struct RestoreSnapshot {
  std::string restore_id;
  std::uint64_t part = 0;
  bool last = false;
  std::vector<SnapshotEntry> entries;
  WallTime time;
  /// If it is set, in all parts, the new tables are built as the parts arrive, and the state's index continues here.
  std::uint64_t new_index = 0;
};
/// A deployment goes on: allocations of it are found healthy or not, its status changes, and an older version of the
/// job may take the place of the one that failed.
struct UpdateDeployment {
  std::string deployment_id;
  std::vector<std::string> healthy;  // allocations
  std::vector<std::string> unhealthy;
  std::optional<model::DeploymentChange> change;  // of this deployment
  std::shared_ptr<const model::Job> job;          // to be registered
  std::optional<model::Evaluation> eval;
  WallTime time;
  /// Refuse if the job is no longer of the deployment's version: `job` must not overwrite what an operator registered.
  bool only_if_current = false;
  CommandAuthor author{};
};
/// Its canaries are healthy: the rest may follow. Refused while they are not.
struct PromoteDeployment {
  std::string deployment_id;
  std::vector<std::string> groups;  // empty: all
  std::optional<model::Evaluation> eval;
  WallTime time;
  CommandAuthor author{};
};
/// Marks a version of a job as one that may be gone back to, or as none.
struct SetJobStability {
  std::string namespace_;
  std::string job_id;
  std::uint64_t version = 0;
  bool stable = false;
  WallTime time;
};
/// Gives a version of a job a name, or takes it away: without `tag`.
struct TagJobVersion {
  std::string namespace_;
  std::string job_id;
  std::uint64_t version = 0;
  std::optional<model::JobVersionTag> tag;
  WallTime time;
};
/// A node is to be emptied, or no longer: without `drain`.
struct DrainNode {
  std::string node_id;
  std::optional<model::DrainStrategy> drain;
  bool mark_eligible = false;               // when no longer
  bool complete = false;                    // it is empty now
  std::map<std::string, std::string> meta;  // empty: as it was
  std::optional<model::NodeEvent> event;
  std::vector<model::Evaluation> evals;
  WallTime time;
  CommandAuthor author{};
};
/// A periodic job was launched for the time `launch`: its child is registered with it, unless the time is to be
/// skipped.
struct LaunchJob {
  std::string namespace_;
  std::string job_id;
  WallTime launch;
  std::optional<model::Job> child;
  std::optional<model::Evaluation> eval;
  WallTime time;
  CommandAuthor author{};
};
/// Holds a job that has no running allocations, or releases it. A periodic job that is released is launched next for
/// the first time after `launched_until`. Changes nothing where the job is already as it is wanted.
struct HoldJob {
  std::string namespace_;
  std::string job_id;
  bool held = false;
  WallTime launched_until{};
  std::optional<model::Evaluation> eval{};
  WallTime time;
  CommandAuthor author{};
};
/// How the schedulers are to work from now on. `enforce_index` as above.
struct SetSchedulerConfig {
  model::SchedulerConfig config;  // its indexes do not count
  std::optional<std::uint64_t> enforce_index;
  WallTime time;
};
/// A node pool as operators want it, new or changed.
struct PutNodePool {
  model::NodePool pool;  // its indexes do not count
  WallTime time;
};
struct DeleteNodePool {
  std::string name;
  WallTime time;
};
/// Rows of the tables that are written as they are (WholeTables in schema.hpp), new or in the place of those with their
/// keys. Their indexes do not count. All of them or none.
struct PutRows {
  std::vector<SnapshotEntry> rows;
  WallTime time;
  CommandAuthor author{};  // level 6
};
/// Of the rows, only what their keys are made of counts. Those that are gone already are passed over.
struct DeleteRows {
  std::vector<SnapshotEntry> rows;
  WallTime time;
  CommandAuthor author{};  // level 6
};
/// The first token, which may do everything. Refused when there was one, unless `reset_index` is that of its making.
struct BootstrapAcl {
  model::AclToken token;
  std::uint64_t reset_index = 0;
  WallTime time;
  CommandAuthor author{};  // level 6
};
/// A variable is written, removed or locked. With an index or a lock that does not fit it is refused.
struct ChangeVariable {
  model::VariableChange change = model::VariableChange::set;
  model::Variable variable;  // its modify_index is the one that `cas` wants
  WallTime time;
  CommandAuthor author{};  // level 6
};
/// Replaces the latest rebalance. Refused while that one is running.
struct StartRebalance {
  model::Rebalance rebalance;  // its indexes do not count
  WallTime time;
};
struct MoveChange {
  std::uint64_t move = 0;  // position in Rebalance::moves
  model::MoveStatus status = model::MoveStatus::pending;
  std::string description{};
  std::string alloc_id{};  // with `moving`: the allocation to mark for migration
};
/// Advances or ends the running rebalance. When a move ends, its allocation loses the mark unless it was stopped.
struct UpdateRebalance {
  std::string rebalance_id{};
  std::vector<MoveChange> moves{};
  model::RebalanceStatus status = model::RebalanceStatus::running;  // any other status ends all open moves
  std::string description{};
  std::vector<model::Evaluation> evals{};
  std::uint64_t chosen_at_index = 0;  // as in UpdateDesiredTransition, for `moves`
  WallTime time{};
};
struct GateChange {
  std::string namespace_;
  std::string job_id;
  std::uint64_t gate_index = 0;  // the change is passed over unless this is the gate's modify_index
  model::GateStage stage = model::GateStage::open;
  std::string description{};
  std::optional<model::Evaluation> eval{};  // is stored with the change
  // The rest is level 6.
  std::vector<model::DependencyRun> met_by{};  // if it leaves the stage `dependency`
  bool skipped = false;                        // with `failed`
  bool stores_update = false;                  // changes nothing but to give an update of level 5 its version
  bool returns_slot = false;  // a child that has passed its limit, but has no allocation, returns to the stage `limit`
};
/// Moves waiting jobs to later stages of their gates. Level 5.
struct ChangeGates {
  std::vector<GateChange> changes;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(RegisterNode, (), (node, evals, time, events))
BOOST_DESCRIBE_STRUCT(DeregisterNodes, (), (node_ids, evals, time, author))
BOOST_DESCRIBE_STRUCT(UpdateNodeStatus, (), (node_id, status, event, evals, time))
BOOST_DESCRIBE_STRUCT(UpdateNodeEligibility, (), (node_id, eligibility, event, evals, time, author))
BOOST_DESCRIBE_STRUCT(RegisterJob, (),
                      (job, enforce_index, eval, time, scaling, source, drop_scaling_events, once_per_token, author,
                       reverts_to, skips_dependencies))
BOOST_DESCRIBE_STRUCT(DeregisterJob, (),
                      (namespace_, job_id, purge, eval, time, no_shutdown_delay, author, cancels_waiting_children))
BOOST_DESCRIBE_STRUCT(UpdateEvals, (), (evals, time))
BOOST_DESCRIBE_STRUCT(JobName, (), (namespace_, job_id))
BOOST_DESCRIBE_STRUCT(DeleteEvals, (),
                      (eval_ids, alloc_ids, deployment_ids, jobs, node_ids, time, chosen_at_index, keeps_claims))
BOOST_DESCRIBE_STRUCT(ApplyPlanResult, (),
                      (eval_id, job, stops, placements, preemption_evals, time, deployment, deployment_changes,
                       deployment_sizes, claims_by_instance))
BOOST_DESCRIBE_STRUCT(ClientReport, (), (node_id, life, number))
BOOST_DESCRIBE_STRUCT(UpdateAllocsFromClient, (), (allocs, evals, time, reports))
BOOST_DESCRIBE_STRUCT(UpdateDesiredTransition, (), (transitions, evals, time, chosen_at_index, author, waits_for_slot))
BOOST_DESCRIBE_STRUCT(SetClusterMetadata, (), (cluster_id, time, starts_history, starts_full_history))
BOOST_DESCRIBE_STRUCT(SetAutopilotConfig, (), (config, enforce_index, time))
BOOST_DESCRIBE_STRUCT(RestoreSnapshot, (), (restore_id, part, last, entries, time, new_index))
BOOST_DESCRIBE_STRUCT(UpdateDeployment, (),
                      (deployment_id, healthy, unhealthy, change, job, eval, time, only_if_current, author))
BOOST_DESCRIBE_STRUCT(PromoteDeployment, (), (deployment_id, groups, eval, time, author))
BOOST_DESCRIBE_STRUCT(SetJobStability, (), (namespace_, job_id, version, stable, time))
BOOST_DESCRIBE_STRUCT(TagJobVersion, (), (namespace_, job_id, version, tag, time))
BOOST_DESCRIBE_STRUCT(DrainNode, (), (node_id, drain, mark_eligible, complete, meta, event, evals, time, author))
BOOST_DESCRIBE_STRUCT(LaunchJob, (), (namespace_, job_id, launch, child, eval, time, author))
BOOST_DESCRIBE_STRUCT(HoldJob, (), (namespace_, job_id, held, launched_until, eval, time, author))
BOOST_DESCRIBE_STRUCT(SetSchedulerConfig, (), (config, enforce_index, time))
BOOST_DESCRIBE_STRUCT(PutNodePool, (), (pool, time))
BOOST_DESCRIBE_STRUCT(DeleteNodePool, (), (name, time))
BOOST_DESCRIBE_STRUCT(PutRows, (), (rows, time, author))
BOOST_DESCRIBE_STRUCT(DeleteRows, (), (rows, time, author))
BOOST_DESCRIBE_STRUCT(BootstrapAcl, (), (token, reset_index, time, author))
BOOST_DESCRIBE_STRUCT(ChangeVariable, (), (change, variable, time, author))
BOOST_DESCRIBE_STRUCT(StartRebalance, (), (rebalance, time))
BOOST_DESCRIBE_STRUCT(MoveChange, (), (move, status, description, alloc_id))
BOOST_DESCRIBE_STRUCT(UpdateRebalance, (), (rebalance_id, moves, status, description, evals, chosen_at_index, time))
BOOST_DESCRIBE_STRUCT(GateChange, (),
                      (namespace_, job_id, gate_index, stage, description, eval, met_by, skipped, stores_update,
                       returns_slot))
BOOST_DESCRIBE_STRUCT(ChangeGates, (), (changes, time))

/// Takes a service instance out of the catalog until its client registers it again, a task of its allocation restarts,
/// or the allocation gets another job version. Level 6.
struct DeleteServiceRegistration {
  std::string alloc_id;
  std::string id;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(DeleteServiceRegistration, (), (alloc_id, id, time))

struct CommandKinds
    : base::Alternatives<RegisterNode, DeregisterNodes, UpdateNodeStatus, UpdateNodeEligibility, RegisterJob,
                         DeregisterJob, UpdateEvals, DeleteEvals, ApplyPlanResult, UpdateAllocsFromClient,
                         UpdateDesiredTransition, SetClusterMetadata, SetAutopilotConfig, RestoreSnapshot,
                         UpdateDeployment, PromoteDeployment, SetJobStability, DrainNode, LaunchJob, SetSchedulerConfig,
                         TagJobVersion, PutNodePool, DeleteNodePool, PutRows, DeleteRows, BootstrapAcl, ChangeVariable,
                         PutHostVolume, DeleteHostVolume, DeleteHostVolumeClaim, PutCsiVolume, DeleteCsiVolume,
                         ChangeCsiClaim, HoldJob, StartRebalance, UpdateRebalance, SetClusterTrust, AddMember,
                         RenewCertificates, RemoveMember, ChangeGates, DeleteServiceRegistration> {};
using Command = base::Variant<CommandKinds, base::Copies::yes>;

/// One entry of the log, as it is encoded.
struct LogEntry {
  Command command;
};
BOOST_DESCRIBE_STRUCT(LogEntry, (), (command))

/// The same, when it holds what the first release did not know (core/server/consensus/entries.hpp).
struct NewerEntry {
  std::uint32_t level = 0;  // that a server must know to apply it
  std::string version;      // that proposed it
  describe::Bytes entry;    // a LogEntry
  bool compressed = false;  // `entry` is a zstd frame; level 4
};
BOOST_DESCRIBE_STRUCT(NewerEntry, (), (level, version, entry, compressed))

}  // namespace core::state

// Their tables are made once, in tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<state::Command>();
extern template const Type& type_of<state::LogEntry>();
}  // namespace core::describe

extern template class core::base::Variant<core::state::CommandKinds, core::base::Copies::yes>;
