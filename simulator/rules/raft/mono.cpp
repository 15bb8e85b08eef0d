#include "simulator/rules/raft/mono.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace simulator::checkers {

std::optional<std::string> Mono::within_a_life(const Seen& seen, const Sight& sight) {
  const core::raft::Raft& raft = sight.raft;
  if (raft.term() < seen.term)
    return fmt::format("the term of {} decreased from {} to {}", sight.name, seen.term.value, raft.term().value);
  if (raft.commit_index() < seen.commit)
    return fmt::format("the commit index of {} decreased from {} to {}", sight.name, seen.commit.value,
                       raft.commit_index().value);
  if (sight.state.index() < seen.applied)
    return fmt::format("the applied index of {} decreased from {} to {}", sight.name, seen.applied,
                       sight.state.index());
  return std::nullopt;
}

std::optional<std::string> Mono::over_lives(const Seen& seen, const Sight& sight) {
  const core::raft::Raft& raft = sight.raft;
  if (raft.term() < seen.durable.term)
    return fmt::format("{} is in term {}, although it had already stored term {} on disk", sight.name,
                       raft.term().value, seen.durable.term.value);
  if (raft.term() == seen.durable.term && seen.durable.vote && raft.vote() != seen.durable.vote)
    return fmt::format("{} changed its vote in term {} from {} to {}", sight.name, raft.term().value,
                       *seen.durable.vote, raft.vote().value_or("nobody"));
  return std::nullopt;
}

std::optional<std::string> Mono::of_followers(Seen& seen, const Sight& sight) {
  const core::raft::Raft& raft = sight.raft;
  if (seen.led != raft.term() || seen.life != sight.life) seen.followers.clear();
  seen.led = raft.term();
  for (const core::raft::Progress& peer : raft.progress()) {
    const auto at = seen.followers.try_emplace(peer.id).first;
    const Seen::Follower before = std::exchange(at->second, {peer.match(), peer.next()});
    if (peer.match() < before.match)
      return fmt::format("{} lowered the match index of {} from {} to {}", sight.name, peer.id.get(),
                         before.match.value, peer.match().value);
    if (peer.next() <= peer.match())
      return fmt::format("on {}, peer {} has match index {} but next index {}", sight.name, peer.id.get(),
                         peer.match().value, peer.next().value);
    // What was under way may be lost. Of whom nothing is known, nothing was under way but a question.
    if (sight.connection_closed && peer.match() == core::raft::Index{} && peer.next() < before.next)
      return fmt::format("{} reset the next index of {} to {} from {} only because a connection closed", sight.name,
                         peer.id.get(), peer.next().value, before.next.value);
  }
  if (seen.followers.size() == raft.progress().size()) return std::nullopt;
  // Who was taken out and comes back begins anew.
  std::erase_if(seen.followers, [&](const auto& known) {
    return std::none_of(raft.progress().begin(), raft.progress().end(),
                        [&](const core::raft::Progress& peer) { return peer.id == known.first; });
  });
  return std::nullopt;
}

std::optional<std::string> Mono::saw(const Sight& sight) {
  Seen& seen = seen_[sight.server];
  if (seen.disk != sight.disk) seen = {};
  std::optional<std::string> wrong;
  if (seen.life == sight.life) wrong = within_a_life(seen, sight);
  if (!wrong) wrong = over_lives(seen, sight);
  if (!wrong && sight.raft.is_leader()) wrong = of_followers(seen, sight);
  const core::raft::Raft& raft = sight.raft;
  if (raft.hard_state_durable() && (raft.term() != seen.durable.term || raft.vote() != seen.durable.vote))
    seen.durable = {raft.term(), raft.vote()};
  seen.life = sight.life;
  seen.disk = sight.disk;
  seen.term = raft.term();
  seen.commit = raft.commit_index();
  seen.applied = sight.state.index();
  return wrong;
}

}  // namespace simulator::checkers
