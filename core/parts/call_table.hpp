// The type-erased implementation of Calls, compiled once. Use calls.hpp instead.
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

/// Identifies a call. The ticket is used as the `token` of both the outgoing effect and the answer, and is never
/// reused.
using Ticket = base::Strong<struct TicketTag>;

/// The description and timeout of a call.
struct Wait {
  std::string what;  // shown after "waiting for", such as "the CNI plugin bridge"
  Duration limit{};
  bool is_enforced = true;  // if false, the limit is only displayed
  bool gives_up = true;     // if false, the call stays open past the limit and is listed as overdue
  bool is_listed = true;    // if false, waits() omits the call

  /// For a call that may wait forever, such as for a container's exit or the next line of a stream.
  static Wait without_limit(std::string what) { return {std::move(what), Duration::max()}; }
  /// For a call whose timeout is enforced by the code that executes the call. The table keeps the deadline only for
  /// display.
  static Wait limited_elsewhere(std::string what, Duration limit) { return {std::move(what), limit, false}; }
  /// For a call that must not be treated as failed while it may still succeed, such as a disk write. The call never
  /// times out. It is reported as overdue after `warn_after`, and again each time the wait doubles.
  static Wait until_answered(std::string what, Duration warn_after) {
    return {std::move(what), warn_after, true, false};
  }
};

/// Describes an open call for display to operators.
struct Waiting {
  std::string what;
  Instant since;
  Instant deadline;
};

class CallTable;

/// The share of the agent's table that its client or server uses. Each section times out and cancels its own calls, in
/// its own turns. The default value stands for a separate table.
struct CallSection {
  CallTable* table = nullptr;  // must outlive the section's user
  std::uint32_t number = 0;

  /// Whether the call is open and belongs to this section.
  bool has(Ticket ticket) const;
  /// Lists an open call that was opened without a description.
  void describe(Ticket ticket, std::string what, Instant since) const;
};

class CallTable {
 public:
  using OwnerId = base::Strong<struct OwnerIdTag>;
  using Then = std::function<void(void* turn, void* answer)>;
  /// The functions that time out and cancel a call. There is one Kind per answer type.
  struct Kind {
    void (*time_out)(const Then& then, void* turn, Ticket ticket, const std::string& message);
    void (*cancel)(void* turn, Ticket ticket);
  };

  CallTable() = default;
  explicit CallTable(CallSection section) : section_(section) {}

  CallSection new_section() { return {&whole(), ++whole().last_section_}; }
  Ticket reserve() { return ++whole().last_ticket_; }
  OwnerId new_owner() { return ++last_owner_; }
  Ticket open(OwnerId owner, const Kind& kind, Instant now, Wait wait, Then then, Ticket reserved = {});
  bool deliver(void* turn, Ticket ticket, const Kind& kind, void* answer, bool more);
  void cancel(Ticket ticket);
  void forget(Ticket ticket);
  void lift_deadline(Ticket ticket);
  void cancel_all(OwnerId owner);
  bool owns(OwnerId owner, Ticket ticket) const { return by_owner_.contains({owner, ticket}); }
  const Waiting* find(Ticket ticket) const;
  bool is_open(Ticket ticket) const { return find(ticket) != nullptr; }
  bool has_open(OwnerId owner) const;
  std::vector<Waiting> wake(void* turn, Instant now);
  void flush(void* turn);
  std::vector<Waiting> take_overdue() { return std::exchange(overdue_, {}); }
  Instant deadline() const { return deadlines_.empty() ? Instant::never() : deadlines_.begin()->first; }
  std::vector<Waiting> waits() const;

 private:
  friend CallSection;
  struct Call {
    std::uint32_t section;
    OwnerId owner;
    const Kind* kind;
    Waiting waiting;
    Then then;
    bool gives_up;
    bool is_listed;
  };
  CallTable& whole() { return section_.table != nullptr ? *section_.table : *this; }
  const CallTable& whole() const { return section_.table != nullptr ? *section_.table : *this; }
  /// Returns null unless the call is open in this section.
  Call* own(Ticket ticket);
  Call close(Ticket ticket);

  // These three are shared by all sections, which reach them through whole().
  std::map<Ticket, Call> open_;
  Ticket last_ticket_;
  std::uint32_t last_section_ = 0;

  CallSection section_;
  std::set<std::pair<OwnerId, Ticket>> by_owner_;
  std::set<std::pair<Instant, Ticket>> deadlines_;         // only calls with a deadline
  std::vector<std::pair<Ticket, const Kind*>> cancelled_;  // cancellations not yet flushed
  std::vector<Waiting> overdue_;
  OwnerId last_owner_;
};

}  // namespace core::parts
