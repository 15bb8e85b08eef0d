// Asks the API (core/api/admission.hpp) what to do about a request, and has the outcome carried out. Each request comes
// here when it arrives, and again after each wait.
//
// A handler that a caller can make expensive runs off the event loop; Computations keeps its place and its turn.
#pragma once

#include <vector>

#include "core/agent/requests/client_requests.hpp"
#include "core/agent/requests/computations.hpp"
#include "core/agent/requests/held.hpp"
#include "core/agent/telemetry/request_rates.hpp"

namespace core::agent {

class Router {
 public:
  Router(const Config& config, Rng& rng, Calls& calls, const ServerHalf& server, const ClientHalf& client,
         Replies& replies, Held& held, ClientRequests& client_requests)
      : config_(config),
        rng_(rng),
        calls_(calls),
        server_(server),
        client_(client),
        replies_(replies),
        held_(held),
        client_requests_(client_requests) {}

  /// `timed_out`: it is a blocking query whose time is over.
  void route(Turn& turn, ApiRequest request, bool timed_out);

  void on(Turn& turn, const RowsChanged& changed);
  void on(Turn& turn, const CallersLeft& left);
  /// Starts the next computation for which there is a place.
  bool work(Turn& turn);
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  bool is_premature_refusal(const api::Outcome& outcome) const;
  void compute(Turn& turn, ApiRequest& request, api::Admitted admitted, const api::View& view);
  void computed(Turn& turn, world::ComputeToken token);

  const Config& config_;
  Rng& rng_;
  Calls::Owner calls_;
  const ServerHalf& server_;
  const ClientHalf& client_;
  Replies& replies_;
  Held& held_;
  ClientRequests& client_requests_;
  Computations computations_;
  RequestRates rates_;
};

}  // namespace core::agent
