// Serves non-streaming requests for this client's tasks, allocation files, node and volumes. Pending work is cancelled
// when the caller disconnects, but a change that has started continues.
#pragma once

#include <boost/json/value.hpp>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

/// Formats metadata for /v1/client/metadata.
boost::json::value metadata_json(const client::Metadata& metadata);

class ClientRequests {
 public:
  ClientRequests(ClientHalf& client, Replies& replies) : client_(client), replies_(replies) {}

  /// Serves a volume call from the leader. It has no route; the client verifies its signature.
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
