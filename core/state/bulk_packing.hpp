// Packs all dead jobs of the tables in three steps, each of which can use several threads. A server does this at its
// start, when nothing else may read or change the tables.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/state/tables.hpp"

namespace core::state {

class BulkPacking {
 public:
  explicit BulkPacking(const Tables& tables);

  /// Call this for each part from 0 to `parts` - 1. The calls may run at the same time.
  void pack(const Tables& tables, std::size_t part, std::size_t parts);
  /// Then call these two, which may run at the same time.
  void add_cold(Tables& tables);
  void erase_hot(Tables& tables);

 private:
  struct Job {
    std::string key;
    Ref<PackedJob> packed{};  // null if the job stays hot
    // Each of the last two steps releases its own references, so the later one frees a row.
    JobRows to_add{};
    JobRows to_erase{};
  };

  std::vector<Job> jobs_;
};

}  // namespace core::state
