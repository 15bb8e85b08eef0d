// What is asked of this client and answered once: about its tasks, its allocations' files, its node, its volumes.
// Whatever is still open for a caller is cancelled when the caller leaves; a change that has begun goes on.
#pragma once

#include <boost/json/value.hpp>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

/// As /v1/client/metadata shows it.
boost::json::value metadata_json(const client::Metadata& metadata);

class ClientRequests {
 public:
  ClientRequests(ClientHalf& client, Replies& replies) : client_(client), replies_(replies) {}

  /// A call of the leader about a volume. It has no route; the client checks its signature.
  void serve_volume_call(Turn& turn, ApiRequest& request);

  void on(Turn& turn, const Routed<api::ReadFile>& routed);
  void on(Turn& turn, const Routed<api::ListFiles>& routed);
  void on(Turn& turn, const Routed<api::TellTasks>& routed);
  void on(Turn& turn, const Routed<api::CollectAllocs>& routed);
  void on(Turn& turn, const Routed<api::RenewNodeIdentity>& routed);
  void on(Turn& turn, const Routed<api::ChangeMetadata>& routed);

 private:
  void read_file(Turn& turn, const Caller& caller, api::ReadFile what);

  ClientHalf& client_;
  Replies& replies_;
};

}  // namespace core::agent
