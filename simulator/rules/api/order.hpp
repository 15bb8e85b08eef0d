// Searches for an order of the calls in which the model gives the real responses (Lowe, "Testing for
// linearizability", just-in-time linearization).
//
// Little is left to search. Acknowledged writes are ordered by their indexes and applied as late as possible, and a
// read is settled by the first state that explains it. Only writes without an index can go in several places.
#pragma once

#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {

enum class Role {
  ignored,     // had no effect, and its response says nothing
  read,        // or a write that changed nothing
  stale_read,  // may be answered from an earlier state
  write,
  unindexed_write,
  possible_write,  // may take effect at any time after it was sent, or never
};

Role role_of(const Call& call);

/// A write and the state after it.
struct Step {
  std::shared_ptr<const Step> previous;
  const Call* call = nullptr;  // null for the initial state
  Rows rows;
  std::string key{};  // of the changed row
  std::string event_type{};
};

struct Order {
  Judgement judgement;
  std::vector<std::shared_ptr<const Step>> steps;  // oldest first; empty unless an order was found
  std::vector<const Call*> uncertain_writes;       // without a response, or without a known place in the order

  /// The last step that is known to have happened before `time`.
  std::size_t last_before(Instant time) const;
  /// The last step that may have happened by `time`.
  std::size_t last_possible(Instant time) const;
  /// Whether an uncertain write could have changed the result, so that another order might give another.
  bool is_uncertain(const Attempt& attempt) const;
};

Order find_order(const History& history, const std::deque<Call>& calls);

/// Names the rule that a wrong response breaks.
Finding finding_of(const Attempt& attempt);

std::optional<Finding> judge_stream(const Order& order, const Call& call);

}  // namespace simulator::api_model
