// The outgoing calls of an agent, a client or a server. Each call gets a ticket, which routes the answer back to the
// caller. An agent shares its table with its client and server (CallSection).
//
//   Calls<Turn>::Owner calls_;                                          // a field of the part
//
//   const auto ticket = calls_.open<world::HttpAnswered>(turn.now.instant, {"Vault's seal status", 10s},
//       [this](Turn& turn, const world::HttpAnswered& answer) { on(turn, answer); });
//   turn.out.emplace_back(world::CallHttp{.token = {ticket.value}, ...});
//
// Invariants: a continuation receives exactly one final answer, unless its call is cancelled. On a timeout, that answer
// is an error that describes the call. No continuation runs after its owner is destroyed.
#pragma once

#include <concepts>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/parts/call_table.hpp"
#include "core/world/world.hpp"

namespace core::parts {

/// An effect that starts a call, or an event that answers one.
template <class T>
concept HasToken = requires(T one) { one.token; };

/// Defines how a call with this answer type times out and is cancelled. The default works for world events that have a
/// `token` and an `error`, and a Turn whose `out` accepts world effects. Other answer types specialise it.
template <class Answer>
struct CallKind {
  static Answer timed_out(Ticket ticket, const std::string& message) {
    Answer answer{};
    answer.token = {ticket.value};
    if constexpr (requires { answer.error = message; })
      answer.error = message;
    else
      check(false, "a call has a limit only if its answer can carry an error");
    if constexpr (requires { answer.code; }) answer.code = world::ErrorCode::timed_out;
    return answer;
  }
  template <class Turn>
  static void cancel(Turn& turn, Ticket ticket) {
    if constexpr (std::same_as<decltype(Answer::token), world::WorkToken>)
      turn.out.emplace_back(world::EndWork{{ticket.value}});
  }
};

template <class Turn>
class Calls {
 public:
  Calls() = default;
  explicit Calls(CallSection section) : table_(section) {}

  /// Each part that makes calls holds an Owner. Destroying the Owner cancels the part's calls. The Calls object must
  /// outlive all of its Owners.
  class Owner {
   public:
    explicit Owner(Calls& calls) : table_(&calls.table_), id_(table_->new_owner()) {}
    Owner(Owner&& other) noexcept : table_(std::exchange(other.table_, nullptr)), id_(other.id_) {}
    Owner& operator=(Owner&& other) noexcept {
      std::swap(table_, other.table_);
      std::swap(id_, other.id_);
      return *this;
    }
    Owner(const Owner&) = delete;
    Owner& operator=(const Owner&) = delete;
    ~Owner() { cancel_all(); }

    /// Returns a ticket for a later open(), for a component that puts tokens into its effects itself.
    Ticket reserve() { return table_->reserve(); }
    /// `then(Turn&, Answer&)` receives the answer. The caller sends the effect, with the ticket as its token.
    template <class Answer, class Then>
    Ticket open(Instant now, Wait wait, Then then, Ticket reserved = {}) {
      return table_->open(
          id_, kind<Answer>, now, std::move(wait),
          [then = std::move(then)](void* turn, void* answer) mutable {
            then(*static_cast<Turn*>(turn), *static_cast<Answer*>(answer));
          },
          reserved);
    }
    /// Cancels the call, so its continuation does not run again. Does nothing if the call has ended.
    void cancel(Ticket ticket) { table_->cancel(ticket); }
    /// Like cancel(), but the caller emits the cancellation effect itself.
    void forget(Ticket ticket) { table_->forget(ticket); }
    /// Removes the timeout, for example once a streamed answer has started.
    void lift_deadline(Ticket ticket) { table_->lift_deadline(ticket); }
    /// Whether the call is open and belongs to this owner.
    bool owns(Ticket ticket) const { return table_->owns(id_, ticket); }
    void cancel_all() {
      if (table_ != nullptr) table_->cancel_all(id_);
    }
    bool is_open(Ticket ticket) const { return table_->is_open(ticket); }
    bool has_open() const { return table_->has_open(id_); }

   private:
    CallTable* table_;
    CallTable::OwnerId id_;
  };

  CallSection new_section() { return table_.new_section(); }
  /// Delivers an answer to the call's continuation. If `more` is true, the call stays open. Returns false if no open
  /// call has this ticket and answer type, which is normal after a timeout or a cancellation.
  template <class Answer>
  bool deliver(Turn& turn, Ticket ticket, Answer answer, bool more = false) {
    return table_.deliver(&turn, ticket, kind<Answer>, &answer, more);
  }
  /// Times out the calls whose deadline has passed, and returns their descriptions.
  std::vector<Waiting> wake(Turn& turn, Instant now) { return table_.wake(&turn, now); }
  Instant deadline() const { return table_.deadline(); }
  /// Emits the effects for cancelled calls. Call it at the end of each turn.
  void flush(Turn& turn) { table_.flush(&turn); }
  /// Returns the Wait::until_answered calls that wake() has found overdue since the previous take_overdue().
  std::vector<Waiting> take_overdue() { return table_.take_overdue(); }
  /// The open calls, including those of its sections, oldest first.
  std::vector<Waiting> waits() const { return table_.waits(); }
  /// Returns the description of an open call, or null if the call has ended.
  const Waiting* find(Ticket ticket) const { return table_.find(ticket); }

 private:
  template <class Answer>
  static constexpr CallTable::Kind kind{
      [](const CallTable::Then& then, void* turn, Ticket ticket, const std::string& message) {
        Answer answer = CallKind<Answer>::timed_out(ticket, message);
        then(turn, &answer);
      },
      [](void* turn, Ticket ticket) { CallKind<Answer>::cancel(*static_cast<Turn*>(turn), ticket); }};

  CallTable table_;
};

}  // namespace core::parts
