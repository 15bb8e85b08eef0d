#include "core/server/leadership.hpp"

#include "core/server/impl.hpp"

namespace core::server {

Outcome outcome_of(std::uint64_t index, const state::Applied& result) {
  using Code = wire::rpc::FailureCode;
  const Code code = result.code == state::ErrorCode::node_not_found ? Code::node_not_found : Code::unavailable;
  return {index, result.error, code};
}

void settle(Now now, const Proposal& proposal, const Outcome& outcome, Effects& effects) {
  for (const Caller& caller : proposal.owed) {
    if (!outcome.is_applied())
      refuse(caller, outcome.code, outcome.error, effects);
    else if (!proposal.then)
      reply(caller, wire::rpc::Done{outcome.index}, effects);
  }
  if (proposal.then) proposal.then(now, outcome, effects);
}

// --- how the server comes to it and loses it ---

void Server::Impl::leadership_changed(Now now, Effects& effects) {
  const bool leads = consensus_->is_leader();
  if (leadership_ && !leads) {
    log(effects, world::LogLevel::info, "nomad", "cluster leadership lost");
    end_leadership({"No cluster leader", wire::rpc::FailureCode::no_leader}, effects);
  }
  if (!leadership_ && leads) {
    log(effects, world::LogLevel::info, "nomad", "cluster leadership acquired");
    begin_leadership();
  }
  leadership_lost_in_transfer(now, effects);
  send_away_at_ = leader_address() ? Instant::never() : now.instant + leaderless_patience;
  ask_new_leader(now, effects);
  release_held(now, effects);
}

void Server::Impl::establish(Now now, Effects& effects) {
  if (!leadership_ || is_established() || !consensus_->is_leader()) return;
  if (state().cluster_id().empty()) propose(now, state::SetClusterMetadata{rng_.uuid(), now.wall}, {}, effects);
  leadership_->begin(now, effects);
  release_held(now, effects);
}

// The state is another one: what was made of the old is let go of, and made anew.
void Server::Impl::start_over(Now now, Effects& effects) {
  end_leadership({"interrupted by a snapshot restore", wire::rpc::FailureCode::unavailable}, effects);
  begin_leadership();
  establish(now, effects);
}

void Server::Impl::begin_leadership() {
  leadership_.emplace(*this);
  leadership_->get<Nodes>().wait_until(nodes_have_until_);
}

void Server::Impl::end_leadership(const wire::rpc::Failure& why, Effects& effects) {
  leadership_->end(why, effects);
  std::erase_if(calls_, [](const auto& call) { return base::holds_alternative<RegionAnswer>(call.second); });
  leadership_.reset();
}

}  // namespace core::server
