// Types shared by all parts of the agent: Turn, the notices and the Dispatcher.
//
// A part holds references only to the parts that come before it in agent.cpp. To reach a later part it sends a
// Notice, which is delivered after the sender has returned, or routes a request again through the Dispatcher.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/agent/requests/request.hpp"
#include "core/base/variant.hpp"
#include "core/parts/calls.hpp"
#include "core/parts/hooks.hpp"

namespace core::agent {

/// The first event has arrived, and the server and client have started reading their state from disk.
struct Started {};
/// A signal requested that the agent leave or stop its tasks. The agent keeps running until that is done.
struct Stopping {};
/// Requests that the agent exit with this code.
struct ExitWanted {
  std::int32_t code = 0;
  std::string reason;
};
/// The process is about to exit. Parts must emit any final effects now.
struct Exiting {};
/// A caller disconnected, or a connection with all its callers was lost. Parts drop their pending work for these
/// callers.
struct CallersLeft {
  std::optional<Caller> one{};
  ConnectionId connection{};
  bool includes(const Caller& caller) const { return one ? caller == *one : caller.connection == connection; }
};
/// A message from the caller of a streaming request. An empty message acknowledges one part of the response.
struct CallerSent {
  Caller caller;
  std::string message;
};
/// The server has applied commands that changed these rows.
struct RowsChanged {
  std::vector<state::Touched> rows;
};
/// The server has learned of a new leader.
struct LeaderChanged {};
/// The client has tried all its known servers, and none responded.
struct NoServerAnswers {};
/// The client has loaded its node ID from disk, or the ID has changed.
struct NodeIdChanged {
  std::string node_id;
};
struct CallTimedOut {
  parts::Waiting call;
};
/// A part has found something wrong with this machine, which becomes a problem of the cluster. The key is one of
/// model::machine_warning::all. An empty value ends the warning.
struct WarningChanged {
  std::string key;
  std::string value;
};
/// Another agent has sent wire::rpc::GossipKeysWanted.
struct GossipKeysAsked {
  Caller caller;
};

/// All notice types. SessionOutput and SessionEnded come from drivers that run exec sessions themselves.
struct NoticeKinds : base::Alternatives<Started, Stopping, ExitWanted, Exiting, CallersLeft, CallerSent, RowsChanged,
                                        LeaderChanged, NoServerAnswers, NodeIdChanged, CallTimedOut,
                                        world::SessionOutput, world::SessionEnded, WarningChanged, GossipKeysAsked> {};
using Notice = base::Variant<NoticeKinds, base::Copies::yes>;

/// An api::Outcome and its request. Exactly one part handles each kind of outcome. That part may move from both fields,
/// and is responsible for replying to the caller.
template <class Outcome>
struct Routed {
  ApiRequest& request;
  Outcome& what;
};

struct Turn;

/// The interface through which a part reaches the others. All methods are synchronous.
class Dispatcher {
 public:
  /// Delivers the notice to each part that handles it, in the order in which agent.cpp lists the parts. Parts use
  /// Turn::notify instead.
  virtual void notify(Turn& turn, const Notice& notice) = 0;
  /// Routes a request through the API, initially or after a wait, and dispatches the outcome.
  virtual void route(Turn& turn, ApiRequest request, bool timed_out) = 0;
  /// Passes an outcome to the part that handles its kind.
  virtual void carry_out(Turn& turn, ApiRequest& request, api::Outcome outcome) = 0;
  /// Returns the API's view of the agent, valid during this turn.
  virtual std::unique_ptr<api::View> view(Turn& turn) = 0;
  /// Collects metrics from each part that has `add_metrics`.
  virtual std::vector<base::Metric> metrics(Now now) = 0;

 protected:
  Dispatcher() = default;
  Dispatcher(const Dispatcher&) = default;
  Dispatcher& operator=(const Dispatcher&) = default;
  ~Dispatcher() = default;
};

/// The context for handling one event. Do not store it: a continuation receives the turn in which its response arrived.
struct Turn {
  Now now;  // on the agent's clock (clock.hpp)
  world::Effects& out;
  Dispatcher& dispatcher;
  std::uint64_t steps = 0;        // the cost of requests handled on the event loop
  std::vector<Notice> notices{};  // not yet delivered to the parts

  void notify(Notice notice) { notices.push_back(std::move(notice)); }
  void route(ApiRequest request, bool timed_out = false) { dispatcher.route(*this, std::move(request), timed_out); }
  void carry_out(ApiRequest& request, api::Outcome outcome) {
    dispatcher.carry_out(*this, request, std::move(outcome));
  }
  std::unique_ptr<api::View> view() { return dispatcher.view(*this); }
  void log(world::LogLevel level, std::string module, std::string message, std::vector<world::LogField> fields = {}) {
    out.emplace_back(world::Logged{level, std::move(module), std::move(message), std::move(fields)});
  }
};

using Calls = parts::Calls<Turn>;

/// The CallKind for calls that have no timeout in the call table, because the component that executes them always
/// completes them.
template <class Answer>
struct EndedByCallee {
  static Answer timed_out(parts::Ticket, const std::string&) {
    base::check_failed("this kind of call has no timeout in the call table", std::source_location::current());
  }
  static void cancel(Turn&, parts::Ticket) {}
};

}  // namespace core::agent
