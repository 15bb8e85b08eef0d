// Serves operator requests for this server: Raft peers, gossip keys, schedulers and snapshots.
//
// Changes to the Raft configuration or the state have no timeout here, and continue if the caller disconnects.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/agent/requests/archive_transfers.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

class ServerRequests {
 public:
  ServerRequests(Calls& calls, ServerHalf& server, Replies& replies)
      : calls_(calls), server_(server), replies_(replies) {}

  using Hooks = parts::Hooks<Routed<api::ForceLeave>, Routed<api::SetSchedulers>, Routed<api::GossipKeys>,
                             Routed<api::RemovePeer>, Routed<api::TransferLeadership>, Routed<api::SaveSnapshot>,
                             Routed<api::RestoreArchive>, CallerSent, CallersLeft, parts::Timer>;
  void on(Turn& turn, const Routed<api::ForceLeave>& routed);
  void on(Turn& turn, const Routed<api::SetSchedulers>& routed);
  void on(Turn& turn, const Routed<api::GossipKeys>& routed);
  void on(Turn& turn, const Routed<api::RemovePeer>& routed);
  void on(Turn& turn, const Routed<api::TransferLeadership>& routed);
  void on(Turn& turn, const Routed<api::SaveSnapshot>& routed);
  void on(Turn& turn, const Routed<api::RestoreArchive>& routed);
  void on(Turn& turn, const CallerSent& sent);
  void on(Turn& /*turn*/, const CallersLeft& left) { archives_.forget(left); }
  void wake(Turn& turn) { archives_.wake(turn); }
  Instant deadline() const { return archives_.deadline(); }

 private:
  /// Sends the request to the server, and replies to the caller with `reply(answer)` or the error.
  template <class Answer, class Question, class Reply>
  void ask(Turn& turn, const Caller& caller, Calls::Owner& owner, parts::Wait wait, Question question, Reply reply);
  void restore(Turn& turn, const Caller& caller, server::RestoreRequested request);

  Calls::Owner calls_;
  ServerHalf& server_;
  Replies& replies_;
  ArchiveTransfers archives_{replies_};
};

}  // namespace core::agent
