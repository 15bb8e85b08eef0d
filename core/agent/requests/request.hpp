// A request to the API while it is under way, and whoever is to have its answer.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

#include "core/agent/rpc/transport.hpp"
#include "core/api/api.hpp"

namespace core::agent {

/// Whoever an API answer goes to: an HTTP request of our own, a call of another agent's, or one of this agent's
/// client or server.
struct Caller {
  world::RequestId http;
  ConnectionId connection;
  wire::rpc::CallId call;
  bool of_client = false;
  bool of_server = false;
  bool of_request = false;  // another request, which calls a node
  /// It wants the whole answer at once.
  bool is_part_of_this_agent() const { return of_client || of_server || of_request; }
  friend auto operator<=>(const Caller&, const Caller&) = default;
};

struct ApiRequest {
  Caller caller;
  api::Request request;
  std::string node_id;  // for this client only
  std::uint32_t hops = 0;
  Instant asked;
  std::string region{};      // that it was handed over to; empty: it stays in this one
  std::uint32_t writes = 0;  // of its kind that were refused because something had changed
  bool timed_out = false;    // a blocking query that waits no longer
  bool is_large = false;     // the small budget was not enough (computations.hpp)
};

}  // namespace core::agent
