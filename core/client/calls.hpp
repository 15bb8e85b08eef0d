// The client's outgoing calls. Every effect that is answered gets its token from one table (core/parts/calls.hpp):
//
//   Calls::Owner calls_;                                                  // a field; destroying it cancels the calls
//   send<world::HttpAnswered>(turn, calls_, request, "Vault's seal status",
//                             [this](Turn& next, const world::HttpAnswered& answer) { ... });
//
// How long a call is waited for follows from its effect:
// - One with a timeout of its own is given up a little after that, in case the host has not kept it. The answer is then
//   an error that says what was waited for.
// - Any other (a write to the disk, a fingerprint, a computation) is never given up, because neither success nor
// failure
//   could be assumed safely. The log says what is waited for, at growing intervals.
#pragma once

#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/client/turn.hpp"
#include "core/parts/calls.hpp"

namespace core::client {

using Calls = parts::Calls<Turn>;

/// An answer in the table that has no way to say "timed out".
template <class Answer>
struct Awaited {
  Answer answer;
};

/// The table keeps this, and not the engine's own answer, so that cancelling the call hangs up.
struct EngineAnswer {
  world::EngineAnswered answer;
};

/// A server's reply. It is valid while the continuation runs.
struct ServerAnswer {
  const wire::rpc::Body* body = nullptr;  // null: none came in time
  std::string timeout_message{};
};

}  // namespace core::client

namespace core::parts {

template <class Answer>
struct CallKind<client::Awaited<Answer>> {
  static client::Awaited<Answer> timed_out(Ticket, const std::string&) {
    check(false, "a call without an error is never given up");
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

/// What the host gets beyond an effect's own timeout to report it.
inline constexpr Duration timeout_margin = 30s;
/// After this long the log first tells of a wait that cannot be given up.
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

/// Gives `effect` its token, for a caller that sends it by another way. `then(Turn&, const Answer&)` hears the answer.
/// `what` completes "waiting for ...".
template <class Answer, class Effect, class Then>
parts::Ticket open_call(Turn& turn, Calls::Owner& owner, Effect& effect, std::string what, Then then) {
  parts::Wait wait = wait_for(effect, std::move(what));
  parts::Ticket ticket;
  if constexpr (CanTimeOut<Answer>)
    ticket = owner.open<Answer>(turn.now.instant, std::move(wait), std::move(then));
  else
    ticket = owner.open<Awaited<Answer>>(
        turn.now.instant, std::move(wait),
        [then = std::move(then)](Turn& next, const Awaited<Answer>& awaited) { then(next, awaited.answer); });
  effect.token = {ticket.value};
  return ticket;
}

template <class Answer, class Effect, class Then>
parts::Ticket send(Turn& turn, Calls::Owner& owner, Effect effect, std::string what, Then then) {
  const parts::Ticket ticket = open_call<Answer>(turn, owner, effect, std::move(what), std::move(then));
  turn.out.emplace_back(std::move(effect));
  return ticket;
}

/// Hands an answer of the host to whoever waits for it. False: nobody does any more.
template <class Answer>
bool deliver(Turn& turn, Calls& calls, const Answer& answer) {
  if constexpr (CanTimeOut<Answer>)
    return calls.deliver(turn, {answer.token.value}, answer);
  else
    return calls.deliver(turn, {answer.token.value}, Awaited<Answer>{answer});
}

/// A wait for an event that names an allocation or a task instead of a ticket. As long as this object lives, the wait
/// is listed, and the log tells of it when it lasts long. It is never given up.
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
