// Runs a simulated copy of a real region from one seed, with all checkers enabled.
//
// Call warm_up(), then call play() once. The process may fork in between to run several plots from the same state.
#pragma once

#include <optional>
#include <string>

#include "simulator/report/narrator.hpp"
#include "simulator/report/recorder.hpp"
#include "simulator/rules/watch/watch.hpp"
#include "simulator/run/scripts.hpp"
#include "simulator/tools/rehearse/observer.hpp"
#include "simulator/tools/rehearse/plot.hpp"
#include "simulator/tools/rehearse/task_script.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"
#include "simulator/worlds/cluster/operator.hpp"

namespace simulator::rehearse {

class Rehearsal {
 public:
  /// `replica` and `plot` must outlive this object.
  Rehearsal(const Replica& replica, const Plot& plot, std::uint64_t seed, bool with_page = false);

  /// Starts the agents, restores the captured state, and waits for a heartbeat from each client. Returns an error
  /// message, or an empty string on success.
  std::string warm_up();
  /// Runs the plot plus the entries in `more`. The outcome includes only affected groups.
  Outcome play(const std::vector<Entry>& more = {});
  /// Returns the HTML report. Call after play(); requires `with_page`.
  std::string page();

 private:
  std::string start_agents();
  std::string restore();
  /// Sends an API request. Returns an error message, or an empty string on success.
  std::string ask(const std::string& target, std::string body);
  /// Returns false if the simulator itself fails. A failed rule does not stop the run, which is measured on the hosts.
  bool run_for(Duration span);
  void committed(const checkers::Commit& commit);
  void begin_own_steps(Story& story, std::vector<Rollout>& rollouts);
  void add_doubts(Outcome& outcome) const;
  void doubt_early_end(Outcome& outcome) const;
  bool is_recovering(const GroupOutcome& group) const;
  void judge_what_has_ended(Outcome& outcome) const;
  Duration later_detection() const;

  const Replica& replica_;
  const Plot& plot_;
  const std::uint64_t seed_;
  Scenario scenario_;
  io_sim::Choices choices_;
  io_sim::World world_;
  Cluster cluster_;
  Operator operator_;
  FaultTimes faults_;
  checkers::Watch watch_;
  Scripts scripts_;
  TaskScript task_script_;
  std::optional<Observer> observer_;
  std::optional<checkers::Violation> violation_;
  // Used only for the HTML report.
  std::vector<StoryLine> page_lines_;
  Story page_story_{nullptr, &page_lines_};
  std::optional<report::ClusterEventReader> cluster_events_;
  std::optional<report::Narrator> narrator_;
  std::optional<report::TimelineRecorder> recorder_;
  std::vector<checkers::Violation> page_failures_;
};

}  // namespace simulator::rehearse
