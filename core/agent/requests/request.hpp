// A request to the API while it is under way, whoever is to have its answer, and the limits that several parts share.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/agent/rpc/transport.hpp"
#include "core/api/api.hpp"
#include "core/parts/call_table.hpp"

namespace core::agent {

inline constexpr std::size_t max_waiting_requests = 10'000;  // in each place where requests wait
inline constexpr std::uint32_t max_hops = 3;                 // of a request that is forwarded between agents
inline constexpr Duration longest_blocking_query = 10min;
inline constexpr Duration longest_archive_call = 1h;  // to save or restore a state
/// Between agents. In a request: the forwarder will acknowledge each part of the answer. In an answer: it has to.
inline constexpr const char* paced_header = "x-nomad-paced";
/// Between agents, in place of PUT, for a request whose body is yet to come. Release 0.2.0 answers it with 405.
inline constexpr const char* admit_method = "ADMIT";

/// Whoever an answer goes to. One of these is set: `http`; `connection` with `call`; `local`.
struct Caller {
  world::RequestId http;
  ConnectionId connection;
  wire::rpc::CallId call;
  parts::Ticket local{};  // a part of this agent (local_caller)
  /// It takes the whole answer at once.
  bool is_local() const { return local != parts::Ticket{}; }
  bool is_another_agent() const { return connection != ConnectionId{}; }
  friend auto operator<=>(const Caller&, const Caller&) = default;
};

struct ApiRequest {
  Caller caller;
  api::Request request;
  std::string node_id;  // for this client only
  std::uint32_t hops = 0;
  Instant asked;
  std::string region{};      // that it was forwarded to; empty: it stays in this one
  std::uint32_t writes = 0;  // of its kind that were refused because something had changed
  bool timed_out = false;    // a blocking query that waits no longer
  bool is_large = false;     // the small budget was not enough (computations.hpp)

  /// Whether the caller acknowledges each part of a streamed answer. Agents of release 0.1 do not.
  bool is_paced() const { return !request.forwarded || request.headers.contains(paced_header); }
};

}  // namespace core::agent
