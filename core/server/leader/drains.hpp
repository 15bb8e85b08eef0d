// The leader's node drainer. Services migrate at the rate of their `migrate` blocks when there is room elsewhere, batch
// jobs may run until the deadline, and system jobs and CSI plugins stop last. A drain completes when the tasks have
// exited, or at its deadline if the node is unreachable.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/server/leader/duty.hpp"

namespace core::server {

class Drains : public Duty {
 public:
  explicit Drains(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return proposing_ ? Instant::never() : look_at_; }

 private:
  using JobKey = std::pair<std::string, std::string>;  // namespace and id
  struct Moves {
    state::UpdateDesiredTransition command;
    std::map<JobKey, state::Ref<model::Job>> jobs;
    void add(const model::Allocation& alloc);
  };

  /// Collects the allocations to migrate off the node. Returns true if its drain is complete.
  bool look(Now now, const model::Node& node, Moves& moves, std::set<JobKey>& services);
  void move(const model::Allocation& alloc, bool late, Moves& moves);
  void move_some(const JobKey& job, Moves& moves) const;
  void propose_moves(Now now, Moves moves, Effects& effects);
  void end_drain(Now now, const model::Node& node, bool late, Effects& effects);
  void propose(Now now, state::Command command, Effects& effects);

  Leader& leader_;
  std::set<std::string> draining_;  // node IDs
  std::set<std::string> forced_;    // allocations forced off at the deadline
  Instant look_at_ = Instant::never();
  int proposing_ = 0;  // number of pending proposals; the next check waits for them
  /// The keys of services that had nothing to move, and have not changed since. No node has changed either.
  std::set<std::string> waiting_;
};

}  // namespace core::server
