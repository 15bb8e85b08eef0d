// Serves non-streaming requests for this client's tasks, allocation files, node and volumes. If the caller disconnects,
// pending work is cancelled, but a modification that has already started runs to completion.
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

  /// Serves a volume call from the leader. Volume calls bypass the API routes, and the client verifies each call's
  /// signature.
  void serve_volume_call(Turn& turn, ApiRequest& request);

  using Hooks = parts::Hooks<Routed<api::ReadFile>, Routed<api::ListFiles>, Routed<api::TellTasks>,
                             Routed<api::CollectAllocs>, Routed<api::RenewNodeIdentity>, Routed<api::ChangeMetadata>>;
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
