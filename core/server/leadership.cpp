#include "core/server/leadership.hpp"

#include <algorithm>

#include "core/server/impl.hpp"

namespace core::server {
namespace {

template <class>
Server::Impl& for_each_duty(Server::Impl& server) {
  return server;
}

template <class Act>
void each(Leadership::Duties& duties, const Act& act) {
  std::apply([&](auto&... duty) { (act(duty), ...); }, duties);
}

}  // namespace

template <class... Each>
Leadership::Leadership(Server::Impl& server, std::tuple<Each...>*) : duties_(for_each_duty<Each>(server)...) {}
Leadership::Leadership(Server::Impl& server) : Leadership(server, static_cast<Duties*>(nullptr)) {}

void Leadership::begin(Now now, Effects& effects) {
  established_ = true;
  each(duties_, [&](auto& duty) {
    if constexpr (requires { duty.begin(now, effects); }) duty.begin(now, effects);
  });
}

void Leadership::applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) {
  each(duties_, [&](auto& duty) {
    if constexpr (requires { duty.applied(now, command, result, effects); })
      duty.applied(now, command, result, effects);
  });
}

void Leadership::wake(Now now, Effects& effects) {
  each(duties_, [&](auto& duty) {
    if constexpr (requires { duty.wake(now, effects); }) duty.wake(now, effects);
  });
}

Instant Leadership::deadline() const {
  const auto deadline_of = [](const auto& duty) {
    if constexpr (requires { duty.deadline(); })
      return duty.deadline();
    else
      return Instant::never();
  };
  return std::apply([&](const auto&... duty) { return std::min({deadline_of(duty)...}); }, duties_);
}

void Leadership::end(const wire::rpc::Failure& why, Effects& effects) {
  each(duties_, [&](auto& duty) {
    if constexpr (requires { duty.end(why, effects); }) duty.end(why, effects);
  });
  for (const auto& [id, proposal] : proposals)
    for (const Caller& caller : proposal.owed) reply(caller, why, effects);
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
