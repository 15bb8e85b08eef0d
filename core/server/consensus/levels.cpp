#include "core/server/consensus/levels.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace core::server {

// Returns the lowest feature level among the Raft peers and joining servers. Dead peers count too, because they may
// come back with the same release.
RegionLevel Levels::region_level() const {
  const std::uint32_t own = known_level(config_.level);
  const raft::Configuration& peers = replica_.peers();
  RegionLevel out{own, own < known_level(0) ? "this server" : ""};
  const auto count = [&](std::uint32_t level, const std::string& who) {
    if (level >= own) return;
    out.level = std::min(out.level, level);
    out.older += (out.older.empty() ? "" : ", ") + who;
  };
  for (const auto& [id, member] : pool_->region_servers())
    if (id != replica_.id() && !cluster_.is_stranger(member) && (member.alive() || peers.contains(id)))
      count(member.level, fmt::format("{} (version {})", member.name, member.build));
  for (const raft::Server& peer : peers.servers)
    if (peer.id != replica_.id() && pool_->find(peer.id) == nullptr)
      count(1, fmt::format("{} (not seen in gossip yet)", peer.address));
  return out;
}

}  // namespace core::server
