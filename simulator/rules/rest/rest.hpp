// REST: at rest, nothing is left to decide. While a leader is idle and its state stands still, no duty has a command
// for any key, and scheduling any job gives an empty plan. Otherwise something has changed that woke nobody.
// waits.hpp adds that no job waits for what cannot come.
//
// The rule only reads. It has its own random numbers, so a run is the same with and without it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.hpp"
#include "core/scheduler/node_view.hpp"
#include "core/server/server.hpp"
#include "core/state/state.hpp"
#include "simulator/rules/rest/excuses.hpp"

namespace simulator::checkers {

/// A region's leader at one moment. The references hold during the call only.
struct LeaderAtWork {
  const core::state::State& state;
  const core::server::Config& config;
  core::Now now;  // by its own clocks
  std::uint64_t term = 0;
  std::uint32_t level = 0;       // all servers support it
  bool is_idle = true;           // all of its log is applied, and no evaluation or plan is under way
  bool is_well = true;           // it has run at full speed since the last look
  bool calls_others = true;      // it has the duties that call Vault or a CSI plugin
  core::Duration clock_shift{};  // of its wall clock since the last look; needed only in a new term
};

class Rest {
 public:
  /// A duty gathers changes for 250 ms, and repeats a refused command after a second.
  static constexpr core::Duration patience = std::chrono::milliseconds(1500);

  /// Call about once a second, or more often. Returns what is left to decide, if the leader is at rest.
  std::optional<std::string> look(const LeaderAtWork& leader);
  /// Call for each command, with the state before it.
  void committed(const core::state::Command& command, const core::state::State& before) {
    deletions_.committed(command, before);
  }

 private:
  /// Since when some rows have not changed under an idle leader, and when they are judged next.
  struct Stillness {
    std::uint64_t index = 0;
    core::Instant since;
    core::Instant judge_at;

    void restart(std::uint64_t at_index, core::Instant now);
    bool is_due(core::Instant now);
  };

  void follow(const LeaderAtWork& leader);
  std::optional<std::string> judge_jobs(const LeaderAtWork& leader, core::WallTime wall);
  std::optional<std::string> judge_job(const LeaderAtWork& leader, const core::model::Job& job, core::WallTime wall);

  std::optional<std::uint64_t> term_;
  std::uint32_t level_ = 0;
  core::Now looked_at_;
  core::Instant idle_at_;     // the last look at which the leader was idle
  core::Instant not_before_;  // until then the leader may be waiting for a timer
  Stillness all_rows_;
  Stillness scheduled_rows_;  // those that the scheduler reads
  core::scheduler::NodeView nodes_;
  Deletions deletions_;
};

}  // namespace simulator::checkers
