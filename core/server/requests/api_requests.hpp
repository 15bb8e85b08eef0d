// The API's requests that go through Raft: writes, consistent reads, restores and peer removals. Each gets one
// response.
#pragma once

#include <map>

#include "core/server/leader/leader_role.hpp"

namespace core::server {

class ApiRequests {
 public:
  ApiRequests(Replica& replica, LeaderRole& leader) : replica_(replica), leader_(leader) {}

  using Hooks = parts::Hooks<WriteRequested, RestoreRequested, RemovePeerRequested, ReadRequested, Consensus::Applied,
                             Consensus::ConfigurationCommitted, Consensus::ProposalFailed, Consensus::ReadReady,
                             Consensus::ReadRefused, ImpairmentChanged>;
  void on(Turn& turn, const ImpairmentChanged&);
  void on(Turn& turn, const WriteRequested& request);
  void on(Turn& turn, const RestoreRequested& request);
  void on(Turn& turn, const RemovePeerRequested& request);
  void on(Turn& turn, const ReadRequested& request) {
    reads_.emplace(replica_.run(turn, &Consensus::read), request.tag);
  }

  void on(Turn& turn, const Consensus::Applied& applied);
  void on(Turn& turn, const Consensus::ConfigurationCommitted& committed);
  void on(Turn& turn, const Consensus::ProposalFailed& failed);
  void on(Turn& turn, const Consensus::ReadReady& ready);
  void on(Turn& turn, const Consensus::ReadRefused& refused);

 private:
  Replica& replica_;
  LeaderRole& leader_;
  std::map<raft::ProposalId, Tag> writes_;
  std::map<raft::ReadId, Tag> reads_;
};

}  // namespace core::server
