// Applies SMSAFE (safety/commits.hpp) to agents, and decodes each command when it is first committed, for the rules
// that follow what the cluster does.
#pragma once

#include <functional>
#include <optional>

#include "core/server/consensus/pure_results.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/raft/safety/commits.hpp"

namespace simulator::checkers {

raft_rules::View raft_view(const Sight& sight);

class History final : public Checker, public raft_rules::Commits {
 public:
  using Commits::Commits;
  std::string_view invariant() const override { return rule; }
  std::optional<std::string> saw(const Sight& sight) override;

  /// Called for each entry that is committed for the first time, in order.
  std::function<void(const Commit&)> on_commit;
  /// Where the servers have decoded the commands already; may be null.
  core::server::PureResults* pure_results = nullptr;
};

}  // namespace simulator::checkers
