#include "core/server/requests/api_requests.hpp"

#include <utility>

namespace core::server {

void ApiRequests::on(Turn& turn, const WriteRequested& request) {
  if (!leader_.is_established()) return turn.output(Refused{request.tag, no_leader().message, false, no_leader().code});
  if (leader_.lead(turn).get<Restoring>().closes())
    return turn.output(Refused{request.tag, "a snapshot is being restored"});
  if (const std::string& error = replica_->log_write().error(); !error.empty())
    return turn.output(Refused{request.tag, "the leader cannot write its log: " + error});
  state::Command command = *request.command;
  writes_.emplace(replica_.propose(turn.now, std::move(command), Wish::of_a_user, turn.effects), request.tag);
}

// A leader with peers steps down, which ends its writes. A lone one would keep them waiting until its disk has room.
void ApiRequests::on(Turn& turn, const ImpairmentChanged&) {
  const std::string& error = replica_->log_write().error();
  if (error.empty() || replica_.peers().voters() > 1) return;
  for (const auto& [proposal, tag] : std::exchange(writes_, {}))
    turn.output(Refused{tag, "the leader cannot write its log, and may apply this request later: " + error});
}

void ApiRequests::on(Turn& turn, const RestoreRequested& request) {
  if (!leader_.is_established()) return turn.output(Refused{request.tag, no_leader().message, false, no_leader().code});
  leader_.lead(turn).get<Restoring>().restore(turn.now, request, turn.effects);
}

void ApiRequests::on(Turn& turn, const RemovePeerRequested& request) {
  const auto peer = replica_.find_peer(request.id, request.address);
  if (!peer) return turn.output(Refused{request.tag, peer.error()});
  if (leader_.leadership()) leader_.lead(turn).get<PeerSet>().removed_by_hand(turn.now, peer->id);
  writes_.emplace(replica_.change(turn.now, raft::RemoveServer{peer->id}, turn.effects), request.tag);
}

void ApiRequests::on(Turn& turn, const Consensus::Applied& applied) {
  if (!applied.proposal) return;
  if (const auto write = writes_.extract(*applied.proposal))
    turn.output(Committed{write.mapped(), applied.index, applied.result, applied.earlier});
}

void ApiRequests::on(Turn& turn, const Consensus::ConfigurationCommitted& committed) {
  if (!committed.proposal) return;
  if (const auto write = writes_.extract(*committed.proposal))
    turn.output(Committed{write.mapped(), replica_->state().index(), {}});
}

void ApiRequests::on(Turn& turn, const Consensus::ProposalFailed& failed) {
  if (const auto write = writes_.extract(failed.proposal))
    turn.output(Refused{write.mapped(), failed.error, false, failed.code});
}

void ApiRequests::on(Turn& turn, const Consensus::ReadReady& ready) {
  if (const auto read = reads_.extract(ready.read)) turn.output(ReadReady{read.mapped()});
}

void ApiRequests::on(Turn& turn, const Consensus::ReadRefused& refused) {
  if (const auto read = reads_.extract(refused.read)) turn.output(Refused{read.mapped(), refused.error});
}

}  // namespace core::server
