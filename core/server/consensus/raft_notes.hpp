// Turns Raft's notes into log lines. Raft knows servers by ID and address, and operators know them by name.
#pragma once

#include <map>
#include <string>

#include "core/raft/raft.hpp"
#include "core/world/world.hpp"

namespace core::server {

class RaftNotes {
 public:
  /// `names` has each server's name under its ID and under its address.
  void set_names(std::map<std::string, std::string> names) { names_ = std::move(names); }
  /// Logs the note, unless it repeats the last warning, as a candidate without a quorum does every second or two.
  void log(Instant now, raft::Note note, world::Effects& effects);

 private:
  std::map<std::string, std::string> names_;
  std::string last_warning_;
  Instant repeats_until_;
};

}  // namespace core::server
