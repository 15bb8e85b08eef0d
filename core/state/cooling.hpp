// Moves jobs between the hot and cold tables. A job's location never affects query results or the state hash.
//
// Apply reads and writes only hot rows, so the jobs that a command refers to are unpacked before the command is
// applied. A dead job is packed after `entries_until_packed` more log entries.
#pragma once

#include <cstdint>
#include <vector>

#include "core/state/command.hpp"
#include "core/state/tables.hpp"

namespace core::state {

class Cooling {
 public:
  /// How many log entries a dead job stays unpacked. Recently ended jobs are still read and changed, and the server's
  /// event log keeps their rows in memory anyway.
  static constexpr std::uint64_t entries_until_packed = 500;

  void before(const Command& command, std::uint64_t log_index, Tables& tables);
  /// Records the dead jobs that a command touched, and packs jobs that are due, up to a limited number of rows.
  void after(const std::vector<Touched>& touched, std::uint64_t log_index, Tables& tables);

 private:
  void note(std::string_view job_key, std::uint64_t log_index, const Tables& tables);

  PersistentMap<bool> dead_;  // dead jobs waiting to be packed, keyed by sortable(log index) and job key
};

}  // namespace core::state
