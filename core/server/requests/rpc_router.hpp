// Routes RPCs from other agents. Any server answers some reads from its own state. Other calls are forwarded to the
// leader, or held until there is one.
#pragma once

#include <deque>
#include <map>

#include "core/server/leader/leader_role.hpp"
#include "core/server/membership/bootstrap.hpp"
#include "core/server/requests/alloc_queries.hpp"

namespace core::server {

class RpcRouter {
 public:
  RpcRouter(Calls& calls, const Replica& replica, const GossipPool& pool, const Bootstrap& bootstrap,
            AllocQueries& allocs, LeaderRole& leader)
      : calls_(calls), replica_(replica), pool_(pool), bootstrap_(bootstrap), allocs_(allocs), leader_(leader) {}

  using Hooks = parts::Hooks<parts::Timer, Asked, AskerLost, Consensus::LeadershipChanged, Consensus::TermReached,
                             MembersChanged>;
  void on(Turn& turn, const Asked& asked) { route(turn, asked); }
  void on(Turn& turn, const AskerLost& lost);
  void on(Turn& turn, const Consensus::LeadershipChanged&);
  void on(Turn& turn, const Consensus::TermReached&) { release_held(turn); }
  void on(Turn& turn, const MembersChanged&) { release_held(turn); }
  void wake(Turn& turn) { release_held(turn); }
  Instant deadline() const { return held_.empty() ? Instant::never() : held_.front().until; }

 private:
  static constexpr Duration hold_timeout = 5s;  // Nomad's rpc_hold_timeout
  static constexpr std::size_t max_held = 4096;
  struct Forwarded {
    Asked asked;
    Address to;
  };
  struct Held {
    Asked asked;
    Instant until;
  };

  void route(Turn& turn, const Asked& asked);
  template <class Query>
  void route_query(Turn& turn, const Asked& asked, const Query& query, Duration wait);
  void ask_leader(Turn& turn, const Asked& asked, Duration wait);
  void release_held(Turn& turn);

  Calls::Owner calls_;
  const Replica& replica_;
  const GossipPool& pool_;
  const Bootstrap& bootstrap_;
  AllocQueries& allocs_;
  LeaderRole& leader_;
  std::map<wire::rpc::CallId, Forwarded> forwarded_;
  std::deque<Held> held_;  // oldest first
};

}  // namespace core::server
