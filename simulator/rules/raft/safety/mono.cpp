#include "simulator/rules/raft/safety/mono.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace simulator::raft_rules {

Wrong Mono::within_a_life(const Seen& seen, const View& view) {
  const core::raft::Raft& raft = view.raft;
  if (judged(raft.term() < seen.term))
    return fmt::format("the term of {} decreased from {} to {}", view.name, seen.term.value, raft.term().value);
  if (raft.term() == seen.term && seen.vote && raft.vote() != seen.vote)
    return fmt::format("{} votes for {} and {} in term {}", view.name, *seen.vote, raft.vote().value_or("nobody"),
                       seen.term.value);
  if (raft.commit_index() < seen.commit)
    return fmt::format("the commit index of {} decreased from {} to {}", view.name, seen.commit.value,
                       raft.commit_index().value);
  if (view.state_index < seen.applied)
    return fmt::format("the applied index of {} decreased from {} to {}", view.name, seen.applied, view.state_index);
  return std::nullopt;
}

Wrong Mono::over_lives(const Seen& seen, const View& view) {
  const core::raft::Raft& raft = view.raft;
  if (raft.term() < seen.durable.term)
    return fmt::format("{} is in term {}, although it had already stored term {} on disk", view.name, raft.term().value,
                       seen.durable.term.value);
  if (raft.term() == seen.durable.term && seen.durable.vote && raft.vote() != seen.durable.vote)
    return fmt::format("{} changed its vote in term {} from {} to {}", view.name, raft.term().value, *seen.durable.vote,
                       raft.vote().value_or("nobody"));
  return std::nullopt;
}

Wrong Mono::of_followers(Seen& seen, const View& view) {
  const core::raft::Raft& raft = view.raft;
  if (seen.led != raft.term() || seen.life != view.life) seen.followers.clear();
  seen.led = raft.term();
  for (const core::raft::Progress& peer : raft.progress()) {
    const auto at = seen.followers.try_emplace(peer.id).first;
    const Seen::Follower before = std::exchange(at->second, {peer.match(), peer.next(), peer.leaving()});
    if (before.is_leaving && !peer.leaving()) continue;  // it may have been dropped between the two views
    if (peer.match() < before.match)
      return fmt::format("{} lowered the match index of {} from {} to {}", view.name, peer.id.get(), before.match.value,
                         peer.match().value);
    if (peer.next() <= peer.match())
      return fmt::format("on {}, peer {} has match index {} but next index {}", view.name, peer.id.get(),
                         peer.match().value, peer.next().value);
    // What was under way may be lost. Of whom nothing is known, nothing was under way but a question.
    if (view.connection_closed && peer.match() == core::raft::Index{} && peer.next() < before.next)
      return fmt::format("{} reset the next index of {} to {} from {} only because a connection closed", view.name,
                         peer.id.get(), peer.next().value, before.next.value);
  }
  if (seen.followers.size() == raft.progress().size()) return std::nullopt;
  // A server that is removed and added again starts over.
  std::erase_if(seen.followers, [&](const auto& known) {
    return std::none_of(raft.progress().begin(), raft.progress().end(),
                        [&](const core::raft::Progress& peer) { return peer.id == known.first; });
  });
  return std::nullopt;
}

Wrong Mono::check_sent(const std::string& name, const core::raft::Send& send) {
  const auto* reply = std::get_if<core::raft::RequestVoteReply>(&send.message);
  if (reply == nullptr || !reply->granted) return std::nullopt;
  const auto [vote, is_new] = sent_votes_.try_emplace({name, reply->term}, send.to.get());
  if (is_new) memory_ += hash_of_fact(name, reply->term.value, vote->second);
  if (vote->second == send.to.get()) return std::nullopt;
  return fmt::format("{} votes for {} and {} in term {}", name, vote->second, send.to.get(), reply->term.value);
}

Wrong Mono::check(const View& view) {
  Seen& seen = seen_[view.server];
  if (seen.disk != view.disk) seen = {};
  Wrong wrong;
  if (seen.life == view.life) wrong = within_a_life(seen, view);
  if (!wrong) wrong = over_lives(seen, view);
  if (!wrong && view.raft.is_leader()) wrong = of_followers(seen, view);
  const core::raft::Raft& raft = view.raft;
  if (raft.hard_state_durable() && (raft.term() != seen.durable.term || raft.vote() != seen.durable.vote))
    seen.durable = {raft.term(), raft.vote()};
  seen.life = view.life;
  seen.disk = view.disk;
  seen.term = raft.term();
  seen.vote = raft.vote();
  seen.commit = raft.commit_index();
  seen.applied = view.state_index;
  return wrong;
}

}  // namespace simulator::raft_rules
