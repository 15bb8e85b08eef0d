#include "core/server/membership/transfer.hpp"

#include <utility>

#include <fmt/format.h>

namespace core::server {

void Transfer::on(Turn& turn, const TransferRequested& request) {
  const auto refuse_it = [&](std::string why) { turn.output(Refused{request.tag, std::move(why)}); };
  if (!replica_->is_leader()) return refuse_it("No cluster leader");
  if (transfer_ || is_leaving_) return refuse_it("leadership transfer in progress");
  std::optional<raft::ServerId> target;
  if (!request.id.empty() || !request.address.empty()) {
    const auto peer = replica_.find_peer(request.id, request.address);
    if (!peer) return refuse_it(peer.error());
    if (peer->suffrage != raft::Suffrage::voter)
      return refuse_it("server \"" + peer->id + "\" is not a voter and cannot become the leader");
    target = peer->id;
  }
  transfer_ = Transferring{request.tag, target.value_or("")};
  replica_.run(turn, &Consensus::transfer, std::move(target));
}

// Raft has given up, or this server has stepped down. The next leader may not be known yet.
void Transfer::on(Turn& turn, const Consensus::TransferEnded& ended) {
  if (transfer_ && ended.error.empty()) {
    transfer_->until = turn.now.instant + new_leader_timeout;
    return try_to_finish(turn);
  }
  if (const auto transfer = std::exchange(transfer_, std::nullopt)) turn.output(Refused{transfer->tag, ended.error});
  // Nothing could be proposed during the transfer, so an aborted restore may have left its parts behind.
  if (leader_.is_established()) leader_.lead(turn).get<Restoring>().drop_parts(turn.now, turn.effects);
}

void Transfer::try_to_finish(Turn& turn) {
  if (!transfer_ || transfer_->until == Instant::never()) return;
  const auto& leader = replica_.raft().leader();
  if (!leader && transfer_->until > turn.now.instant) return;
  const Transferring done = *std::exchange(transfer_, std::nullopt);
  const bool went_well = leader && *leader != replica_.id() && (done.target.empty() || *leader == done.target);
  if (went_well) return turn.output(Committed{done.tag, replica_->state().index(), {}});
  turn.output(Refused{
      done.tag, !leader ? "this server lost its leadership, and the new leader is not known yet"
                        : fmt::format("this server lost its leadership, and server \"{}\" was elected", *leader)});
}

}  // namespace core::server
