// Defines an in-flight API request, its caller, and the limits shared by the parts that handle requests.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/agent/rpc/transport.hpp"
#include "core/api/api.hpp"
#include "core/parts/call_table.hpp"

namespace core::agent {

inline constexpr std::size_t max_waiting_requests = 10'000;  // per queue
inline constexpr std::uint32_t max_hops = 3;                 // maximum number of times a request is forwarded
inline constexpr Duration longest_blocking_query = 10min;
inline constexpr Duration longest_archive_call = 1h;  // timeout of a snapshot save or restore
/// A header for flow control between agents. In a request, it means that the forwarding agent can acknowledge each part
/// of the response. In a response, it means that each part must be acknowledged.
inline constexpr const char* paced_header = "x-nomad-paced";
/// The method used instead of PUT to forward a request whose body has not been sent yet. Agents of release 0.2.0 do not
/// know this method and respond with 405.
inline constexpr const char* admit_method = "ADMIT";

/// The recipient of a response. Exactly one of these is set: `http`, `connection` with `call`, or `local`.
struct Caller {
  world::RequestId http;
  ConnectionId connection;
  wire::rpc::CallId call;
  parts::Ticket local{};  // set by local_caller() for requests from within this agent
  /// Whether the caller is inside this agent. Such callers receive the whole response in one piece.
  bool is_local() const { return local != parts::Ticket{}; }
  bool is_another_agent() const { return connection != ConnectionId{}; }
  friend auto operator<=>(const Caller&, const Caller&) = default;
};

struct ApiRequest {
  Caller caller;
  api::Request request;
  std::string node_id;  // the target node, if any
  std::uint32_t hops = 0;
  Instant asked;
  std::string region{};       // the region it was forwarded to; empty if local
  std::uint32_t writes = 0;   // write attempts rejected because of a conflict
  bool timed_out = false;     // the blocking query's wait has expired
  bool is_large = false;      // the small budget was not enough (computations.hpp)
  std::string audit_facts{};  // of its last applied write; they go with the response

  /// Whether the caller acknowledges each part of a streamed answer. Agents of release 0.1 do not.
  bool is_paced() const { return !request.forwarded || request.headers.contains(paced_header); }
  /// Whether the caller offers its body in parts, and each agent on the way can relay them.
  bool offers_body_parts() const {
    const auto offer = request.headers.find(world::body_parts_header);
    return request.body_follows && offer != request.headers.end() && offer->second == std::to_string(hops);
  }
};

}  // namespace core::agent
