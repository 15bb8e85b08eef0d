// The names in all jobs, stored side by side, so that a search for a part of a name reads no job. Jobs are spread over
// a fixed number of strings by the hash of their IDs, and a change rewrites one string. A search skips the strings that
// lack a sequence of three of its letters.
#pragma once

#include <bitset>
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

  friend bool operator==(const JobNames&, const JobNames&) = default;

 private:
  /// One bit for the hash of each three adjacent bytes of a text, in any case.
  using Trigrams = std::bitset<512>;
  static Trigrams trigrams_in(std::string_view text);

  struct Bucket {
    std::shared_ptr<const std::string> records;  // sorted, so that they do not depend on the order of changes
    Trigrams trigrams;
    friend bool operator==(const Bucket& a, const Bucket& b) { return *a.records == *b.records; }
  };

  void replace(const model::Job& job, std::string_view names);

  PersistentMap<Bucket> buckets_;
};

}  // namespace core::state
