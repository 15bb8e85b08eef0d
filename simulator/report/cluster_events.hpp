// Turns committed commands into what operators talk about: versions, placements, deployments, drains, restarts, health.
// The story (narrator.hpp) and the page's job lanes (job_lanes.hpp) are both made of these events.
//
// The reader applies each command to a state of its own and compares before and after. A server's state would not do:
// one event may commit many commands, and a command may be refused when it is applied.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/checkers/checker.hpp"

namespace simulator::report {

struct ClusterEvent {
  enum class Kind : std::uint8_t {
    // `text` is a sentence, without the job's name.
    node,  // of no job
    version,
    stop,
    all_running,
    blocked,
    deployment_started,
    deployment_progress,  // canaries are healthy, it is promoted, paused or resumed
    deployment_successful,
    deployment_failed,
    deployment_cancelled,
    // These come in numbers, and add up by `count`. `text` is the reason, if there is one.
    placed,
    replaced,  // placed as the replacement of another
    updated,   // in place
    stopped,
    task_restarted,
    task_failed,
    healthy,
    unhealthy,
    // `text` is the node's name. There is one of no job, and one for each job that the drain found on the node.
    drain_started,
    drain_complete,
    drain_cancelled,
  };
  Kind kind = Kind::node;
  std::size_t region = 0;
  std::string namespace_;
  std::string job;  // its ID; empty: of no job
  std::string text;
  std::uint64_t count = 1;

  bool is_of_drain() const { return kind >= Kind::drain_started; }
  bool adds_up() const { return kind >= Kind::placed && !is_of_drain(); }
};

/// What `count` events of a kind that adds up, or of a drain, come to: "2 tasks restarted (Exit Code: 1)".
std::string sum_text(ClusterEvent::Kind kind, std::uint64_t count, const std::string& text);

class ClusterEventReader {
 public:
  explicit ClusterEventReader(const Cluster& cluster);

  /// Takes each committed command once, in the order of its region's log.
  std::vector<ClusterEvent> read(const checkers::Commit& commit);
  /// After the last command that was read.
  const core::state::State& state(std::size_t region) const { return regions_[region].state; }

 private:
  class Reading;
  using JobName = std::pair<std::string, std::string>;  // namespace and ID
  struct Region {
    core::state::State state;
    std::size_t clients_awaited = 0;  // those of the scenario; 0 when all have registered
    std::set<JobName> starting;       // jobs that have got allocations since all of theirs last ran
    std::map<JobName, std::string> blocked_by;
    std::map<std::string, std::set<JobName>> drained;  // by the node's ID
  };

  const Cluster& cluster_;
  std::vector<Region> regions_;
};

}  // namespace simulator::report
