// The state of a region: tables of immutable values in persistent ordered maps. Copying a State copies a
// handful of pointers, so a copy is a snapshot: cheap to take, safe to read from another thread, never changing.
//
// apply() is the only writer. It is a pure function of the state, the index and the command.
//
// The rows of a job that has been dead for a while are cold: packed, and unpacked when they are read. A State holds
// what was read through it until it changes or goes. So whoever looks for what has not ended asks for hot or live rows,
// and whoever reads many rows reads them through a copy.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/node.hpp"
#include "core/model/variable.hpp"
#include "core/state/command.hpp"
#include "core/state/cooling.hpp"
#include "core/state/record.hpp"
#include "core/state/tables.hpp"
#include "core/state/unpacked_rows.hpp"

namespace core::model {
enum class Serving;
}  // namespace core::model

namespace core::state {

/// A change of model::serving_of(), through the allocation or its node.
struct ServingChange {
  Ref<model::Allocation> alloc;
  model::Serving from{};
  model::Serving to{};
};

/// What applying a command came to. `error` is for the one who proposed it; nothing else has then happened.
/// Why a command was refused, where callers tell reasons apart.
enum class ErrorCode { unspecified, conflict, node_not_found };

struct Applied {
  std::string error;
  std::vector<Touched> touched;  // sorted, each once: see watch.hpp for what to look for
  bool replaced = false;         // a restore is whole: everything is another
  ErrorCode code{};
  std::vector<ServingChange> serving{};
};

inline constexpr std::uint32_t level_of_history = 5;
/// From this level on, the history also has dispatches, variables, logins and ACL objects.
inline constexpr std::uint32_t level_of_full_history = 6;
/// From this level on, a waiting update is a stored version, and a version remembers the runs that it waited for.
inline constexpr std::uint32_t level_of_admissions = 6;

/// For a scan that leaves nothing out.
inline constexpr auto every_cold_row = [](const std::string& /*id*/, std::uint64_t /*create_index*/) { return true; };

class State {
 public:
  /// Carries a committed command out. `log_index` is its place in the Raft log and grows with each call; applying
  /// an entry again is a bug of ours and stops (K26). A command that makes no sense is an error, never a stop.
  ///
  /// A command that names one thing that is not there is refused. One that speaks for many at once (updates
  /// from clients, transitions, deletions) passes over ids that are gone: another may have removed them.
  Applied apply(std::uint64_t log_index, const Command& command);

  /// What a server must know to read this state: the highest level of all that was ever applied. Level 0 is as 1.
  const SnapshotLevel& level() const { return level_; }
  /// A command of that level is to be applied.
  void raise_level(SnapshotLevel to) {
    if (to.level > level_.level) level_ = std::move(to);
  }

  /// The wrapping keys that this server has had decrypted (core/keyring). They go with copies of the State, so that any
  /// thread can decrypt, but are never replicated, hashed or dumped. Null: there are none.
  const model::UnwrappedKeys* unwrapped_keys() const { return unwrapped_keys_.get(); }
  void attach(std::shared_ptr<const model::UnwrappedKeys> keys) { unwrapped_keys_ = std::move(keys); }

  /// All of it as records, for a Raft snapshot: the head first, or its level. The visitor returns false to stop.
  void dump(const std::function<bool(const Record&)>& visit) const;

  /// The index of the last command applied, as rows and answers have it. Never goes back, nor to an index that a row of
  /// a restored state was written at: after a restore from a longer log it is ahead of the Raft log.
  std::uint64_t index() const { return index_; }
  /// The place in the Raft log of the last command applied.
  std::uint64_t log_index() const { return index_ - ahead_; }
  /// The index at which a table last changed; what X-Nomad-Index says for lists.
  std::uint64_t table_index(Table table) const { return tables_.index_of(table); }
  /// A hash of everything, equal on servers that applied the same commands (STATEHASH). Kept incrementally: O(1).
  std::uint64_t hash() const { return tables_.hash(); }
  /// The same from all rows anew. For checkers: O(everything).
  std::uint64_t recomputed_hash() const;
  /// The same state with all dead jobs cold, or with none. For tests: O(everything).
  State with_dead_jobs_cold(bool are_cold) const;
  /// How many cold rows were read through this State since it changed. For tests.
  std::size_t rows_unpacked() const { return unpacked_.size(); }

  Ref<model::Node> node(std::string_view id) const;
  Ref<model::Job> job(std::string_view namespace_, std::string_view id) const;
  Ref<model::Job> job_version(std::string_view namespace_, std::string_view id, std::uint64_t version) const;
  Ref<model::JobSummary> job_summary(std::string_view namespace_, std::string_view id) const;
  Ref<model::Evaluation> eval(std::string_view id) const;
  Ref<model::Allocation> alloc(std::string_view id) const;
  Ref<model::Deployment> deployment(std::string_view id) const;
  const std::string& cluster_id() const { return tables_.cluster_id(); }
  Ref<model::AutopilotConfig> autopilot() const { return tables_.autopilot(); }
  /// As operators have set it, or as it is from the start.
  model::SchedulerConfig scheduler_config() const;
  /// Parts of a restore are here, and the last is not.
  bool restoring() const { return !tables_.restore_parts().empty(); }
  /// Whether freeing the last copy may take too long for the event loop.
  bool is_large() const;

  /// Those that operators have described, those that are always there, and those that nodes name. Null: there is none
  /// of this name.
  Ref<model::NodePool> node_pool(std::string_view name) const;
  /// All of them by name.
  std::map<std::string, Ref<model::NodePool>, std::less<>> node_pools() const;

  /// The default one, too, when nobody has described it. Null: there is none of this name.
  Ref<model::Namespace> find_namespace(std::string_view name) const;
  /// All of them by name.
  std::map<std::string, Ref<model::Namespace>, std::less<>> namespaces() const;
  /// Null: there is none with this secret.
  Ref<model::AclToken> token_by_secret(std::string_view secret_id) const;
  /// The dynamic host volume of this name on a node, in whatever namespace. Null: there is none.
  Ref<model::DynamicHostVolume> host_volume_on(std::string_view node_id, std::string_view name) const;

  /// Visitors return false to stop. Order: by id (jobs: by namespace, then id; versions: newest first).
  /// A walk with `from` begins at that key of its table: an id, or the pair_key() of namespace and id.
  template <class T>
  using Visit = base::FunctionRef<bool(const Ref<T>&)>;
  void nodes(std::string_view id_prefix, const Visit<model::Node>& visit) const { nodes_from(id_prefix, visit, {}); }
  void nodes_from(std::string_view id_prefix, const Visit<model::Node>& visit, std::string_view from) const;
  /// `namespace_` "*" is every namespace.
  void jobs(std::string_view namespace_, std::string_view id_prefix, const Visit<model::Job>& visit) const {
    jobs_from(namespace_, id_prefix, visit, {});
  }
  void jobs_from(std::string_view namespace_, std::string_view id_prefix, const Visit<model::Job>& visit,
                 std::string_view from) const;
  /// The versions that are or were current, the newest first. `job_version` finds only these.
  void job_versions(std::string_view namespace_, std::string_view id, const Visit<model::Job>& visit) const;
  /// The same with the updates that wait for their dependencies, or did so in vain.
  void submitted_versions(std::string_view namespace_, std::string_view id, const Visit<model::Job>& visit) const;
  Ref<model::Job> submitted_version(std::string_view namespace_, std::string_view id, std::uint64_t version) const;
  void evals(std::string_view id_prefix, const Visit<model::Evaluation>& visit) const;
  void evals_of_job(std::string_view namespace_, std::string_view job_id, const Visit<model::Evaluation>& visit) const;
  void allocs(std::string_view id_prefix, const Visit<model::Allocation>& visit) const;
  void allocs_of_node(std::string_view node_id, const Visit<model::Allocation>& visit) const;
  /// Those that have not ended on their client. The others cost nothing.
  void live_allocs_of_node(std::string_view node_id, const Visit<model::Allocation>& visit) const;
  /// The id and the alloc_modify_index of each of the others. Nothing is unpacked.
  void ended_allocs_of_node(std::string_view node_id,
                            base::FunctionRef<void(std::string_view, std::uint64_t)> visit) const;
  /// Visits the ID and alloc_modify_index of the node's allocations for which that index is above `after`, or of
  /// all if `after` is 0, in no particular order. Returns the number of all its allocations. It loads only those that
  /// it visits.
  std::size_t allocs_changed_on_node(std::string_view node_id, std::uint64_t after,
                                     base::FunctionRef<void(std::string_view, std::uint64_t)> visit) const;
  void allocs_of_job(std::string_view namespace_, std::string_view job_id, const Visit<model::Allocation>& visit) const;
  void allocs_of_eval(std::string_view eval_id, const Visit<model::Allocation>& visit) const;
  /// Without cold rows: all that has not ended, and some of what has.
  void hot_jobs(std::string_view namespace_, std::string_view id_prefix, const Visit<model::Job>& visit) const;
  void hot_evals(const Visit<model::Evaluation>& visit) const;
  void hot_allocs(const Visit<model::Allocation>& visit) const;
  /// The cold jobs of which garbage collection may take something of that kind, if its threshold ends at `until`.
  void cold_jobs_unchanged_since(Aging kind, WallTime until, const Visit<model::Job>& visit) const;
  /// A scan is a walk whose cold rows the State does not hold, so its memory does not grow with what has ended. A cold
  /// row lasts as long as its `owner`. For all other rows that is null.
  template <class T>
  using Scan = base::FunctionRef<bool(const T& row, Ref<T> owner)>;
  /// Is asked before a cold row is unpacked, with its ID and its create_index. False: the scan leaves it out.
  using WantsCold = base::FunctionRef<bool(const std::string&, std::uint64_t)>;
  void scan_jobs(std::string_view namespace_, std::string_view id_prefix, const Scan<model::Job>& visit,
                 std::string_view from = {}) const;
  void scan_evals(std::string_view id_prefix, const WantsCold& wants, const Scan<model::Evaluation>& visit) const;
  void scan_allocs(std::string_view id_prefix, const WantsCold& wants, const Scan<model::Allocation>& visit) const;
  /// The child of that job with this idempotency token. Null: there is none, or it has been collected.
  Ref<model::Job> dispatched_with(std::string_view namespace_, std::string_view parent_id,
                                  std::string_view token) const;
  /// Running allocations that offer a service of this name; or any, and those of several come several times.
  void allocs_of_service(std::string_view namespace_, std::string_view name,
                         const Visit<model::Allocation>& visit) const;
  /// `namespace_` "*" is every namespace.
  void allocs_with_services(std::string_view namespace_, const Visit<model::Allocation>& visit) const;
  /// Like those two, for the lost, unknown and stopping allocations that offered the service, or any if `name` is
  /// empty. Those of dead jobs may be left out.
  void unreachable_allocs_of_service(std::string_view namespace_, std::string_view name,
                                     const Visit<model::Allocation>& visit) const;
  /// How many allocations of the group serve if their nodes are reachable. Reads no allocation.
  std::uint64_t serving_if_reachable(std::string_view namespace_, std::string_view job_id,
                                     std::string_view group) const;
  void deployments(std::string_view id_prefix, const Visit<model::Deployment>& visit) const;
  void deployments_of_job(std::string_view namespace_, std::string_view job_id,
                          const Visit<model::Deployment>& visit) const;
  /// The newest one. Null when there is none.
  Ref<model::Deployment> latest_deployment(std::string_view namespace_, std::string_view job_id) const;
  /// A row of a plain table (schema.hpp) by its key. Null: there is none.
  template <class PlainTable>
  Ref<typename PlainTable::Value> row(std::string_view key) const {
    if constexpr (std::same_as<PlainTable, Jobs>) {
      return job_by_key(key);
    } else {
      const auto* const found = always_hot<PlainTable>().find(key);
      return found != nullptr ? found->value : nullptr;
    }
  }
  /// Calls visit(row) for the rows of a plain table whose keys begin so, in order, until it returns false.
  template <class PlainTable, class Visit>
  void rows(std::string_view key_prefix, Visit&& visit, std::string_view from = {}) const {
    for_each_prefixed(always_hot<PlainTable>(), key_prefix, [&](const auto& row) { return visit(row.value); }, from);
  }
  /// When a periodic job was launched last; null when it never was.
  Ref<model::PeriodicLaunch> periodic_launch(std::string_view namespace_, std::string_view job_id) const;
  /// How a job was scaled; null when it never was.
  Ref<model::JobScalingEvents> scaling_events(std::string_view namespace_, std::string_view job_id) const;
  /// The changes of a job, oldest first. An empty namespace selects a node.
  void history_of(std::string_view namespace_, std::string_view id, const Visit<model::HistoryEntry>& visit) const;
  /// Whether changes and the results of runs are recorded. They are from the first entry of level 5 on.
  bool keeps_history() const { return level_.level >= level_of_history; }
  bool keeps_full_history() const { return level_.level >= level_of_full_history; }
  /// All changes of one topic, oldest first.
  void history_of_topic(model::HistoryTopic topic, const Visit<model::HistoryEntry>& visit) const;
  /// The subject that logged in to get this token. Empty for other tokens, and once the history has dropped the login.
  std::string login_subject(std::string_view accessor_id) const;

  /// Indexes and totals that save a walk over all rows (shortlists.hpp).
  const Shortlists& shortlists() const { return tables_.shortlists(); }
  /// For those who keep a copy, to find what has changed since (PersistentMap::diff).
  const Tables::Rows<model::Node>& node_table() const { return tables_.rows<Nodes>(); }

  std::size_t node_count() const { return tables_.rows<Nodes>().size(); }
  std::size_t alloc_count() const { return tables_.allocs().size() + tables_.cold().allocs().size(); }
  std::size_t eval_count() const { return tables_.rows<Evals>().size() + tables_.cold().evals().size(); }
  std::size_t job_count() const { return tables_.rows<Jobs>().size() + tables_.cold().jobs().size(); }

 private:
  friend class Dump;
  friend class Restore;
  Ref<model::Job> job_by_key(std::string_view key) const;
  template <class PlainTable>
  const auto& always_hot() const {
    static_assert(
        PlainTable::id != Table::jobs && PlainTable::id != Table::job_versions && PlainTable::id != Table::evals,
        "rows of this table may be cold: use jobs(), job_versions() or evals()");
    return tables_.rows<PlainTable>();
  }

  Tables tables_;
  Cooling cooling_;
  mutable UnpackedRows unpacked_;
  std::uint64_t index_ = 0;
  std::uint64_t ahead_ = 0;  // of the Raft log
  SnapshotLevel level_;
  std::shared_ptr<const model::UnwrappedKeys> unwrapped_keys_;
};

}  // namespace core::state
