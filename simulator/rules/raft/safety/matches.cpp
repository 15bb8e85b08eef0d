#include "simulator/rules/raft/safety/matches.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::raft_rules {

Wrong Matches::check(const View& view, const Disks& disks) {
  if (ids_[view.server] != view.id) ids_[view.server] = view.id;
  if (!view.raft.is_leader()) return std::nullopt;
  std::uint64_t replacements = 0;
  for (std::size_t server = 0; server < ids_.size(); ++server) replacements += disks.summary(server).replacements;
  auto& elected = elected_[view.server];
  if (elected.first != view.raft.term()) elected = {view.raft.term(), replacements};
  if (elected.second != replacements) return std::nullopt;  // a replaced disk took acknowledged entries with it
  for (const core::raft::Progress& peer : view.raft.progress()) {
    const auto follower = static_cast<std::size_t>(std::ranges::find(ids_, peer.id.get()) - ids_.begin());
    if (follower == ids_.size() || peer.match() == core::raft::Index{}) continue;
    const Disks::Summary disk = disks.summary(follower);
    if (disk.hard_state.term > view.raft.term()) continue;
    const auto term = view.raft.log().term_at(peer.match());
    const bool holds = term ? disks.holds(follower, peer.match(), *term)
                            : peer.match() <= std::min(view.raft.last_index(), std::max(disk.last, disk.snapshot));
    if (judged(!holds))
      return fmt::format("{} has match index {} for {}, whose disk does not hold that entry", view.name,
                         peer.match().value, peer.id.get());
  }
  return std::nullopt;
}

}  // namespace simulator::raft_rules
