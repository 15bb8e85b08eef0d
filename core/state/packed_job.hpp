// Packs all rows of a dead job into one immutable byte string, which is much smaller than the structs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/evaluation.hpp"

namespace core::state {

template <class T>
using Ref = std::shared_ptr<const T>;

struct JobRows {
  Ref<model::Job> job;
  std::vector<Ref<model::Job>> versions;      // newest first
  std::vector<Ref<model::Evaluation>> evals;  // sorted by ID
  std::vector<Ref<model::Allocation>> allocs;
};

/// Whether the job has ended permanently. A service scaled to zero is also dead, but is never collected.
bool has_ended(const model::Job& dead_job);

/// Rows are numbered in this order: versions, other job copies held by allocations, evaluations, allocations. Every
/// call that returns a row unpacks it again.
class PackedJob {
 public:
  struct Range {
    std::size_t begin, end;
  };

  explicit PackedJob(const JobRows& rows);
  JobRows unpack_all() const;

  Range versions() const { return {0, versions_}; }
  Range evals() const { return {first_eval_, first_alloc_}; }
  Range allocs() const { return {first_alloc_, ends_.size()}; }

  Ref<model::Job> job() const;
  /// Returns the job if it is kept unpacked for fast listing. That applies to jobs that never ran and jobs that have
  /// not ended permanently. For other jobs this returns null; use job() instead.
  const model::Job* kept_job() const { return kept_job_.get(); }
  /// Unpacks a job row, which is either a job version or an allocation's copy of the job.
  Ref<model::Job> job_at(std::size_t row) const;
  Ref<model::Evaluation> eval_at(std::size_t row) const;
  /// Returns the allocation without its job.
  std::shared_ptr<model::Allocation> alloc_at(std::size_t row) const;
  /// Returns the row of the allocation's job, or nullopt if it has none.
  std::optional<std::size_t> job_of_alloc(std::size_t row) const;
  /// Starts to load the last rows into the processor's cache. Those are the evaluations, unless there are allocations.
  void prefetch_end() const;

 private:
  std::string_view bytes_of(std::size_t row) const;
  std::size_t add_job(const model::Job& job);

  std::string bytes_;
  std::vector<std::size_t> ends_;  // end offset of each row in `bytes_`
  std::uint32_t versions_ = 0;
  std::uint32_t first_eval_ = 0;
  std::uint32_t first_alloc_ = 0;
  // If `kept_job_` is null, job() unpacks `job_row_`, then sets the modify index and marks the job as dead.
  std::uint32_t job_row_ = 0;
  std::uint64_t job_modify_index_ = 0;
  Ref<model::Job> kept_job_;
};

}  // namespace core::state
