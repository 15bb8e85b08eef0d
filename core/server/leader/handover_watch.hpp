// Watches open handovers (core/scheduler/handovers.hpp). It evaluates the job when a replacement is ready, so that the
// scheduler stops the old allocation. If a migration's replacement is unhealthy and no drain needs the node, it cancels
// the migration, because no deadline would end it. All other events that close a handover cause an evaluation already.
#pragma once

#include <map>
#include <string>

#include "core/server/leader/duty.hpp"

namespace core::server {

class HandoverWatch : public Duty {
 public:
  explicit HandoverWatch(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return is_proposing_ ? Instant::never() : look_at_; }

 private:
  struct Watched {
    std::uint64_t evaluated_for = 0;  // the later modify index of the two allocations at the last evaluation
    Instant again_at{};               // when to evaluate again although neither has changed
  };

  /// Returns true if the job needs an evaluation. Adds a cancelled migration to `command`.
  bool look(Now now, const model::Allocation& old, const model::Allocation& next, Watched& watched,
            state::UpdateDesiredTransition& command);

  Leader& leader_;
  std::map<std::string, Watched> open_;  // by the ID of the replacement
  Instant look_at_ = Instant::never();
  bool is_proposing_ = false;
};

}  // namespace core::server
