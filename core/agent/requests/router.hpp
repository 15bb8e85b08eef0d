// Passes each request to the API (core/api/admission.hpp) and dispatches the outcome. A request is routed when it
// arrives and again after each wait.
//
// Potentially expensive handlers run off the event loop, queued by Computations. Identical blocking queries are
// computed together (Watchers). Small reads are tried on the loop first (QuickReads).
#pragma once

#include <string>
#include <vector>

#include "core/agent/requests/client_requests.hpp"
#include "core/agent/requests/computations.hpp"
#include "core/agent/requests/held.hpp"
#include "core/agent/requests/quick_reads.hpp"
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

  /// `timed_out` is true for a blocking query whose wait has expired.
  void route(Turn& turn, ApiRequest request, bool timed_out);

  using Hooks = parts::Hooks<parts::Timer, parts::Work, parts::Metrics, RowsChanged, CallersLeft>;
  void on(Turn& turn, const RowsChanged& changed);
  void on(Turn& turn, const CallersLeft& left);
  /// Starts the next queued computation if a slot is free. Returns false if none can start.
  bool work(Turn& turn);
  void wake(Turn& turn) { watchers_.wake(turn.now.instant); }
  Instant deadline() const { return watchers_.deadline(); }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  bool is_premature_refusal(const api::Outcome& outcome) const;
  void compute(Turn& turn, ApiRequest& request, api::Admitted admitted, const api::View& view);
  void start(Turn& turn, Computations::Lane lane, std::string group, std::vector<Computations::Admitted> requests,
             const api::View& view);
  void start_group(Turn& turn, Computations::Lane lane, const std::string& key);
  void route_again(Turn& turn, ApiRequest request);
  void computed(Turn& turn, world::ComputeToken token);
  void carry_out(Turn& turn, Computations::Done& done);

  const Config& config_;
  Rng& rng_;
  Calls::Owner calls_;
  const ServerHalf& server_;
  const ClientHalf& client_;
  Replies& replies_;
  Held& held_;
  ClientRequests& client_requests_;
  Computations computations_;
  Watchers watchers_;
  RequestRates rates_;
  QuickReads quick_reads_;
};

}  // namespace core::agent
