// A snapshot of the state as a stream of records, each small enough to be framed on its own. What a follower
// restores from them has the same hash as what was dumped.
//
// The alternatives' names and fields are the snapshot's format: numbers are never reused.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/variant.hpp"
#include "core/describe/type.hpp"
#include "core/model/acl.hpp"
#include "core/model/announced_problem.hpp"
#include "core/model/autopilot.hpp"
#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/history.hpp"
#include "core/model/job_gate.hpp"
#include "core/model/job_source.hpp"
#include "core/model/namespace.hpp"
#include "core/model/node.hpp"
#include "core/model/node_pool.hpp"
#include "core/model/rebalance.hpp"
#include "core/model/scheduler_config.hpp"
#include "core/model/trust.hpp"
#include "core/model/variable.hpp"
#include "core/model/volume.hpp"

namespace core::state {

/// Comes first. `table_indexes` are in the order of enum Table.
struct SnapshotHead {
  std::uint64_t index = 0;
  std::vector<std::uint64_t> table_indexes;
  std::string cluster_id;
  std::uint64_t ahead = 0;  // of the Raft log, `index` is
};
struct NodeRecord {
  std::shared_ptr<const model::Node> node;
};
struct JobRecord {
  std::shared_ptr<const model::Job> job;
};
struct JobVersionRecord {
  std::shared_ptr<const model::Job> job;
};
struct JobSummaryRecord {
  std::shared_ptr<const model::JobSummary> summary;
};
struct EvalRecord {
  std::shared_ptr<const model::Evaluation> eval;
};
struct DeploymentRecord {
  std::shared_ptr<const model::Deployment> deployment;
};
/// A job as allocations hold it. They are numbered from 1, each written once, before the first that holds it.
struct EmbeddedJob {
  std::shared_ptr<const model::Job> job;
};
/// `alloc` has its job left out; `job` is the number of its EmbeddedJob, 0 for none.
struct AllocRecord {
  std::shared_ptr<const model::Allocation> alloc;
  std::uint64_t job = 0;
};
struct AutopilotRecord {
  std::shared_ptr<const model::AutopilotConfig> config;
};
/// A part of a restore that was under way (RestoreSnapshot): the next `entries` records are its, and not the state's.
struct RestorePartRecord {
  std::string restore_id;
  std::uint64_t entries = 0;
  std::uint64_t new_index = 0;
};
/// Comes before the head, when the state holds what the first release did not know, which refuses a snapshot that
/// begins so. Whoever does not know the level must read no further.
struct SnapshotLevel {
  std::uint32_t level = 0;
  std::string version;  // that proposed the first command of that level
  friend bool operator==(const SnapshotLevel&, const SnapshotLevel&) = default;
};
struct PeriodicLaunchRecord {
  std::shared_ptr<const model::PeriodicLaunch> launch;
};
struct SchedulerConfigRecord {
  std::shared_ptr<const model::SchedulerConfig> config;
};
struct ScalingEventsRecord {
  std::shared_ptr<const model::JobScalingEvents> events;
};
struct NodePoolRecord {
  std::shared_ptr<const model::NodePool> pool;
};
struct NamespaceRecord {
  std::shared_ptr<const model::Namespace> namespace_;
};
struct AclPolicyRecord {
  std::shared_ptr<const model::AclPolicy> policy;
};
struct AclRoleRecord {
  std::shared_ptr<const model::AclRole> role;
};
struct AclTokenRecord {
  std::shared_ptr<const model::AclToken> token;
};
struct OneTimeTokenRecord {
  std::shared_ptr<const model::OneTimeToken> token;
};
struct AuthMethodRecord {
  std::shared_ptr<const model::AuthMethod> method;
};
struct BindingRuleRecord {
  std::shared_ptr<const model::BindingRule> rule;
};
struct VariableRecord {
  std::shared_ptr<const model::Variable> variable;
};
struct RootKeyRecord {
  std::shared_ptr<const model::RootKey> key;
};
struct JobSourceRecord {
  std::shared_ptr<const model::JobSource> source;
};
struct HostVolumeRecord {
  std::shared_ptr<const model::DynamicHostVolume> volume;
};
struct HostVolumeClaimRecord {
  std::shared_ptr<const model::HostVolumeClaim> claim;
};
struct CsiVolumeRecord {
  std::shared_ptr<const model::CsiVolume> volume;
};
struct RebalanceRecord {
  std::shared_ptr<const model::Rebalance> rebalance;
};
struct ClusterTrustRecord {
  std::shared_ptr<const model::ClusterTrust> trust;
};

struct ClusterMemberRecord {
  std::shared_ptr<const model::ClusterMember> member;
};

struct JoinTokenRecord {
  std::shared_ptr<const model::JoinToken> token;
};

struct AnnouncedProblemRecord {
  std::shared_ptr<const model::AnnouncedProblem> problem;
};

struct RunHistoryRecord {
  std::shared_ptr<const model::RunHistory> history;
};

struct HistoryEntryRecord {
  std::shared_ptr<const model::HistoryEntry> entry;
};

struct JobGateRecord {
  std::shared_ptr<const model::JobGate> gate;
};

BOOST_DESCRIBE_STRUCT(SnapshotHead, (), (index, table_indexes, cluster_id, ahead))
BOOST_DESCRIBE_STRUCT(NodeRecord, (), (node))
BOOST_DESCRIBE_STRUCT(JobRecord, (), (job))
BOOST_DESCRIBE_STRUCT(JobVersionRecord, (), (job))
BOOST_DESCRIBE_STRUCT(JobSummaryRecord, (), (summary))
BOOST_DESCRIBE_STRUCT(EvalRecord, (), (eval))
BOOST_DESCRIBE_STRUCT(DeploymentRecord, (), (deployment))
BOOST_DESCRIBE_STRUCT(EmbeddedJob, (), (job))
BOOST_DESCRIBE_STRUCT(AllocRecord, (), (alloc, job))
BOOST_DESCRIBE_STRUCT(AutopilotRecord, (), (config))
BOOST_DESCRIBE_STRUCT(RestorePartRecord, (), (restore_id, entries, new_index))
BOOST_DESCRIBE_STRUCT(SnapshotLevel, (), (level, version))
BOOST_DESCRIBE_STRUCT(PeriodicLaunchRecord, (), (launch))
BOOST_DESCRIBE_STRUCT(SchedulerConfigRecord, (), (config))
BOOST_DESCRIBE_STRUCT(ScalingEventsRecord, (), (events))
BOOST_DESCRIBE_STRUCT(NodePoolRecord, (), (pool))
BOOST_DESCRIBE_STRUCT(NamespaceRecord, (), (namespace_))
BOOST_DESCRIBE_STRUCT(AclPolicyRecord, (), (policy))
BOOST_DESCRIBE_STRUCT(AclRoleRecord, (), (role))
BOOST_DESCRIBE_STRUCT(AclTokenRecord, (), (token))
BOOST_DESCRIBE_STRUCT(OneTimeTokenRecord, (), (token))
BOOST_DESCRIBE_STRUCT(AuthMethodRecord, (), (method))
BOOST_DESCRIBE_STRUCT(BindingRuleRecord, (), (rule))
BOOST_DESCRIBE_STRUCT(VariableRecord, (), (variable))
BOOST_DESCRIBE_STRUCT(RootKeyRecord, (), (key))
BOOST_DESCRIBE_STRUCT(JobSourceRecord, (), (source))
BOOST_DESCRIBE_STRUCT(HostVolumeRecord, (), (volume))
BOOST_DESCRIBE_STRUCT(HostVolumeClaimRecord, (), (claim))
BOOST_DESCRIBE_STRUCT(CsiVolumeRecord, (), (volume))
BOOST_DESCRIBE_STRUCT(RebalanceRecord, (), (rebalance))
BOOST_DESCRIBE_STRUCT(ClusterTrustRecord, (), (trust))
BOOST_DESCRIBE_STRUCT(ClusterMemberRecord, (), (member))
BOOST_DESCRIBE_STRUCT(JoinTokenRecord, (), (token))
BOOST_DESCRIBE_STRUCT(AnnouncedProblemRecord, (), (problem))
BOOST_DESCRIBE_STRUCT(RunHistoryRecord, (), (history))
BOOST_DESCRIBE_STRUCT(HistoryEntryRecord, (), (entry))
BOOST_DESCRIBE_STRUCT(JobGateRecord, (), (gate))

struct RecordKinds
    : base::Alternatives<SnapshotHead, NodeRecord, JobRecord, JobVersionRecord, JobSummaryRecord, EvalRecord,
                         DeploymentRecord, EmbeddedJob, AllocRecord, AutopilotRecord, RestorePartRecord, SnapshotLevel,
                         PeriodicLaunchRecord, SchedulerConfigRecord, ScalingEventsRecord, NodePoolRecord,
                         NamespaceRecord, AclPolicyRecord, AclRoleRecord, AclTokenRecord, OneTimeTokenRecord,
                         AuthMethodRecord, BindingRuleRecord, VariableRecord, RootKeyRecord, JobSourceRecord,
                         HostVolumeRecord, HostVolumeClaimRecord, CsiVolumeRecord, RebalanceRecord, ClusterTrustRecord,
                         ClusterMemberRecord, JoinTokenRecord, AnnouncedProblemRecord, RunHistoryRecord,
                         HistoryEntryRecord, JobGateRecord> {};
using Record = base::Variant<RecordKinds, base::Copies::yes>;

/// A record as it is encoded.
struct SnapshotEntry {
  Record record;
};
BOOST_DESCRIBE_STRUCT(SnapshotEntry, (), (record))

}  // namespace core::state

// Its table is made once, in command_tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<state::SnapshotEntry>();
}  // namespace core::describe

extern template class core::base::Variant<core::state::RecordKinds, core::base::Copies::yes>;
