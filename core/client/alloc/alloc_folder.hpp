// An allocation's folder on the host, with the data that it takes over from its predecessor.
//
//   Absent -> Making -> [migrating ->] Present -> Removed
//               +--> Failed <--+
//
// It tells the tasks what happens, by their events.
#pragma once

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
  AllocFolder(const Facilities& facilities, const Placement& placement, AllocTasks& tasks, bool exists);

  /// Only if it is_absent(), and the allocation is on the disk: a folder that no next life of the agent knows of would
  /// stay for ever.
  void make(Turn& turn, const Predecessor& predecessor);
  /// The host's answer to that.
  void made(Turn& turn, const std::string& error);
  /// All tasks have ended, so no data is needed.
  void stop_migration();
  /// To make room. Only if it is_present().
  void remove(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  bool is_absent() const { return std::holds_alternative<Absent>(state_); }
  bool is_migrating() const { return std::holds_alternative<DataMigration>(state_); }
  bool is_present() const { return std::holds_alternative<Present>(state_); }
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

  void migrate(Turn& turn, const std::string& from);
  void become_present(Turn& turn);

  const Facilities& facilities_;
  const Placement& placement_;
  AllocTasks& tasks_;
  std::variant<Absent, Making, DataMigration, Present, Failed, Removed> state_;
};

}  // namespace core::client
