// Defines what host and CSI volumes share: the change counter of the "volumes" state file, and a logging helper.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/client/turn.hpp"

namespace core::client {

/// Numbers the changes, so that a caller can wait until its change is persisted.
struct VolumeRecords {
  std::uint64_t changed = 0;
  std::uint64_t saved = 0;
};

inline void warn_of_volume(Turn& turn, std::string message, std::vector<world::LogField> fields) {
  turn.log(world::LogLevel::warn, std::move(message), std::move(fields), "client.volumes");
}

}  // namespace core::client
