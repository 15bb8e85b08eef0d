// The rows themselves: one persistent map a table, the secondary indexes beside them, and the hash of it all.
// Putting or erasing a row keeps all three in step. What a command means is decided above (apply.hpp).
//
// rows<Jobs>(), rows<JobVersions>(), rows<Evals>(), allocs() and their indexes are hot: they lack what is in cold().
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/describe/hash.hpp"
#include "core/model/autopilot.hpp"
#include "core/model/compact.hpp"
#include "core/state/alloc_index.hpp"
#include "core/state/cold_tables.hpp"
#include "core/state/persistent_map.hpp"
#include "core/state/record.hpp"
#include "core/state/schema.hpp"

namespace core::state {

class Shortlists;
class StagedRestore;

/// A row that a command changed: what watchers of that key, or of a prefix of it, wake on (watch.hpp).
struct Touched {
  Table table;
  std::string key;
  friend auto operator<=>(const Touched&, const Touched&) = default;
};

/// (namespace, name of a service) as one key.
inline std::string service_key(std::string_view namespace_, std::string_view name) {
  return pair_key(namespace_, name);
}
/// What hangs on a job; kept so that its status is known without walking its allocations.
struct JobUse {
  std::uint64_t allocs = 0;
  std::uint64_t live_allocs = 0;  // not terminal
  std::uint64_t evals = 0;
  std::uint64_t live_evals = 0;
  std::uint64_t blocked_evals = 0;
  friend bool operator==(const JobUse&, const JobUse&) = default;
};

/// What is to take the place of all tables once the rest of it is here (RestoreSnapshot).
struct RestorePart {
  std::string restore_id;
  std::vector<SnapshotEntry> entries;
  std::uint64_t new_index = 0;  // if set, the entries share their rows with Tables::staged()
};

class Tables {
 public:
  template <class T>
  struct Row {
    Ref<T> value;
    std::uint64_t hash = 0;  // of table, key and value
    friend bool operator==(const Row&, const Row&) = default;
  };
  struct AllocRow {
    Ref<model::Allocation> value;
    std::uint64_t hash = 0;
    std::uint64_t job_hash = 0;  // of the embedded job, which many rows share
    friend bool operator==(const AllocRow&, const AllocRow&) = default;
  };
  template <class T>
  using Rows = PersistentMap<Row<T>>;
  template <class T>
  using Index = PersistentMap<Ref<T>>;

  // Compiled once, in tables.cpp.
  Tables();
  Tables(const Tables& other);
  Tables(Tables&& other) noexcept;
  Tables& operator=(const Tables& other);
  Tables& operator=(Tables&& other) noexcept;
  ~Tables();

  /// The rows of a plain table (schema.hpp): rows<Jobs>().
  template <class Of>
  const Rows<typename Of::Value>& rows() const {
    return static_cast<const Kept<Of>&>(plain_).rows;
  }
  const PersistentMap<AllocRow>& allocs() const { return allocs_; }
  const std::string& cluster_id() const { return cluster_id_; }
  /// Null until a leader has set one.
  const Ref<model::AutopilotConfig>& autopilot() const { return autopilot_; }
  const std::vector<Ref<RestorePart>>& restore_parts() const { return restore_parts_; }
  /// The tables that those parts have built so far. Null unless they have a `new_index`.
  const StagedRestore* staged() const { return staged_.get(); }

  /// Groups: the ID of the node or evaluation, or the job_key.
  /// Those that have ended on their clients are in ended_allocs_by_node() instead.
  const AllocIndex& allocs_by_node() const { return allocs_by_node_; }
  const AllocIndex& ended_allocs_by_node() const { return ended_allocs_by_node_; }
  const AllocIndex& allocs_by_job() const { return allocs_by_job_; }
  const AllocIndex& allocs_by_eval() const { return allocs_by_eval_; }
  /// Of those that serve, by namespace and name of each service: pair_key(service_key, id).
  const Index<model::Allocation>& allocs_by_service() const { return allocs_by_service_; }
  /// The same for allocations that are lost, unknown, or told to stop but still running.
  const Index<model::Allocation>& unreachable_allocs_by_service() const { return unreachable_allocs_by_service_; }
  const Index<model::Evaluation>& evals_by_job() const { return evals_by_job_; }
  const Index<model::Deployment>& deployments_by_job() const { return deployments_by_job_; }
  /// By their secret IDs.
  const Index<model::AclToken>& tokens_by_secret() const { return tokens_by_secret_; }
  /// Keys: pair_key(node ID, name).
  const Index<model::DynamicHostVolume>& host_volumes_by_node() const { return host_volumes_by_node_; }
  /// Keys: pair_key(job_key(namespace, subject ID), history_key).
  const Index<model::HistoryEntry>& history_by_topic(model::HistoryTopic topic) const {
    return history_by_topic_[static_cast<std::size_t>(topic)];
  }
  /// The same for nodes, or for jobs.
  const Index<model::HistoryEntry>& history_by_subject(bool of_nodes) const {
    return history_by_topic(of_nodes ? model::HistoryTopic::node : model::HistoryTopic::job);
  }
  JobUse job_use(std::string_view job_key) const;
  const Shortlists& shortlists() const;
  /// Counts by model::serving_if_reachable(). Keys: pair_key(job_key, group).
  const PersistentMap<std::uint64_t>& serving_by_group() const { return serving_by_group_; }

  template <class Of>
  void put(Ref<typename Of::Value> value);
  template <class Of>
  void erase(std::string_view key);
  /// Returns the allocation in the form to store: its events and scores packed, its resources shared with its group.
  Ref<model::Allocation> compacted(model::Allocation alloc) const;
  /// The same in place. `before` is the version that it replaces, or null.
  void compact(model::Allocation& alloc, const model::Allocation* before) const;
  void put(Ref<model::Allocation> alloc);
  /// For a caller that has the hash of the allocation's job.
  void put(Ref<model::Allocation> alloc, std::uint64_t job_hash);
  /// An allocation that load() has indexed and hashed, and that allocs() still lacks.
  struct Loaded {
    std::uint64_t id_hint = 0;
    AllocRow row;
    std::uint64_t node_hint = 0;
  };
  /// A faster put() for many new allocations, which finish_loading() then inserts in the order of their IDs. Until
  /// then, only other rows may be read or written.
  Loaded load(Ref<model::Allocation> alloc, std::uint64_t job_hash);
  /// Returns false if an ID was not new. The tables must then be discarded.
  bool finish_loading(std::deque<Loaded> rows);
  /// The two halves of finish_loading(). They may run at the same time.
  bool load_by_id(const std::deque<Loaded>& rows);
  void load_by_node(const std::deque<Loaded>& rows);
  /// Adds an allocation to hash() without storing it.
  void add_to_hash(const model::Allocation& alloc, std::uint64_t job_hash);
  void add_to_hash(const RestorePart& part);
  void add_to_hash(std::uint64_t hash_of_row) { sum_ += hash_of_row; }
  /// Records in a node's row that its client has reported on allocations at `index`. Unknown nodes are ignored.
  void note_report(std::string_view node_id, std::uint64_t index,
                   std::optional<std::pair<std::uint64_t, std::uint64_t>> life_and_number);
  void erase_alloc(std::string_view id);
  void put_cluster_id(std::string cluster_id) { cluster_id_ = std::move(cluster_id); }
  void put(Ref<model::AutopilotConfig> config);
  void add_restore_part(Ref<RestorePart> part);
  void drop_restore_parts();

  // In cooling.cpp. None of them changes the hash.
  const ColdTables& cold() const { return cold_; }
  /// Moves a job to cold(), if it is dead and can be held there. Returns how many rows it has looked at.
  std::size_t pack_job(const std::string& job_key);
  /// The steps of pack_job(), for BulkPacking. The first returns no job unless it is dead and small enough. The other
  /// two may run at the same time.
  JobRows rows_to_pack(const std::string& job_key) const;
  void add_cold(const JobRows& rows, const Ref<PackedJob>& packed) { cold_.add(rows, packed); }
  void erase_packed(JobRows rows);
  void unpack_job(const std::string& job_key);
  void pack_dead_jobs();
  void unpack_all_jobs();
  /// Lets go of all rows. Nothing but hash() is right afterwards.
  void keep_only_the_hash();

  std::uint64_t index_of(Table table) const { return indexes_[static_cast<std::size_t>(table)]; }
  void set_index(Table table, std::uint64_t index) { indexes_[static_cast<std::size_t>(table)] = index; }

  std::uint64_t hash() const { return hash_with(sum_, autopilot_hash_, restore_hash_); }
  std::uint64_t recomputed_hash() const;

 private:
  template <class Of>
  struct Kept {
    Rows<typename Of::Value> rows;
  };
  template <class List>
  struct AllKept;
  template <class... Of>
  struct AllKept<TableList<Of...>> : Kept<Of>... {};
  enum class Direction { add, remove };
  void index(const Ref<model::Evaluation>& eval);
  void unindex(const model::Evaluation& eval);
  void index(const Ref<model::Deployment>& deployment);
  void unindex(const model::Deployment& deployment);
  void index(const Ref<model::AclToken>& token) { tokens_by_secret_.insert_or_assign(token->secret_id, token); }
  void unindex(const model::AclToken& token) { tokens_by_secret_.erase(token.secret_id); }
  void index(const Ref<model::DynamicHostVolume>& volume);
  void unindex(const model::DynamicHostVolume& volume);
  void index(const Ref<model::HistoryEntry>& entry);
  void unindex(const model::HistoryEntry& entry);
  void index_by_node(const Ref<model::Allocation>& alloc);
  void unindex(const model::Allocation& alloc);
  void index_services(const Ref<model::Allocation>& alloc);
  void unindex_services(const model::Allocation& alloc);
  void count(const model::Evaluation& eval, Direction direction);
  void count(const model::Allocation& alloc, Direction direction);
  void count_serving(const model::Allocation& alloc, Direction direction);
  void store(Ref<model::Allocation> alloc, std::optional<std::uint64_t> known_job_hash);
  /// Updates every index and total, except that the caller must then call index_by_node().
  void reindex(const Ref<model::Allocation>& old, const Ref<model::Allocation>& alloc);
  std::uint64_t tasks_hash(const model::AllocatedResources& resources);
  Shortlists& writable_shortlists();
  void shortlist(Jobs /*table*/, const Ref<model::Job>& before, const Ref<model::Job>& after);
  void shortlist(JobSummaries /*table*/, const Ref<model::JobSummary>& before, const Ref<model::JobSummary>& after);
  void shortlist(Evals /*table*/, const Ref<model::Evaluation>& before, const Ref<model::Evaluation>& after);
  void shortlist(Nodes /*table*/, const Ref<model::Node>& before, const Ref<model::Node>& after);
  std::uint64_t hash_with(std::uint64_t sum, std::uint64_t autopilot, std::uint64_t restore) const;
  std::uint64_t job_hash(const Ref<model::Job>& job);
  template <class Map, class RowType>
  void replace(Map& map, std::string_view key, RowType row);
  template <class Map>
  void remove(Map& map, std::string_view key);

  AllKept<PlainTables> plain_;
  PersistentMap<AllocRow> allocs_;
  std::string cluster_id_;
  Ref<model::AutopilotConfig> autopilot_;
  std::uint64_t autopilot_hash_ = 0;
  std::vector<Ref<RestorePart>> restore_parts_;
  std::shared_ptr<StagedRestore> staged_;  // copied before a write, unless only these tables hold it
  std::uint64_t restore_hash_ = 0;

  AllocIndex allocs_by_node_;
  AllocIndex ended_allocs_by_node_;
  AllocIndex allocs_by_job_;
  AllocIndex allocs_by_eval_;
  Index<model::Allocation> allocs_by_service_;
  Index<model::Allocation> unreachable_allocs_by_service_;
  Index<model::Evaluation> evals_by_job_;
  Index<model::Deployment> deployments_by_job_;
  Index<model::AclToken> tokens_by_secret_;
  Index<model::DynamicHostVolume> host_volumes_by_node_;
  std::array<Index<model::HistoryEntry>, model::history_topic_count> history_by_topic_;
  PersistentMap<JobUse> job_use_;
  PersistentMap<std::uint64_t> serving_by_group_;
  model::detail::Compact shortlists_;  // held by pointer, so that only its readers depend on its header
  ColdTables cold_;

  std::array<std::uint64_t, table_count> indexes_{};
  std::uint64_t sum_ = 0;  // of all rows' hashes, wrapping: independent of the order they came in

  // The job hashed last: a plan's placements share theirs.
  Ref<model::Job> hashed_job_;
  std::uint64_t hashed_job_hash_ = 0;
  // The same for the resources of tasks, which a group's allocations share.
  struct HashedTasks {
    decltype(model::AllocatedResources::tasks) tasks;
    decltype(model::AllocatedResources::task_lifecycles) lifecycles;
    std::optional<std::uint64_t> hash;
  };
  HashedTasks hashed_tasks_;
};

/// Whether two allocations are of the same node, job and evaluation.
bool is_in_same_lists(const model::Allocation& a, const model::Allocation& b);

/// The hash of a row, from that of its value.
std::uint64_t row_hash(Table table, std::string_view key, std::uint64_t value_hash);

/// The hash of a row of a plain table.
template <class Value>
std::uint64_t hash_row(Table table, std::string_view key, const Value& value) {
  return row_hash(table, key, describe::hash_of(value));
}
std::uint64_t hash_row(Table table, std::string_view key, const model::Node& node);

template <class Map, class RowType>
void Tables::replace(Map& map, std::string_view key, RowType row) {
  RowType& stored = map.writable(key);
  sum_ += row.hash - stored.hash;
  stored = std::move(row);
}

template <class Map>
void Tables::remove(Map& map, std::string_view key) {
  const auto* old = map.find(key);
  if (old == nullptr) return;
  sum_ -= old->hash;
  map.erase(key);
}

template <class Of>
void Tables::put(Ref<typename Of::Value> value) {
  auto& rows = static_cast<Kept<Of>&>(plain_).rows;
  const std::string key = Of::key(*value);
  if constexpr (requires { index(value); }) {
    if (const auto* old = rows.find(key)) unindex(*old->value);
    index(value);
  }
  if constexpr (requires { shortlist(Of{}, value, value); }) {
    const auto* old = rows.find(key);
    shortlist(Of{}, old != nullptr ? old->value : nullptr, value);
  }
  std::uint64_t hash = 0;
  if constexpr (std::is_same_v<typename Of::Value, model::Job>)  // a new job is stored in two tables
    hash = row_hash(Of::id, key, job_hash(value));
  else
    hash = hash_row(Of::id, key, *value);
  replace(rows, key, Row<typename Of::Value>{std::move(value), hash});
}

template <class Of>
void Tables::erase(std::string_view key) {
  auto& rows = static_cast<Kept<Of>&>(plain_).rows;
  if constexpr (requires(const typename Of::Value& value) { unindex(value); })
    if (const auto* old = rows.find(key)) unindex(*old->value);
  if constexpr (requires(const Ref<typename Of::Value>& value) { shortlist(Of{}, value, value); })
    if (const auto* old = rows.find(key)) shortlist(Of{}, old->value, nullptr);
  remove(rows, key);
}

/// Calls visit(value of the map) for all keys with a prefix, in order, until it returns false.
template <class Map, class Visit>
void for_each_prefixed(const Map& map, std::string_view prefix, Visit&& visit, std::string_view from = {}) {
  map.for_each_from(std::max(prefix, from), [&](const std::string& key, const auto& value) {
    return std::string_view(key).starts_with(prefix) && visit(value);
  });
}

/// The same over two maps that have no key in common. The visitors get whole entries.
template <class Hot, class Cold, class VisitHot, class VisitCold>
bool for_each_of_both(const Hot& hot, const Cold& cold, std::string_view prefix, VisitHot&& visit_hot,
                      VisitCold&& visit_cold, std::string_view from = {}) {
  auto a = hot.lower_bound(std::max(prefix, from));
  auto b = cold.lower_bound(std::max(prefix, from));
  for (;;) {
    const bool has_a = !a.at_end() && a->key.starts_with(prefix);
    const bool has_b = !b.at_end() && b->key.starts_with(prefix);
    if (!has_a && !has_b) return true;
    if (has_a && (!has_b || a->key < b->key)) {
      if (!visit_hot(*a)) return false;
      ++a;
    } else {
      if (!visit_cold(*b)) return false;
      ++b;
    }
  }
}

}  // namespace core::state
