// Turns committed commands into operator-level events: versions, placements, deployments, drains, restarts and health.
// Both the story (narrator.hpp) and the report's job lanes (job_lanes.hpp) are built from these events.
//
// The reader applies each command to its own state and compares before and after. It cannot use a server's state,
// because one event may commit many commands and a command may be rejected when applied.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/rules/checker.hpp"

namespace simulator::report {

/// With more clients, the story sums up those that go down.
inline constexpr std::size_t max_clients_told_singly = 20;

struct ClusterEvent {
  enum class Kind : std::uint8_t {
    // For these kinds, `text` is the full message without the job name.
    node,  // not related to a job
    version,
    stop,
    all_running,
    blocked,
    deployment_started,
    deployment_progress,  // canaries became healthy, or the deployment was promoted, paused or resumed
    deployment_successful,
    deployment_failed,
    deployment_cancelled,
    // These kinds are aggregated by `count`. `text` is the reason, if any.
    placed,
    replaced,  // placed to replace another allocation
    updated,   // updated in place
    stopped,
    task_restarted,
    task_failed,
    healthy,
    unhealthy,
    // For these kinds, `text` is the node name. A drain produces one event without a job and one for each job on the
    // node.
    drain_started,
    drain_complete,
    drain_cancelled,
    node_down,  // only in a large cluster, and only without a job
  };
  Kind kind = Kind::node;
  std::size_t region = 0;
  std::string namespace_;
  std::string job;  // job ID; empty if the event has no job
  std::string text;
  std::uint64_t count = 1;

  bool is_of_drain() const { return kind >= Kind::drain_started; }
  bool adds_up() const { return kind >= Kind::placed && !is_of_drain(); }
};

/// Summarises `count` aggregated events, or a drain event: "2 task restarts (Exit Code: 1)".
std::string sum_text(ClusterEvent::Kind kind, std::uint64_t count, const std::string& text);

class ClusterEventReader {
 public:
  explicit ClusterEventReader(const Cluster& cluster);

  /// Returns the events that a command produces. Call it once for each committed command, in its region's log order.
  std::vector<ClusterEvent> read(const checkers::Commit& commit);
  /// A generation of a managed cluster begins with this state.
  void begin_generation(const core::state::State& state) { regions_.front().state = state; }
  /// The region's state after the last command read.
  const core::state::State& state(std::size_t region) const { return regions_[region].state; }

 private:
  class Reading;
  using JobName = std::pair<std::string, std::string>;  // namespace and ID
  struct Region {
    core::state::State state;
    std::size_t clients_awaited = 0;  // number of clients in the scenario; 0 once all have registered
    std::set<JobName> starting;       // jobs with new allocations since they were last fully running
    std::map<JobName, std::string> blocked_by;
    std::map<std::string, std::set<JobName>> drained;  // jobs on each draining node, by node ID
  };

  const Cluster& cluster_;
  std::vector<Region> regions_;
};

}  // namespace simulator::report
