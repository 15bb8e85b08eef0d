// Handles requests that go through Raft on the leader: writes, and consistent reads, which first confirm leadership.
//
// A write has no timeout and continues if its caller disconnects, because only Raft can determine the result. Raft
// reports a result no later than when this server loses leadership.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/agent/requests/held.hpp"

namespace core::agent {

class Writes {
 public:
  Writes(Calls& calls, ServerHalf& server, Replies& replies, Held& held)
      : table_(calls), calls_(calls), server_(server), replies_(replies), held_(held) {}

  using Hooks = parts::Hooks<Routed<api::Write>, Routed<api::VerifyLeader>, CallersLeft>;
  void on(Turn& turn, const Routed<api::Write>& routed);
  void on(Turn& turn, const Routed<api::VerifyLeader>& routed);
  void on(Turn& turn, const CallersLeft& left);

 private:
  struct Read {
    ApiRequest request;
    Calls::Owner calls;
  };

  void committed(Turn& turn, ApiRequest& request, const api::Write& write, const server::Committed& done);
  void refused(Turn& turn, ApiRequest& request, const server::Refused& refusal);

  Calls& table_;
  Calls::Owner calls_;
  ServerHalf& server_;
  Replies& replies_;
  Held& held_;
  std::size_t open_writes_ = 0;
  /// The rows that an open write has to itself, each with the requests to route again after that write.
  std::map<std::pair<state::Table, std::string>, std::vector<ApiRequest>> reserved_;
  std::map<std::uint64_t, Read> reads_;
  std::uint64_t last_read_ = 0;
};

}  // namespace core::agent
