// Writes an allocation's two files in the state directory and tracks whether they are up to date.
//
// Invariant: at most one write is in progress. A write never times out; it ends only when the disk responds.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "core/client/store.hpp"

namespace core::client {

class AllocRecord {
 public:
  /// `exists` is true if the files were loaded at startup.
  AllocRecord(Calls& calls, const Store& store, bool exists)
      : store_(store), calls_(calls), exists_(exists), has_old_alloc_(!exists) {}

  void tasks_changed() { is_outdated_ = true; }
  void alloc_changed() { is_outdated_ = has_old_alloc_ = true; }
  /// True if there are unsaved changes and a write can start now.
  bool wants_write() const { return is_outdated_ && base::holds_alternative<Idle>(state_); }
  /// Starts writing the state to disk. Requires wants_write(). Emits AllocProgressed when the write completes.
  void write(Turn& turn, const model::Allocation& alloc, const StoredTasks& tasks);
  /// Call instead of write() if the store is not persistent. take_result() then returns success immediately.
  void skip_write();
  /// Returns and clears the result of the last write: the disk error, or "" on success.
  std::optional<std::string> take_result() { return std::exchange(result_, std::nullopt); }
  void wake(Turn& turn);
  Instant deadline() const;

  /// True if the allocation will be restored after an agent restart.
  bool exists() const { return exists_; }
  bool is_current() const { return !is_outdated_ && base::holds_alternative<Idle>(state_); }

 private:
  struct Idle {};
  struct Writing {};
  struct Failed {
    Instant retry_at;
  };

  void written(Turn& turn, const std::string& alloc_id, const std::string& error);

  const Store& store_;
  Calls::Owner calls_;
  std::variant<Idle, Writing, Failed> state_;
  bool exists_;
  bool is_outdated_ = false;  // something has changed since the last write began
  bool has_old_alloc_;        // the allocation file (which contains the job) must also be rewritten
  std::optional<std::string> result_;
};

}  // namespace core::client
