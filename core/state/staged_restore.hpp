// The tables of a large restore, built part by part beside the current ones, so that no command takes long to apply.
//
// They are derived from Tables::restore_parts(), which alone is hashed and written to snapshots.
#pragma once

#include <expected>
#include <string>
#include "core/state/restore.hpp"

namespace core::state {

class StagedRestore {
 public:
  /// `part` must be a new result of as_restored(). Its allocations get their jobs, and become rows of the tables.
  void add(const RestorePart& part);
  /// Returns the tables, or the first error in any part.
  std::expected<Tables, std::string> tables() const;

 private:
  Restore restore_;
  std::string error_;
};

/// Applies as_restored_at() to each entry. The allocations are copies that nobody else holds.
Ref<RestorePart> as_restored(const RestorePart& part);
/// Returns an entry of a part without the job that StagedRestore::add() has given it.
SnapshotEntry as_written(const RestorePart& part, const SnapshotEntry& entry);

}  // namespace core::state
