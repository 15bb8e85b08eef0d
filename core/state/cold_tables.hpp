// Packed storage and indexes for jobs that have been dead for a while. A job's row, versions, evaluations and
// allocations are either all here or all in the hot tables (tables.hpp). Summaries, sources and deployments always stay
// hot.
//
// Invariant: all evaluations here are terminal, and all allocations are client-terminal. Each allocation's evaluation
// belongs to the same job.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/function_ref.hpp"
#include "core/state/packed_job.hpp"
#include "core/state/persistent_map.hpp"

namespace core::state {

struct PackedRow {
  Ref<PackedJob> job;
  std::size_t row = 0;
  std::uint64_t create_index = 0;
};

/// The categories that have their own garbage collection threshold.
enum class Aging : char { whole_job, batch_evals, other_evals };

class ColdTables {
 public:
  // These members are defined in cold_tables.cpp so that they are compiled only once.
  ColdTables();
  ColdTables(const ColdTables& other);
  ColdTables(ColdTables&& other) noexcept;
  ColdTables& operator=(const ColdTables& other);
  ColdTables& operator=(ColdTables&& other) noexcept;
  ~ColdTables();

  /// Whether the job can be moved to the cold tables: its rows must meet the invariant above, and no reader may need
  /// them in the hot tables.
  static bool can_hold(const JobRows& rows);
  void add(const JobRows& rows);
  /// The same if the rows are packed already. It reads no version.
  void add(const JobRows& rows, const Ref<PackedJob>& packed);
  /// Removes a job, which must be present, and returns its rows.
  JobRows take(std::string_view job_key);

  /// The maps of jobs, evaluations and allocations use the same keys as the hot tables.
  const PersistentMap<Ref<PackedJob>>& jobs() const { return jobs_; }
  const PersistentMap<PackedRow>& evals() const { return evals_; }
  const PersistentMap<PackedRow>& allocs() const { return allocs_; }
  /// Maps pair_key(node ID, allocation ID) to the allocation's alloc_modify_index.
  const PersistentMap<std::uint64_t>& allocs_by_node() const { return allocs_by_node_; }

  using Visit = base::FunctionRef<bool(const PackedJob&)>;
  /// Visits jobs with rows of this kind that have not changed since `until`, oldest first.
  void unchanged_since(Aging kind, WallTime until, Visit visit) const;
  /// Visits the jobs with this parent and idempotency token.
  void dispatched_with(std::string_view parent_key, std::string_view token, Visit visit) const;

 private:
  PersistentMap<Ref<PackedJob>> jobs_;
  PersistentMap<PackedRow> evals_;
  PersistentMap<PackedRow> allocs_;
  PersistentMap<std::uint64_t> allocs_by_node_;
  PersistentMap<Ref<PackedJob>> by_age_;    // keyed by Aging kind, time and job key
  PersistentMap<Ref<PackedJob>> by_token_;  // keyed by parent key, token (with its length) and job key
};

/// Encodes a number as eight bytes that sort in numeric order.
std::string sortable(std::uint64_t number);

}  // namespace core::state
