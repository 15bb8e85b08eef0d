#include "core/server/consensus/levels.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/text.hpp"

namespace core::server {
namespace {

constexpr std::uint32_t level_of_founders = 5;  // earlier releases do not write the file

}  // namespace

// A line that cannot be read is skipped, so that its server counts as level 1, which is always safe.
void Levels::begin(Turn& turn, std::string_view founders) {
  has_joined_ = !replica_.peers().servers.empty();
  if (has_joined_)
    for (const std::string_view line : base::split(founders, "\r\n"))
      if (const auto words = base::split(line, " "); words.size() == 2)
        founders_.emplace(words[0], std::max(1U, base::parse_number<std::uint32_t>(words[1]).value_or(1)));
  update(turn);
}

void Levels::on(Turn& turn, const Consensus::ConfigurationChanged&) {
  if (!replica_.peers().servers.empty() && !std::exchange(has_joined_, true) &&
      replica_.peers().is_voter(replica_.id()) && replica_->state().index() == 0 &&
      known_level(config_.level) >= level_of_founders)
    store_founders(turn);
  update(turn);
}

// A new cluster's state has no level yet, and a restart forgets what gossip has told.
void Levels::store_founders(Turn& turn) {
  std::string text;
  for (const auto& [id, member] : pool_->region_servers()) {
    if (id == replica_.id() || !replica_.peers().contains(id)) continue;
    founders_.emplace(id, member.level);
    text += fmt::format("{} {}\n", id, member.level);
  }
  if (text.empty()) return;
  std::vector<world::DiskOp> ops;
  replace_file(ops, config_.directory, founders_file, std::move(text));
  replica_->write_aside(std::move(ops), turn.out);
}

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
      count(founders_.contains(peer.id) ? founders_.at(peer.id) : 1,
            fmt::format("{} (not seen in gossip yet)", peer.address));
  return out;
}

}  // namespace core::server
