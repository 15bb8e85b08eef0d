// One simulated copy of a real region, from one seed, with all checkers on.
//
// First call warm_up(), then play() once. A process may fork in between, to play several stories from the same moment.
#pragma once

#include <optional>
#include <string>

#include "simulator/checkers/watch.hpp"
#include "simulator/cluster/operator.hpp"
#include "simulator/faults/fault_times.hpp"
#include "simulator/rehearse/observer.hpp"
#include "simulator/rehearse/plot.hpp"
#include "simulator/rehearse/task_script.hpp"
#include "simulator/report/narrator.hpp"
#include "simulator/report/recorder.hpp"
#include "simulator/run/scripts.hpp"

namespace simulator::rehearse {

class Rehearsal {
 public:
  /// `replica` and `plot` must outlive it.
  Rehearsal(const Replica& replica, const Plot& plot, std::uint64_t seed, bool with_page = false);

  /// Starts the agents, restores the captured state, and waits until each client has been heard since. The error is a
  /// sentence; empty: the story can begin.
  std::string warm_up();
  /// Plays the plot, and `more` beside it. The outcome has only the groups that were affected.
  Outcome play(const std::vector<Entry>& more = {});
  /// After play(), if it was made `with_page`.
  std::string page();

 private:
  std::string start_agents();
  std::string restore();
  /// Empty, or why the request failed.
  std::string ask(const std::string& target, std::string body);
  /// False when an invariant failed before.
  bool run_for(Duration span);
  void committed(const checkers::Commit& commit);
  void begin_own_steps(Story& story, std::vector<Rollout>& rollouts);
  void add_doubts(Outcome& outcome) const;
  void doubt_early_end(Outcome& outcome) const;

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
  // For the page.
  std::vector<StoryLine> page_lines_;
  Story page_story_{nullptr, &page_lines_};
  std::optional<report::ClusterEventReader> cluster_events_;
  std::optional<report::Narrator> narrator_;
  std::optional<report::TimelineRecorder> recorder_;
  std::vector<checkers::Violation> page_failures_;
};

}  // namespace simulator::rehearse
