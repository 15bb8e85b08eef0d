// An allocation's two files in the state folder: whether they are up to date, and the write that makes them so.
//
// Invariant: at most one write is under way. It ends only by the disk's answer, however long that takes.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "core/client/store.hpp"

namespace core::client {

class AllocRecord {
 public:
  /// `exists`: the files were read at the start.
  AllocRecord(Calls& calls, const Store& store, bool exists)
      : store_(store), calls_(calls), exists_(exists), has_old_alloc_(!exists) {}

  void tasks_changed() { is_outdated_ = true; }
  void alloc_changed() { is_outdated_ = has_old_alloc_ = true; }
  /// Something has changed, and a write may begin now.
  bool wants_write() const { return is_outdated_ && std::holds_alternative<Idle>(state_); }
  /// Only if it wants_write(). AllocProgressed is told when there is a result.
  void write(Turn& turn, const model::Allocation& alloc, const StoredTasks& tasks);
  /// The same for a store that keeps nothing: the result is there at once.
  void skip_write();
  /// Of the write that has ended, once: the disk's error, or "".
  std::optional<std::string> take_result() { return std::exchange(result_, std::nullopt); }
  void wake(Turn& turn);
  Instant deadline() const;

  /// A next life of the agent will know of the allocation.
  bool exists() const { return exists_; }
  bool is_current() const { return !is_outdated_ && std::holds_alternative<Idle>(state_); }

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
  bool has_old_alloc_;        // the next write includes the file with the job
  std::optional<std::string> result_;
};

}  // namespace core::client
