// The cold rows that were read through one State. It holds them, so that a pointer to a row is good for as long as that
// State is neither changed nor gone, and the same row is the same pointer, as with hot rows. A copy starts empty.
//
// Threads: any number may read through one.
#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <memory>
#include <utility>

#include "core/base/function_ref.hpp"
#include "core/state/packed_job.hpp"

namespace core::state {

class UnpackedRows {
 public:
  UnpackedRows();
  UnpackedRows(const UnpackedRows& other);
  UnpackedRows(UnpackedRows&& other) noexcept;
  UnpackedRows& operator=(const UnpackedRows& other);
  UnpackedRows& operator=(UnpackedRows&& other) noexcept;
  ~UnpackedRows();

  Ref<model::Job> job(const PackedJob& packed);
  Ref<model::Job> job_at(const PackedJob& packed, std::size_t row);
  Ref<model::Evaluation> eval_at(const PackedJob& packed, std::size_t row);
  Ref<model::Allocation> alloc_at(const PackedJob& packed, std::size_t row);

  /// Before the packed jobs change.
  void clear() { rows_.clear(); }
  std::size_t size() const { return rows_.size(); }

 private:
  Ref<void> held(const PackedJob& packed, std::size_t row, base::FunctionRef<Ref<void>()> unpack);

  std::map<std::pair<const PackedJob*, std::size_t>, Ref<void>> rows_;  // looked up, never walked
  std::atomic_flag is_busy_;                                            // for one look-up or insert
};

}  // namespace core::state
