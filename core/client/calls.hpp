// The client's outgoing calls. Every effect that expects a response gets its token from one table
// (core/parts/calls.hpp):
//
//   Calls::Owner calls_;                                                  // a field; destroying it cancels the calls
//   send<world::HttpAnswered>(turn, calls_, request, "Vault's seal status",
//                             [this](Turn& next, const world::HttpAnswered& answer) { ... });
//
// A call's timeout depends on its effect:
// - If the effect has a timeout, the call fails `timeout_margin` after that timeout, in case the host did not
//   enforce it. The error says what the call was waiting for.
// - Other calls (disk writes, fingerprints, computations) never time out, because neither success nor failure can be
//   assumed safely. A warning is logged at increasing intervals while they are pending.
#pragma once

#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/client/turn.hpp"
#include "core/parts/calls.hpp"

namespace core::client {

using Calls = parts::Calls<Turn>;

/// Wraps a response type that has no `error` field and therefore cannot report a timeout.
template <class Answer>
struct Awaited {
  Answer answer;
};

/// Wraps the container engine's response so that cancelling the call closes the connection.
struct EngineAnswer {
  world::EngineAnswered answer;
};

/// A server's reply to an RPC. `body` is valid only while the callback runs.
struct ServerAnswer {
  const wire::rpc::Body* body = nullptr;  // null after a timeout
  std::string timeout_message{};
};

}  // namespace core::client

namespace core::parts {

template <class Answer>
struct CallKind<client::Awaited<Answer>> {
  static client::Awaited<Answer> timed_out(Ticket, const std::string&) {
    check(false, "a call whose response has no error field never times out");
    return {};
  }
  static void cancel(client::Turn&, Ticket) {}
};

template <>
struct CallKind<client::EngineAnswer> {
  static client::EngineAnswer timed_out(Ticket ticket, const std::string& message) {
    return {{.call = {ticket.value}, .error = message, .code = world::ErrorCode::timed_out}};
  }
  static void cancel(client::Turn& turn, Ticket ticket) { turn.out.emplace_back(world::EndEngineCall{{ticket.value}}); }
};

template <>
struct CallKind<client::ServerAnswer> {
  static client::ServerAnswer timed_out(Ticket, const std::string& message) { return {nullptr, message}; }
  static void cancel(client::Turn&, Ticket) {}
};

}  // namespace core::parts

namespace core::client {

/// How long to wait, after an effect's own timeout has expired, for the host to report the timeout.
inline constexpr Duration timeout_margin = 30s;
/// Delay before the first log warning about a call that has no timeout.
inline constexpr Duration first_wait_warning = 1min;

template <class Effect>
parts::Wait wait_for(const Effect& effect, std::string what) {
  Duration limit{};
  if constexpr (requires { effect.timeout; }) limit = effect.timeout;
  if constexpr (requires { effect.limits.time; }) limit = effect.limits.time;
  if (limit <= Duration{} || limit > Duration::max() - timeout_margin)
    return parts::Wait::until_answered(std::move(what), first_wait_warning);
  return {std::move(what), limit + timeout_margin};
}

template <class Answer>
concept CanTimeOut = requires(Answer answer) { answer.error; };

/// Registers a call and stores its token in `effect`, but does not send the effect. `then(Turn&, const Answer&)`
/// receives the response. `what` describes the call in messages, after the words "waiting for".
template <class Answer, class Effect, class Then>
parts::Ticket open_call(Turn& turn, Calls::Owner& owner, Effect& effect, std::string what, Then then,
                        parts::Ticket reserved = {}) {
  parts::Wait wait = wait_for(effect, std::move(what));
  parts::Ticket ticket;
  if constexpr (CanTimeOut<Answer>)
    ticket = owner.open<Answer>(turn.now.instant, std::move(wait), std::move(then), reserved);
  else
    ticket = owner.open<Awaited<Answer>>(
        turn.now.instant, std::move(wait),
        [then = std::move(then)](Turn& next, const Awaited<Answer>& awaited) { then(next, awaited.answer); }, reserved);
  effect.token = {ticket.value};
  return ticket;
}

template <class Answer, class Effect, class Then>
parts::Ticket send(Turn& turn, Calls::Owner& owner, Effect effect, std::string what, Then then) {
  const parts::Ticket ticket = open_call<Answer>(turn, owner, effect, std::move(what), std::move(then));
  turn.out.emplace_back(std::move(effect));
  return ticket;
}

/// Delivers a host response to its caller. Returns false if the call is no longer pending.
template <class Answer>
bool deliver(Turn& turn, Calls& calls, const Answer& answer) {
  if constexpr (CanTimeOut<Answer>)
    return calls.deliver(turn, {answer.token.value}, answer);
  else
    return calls.deliver(turn, {answer.token.value}, Awaited<Answer>{answer});
}

/// Registers a wait for a host event that is identified by an allocation or task instead of a ticket. While this object
/// exists, the wait appears among the pending calls and is logged if it takes too long. It never times out.
class PendingEvent {
 public:
  PendingEvent(Turn& turn, Calls& calls, std::string what, Duration warn_after = first_wait_warning) : calls_(calls) {
    calls_.open<Awaited<world::Woken>>(turn.now.instant, parts::Wait::until_answered(std::move(what), warn_after),
                                       [](Turn&, const Awaited<world::Woken>&) {});
  }

 private:
  Calls::Owner calls_;
};

}  // namespace core::client
