// Paces the restarts that templates with `max_parallel` cause.
//
// A task asks for a turn in its TaskState, and the leader answers in the allocation's DesiredTransition. Both are
// stored, so a roll survives agent restarts and leader changes. This duty follows the jobs that have such requests or
// answers; restart_turns.hpp decides for each of their groups.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/server/leader/duty.hpp"
#include "core/server/leader/restart_turns.hpp"

namespace core::server {

class RollingRestarts : public Duty {
 public:
  explicit RollingRestarts(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return due_.empty() ? Instant::never() : due_.begin()->first; }

 private:
  struct Roll {
    std::map<std::string, RestartTurns> groups;
    Instant look_at = Instant::never();
    bool is_proposing = false;  // the next look waits for the outcome
  };

  void follow(Now now, const model::Allocation& alloc);
  /// Does nothing unless the job is followed.
  void look_by(std::string_view key, Instant at);
  void look(Now now, const std::string& key, Effects& effects);
  void propose(Now now, const model::Job& job, const std::map<std::string, model::RestartTurn>& changes,
               Effects& effects);

  Leader& leader_;
  std::map<std::string, Roll, std::less<>> rolls_;  // by job key
  std::set<std::pair<Instant, std::string>> due_;   // the `look_at` of each roll that has one
};

}  // namespace core::server
