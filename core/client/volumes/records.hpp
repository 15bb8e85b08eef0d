// What the two kinds of volumes share: the count of changes to the file "volumes", and their lines in the log.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/client/turn.hpp"

namespace core::client {

/// Counts the changes, so that whoever made one can wait until it is on the disk.
struct VolumeRecords {
  std::uint64_t changed = 0;
  std::uint64_t saved = 0;
};

inline void warn_of_volume(Turn& turn, std::string message, std::vector<world::LogField> fields) {
  turn.log(world::LogLevel::warn, std::move(message), std::move(fields), "client.volumes");
}

}  // namespace core::client
