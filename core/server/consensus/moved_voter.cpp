#include "core/server/consensus/moved_voter.hpp"

#include <algorithm>

#include "core/base/variant.hpp"

namespace core::server {

bool MovedVoter::admits(const raft::Configuration& peers, const raft::ServerId& self, CommitMark own_end,
                        const raft::ServerId& from, const raft::Message& message) {
  // The log of whoever the message helps to elect. A voter that grants this server its vote has no longer log.
  CommitMark candidate = own_end;
  if (const auto* const trial = base::get_if<raft::RequestPreVote>(&message)) {
    candidate = {trial->last_term, trial->last_index};
  } else if (const auto* const request = base::get_if<raft::RequestVote>(&message)) {
    candidate = {request->last_term, request->last_index};
  } else if (const auto* const reply = base::get_if<raft::RequestPreVoteReply>(&message);
             reply == nullptr || !reply->granted) {
    return true;
  }
  if (peers.is_voter(from)) ends_[from] = std::max(ends_[from], candidate);
  return std::ranges::all_of(peers.servers, [&](const raft::Server& peer) {
    if (peer.id == self || peer.suffrage != raft::Suffrage::voter) return true;
    const auto end = ends_.find(peer.id);
    return end != ends_.end() && end->second <= candidate;
  });
}

}  // namespace core::server
