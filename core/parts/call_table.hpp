// The bookkeeping behind Calls, without types, so that it is compiled once. Use calls.hpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace core::parts {

/// The number of a call. It is the token of the effect and of its answer, and is never given twice.
using Ticket = base::Strong<struct TicketTag>;

/// What a call waits for, and how long.
struct Wait {
  std::string what;  // completes "waiting for ...": "the CNI plugin bridge"
  Duration limit{};
  bool is_enforced = true;  // false: the limit is only shown
  bool gives_up = true;     // false: at the limit the call stays open, and is listed as overdue
  bool is_listed = true;    // false: waits() leaves it out, because another table lists the same call

  /// For an answer that may rightly never come, such as the end of a container or the next line of a stream.
  static Wait without_limit(std::string what) { return {std::move(what), Duration::max()}; }
  /// For a call that whoever carries it out ends after `limit`. The table shows that deadline and does not act on it.
  static Wait limited_elsewhere(std::string what, Duration limit) { return {std::move(what), limit, false}; }
  /// For an answer that must come, and for which neither success nor failure may be assumed: a write to the disk. The
  /// call is overdue after `warn_after`, and again each time that it has waited twice as long.
  static Wait until_answered(std::string what, Duration warn_after) {
    return {std::move(what), warn_after, true, false};
  }
};

/// An open call, as operators see it.
struct Waiting {
  std::string what;
  Instant since;
  Instant deadline;
};

class CallTable {
 public:
  using OwnerId = base::Strong<struct OwnerIdTag>;
  using Then = std::function<void(void* turn, void* answer)>;
  /// One for each type of answer.
  struct Kind {
    void (*time_out)(const Then& then, void* turn, Ticket ticket, const std::string& message);
    void (*cancel)(void* turn, Ticket ticket);
  };

  OwnerId new_owner() { return ++last_owner_; }
  Ticket open(OwnerId owner, const Kind& kind, Instant now, Wait wait, Then then);
  bool deliver(void* turn, Ticket ticket, const Kind& kind, void* answer, bool more);
  void cancel(Ticket ticket);
  void forget(Ticket ticket);
  void lift_deadline(Ticket ticket);
  void cancel_all(OwnerId owner);
  bool owns(OwnerId owner, Ticket ticket) const { return by_owner_.contains({owner, ticket}); }
  const Waiting* find(Ticket ticket) const;
  bool is_open(Ticket ticket) const { return open_.contains(ticket); }
  bool has_open(OwnerId owner) const;
  std::vector<Waiting> wake(void* turn, Instant now);
  void flush(void* turn);
  std::vector<Waiting> take_overdue() { return std::exchange(overdue_, {}); }
  Instant deadline() const { return deadlines_.empty() ? Instant::never() : deadlines_.begin()->first; }
  std::vector<Waiting> waits() const;

 private:
  struct Call {
    OwnerId owner;
    const Kind* kind;
    Waiting waiting;
    Then then;
    bool gives_up;
    bool is_listed;
  };
  Call close(std::map<Ticket, Call>::iterator call);

  std::map<Ticket, Call> open_;
  std::set<std::pair<OwnerId, Ticket>> by_owner_;
  std::set<std::pair<Instant, Ticket>> deadlines_;         // of the calls that have one
  std::vector<std::pair<Ticket, const Kind*>> cancelled_;  // of which the outside has not heard yet
  std::vector<Waiting> overdue_;
  Ticket last_ticket_;
  OwnerId last_owner_;
};

}  // namespace core::parts
