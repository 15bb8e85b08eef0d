// The state's plain tables, each with one row type and one key per row. An entry in PlainTables provides a table's
// storage, hashing, snapshots and restore. The special cases are in tables.hpp: allocations, which share their jobs,
// and the autopilot configuration.
#pragma once

#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>

#include <boost/describe/enum.hpp>
#include <boost/mp11/algorithm.hpp>

#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/state/record.hpp"

namespace core::state {

/// Lists everything that has its own X-Nomad-Index, including services, which are derived from allocations. Snapshots
/// depend on this order, so add new values only at the end.
enum class Table {
  nodes,
  jobs,
  job_versions,
  job_summaries,
  evals,
  allocs,
  deployments,
  cluster_meta,
  autopilot,
  services,
  periodic_launches,
  scheduler_config,
  scaling_events,
  node_pools,
  namespaces,
  acl_policies,
  acl_roles,
  acl_tokens,
  one_time_tokens,
  auth_methods,
  binding_rules,
  acl_bootstrap,  // has no rows; its index records the ACL bootstrap
  variables,
  root_keys,
  job_sources,
  host_volumes,
  host_volume_claims,
  csi_volumes,
  rebalances,
  cluster_trust,
  cluster_members,
  join_tokens,
  announced_problems,
  run_histories,
  history_entries,
  job_gates
};
BOOST_DESCRIBE_ENUM(Table, nodes, jobs, job_versions, job_summaries, evals, allocs, deployments, cluster_meta,
                    autopilot, services, periodic_launches, scheduler_config, scaling_events, node_pools, namespaces,
                    acl_policies, acl_roles, acl_tokens, one_time_tokens, auth_methods, binding_rules, acl_bootstrap,
                    variables, root_keys, job_sources, host_volumes, host_volume_claims, csi_volumes, rebalances,
                    cluster_trust, cluster_members, join_tokens, announced_problems, run_histories, history_entries,
                    job_gates)
inline constexpr std::size_t table_count = 36;
/// The tables that level 3 knows. A later table keeps index 0 until it has a row, so that older servers can still read
/// the snapshots.
inline constexpr std::size_t common_table_count = 28;

/// Joins two parts into a key that sorts by `first`, then `second`. IDs contain no NUL (apply.hpp rejects them).
std::string pair_key(std::string_view first, std::string_view second);
/// Joins a namespace and a job ID into a key that sorts by namespace first.
std::string job_key(std::string_view namespace_, std::string_view job_id);
/// Returns the key of a job version. Newer versions sort first.
std::string version_key(std::string_view job_key, std::uint64_t version);
/// Returns a key that sorts entries by their topic, and then the oldest first.
std::string history_key(const model::HistoryEntry& entry);

struct Nodes {
  static constexpr Table id = Table::nodes;
  using Value = model::Node;
  using Record = NodeRecord;
  static std::string key(const Value& node) { return node.id; }
};
struct Jobs {
  static constexpr Table id = Table::jobs;
  using Value = model::Job;
  using Record = JobRecord;
  static std::string key(const Value& job) { return job_key(job.namespace_, job.id); }
};
struct JobVersions {
  static constexpr Table id = Table::job_versions;
  using Value = model::Job;
  using Record = JobVersionRecord;
  static std::string key(const Value& job) { return version_key(Jobs::key(job), job.version); }
};
struct JobSummaries {
  static constexpr Table id = Table::job_summaries;
  using Value = model::JobSummary;
  using Record = JobSummaryRecord;
  static std::string key(const Value& summary) { return job_key(summary.namespace_, summary.job_id); }
};
struct Evals {
  static constexpr Table id = Table::evals;
  using Value = model::Evaluation;
  using Record = EvalRecord;
  static std::string key(const Value& eval) { return eval.id; }
};
struct Deployments {
  static constexpr Table id = Table::deployments;
  using Value = model::Deployment;
  using Record = DeploymentRecord;
  static std::string key(const Value& deployment) { return deployment.id; }
};
struct PeriodicLaunches {
  static constexpr Table id = Table::periodic_launches;
  using Value = model::PeriodicLaunch;
  using Record = PeriodicLaunchRecord;
  static std::string key(const Value& launch) { return job_key(launch.namespace_, launch.id); }
};
/// This table has at most one row.
struct SchedulerConfigs {
  static constexpr Table id = Table::scheduler_config;
  using Value = model::SchedulerConfig;
  using Record = SchedulerConfigRecord;
  static std::string key(const Value&) { return "config"; }
};

struct ScalingEvents {
  static constexpr Table id = Table::scaling_events;
  using Value = model::JobScalingEvents;
  using Record = ScalingEventsRecord;
  static std::string key(const Value& events) { return job_key(events.namespace_, events.job_id); }
};

/// Holds only the pools that an operator created or updated. State::node_pool also finds pools that have no row.
struct NodePools {
  static constexpr Table id = Table::node_pools;
  using Value = model::NodePool;
  using Record = NodePoolRecord;
  static std::string key(const Value& pool) { return pool.name; }
};

/// The default namespace has no row until it is updated.
struct Namespaces {
  static constexpr Table id = Table::namespaces;
  using Value = model::Namespace;
  using Record = NamespaceRecord;
  static std::string key(const Value& namespace_) { return namespace_.name; }
};
struct AclPolicies {
  static constexpr Table id = Table::acl_policies;
  using Value = model::AclPolicy;
  using Record = AclPolicyRecord;
  static std::string key(const Value& policy) { return policy.name; }
};
struct AclRoles {
  static constexpr Table id = Table::acl_roles;
  using Value = model::AclRole;
  using Record = AclRoleRecord;
  static std::string key(const Value& role) { return role.id; }
};
struct AclTokens {
  static constexpr Table id = Table::acl_tokens;
  using Value = model::AclToken;
  using Record = AclTokenRecord;
  static std::string key(const Value& token) { return token.accessor_id; }
};
struct OneTimeTokens {
  static constexpr Table id = Table::one_time_tokens;
  using Value = model::OneTimeToken;
  using Record = OneTimeTokenRecord;
  static std::string key(const Value& token) { return token.one_time_secret_id; }
};
struct AuthMethods {
  static constexpr Table id = Table::auth_methods;
  using Value = model::AuthMethod;
  using Record = AuthMethodRecord;
  static std::string key(const Value& method) { return method.name; }
};
struct BindingRules {
  static constexpr Table id = Table::binding_rules;
  using Value = model::BindingRule;
  using Record = BindingRuleRecord;
  static std::string key(const Value& rule) { return rule.id; }
};
struct Variables {
  static constexpr Table id = Table::variables;
  using Value = model::Variable;
  using Record = VariableRecord;
  static std::string key(const Value& variable) { return pair_key(variable.namespace_, variable.path); }
};
struct RootKeys {
  static constexpr Table id = Table::root_keys;
  using Value = model::RootKey;
  using Record = RootKeyRecord;
  static std::string key(const Value& key) { return key.key_id; }
};

/// The submitted source of a job version, kept as long as the version.
struct JobSources {
  static constexpr Table id = Table::job_sources;
  using Value = model::JobSource;
  using Record = JobSourceRecord;
  static std::string key(const Value& source) {
    return version_key(job_key(source.namespace_, source.job_id), source.version);
  }
};

struct HostVolumes {
  static constexpr Table id = Table::host_volumes;
  using Value = model::DynamicHostVolume;
  using Record = HostVolumeRecord;
  static std::string key(const Value& volume) { return pair_key(volume.namespace_, volume.id); }
};
struct HostVolumeClaims {
  static constexpr Table id = Table::host_volume_claims;
  using Value = model::HostVolumeClaim;
  using Record = HostVolumeClaimRecord;
  static std::string key(const Value& claim) {
    const std::string in_group =
        claim.alloc_name.empty() ? claim.volume_id : pair_key(claim.alloc_name, claim.volume_name);
    return pair_key(job_key(claim.namespace_, claim.job_id), pair_key(claim.task_group_name, in_group));
  }
};
struct CsiVolumes {
  static constexpr Table id = Table::csi_volumes;
  using Value = model::CsiVolume;
  using Record = CsiVolumeRecord;
  static std::string key(const Value& volume) { return pair_key(volume.namespace_, volume.id); }
};

/// This table holds only the latest rebalance.
struct Rebalances {
  static constexpr Table id = Table::rebalances;
  using Value = model::Rebalance;
  using Record = RebalanceRecord;
  static constexpr std::string_view latest = "latest";
  static std::string key(const Value&) { return std::string(latest); }
};

/// This table has at most one row.
struct ClusterTrusts {
  static constexpr Table id = Table::cluster_trust;
  using Value = model::ClusterTrust;
  using Record = ClusterTrustRecord;
  static std::string key(const Value&) { return "trust"; }
};

struct ClusterMembers {
  static constexpr Table id = Table::cluster_members;
  using Value = model::ClusterMember;
  using Record = ClusterMemberRecord;
  static std::string key(const Value& row) { return row.key_id; }
};

struct JoinTokens {
  static constexpr Table id = Table::join_tokens;
  using Value = model::JoinToken;
  using Record = JoinTokenRecord;
  static std::string key(const Value& row) { return row.id; }
};

struct AnnouncedProblems {
  static constexpr Table id = Table::announced_problems;
  using Value = model::AnnouncedProblem;
  using Record = AnnouncedProblemRecord;
  static std::string key(const Value& row) { return row.id; }
};

struct RunHistories {
  static constexpr Table id = Table::run_histories;
  using Value = model::RunHistory;
  using Record = RunHistoryRecord;
  static std::string key(const Value& row) { return job_key(row.namespace_, row.job_id); }
};

struct HistoryEntries {
  static constexpr Table id = Table::history_entries;
  using Value = model::HistoryEntry;
  using Record = HistoryEntryRecord;
  static std::string key(const Value& row) { return history_key(row); }
};

/// Only jobs that wait, or whose wait has failed, have a row.
struct JobGates {
  static constexpr Table id = Table::job_gates;
  using Value = model::JobGate;
  using Record = JobGateRecord;
  static std::string key(const Value& row) { return job_key(row.namespace_, row.job_id); }
};

template <class... Of>
struct TableList {
  /// Calls visit(table) for each table in order. Stops and returns false if `visit` returns false.
  template <class Visit>
  static bool for_each(Visit&& visit) {
    return (visit(Of{}) && ...);
  }
  template <class Record>
  static constexpr bool has_record = (std::same_as<Record, typename Of::Record> || ...);
  /// The table whose snapshot record type is `Record`.
  template <class Record>
  using TableOf =
      boost::mp11::mp_at<TableList, boost::mp11::mp_find<boost::mp11::mp_list<typename Of::Record...>, Record>>;
};

/// The tables in snapshot order.
using PlainTables =
    TableList<Nodes, Jobs, JobVersions, JobSummaries, Evals, Deployments, PeriodicLaunches, SchedulerConfigs,
              ScalingEvents, NodePools, Namespaces, AclPolicies, AclRoles, AclTokens, OneTimeTokens, AuthMethods,
              BindingRules, Variables, RootKeys, JobSources, HostVolumes, HostVolumeClaims, CsiVolumes, Rebalances,
              ClusterTrusts, ClusterMembers, JoinTokens, AnnouncedProblems, RunHistories, HistoryEntries, JobGates>;

/// The tables that PutRows and DeleteRows write verbatim.
using WholeTables = TableList<Namespaces, AclPolicies, AclRoles, AclTokens, OneTimeTokens, AuthMethods, BindingRules,
                              RootKeys, JoinTokens, AnnouncedProblems>;

}  // namespace core::state
