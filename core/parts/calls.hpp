// The outgoing calls of an agent or a client. Each gets a ticket; its answer goes back to whoever made it.
//
//   Calls<Turn>::Owner calls_;                                          // a field of the part
//
//   const auto ticket = calls_.open<world::HttpAnswered>(turn.now.instant, {"Vault's seal status", 10s},
//       [this](Turn& turn, const world::HttpAnswered& answer) { on(turn, answer); });
//   turn.out.emplace_back(world::CallHttp{.token = {ticket.value}, ...});
//
// Invariants: a continuation hears one last answer, unless its call is cancelled. When the deadline passes first, that
// answer is an error that says what was waited for. No continuation runs after its owner is gone.
#pragma once

#include <concepts>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/parts/call_table.hpp"
#include "core/world/world.hpp"

namespace core::parts {

/// How a call with this answer times out and is cancelled. This one fits the world's events that have a `token` and an
/// `error`, and a Turn whose `out` takes the world's effects. Other answers have a specialisation.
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
  /// Whoever makes calls has one. Destroying it cancels them. The table must outlive it.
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

    /// `then(Turn&, Answer&)` hears the answer. The caller sends the effect, with the ticket as its token.
    template <class Answer, class Then>
    Ticket open(Instant now, Wait wait, Then then) {
      return table_->open(id_, kind<Answer>, now, std::move(wait),
                          [then = std::move(then)](void* turn, void* answer) mutable {
                            then(*static_cast<Turn*>(turn), *static_cast<Answer*>(answer));
                          });
    }
    /// Nothing more is heard of it. A call that has ended is left alone.
    void cancel(Ticket ticket) { table_->cancel(ticket); }
    /// Like cancel(), for a caller that tells the outside itself.
    void forget(Ticket ticket) { table_->forget(ticket); }
    /// The answer has begun, and the rest may take as long as it likes.
    void lift_deadline(Ticket ticket) { table_->lift_deadline(ticket); }
    /// Whether the call is open and this owner's.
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

  /// Hands an answer to its owner. With `more` the call stays open. False: nobody waits for it, which is ordinary after
  /// a timeout or a cancellation.
  template <class Answer>
  bool deliver(Turn& turn, Ticket ticket, Answer answer, bool more = false) {
    return table_.deliver(&turn, ticket, kind<Answer>, &answer, more);
  }
  /// Ends the calls whose deadline has come, and returns what they waited for.
  std::vector<Waiting> wake(Turn& turn, Instant now) { return table_.wake(&turn, now); }
  Instant deadline() const { return table_.deadline(); }
  /// Tells the outside of the calls that were cancelled. Call it at the end of each turn.
  void flush(Turn& turn) { table_.flush(&turn); }
  /// The calls of Wait::until_answered that wake() has found overdue since this was last called.
  std::vector<Waiting> take_overdue() { return table_.take_overdue(); }
  /// The open calls, oldest first.
  std::vector<Waiting> waits() const { return table_.waits(); }
  /// Null if the call has ended.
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
