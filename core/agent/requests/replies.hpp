// Sends responses to callers over HTTP, over RPC or within this agent.
//
// Each request gets one answer(). If `more` is set, stream() calls follow until `more` is false. Responses to
// disconnected callers are dropped downstream. A local caller's continuation runs before answer() returns.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "core/agent/halves/server_half.hpp"
#include "core/agent/requests/request_log.hpp"
#include "core/agent/rpc/rpc.hpp"

namespace core::agent {

struct LocalAnswer {
  wire::rpc::ApiReply reply;
};

/// Creates the caller for an internal request; `then` receives the complete response. The call needs no timeout,
/// because every stage in which the request can wait has one.
Caller local_caller(Turn& turn, Calls::Owner& owner, std::string what, std::function<void(Turn&, LocalAnswer&)> then);

class Replies {
 public:
  Replies(Calls& calls, const ServerHalf& server, Rpc& rpc, RequestLog& log)
      : table_(calls), server_(server), rpc_(rpc), log_(log) {}

  void answer(Turn& turn, const Caller& caller, api::Answer answer, bool more = false);
  void stream(Turn& turn, const Caller& caller, std::string bytes, bool more);
  /// Ends a streamed response so that the caller can tell that it is incomplete.
  void cut(Turn& turn, const Caller& caller, const std::string& why);
  void fail(Turn& turn, const Caller& caller, std::uint16_t status, std::string text);
  /// Replies "No path to node" with status 500, and with a code that lets a forwarding agent try another server.
  void no_path_to_node(Turn& turn, const Caller& caller);
  /// Replies with status 413, saying that the message is too large to forward and that the caller should contact the
  /// leader directly.
  void too_large(Turn& turn, const Caller& caller, const char* what, std::size_t bytes, std::size_t limit);

  /// Returns the owner for calls made on behalf of this caller. They are cancelled when the caller is answered or
  /// disconnects.
  Calls::Owner& calls_for(const Caller& caller);

  using Hooks = parts::Hooks<Routed<api::Answer>, CallersLeft>;
  void on(Turn& turn, const Routed<api::Answer>& routed);
  void on(Turn& turn, const CallersLeft& left);

 private:
  void send(Turn& turn, const Caller& caller, wire::rpc::ApiReply reply);
  void send_in_frames(Turn& turn, const Caller& caller, wire::rpc::ApiReply reply);

  Calls& table_;
  const ServerHalf& server_;
  Rpc& rpc_;
  RequestLog& log_;
  std::map<Caller, Calls::Owner> calls_;
};

}  // namespace core::agent
