#include "simulator/rules/raft/level.hpp"

#include <fmt/format.h>

#include "core/server/consensus/entries.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::optional<std::string> Level::committed(const Commit& commit) {
  const std::uint32_t needed = core::server::level_of(commit.entry);
  if (needed <= highest_) return std::nullopt;
  highest_ = needed;
  for (NodeId node = 0; node < cluster_.servers(); ++node)
    if (cluster_.region_of(node) == region_ && !cluster_.has_left(node) &&
        judged(core::server::known_level(cluster_.level(node)) < needed))
      return fmt::format("{} runs release level {}, but committed entry {} requires level {}", cluster_.name(node),
                         cluster_.level(node), commit.entry.index.value, needed);
  return std::nullopt;
}

}  // namespace simulator::checkers
