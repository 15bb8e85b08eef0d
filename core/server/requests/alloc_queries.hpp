// Answers clients' queries for their allocations from this server's state, and holds the blocking ones.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/server/membership/gossip_pool.hpp"
#include "core/server/requests/alloc_waits.hpp"

namespace core::server {

class AllocQueries {
 public:
  AllocQueries(NodeCredentials& credentials, const Replica& replica, const GossipPool& pool)
      : credentials_(credentials), replica_(replica), pool_(pool) {}

  /// Returns an error if the query may be neither served nor forwarded.
  std::optional<wire::rpc::Failure> refusal(Now now, const wire::rpc::NodeAllocsWanted& body);
  static std::optional<wire::rpc::Failure> refusal(Now now, const wire::rpc::AllocsWanted& body);
  void serve(Turn& turn, const Asked& asked, const wire::rpc::NodeAllocsWanted& body);
  void serve(Turn& turn, const Asked& asked, const wire::rpc::AllocsWanted& body);

  using Hooks = parts::Hooks<parts::Timer, Consensus::Applied, Consensus::StateReplaced, Consensus::LeadershipChanged,
                             AskerLost, ImpairmentChanged>;
  void on(Turn& turn, const ImpairmentChanged& changed);
  void on(Turn& turn, const Consensus::Applied& applied);
  void on(Turn& turn, const Consensus::StateReplaced&);
  void on(Turn& turn, const Consensus::LeadershipChanged&);
  void on(Turn&, const AskerLost& lost) { waits_.forget(lost.connection); }
  void wake(Turn& turn);
  Instant deadline() const {
    return waits_.empty() ? Instant::never() : std::min({refresh_at_, waits_.deadline(), send_away_at_});
  }

 private:
  const state::State& state() const { return replica_->state(); }
  bool answer_allocs(Turn& turn, const Asked& asked, const wire::rpc::NodeAllocsWanted& body, bool timed_out);
  /// Returns why clients should ask another server, if they should.
  std::optional<wire::rpc::Failure> reason_to_leave(Now now) const;
  void refresh_some(Turn& turn);
  void answer_waiting(Turn& turn, const std::string& node_id);

  NodeCredentials& credentials_;
  const Replica& replica_;
  const GossipPool& pool_;
  AllocWaits waits_;
  std::vector<std::string> to_refresh_;  // nodes that have waited since before the state was replaced
  Instant refresh_at_ = Instant::never();
  bool is_impaired_ = false;
  Instant send_away_at_ = Instant::never();  // when queries start to fail because no leader is known
};

}  // namespace core::server
