// The names in all jobs, stored side by side, so that a search for a part of a name reads no job. Jobs with adjacent
// keys share a block, and a change rewrites one block. A summary of each block tells the best match that it can have,
// so a search skips the blocks that have none, or none that its caller still wants.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/base/budget.hpp"
#include "core/base/function_ref.hpp"
#include "core/model/job.hpp"
#include "core/state/persistent_map.hpp"

namespace core::state {

/// Copies `text` to `out`, with its ASCII letters in lower case.
void fold_case(std::string_view text, std::string& out);
/// Returns the first position from `at` on where `text` has `folded` in any case, or npos. `folded` is not empty.
std::size_t find_folded(std::string_view text, std::string_view folded, std::size_t at = 0);

class JobNames {
 public:
  enum class Kind : char { job, group, group_service, task, task_service, image, command, java_class };
  struct Found {
    Kind kind;
    std::string_view name;
    std::size_t at;  // the offset of the first match in the name
    /// The namespace and the job's ID, followed by the group and the task that contain the name, if any.
    std::span<const std::string_view> scope;
  };

  /// Adds the job's names, or replaces them.
  void put(const model::Job& job);
  void erase(const model::Job& job);
  /// Visits the names that contain `folded` in any case, in no useful order. `folded` comes from fold_case(), and is
  /// not empty. Stops when the budget is used up.
  void find(std::string_view folded, base::Budget& budget, base::FunctionRef<void(const Found&)> visit) const;
  /// The same, but first asks `wants` about the best match of each kind that a block can have, and leaves out that
  /// kind if the answer is no. A lower `at` is better, then a shorter name, then a lower name, then a lower scope.
  void find(std::string_view folded, base::Budget& budget, base::FunctionRef<void(const Found&)> visit,
            base::FunctionRef<bool(const Found& best_possible)> wants) const;

  friend bool operator==(const JobNames& a, const JobNames& b) { return a.all_records() == b.all_records(); }

 private:
  struct Block;

  void replace(const model::Job& job, std::string_view names);
  /// Stores the records in as many blocks as they need. The last one gets `bound` as its key.
  void store(std::string bound, std::string_view records);
  std::string all_records() const;

  /// By an upper bound of the keys in the block. The bounds depend on the order of changes.
  PersistentMap<std::shared_ptr<const Block>> blocks_;
};

}  // namespace core::state
