// An allocation's folder on the host, with the data that it takes over from its predecessor.
//
//   Absent -> Making -> [migrating ->] Present -> Removed
//               +--> Failed <--+
//
// A folder that an earlier life of the agent has made is Present at once, but whole only when the host has restored it:
// a reboot takes the mounts for secrets away, and a power loss may take folders, too. That is tried until it succeeds.
//
// It tells the tasks what happens, by their events.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "core/client/alloc/alloc_data.hpp"
#include "core/client/alloc/alloc_tasks.hpp"

namespace core::client {

/// The allocation whose data another one may take over.
struct Predecessor {
  std::string id;        // empty: there is none
  bool is_here = false;  // on this node
};

class AllocFolder {
 public:
  /// `stored` is null for a new allocation.
  AllocFolder(Turn& turn, const Facilities& facilities, const Placement& placement, AllocTasks& tasks,
              const StoredTasks* stored);

  /// Only if it is_absent(), and the allocation is on the disk: a folder that no next life of the agent knows of would
  /// stay for ever.
  void make(Turn& turn, const Predecessor& predecessor);
  /// The host's answer to that.
  void made(Turn& turn, const world::AllocDirMade& answer);
  /// All tasks have ended, so nothing is migrated or restored any more.
  void stop();
  /// To make room. Only if it is_present().
  void remove(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  bool is_absent() const { return std::holds_alternative<Absent>(state_); }
  bool is_migrating() const { return std::holds_alternative<DataMigration>(state_); }
  bool is_present() const { return std::holds_alternative<Present>(state_); }
  /// Tasks may be prepared in it.
  bool is_whole() const { return is_present() && !restoring_; }
  /// StoredTasks::boot_id
  const std::string& boot_id() const { return boot_id_; }
  bool was_made() const { return is_present() || std::holds_alternative<Removed>(state_); }
  /// A successor takes its data over: the group's disk is sticky, or migrates.
  bool is_inherited() const;

 private:
  struct Absent {};
  struct Making {
    PendingEvent answer;
    std::string migrate_from;  // an allocation on another node; empty: none
  };
  struct Present {};
  struct Failed {};  // or given up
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
  void become_present(Turn& turn);

  const Facilities& facilities_;
  const Placement& placement_;
  AllocTasks& tasks_;
  std::variant<Absent, Making, DataMigration, Present, Failed, Removed> state_;
  std::optional<Restoring> restoring_;  // only while it is Present
  std::string boot_id_;
};

}  // namespace core::client
