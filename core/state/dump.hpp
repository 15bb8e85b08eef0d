// Produces the records of a snapshot in order, with pauses, so that a large state can be written in parts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/state/record.hpp"
#include "core/state/state.hpp"

namespace core::state {

class Dump {
 public:
  /// Returns false to ask for a pause. The records that belong to the same row or cold job still follow.
  using Visit = base::FunctionRef<bool(const Record&)>;

  /// The state must outlive the dump, and must not change.
  explicit Dump(const State& state) : state_(state) {}

  /// Continues after the last pause. Returns true once all records have been visited.
  bool resume(Visit visit);

 private:
  void emit(const Record& record) { is_paused_ = !(*visit_)(record) || is_paused_; }
  /// Returns whether to go on after the row with this key.
  bool passed(const std::string& key);
  /// Runs the next step, unless it was finished before a pause. Returns whether to go on.
  bool step(base::FunctionRef<bool()> run);
  bool head();
  template <class Of>
  bool rows();
  std::vector<std::string> jobs_with_allocs() const;
  void cold_allocs(const PackedJob& packed);
  /// Returns false if it has paused before the job's last allocation.
  bool hot_allocs(const std::string& job_key);
  bool allocs();
  bool tail();
  /// Return the number of an allocation's job, and emit the job the first time.
  std::uint64_t job_number(const Tables::AllocRow& row);
  std::uint64_t job_number(const PackedJob& packed, std::size_t row);

  const State& state_;
  const Visit* visit_ = nullptr;  // during resume()
  bool is_paused_ = false;
  std::size_t step_ = 0;  // during resume()
  std::size_t steps_done_ = 0;
  std::string from_;                     // the lowest key that the unfinished step has not visited
  std::vector<std::string> alloc_jobs_;  // the keys of the jobs that have allocations
  std::size_t alloc_jobs_done_ = 0;
  std::size_t allocs_done_ = 0;  // of the next job

  std::map<std::pair<const PackedJob*, std::size_t>, std::uint64_t> cold_jobs_;  // looked up, never walked
  std::map<std::uint64_t, std::vector<std::pair<Ref<model::Job>, std::uint64_t>>> jobs_by_hash_;
  std::uint64_t jobs_ = 0;
};

}  // namespace core::state
