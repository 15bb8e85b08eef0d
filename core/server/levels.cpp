// Tracks the servers' feature levels from gossip, which limit what the leader may write (README.md, "Levels").
#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "core/server/impl.hpp"

namespace core::server {

/// Returns the lowest feature level among the Raft peers and joining servers. Dead peers count too, because they may
/// come back with the same release.
RegionLevel Server::Impl::region_level() const {
  const std::uint32_t own = known_level(config_.level);
  const raft::Configuration& peers = consensus_->raft()->configuration();
  RegionLevel out{own, own < known_level(0) ? "this server" : ""};
  const auto count = [&](std::uint32_t level, const std::string& who) {
    if (level >= own) return;
    out.level = std::min(out.level, level);
    out.older += (out.older.empty() ? "" : ", ") + who;
  };
  for (const auto& [id, member] : membership_->region_servers())
    if (id != id_ && !is_stranger(member) && (member.alive() || peers.contains(id)))
      count(member.level, fmt::format("{} (version {})", member.name, member.build));
  for (const raft::Server& peer : peers.servers)
    if (peer.id != id_ && membership_->find(peer.id) == nullptr)
      count(1, fmt::format("{} (not seen in gossip yet)", peer.address));
  return out;
}

void Server::Impl::look_at_levels(Effects& effects) { consensus_->know(region_level(), effects.world); }

// Whether `to` runs the first release and the message needs a higher feature level. Such a message is not sent, because
// that release closes the connection when it cannot decode a message.
bool Server::Impl::is_beyond(const raft::ServerId& to, const raft::Message& message, Effects& effects) {
  const ServerMember* const member = membership_->find(to);
  if (member == nullptr || member->level > 1 || known_level(config_.level) == 1) return false;
  std::uint32_t needed = 1;
  if (const auto* append = base::get_if<raft::AppendEntries>(&message)) {
    for (const raft::Entry& entry : append->entries) needed = std::max(needed, level_of(entry));
  } else if (base::holds_alternative<raft::InstallSnapshot>(message)) {
    needed = std::max(needed, consensus_->state().level().level);
  }
  if (needed == 1) return false;
  if (leadership_ && leadership_->left_behind.insert(to).second)
    log(effects, world::LogLevel::error, "nomad",
        "cannot replicate to a server whose release is too old to read the log. Upgrade it",
        {{"server", member->name},
         {"version", member->build},
         {"level", std::to_string(member->level)},
         {"needed", std::to_string(needed)}});
  return true;
}

}  // namespace core::server
