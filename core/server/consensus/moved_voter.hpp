// Keeps a server that has started at a new address out of elections, because its disk may be an older copy. That copy
// lacks entries that it has acknowledged, and could elect a leader without them.
//
// The restriction ends when a leader has brought the log up to date. Without a leader, the server waits until it has
// heard every other voter, and then supports only a candidate whose log is as long as all of theirs. So a lone server,
// or a majority that has moved together, still gets a leader.
#pragma once

#include <map>

#include "core/server/consensus/commit_witness.hpp"

namespace core::server {

class MovedVoter {
 public:
  /// Notes what the message shows of its sender's log, and returns whether Raft may receive it.
  bool admits(const raft::Configuration& peers, const raft::ServerId& self, CommitMark own_end,
              const raft::ServerId& from, const raft::Message& message);

 private:
  std::map<raft::ServerId, CommitMark> ends_;  // of the other voters' logs
};

}  // namespace core::server
