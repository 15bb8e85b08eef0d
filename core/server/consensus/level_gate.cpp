#include "core/server/consensus/level_gate.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/server/world_effects.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server {
namespace {

constexpr std::size_t max_told_waiting = 64;  // things that wait for older servers: of more the log is not told

// A job's second group is no other thing than its first.
std::string without_places(const std::string& path) {
  std::string out;
  bool inside = false;
  for (const char c : path) {
    if (c == '[') inside = true;
    if (!inside) out += c;
    if (c == ']') inside = false;
  }
  return out;
}

}  // namespace

std::uint32_t LevelGate::level(std::uint32_t in_log) const {
  const std::uint32_t own = known_level(own_level_);
  if (region_.level == 0) return own;
  // What stands in the log already keeps no server out that is not out.
  return std::min(own, std::max(region_.level, in_log));
}

void LevelGate::know(RegionLevel region, std::uint32_t in_log, world::Effects& effects) {
  if (region == region_) return;
  const std::uint32_t before = level(in_log);
  region_ = std::move(region);
  if (level(in_log) <= before || waiting_.empty()) return;
  waiting_.clear();
  log(effects, world::LogLevel::info, "nomad", "enabling features that were waiting for older servers to be upgraded",
      {{"level", std::to_string(level(in_log))}});
}

std::expected<EncodedCommand, std::string> LevelGate::encode(state::Command command, Wish wish, std::uint32_t in_log,
                                                             world::Effects& effects) {
  auto encoded = encode_command({std::move(command)}, level(in_log), wish, version_, in_log);
  if (!encoded) {
    tell_waiting(encoded.error(), false, effects);
    return std::unexpected(
        fmt::format("{} is not supported by all servers in the region and would be lost on: {}. Upgrade them first, or "
                    "do not use it",
                    encoded.error(), region_.older));
  }
  // Only so large an entry can have more items than its readers take. What users write was checked (row_limits.hpp).
  if (wish == Wish::of_a_server && encoded->plain_bytes > wire::protobuf::max_elements) {
    if (const auto read = decode_command({.kind = encoded->kind, .payload = encoded->payload}); !read)
      return std::unexpected("command is too large for one log entry: " + read.error().error);
  }
  for (const std::string& what : encoded->left_out) tell_waiting(what, true, effects);
  return encoded;
}

void LevelGate::tell_waiting(const std::string& what, bool left_out, world::Effects& effects) {
  if (waiting_.size() >= max_told_waiting || !waiting_.insert(without_places(what)).second) return;
  log(effects, world::LogLevel::warn, "nomad",
      left_out ? "omitting a field that some servers do not support until they are upgraded"
               : "rejecting a write that some servers do not support until they are upgraded",
      {{"what", without_places(what)}, {"servers", region_.older}});
}

}  // namespace core::server
