// Small indexes and running totals, so that an event or a request need not visit all rows to find a few. They follow
// from the rows, and are neither hashed nor written to snapshots. Unless stated otherwise, they cover hot rows only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/model/allocation.hpp"
#include "core/model/capacity.hpp"
#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/state/exclusive_use.hpp"
#include "core/state/job_census.hpp"
#include "core/state/job_names.hpp"
#include "core/state/packed_job.hpp"
#include "core/state/persistent_map.hpp"

namespace core::state {

/// The totals of a node's allocations that have not ended on their client.
struct NodeUse {
  model::Capacity used;
  model::Capacity stopping;     // the part of `used` that stopped allocations hold
  std::int64_t exclusive = 0;   // how many hold a port, a core or a device
  std::int64_t successors = 0;  // how many are in a handover, or are pending and replace another
  ExclusiveUse held{};
  friend bool operator==(const NodeUse&, const NodeUse&) = default;
};

/// The totals of a group's allocations. One that was stopped is in neither, unless it has failed or is lost.
struct GroupTotals {
  /// How many serve if their nodes are reachable, have never restarted, and are healthy or of no deployment.
  std::int64_t steady = 0;
  std::int64_t others = 0;
  std::int64_t unreported = 0;  // the part of `others` that replaces nothing, and that no client has reported on yet
  std::int64_t wanted = 0;      // the group's count, if its job is Routine::serving
  friend bool operator==(const GroupTotals&, const GroupTotals&) = default;
};

/// One byte that is equal for allocations with the same client status, desired status and serving_if_reachable(), if
/// both have a successor or neither has.
char status_class(const model::Allocation& alloc);
inline char status_class(const model::Evaluation& eval) { return static_cast<char>(eval.status); }

/// Counts of a table's rows, including cold ones. Each key begins with the rows' status_class(). No count is zero.
struct StatusCounts {
  PersistentMap<std::int64_t> by_namespace;
  PersistentMap<std::int64_t> by_creation;  // by sortable(create index), so the allocations of a plan share entries
  friend bool operator==(const StatusCounts&, const StatusCounts&) = default;
};

class Shortlists {
 public:
  template <class T>
  using List = PersistentMap<Ref<T>>;
  using Keys = PersistentMap<bool>;
  /// No count is zero.
  using Counts = PersistentMap<std::int64_t>;

  /// By node ID, also for nodes that no longer exist.
  const PersistentMap<NodeUse>& node_uses() const { return node_uses_; }
  NodeUse use_of(std::string_view node_id) const;
  /// Those that are not stopped and have a handover, a restart turn, or a task that waits for one.
  const List<model::Allocation>& allocs_in_transition() const { return allocs_in_transition_; }
  /// Those that have ended on their client, by ID.
  const List<model::Allocation>& ended_allocs() const { return ended_allocs_; }
  bool has_ended_allocs(std::string_view eval_id) const { return ended_by_eval_.contains(eval_id); }
  const List<model::Evaluation>& live_evals() const { return live_evals_; }
  /// The pending evaluations that repeat a failed one.
  const List<model::Evaluation>& retry_evals() const { return retry_evals_; }
  /// System and sysbatch jobs.
  const List<model::Job>& per_node_jobs() const { return per_node_jobs_; }
  const List<model::Job>& periodic_jobs() const { return periodic_jobs_; }
  const List<model::Job>& one_off_jobs() const { return one_off_jobs_; }
  const List<model::Job>& csi_plugin_jobs() const { return csi_plugin_jobs_; }
  const List<model::Node>& csi_plugin_nodes() const { return csi_plugin_nodes_; }
  /// The keys of jobs with a scaling policy, including cold ones.
  const Keys& scaled_jobs() const { return scaled_jobs_; }
  /// All jobs, including cold ones, from the latest change back. A key is change_key() followed by the job's key.
  const Keys& jobs_by_change() const { return jobs_by_change_; }
  /// The names in all jobs, including cold ones.
  const JobNames& job_names() const { return job_names_; }
  const JobCensus& census() const { return census_; }

  /// How many rows of a job were created at an index, including cold ones. A key is sortable(index) followed by the
  /// job's key. The allocations of one plan share an entry.
  const Counts& allocs_by_creation() const { return allocs_by_creation_; }
  const Counts& evals_by_creation() const { return evals_by_creation_; }
  const Counts& deployments_by_creation() const { return deployments_by_creation_; }
  const StatusCounts& allocs_by_status() const { return allocs_by_status_; }
  const StatusCounts& evals_by_status() const { return evals_by_status_; }
  /// Includes cold evaluations.
  const Counts& evals_by_namespace() const { return evals_by_namespace_; }
  /// The lowest create index of the allocations that have not ended on their client.
  std::optional<std::uint64_t> oldest_live_alloc() const;
  /// Those that were running in the cluster that this one was imported from (holds.hpp).
  const List<model::Allocation>& unmoved_allocs() const { return unmoved_allocs_; }
  /// A key is pair_key(job key, sortable(the create index of the allocations' job) followed by the group's name).
  const PersistentMap<GroupTotals>& group_totals() const { return group_totals_; }
  const Keys& active_deployments() const { return active_deployments_; }
  const Keys& draining_nodes() const { return draining_nodes_; }
  /// A key is pair_key(node pool, sortable(the nodes' create index)).
  const Counts& nodes_by_pool() const { return nodes_by_pool_; }
  /// The jobs that are not dead, by the node pool that they name.
  const Counts& live_jobs_by_pool() const { return live_jobs_by_pool_; }

  /// Either row may be null.
  void change(const Ref<model::Allocation>& before, const Ref<model::Allocation>& after);
  void change(const Ref<model::Evaluation>& before, const Ref<model::Evaluation>& after);
  void change(const Ref<model::Job>& before, const Ref<model::Job>& after);
  void change(const Ref<model::JobSummary>& before, const Ref<model::JobSummary>& after);
  void change(const Ref<model::Node>& before, const Ref<model::Node>& after);
  /// Adds (1) or removes (-1) a deployment.
  void count(const model::Deployment& deployment, std::int64_t more);
  /// Adds (1) or removes (-1) the evaluations and allocations of a cold job.
  void count_cold(const JobRows& rows, std::int64_t more);
  /// Adds a job that has left the hot tables to the lists that include cold jobs.
  void keep_cold(const model::Job& job);
  /// Call this before a cold job enters the hot tables again.
  void leave_cold(const model::Job& job);

  friend bool operator==(const Shortlists&, const Shortlists&) = default;

 private:
  void change_use(const std::string& node_id, const Ref<model::Allocation>& before,
                  const Ref<model::Allocation>& after);
  void add_totals(const model::Allocation& alloc, const GroupTotals& more, const GroupTotals& less);
  void add_totals(const std::string& namespace_, const std::string& job_id, std::uint64_t job_create_index,
                  const std::string& group, const GroupTotals& more, const GroupTotals& less);
  void count(const model::Evaluation& eval, std::int64_t more);
  void index_job(const model::Job& job);

  PersistentMap<NodeUse> node_uses_;
  List<model::Allocation> allocs_in_transition_;
  List<model::Allocation> ended_allocs_;
  PersistentMap<std::int64_t> ended_by_eval_;
  List<model::Evaluation> live_evals_;
  List<model::Evaluation> retry_evals_;
  List<model::Job> per_node_jobs_;
  List<model::Job> periodic_jobs_;
  List<model::Job> one_off_jobs_;
  List<model::Job> csi_plugin_jobs_;
  List<model::Node> csi_plugin_nodes_;
  Keys scaled_jobs_;
  Keys jobs_by_change_;
  JobNames job_names_;
  JobCensus census_;
  Counts allocs_by_creation_;
  Counts evals_by_creation_;
  Counts deployments_by_creation_;
  StatusCounts allocs_by_status_;
  StatusCounts evals_by_status_;
  Counts evals_by_namespace_;
  Counts live_allocs_by_index_;
  List<model::Allocation> unmoved_allocs_;
  PersistentMap<GroupTotals> group_totals_;
  Keys active_deployments_;
  Keys draining_nodes_;
  Counts nodes_by_pool_;
  Counts live_jobs_by_pool_;
};

inline constexpr std::size_t change_key_size = 8;
/// Returns a key of `change_key_size` bytes by which higher indexes sort first.
std::string change_key(std::uint64_t modify_index);
std::uint64_t index_of_change_key(std::string_view key);
/// Reads the number that sortable() has encoded at the start of `key`.
inline std::uint64_t sorted_number(std::string_view key) { return ~index_of_change_key(key); }

/// Calls visit(row) for each row of a list, in the order of its keys.
template <class T, class Visit>
void for_each_listed(const Shortlists::List<T>& list, const Visit& visit) {
  for (auto it = list.begin(); !it.at_end(); ++it) visit(it->value);
}

}  // namespace core::state
