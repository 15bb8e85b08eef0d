// Builds the effects that several components need: log lines and atomic file replacement.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/world/world.hpp"

namespace core::server {

inline void log(world::Effects& effects, world::LogLevel level, std::string module, std::string message,
                std::vector<world::LogField> fields = {}) {
  effects.push_back(world::Logged{level, std::move(module), std::move(message), std::move(fields)});
}

/// Converts the level of a note from Raft or gossip.
template <class Level>
world::LogLevel log_level(Level level) {
  if (level == Level::debug) return world::LogLevel::debug;
  if (level == Level::warn) return world::LogLevel::warn;
  return level == Level::error ? world::LogLevel::error : world::LogLevel::info;
}

/// Appends the operations that durably replace a file. A crash leaves either the old or the new content.
inline void replace_file(std::vector<world::DiskOp>& ops, const std::string& directory, const char* name,
                         std::string bytes, const char* temporary_suffix = ".new") {
  const std::string path = directory + "/" + name;
  const std::string temporary = path + temporary_suffix;
  ops.insert(ops.end(), {world::Remove{temporary}, world::WriteAt{temporary, 0, std::move(bytes)},
                         world::Sync{temporary}, world::Rename{temporary, path}, world::SyncDirectory{directory}});
}

}  // namespace core::server
