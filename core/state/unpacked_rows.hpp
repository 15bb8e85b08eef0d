// Caches the cold rows read through one State. As with hot rows, every read of a row returns the same pointer, which
// stays valid until the State is changed or destroyed. A copy of the cache starts empty.
//
// Concurrent reads are safe.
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

  /// Empties the cache. Must be called before any packed job is added or removed.
  void clear() { rows_.clear(); }
  std::size_t size() const { return rows_.size(); }

 private:
  Ref<void> held(const PackedJob& packed, std::size_t row, base::FunctionRef<Ref<void>()> unpack);

  std::map<std::pair<const PackedJob*, std::size_t>, Ref<void>> rows_;  // never iterated
  std::atomic_flag is_busy_;                                            // spin lock that guards `rows_`
};

}  // namespace core::state
