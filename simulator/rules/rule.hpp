// The interface of all rules. A rule overrides the hooks that it needs and has a row in the table (table.hpp).
//
// The arguments of the hooks are only declared here, so a rule compiles and links only what it reads. checker.hpp
// defines the views of agents, and jobs/promise.hpp the views of an operator.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/violation.hpp"

namespace simulator::promises {
struct Change;
struct Moment;
struct Process;
}  // namespace simulator::promises

namespace simulator::checkers {

struct Commit;
struct FailedVisit;
struct Handled;
struct Round;
struct RunEnd;
struct Sight;
struct TaskEnd;
struct TaskLaunch;
struct TaskSignal;

enum class Hook {
  saw,
  committed,
  at_intervals,
  server_handled,
  client_handled,
  task_launching,
  task_signalled,
  task_ended,
  at_end,
  changed,
  starting,
  signalled,
  ended,
  restored,
  looked,
  owed,
  visit_failed,
  after_all,
  count
};

/// A hook returns nullopt while the rule holds. Otherwise it returns a sentence, which is reported under the name in
/// the rule's row, or a whole Violation, which lets one class check several rules.
///
/// The default of each hook unsubscribes the rule from that hook, so an override must not call it.
class Rule {
 public:
  using Wrong = std::optional<std::string>;

  virtual ~Rule() = default;

  // Hooks for rules that look into agents and hosts (Scope::region and Scope::cluster).

  /// After each event that changed a server's Raft or applied state.
  virtual Wrong saw(const Sight&) { return ignore(Hook::saw); }
  /// Once for each log entry, in order.
  virtual Wrong committed(const Commit&) { return ignore(Hook::committed); }
  /// About once a virtual second.
  virtual Wrong at_intervals(const Round&) { return ignore(Hook::at_intervals); }
  /// After every event of an agent, before its effects are carried out. These two must be cheap.
  virtual std::optional<Violation> server_handled(const Handled&) { return ignore(Hook::server_handled); }
  virtual std::optional<Violation> client_handled(const Handled&) { return ignore(Hook::client_handled); }
  virtual std::optional<Violation> task_launching(const TaskLaunch&) { return ignore(Hook::task_launching); }
  virtual std::optional<Violation> task_signalled(const TaskSignal&) { return ignore(Hook::task_signalled); }
  virtual void task_ended(const TaskEnd&) { ignore(Hook::task_ended); }
  virtual void visit_failed(const FailedVisit&) { ignore(Hook::visit_failed); }
  /// Lists what has not recovered from the faults. It is called until the list is empty or `settle` has elapsed.
  virtual void at_end(const RunEnd&, std::vector<Violation>&) { ignore(Hook::at_end); }
  /// Once, when the run is over and no other hook has reported anything.
  virtual std::optional<Violation> after_all() { return ignore(Hook::after_all); }

  // Hooks for rules that see only what an operator sees (Scope::jobs). Worlds without agents call them too.

  /// After each write, with the rows before and after it.
  virtual Wrong changed(const promises::Change&) { return ignore(Hook::changed); }
  virtual Wrong starting(const promises::Moment&, const promises::Process&) { return ignore(Hook::starting); }
  virtual Wrong signalled(const promises::Moment&, const promises::Process&, std::int32_t /*signal*/) {
    return ignore(Hook::signalled);
  }
  virtual void ended(const promises::Moment&, const promises::Process&, bool /*well*/) { ignore(Hook::ended); }
  /// A snapshot restore replaces the rule with a new object, whose first call is this one.
  virtual void restored(const promises::Moment&) { ignore(Hook::restored); }
  /// Every few seconds, for deadlines that also hold during faults.
  virtual Wrong looked(const promises::Moment&) { return ignore(Hook::looked); }
  /// Lists pending work. The rule fails if one text stays listed for Terms::patience without a fault.
  virtual void owed(const promises::Moment&, std::vector<std::string>&) const { ignore(Hook::owed); }

  /// Whether a call has shown that the rule does not override the hook.
  bool ignores(Hook hook) const { return ignored_[static_cast<std::size_t>(hook)]; }

 private:
  std::nullopt_t ignore(Hook hook) const {
    ignored_.set(static_cast<std::size_t>(hook));
    return std::nullopt;
  }

  mutable std::bitset<static_cast<std::size_t>(Hook::count)> ignored_;
};

}  // namespace simulator::checkers
