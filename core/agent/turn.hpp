// What all parts of the agent share: the turn in which they act, and the ways from one part to those after it.
//
// A part holds references only to parts before it in the list (agent.cpp). It reaches later ones through the
// Dispatcher, without knowing who they are: it announces a Notice, or has a request routed again.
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

namespace core::agent {

/// The first event has come, and the server and the client have asked for what is on their disks.
struct Started {};
/// A signal has asked the agent to leave, or to end its tasks. It goes on until that is done.
struct Stopping {};
/// The agent is to exit with this code.
struct ExitWanted {
  std::int32_t code = 0;
  std::string reason;
};
/// The last effects before the process ends.
struct Exiting {};
/// One caller has hung up, or a connection was lost with all who called over it. What waits for them is dropped.
struct CallersLeft {
  std::optional<Caller> one{};
  ConnectionId connection{};
  bool includes(const Caller& caller) const { return one ? caller == *one : caller.connection == connection; }
};
/// A message of a caller whose answer is being streamed. An empty one acknowledges a part of that answer.
struct CallerSent {
  Caller caller;
  std::string message;
};
/// The server has applied commands that changed these rows.
struct RowsChanged {
  const std::vector<state::Touched>& rows;
};
/// The server knows of a leader, and it is not the one that it knew last.
struct LeaderChanged {};
/// The client has tried all servers that it knows.
struct NoServerAnswers {};
/// The client has read its node's ID from the disk, or has become another node.
struct NodeIdChanged {
  std::string node_id;
};
struct CallTimedOut {
  parts::Waiting call;
};

/// The last two come from drivers that run exec sessions themselves.
struct NoticeKinds
    : base::Alternatives<Started, Stopping, ExitWanted, Exiting, CallersLeft, CallerSent, RowsChanged, LeaderChanged,
                         NoServerAnswers, NodeIdChanged, CallTimedOut, world::SessionOutput, world::SessionEnded> {};
using Notice = base::Variant<NoticeKinds>;

/// An outcome of the API (api::Outcome) with its request. Exactly one part has an `on` for each kind, and may move from
/// both. From then on that part owes the caller an answer.
template <class Outcome>
struct Routed {
  ApiRequest& request;
  Outcome& what;
};

struct Turn;

/// The list of parts, as a part sees it. All of these act at once, before they return.
class Dispatcher {
 public:
  /// Tells each part that has an `on` for it, in the order of the list.
  virtual void notify(Turn& turn, const Notice& notice) = 0;
  /// Asks the API about a request, for the first time or after a wait, and has the outcome carried out.
  virtual void route(Turn& turn, ApiRequest request, bool timed_out) = 0;
  /// Hands an outcome to the part that takes its kind.
  virtual void carry_out(Turn& turn, ApiRequest& request, api::Outcome outcome) = 0;
  /// What the API may read. It is valid during this turn.
  virtual std::unique_ptr<api::View> view(Turn& turn) = 0;
  /// Of each part that has an `add_metrics`.
  virtual std::vector<base::Metric> metrics(Now now) = 0;

 protected:
  Dispatcher() = default;
  Dispatcher(const Dispatcher&) = default;
  Dispatcher& operator=(const Dispatcher&) = default;
  ~Dispatcher() = default;
};

/// The handling of one event. No part keeps it: a continuation gets the turn in which its answer came.
struct Turn {
  Now now;  // by the agent's own clock (clock.hpp)
  world::Effects& out;
  Dispatcher& dispatcher;
  std::uint64_t steps = 0;  // that requests have cost on the event loop

  void notify(const Notice& notice) { dispatcher.notify(*this, notice); }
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

/// The CallKind of an answer that the table never makes up: whoever carries the call out always ends it.
template <class Answer>
struct EndedByCallee {
  static Answer timed_out(parts::Ticket, const std::string&) {
    base::check_failed("the table enforces no limit on this kind of call", std::source_location::current());
  }
  static void cancel(Turn&, parts::Ticket) {}
};

}  // namespace core::agent
