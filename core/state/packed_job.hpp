// All rows of one dead job as one immutable string of bytes: a small part of what they take as structs.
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
  std::vector<Ref<model::Evaluation>> evals;  // by id
  std::vector<Ref<model::Allocation>> allocs;
};

/// Whether the job has ended for good. A service that is scaled to zero is dead, too, but is never collected.
bool has_ended(const model::Job& dead_job);

/// Its rows are numbered: the versions, other copies of the job that allocations hold, the evaluations, the
/// allocations. Each call that returns a row unpacks it anew.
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
  /// The row of a job that has not ended, or has never run, is kept as it is, for lists. Null: job() has to unpack it.
  const model::Job* kept_job() const { return kept_job_.get(); }
  /// A version, or the job of an allocation.
  Ref<model::Job> job_at(std::size_t row) const;
  Ref<model::Evaluation> eval_at(std::size_t row) const;
  /// Without its job.
  std::shared_ptr<model::Allocation> alloc_at(std::size_t row) const;
  /// Nothing: the allocation has no job.
  std::optional<std::size_t> job_of_alloc(std::size_t row) const;

 private:
  std::string_view bytes_of(std::size_t row) const;
  std::size_t add_job(const model::Job& job);

  std::string bytes_;
  std::vector<std::size_t> ends_;  // of each row in `bytes_`
  std::uint32_t versions_ = 0;
  std::uint32_t first_eval_ = 0;
  std::uint32_t first_alloc_ = 0;
  // The job itself is kept, or it is that row with this modify index, and dead.
  std::uint32_t job_row_ = 0;
  std::uint64_t job_modify_index_ = 0;
  Ref<model::Job> kept_job_;
};

}  // namespace core::state
