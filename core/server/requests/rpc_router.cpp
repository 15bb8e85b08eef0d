#include "core/server/requests/rpc_router.hpp"

#include <utility>

namespace core::server {

using wire::rpc::Failure;
using wire::rpc::FailureCode;

// A query is not served here if the client has seen a newer state than this server has. The exception is a leader with
// a valid lease, because the client can be ahead of it only if an operator restored an older state.
//
// A client without an index, as after its restart, is answered by the leader. A server that is still replaying its log
// would list allocations that have long been collected, and the client would run them again.
template <class Query>
void RpcRouter::route_query(Turn& turn, const Asked& asked, const Query& query, Duration wait) {
  if (auto refusal = allocs_.refusal(turn.now, query)) return turn.reply(asked, std::move(*refusal));
  if (query.min_index == 0 && !leader_.is_established()) return ask_leader(turn, asked, Duration{});
  if (query.min_index > replica_->state().index()) {
    if (!leader_.is_established()) return ask_leader(turn, asked, wait);
    if (!replica_.raft().lease_valid(turn.now.instant)) return turn.reply(asked, no_leader());
  }
  allocs_.serve(turn, asked, query);
}

void RpcRouter::route(Turn& turn, const Asked& asked) {
  if (const auto* query = base::get_if<wire::rpc::NodeAllocsWanted>(&asked.body))
    return route_query(turn, asked, *query, query->max_wait);
  if (const auto* query = base::get_if<wire::rpc::AllocsWanted>(&asked.body))
    return route_query(turn, asked, *query, Duration{});
  if (base::holds_alternative<wire::rpc::RaftPeersWanted>(asked.body)) return turn.reply(asked, bootstrap_.answer());
  // A cancellation needs no action, because a blocking call times out.
  if (base::holds_alternative<wire::rpc::Cancel>(asked.body)) return;
  if (!leader_.is_established()) return ask_leader(turn, asked, Duration{});
  if (!leader_.lead(turn).serve(turn.now, {asked.connection, asked.call}, asked.body, turn.effects))
    turn.reply(asked, Failure{"rpc error: not a request", FailureCode::unavailable});
}

void RpcRouter::ask_leader(Turn& turn, const Asked& asked, Duration wait) {
  const auto leader = pool_.leader_address();
  if (!leader || replica_->is_leader()) {
    if (held_.size() >= max_held) return turn.reply(asked, no_leader());
    return held_.push_back({asked, turn.now.instant + hold_timeout});
  }
  const wire::rpc::CallId call{open_call<Answered>(calls_, [this](Turn& later, Answered& answer) {
    if (const auto* const heard = base::get_if<wire::rpc::NodeHeard>(&answer.body))
      later.tell(LeaderIndexSeen{heard->index});
    later.reply(forwarded_.extract(answer.call).mapped().asked, std::move(answer.body));
  })};
  turn.output(Call{call, *leader, asked.body, wait});
  forwarded_.emplace(call, Forwarded{asked, *leader});
}

// Resends forwarded calls to the new leader, because the old one may be frozen. Client calls are safe to repeat, since
// clients retry them anyway.
void RpcRouter::on(Turn& turn, const Consensus::LeadershipChanged&) {
  const auto leader = pool_.leader_address();
  std::vector<wire::rpc::CallId> stale;
  for (const auto& [call, forwarded] : forwarded_)
    if (leader && forwarded.to != *leader) stale.push_back(call);
  for (const wire::rpc::CallId call : stale) {
    calls_.cancel({call.value});
    route(turn, forwarded_.extract(call).mapped().asked);
  }
  release_held(turn);
}

void RpcRouter::on(Turn&, const AskerLost& lost) {
  std::erase_if(held_, [&](const Held& one) { return one.asked.connection == lost.connection; });
}

void RpcRouter::release_held(Turn& turn) {
  if (held_.empty()) return;
  const bool can_go = leader_.is_established() || (pool_.leader_address() && !replica_->is_leader());
  while (!held_.empty() && (can_go || held_.front().until <= turn.now.instant)) {
    Asked next = std::move(held_.front().asked);
    held_.pop_front();
    if (can_go)
      route(turn, next);
    else if (replica_->is_leader())
      turn.reply(next, Failure{"Not ready to serve consistent reads", FailureCode::unavailable});
    else
      turn.reply(next, no_leader());
  }
}

}  // namespace core::server
