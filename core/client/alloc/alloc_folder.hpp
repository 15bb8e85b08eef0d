// Manages an allocation directory on the host, including data inherited from the previous allocation.
//
//   Absent -> Making -> [migrating ->] Present -> Removed
//               +--> Failed <--+
//
// After an agent restart, an existing directory starts in the Present state, but cannot be used until the host has
// restored it. This is needed because a reboot removes the secrets mounts, and directories can be lost in a power
// failure. The restore is retried until it succeeds.
//
// Progress and errors are reported as task events.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "core/client/alloc/alloc_data.hpp"
#include "core/client/alloc/alloc_tasks.hpp"

namespace core::client {

/// The previous allocation, whose data may be inherited.
struct Predecessor {
  std::string id;           // empty if there is no previous allocation
  bool is_here = false;     // true if it is on this node
  bool is_removed = false;  // true if it is on this node, but its directory was garbage collected
};

class AllocFolder {
 public:
  /// `stored` is null for a new allocation.
  AllocFolder(Turn& turn, const Facilities& facilities, const Placement& placement, AllocTasks& tasks,
              const StoredTasks* stored);

  /// Creates the directory. Requires is_absent(). The allocation must already be persisted, or a restarted agent would
  /// not know about the directory and would never remove it.
  void make(Turn& turn, const Predecessor& predecessor);
  /// Handles the host's response to a request to create or restore the directory.
  void made(Turn& turn, const world::AllocDirMade& answer);
  /// Cancels any migration or restore. Call when all tasks have ended.
  void stop();
  /// Removes the directory to free disk space. Requires is_present().
  void remove(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  bool is_absent() const { return base::holds_alternative<Absent>(state_); }
  bool is_migrating() const { return base::holds_alternative<DataMigration>(state_); }
  bool is_present() const { return base::holds_alternative<Present>(state_); }
  /// True if the directory is ready for tasks to be prepared.
  bool is_whole() const { return is_present() && !restoring_; }
  /// See StoredTasks::boot_id.
  const std::string& boot_id() const { return boot_id_; }
  bool was_made() const { return is_present() || base::holds_alternative<Removed>(state_); }
  /// True if a replacement allocation inherits the data, because the ephemeral disk has `sticky` or `migrate` set.
  bool is_inherited() const;

  // For programs of release 0.3.0; defined in simulator/package/released.
  AllocFolder(const Facilities& facilities, const Placement& placement, AllocTasks& tasks, bool exists);
  template <class = void>  // so that a braced list selects the other overload
  void made(Turn& turn, const std::string& error);
  void stop_migration();

 private:
  struct Absent {};
  struct Making {
    PendingEvent answer;
    std::string migrate_from;  // ID of the remote allocation to copy data from, or empty
  };
  struct Present {};
  struct Failed {};  // setup failed or was cancelled
  struct Removed {};

  struct Restoring {
    world::MakeAllocDir::Mode mode;
    std::optional<PendingEvent> answer{};
    Instant retry_at = Instant::never();
    bool has_failed = false;
  };

  world::MakeAllocDir order() const;
  void restore(Turn& turn);
  void restored(Turn& turn, const world::AllocDirMade& answer);
  void migrate(Turn& turn, const std::string& from);
  void warn_about_data(Turn& turn, const Predecessor& predecessor);
  void become_present(Turn& turn);

  const Facilities& facilities_;
  const Placement& placement_;
  AllocTasks& tasks_;
  std::variant<Absent, Making, DataMigration, Present, Failed, Removed> state_;
  std::optional<Restoring> restoring_;  // set only in state Present
  std::string boot_id_;
};

}  // namespace core::client
