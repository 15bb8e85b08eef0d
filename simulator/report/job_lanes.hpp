// The job lanes of the HTML report: each job's events and its desired, running and serving allocation counts. Children
// of a periodic or parameterized job share their parent's lane.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/report/cluster_events.hpp"
#include "simulator/report/timeline.hpp"

namespace simulator::report {

class JobLanes {
 public:
  explicit JobLanes(const Cluster& cluster);

  /// Records the events of one command. `state` is the state after the command.
  void add(TrueTime at, std::size_t region, const std::vector<ClusterEvent>& events, const core::state::State& state);
  /// Recounts allocations if any have changed. This scans all allocations, so call it only at intervals.
  void sample(TrueTime at);
  /// Fills `out.jobs`, and adds notes about omitted data to `out.left_out`.
  void finish(Timeline& out);

  // If there are more jobs than lanes, the least busy jobs share the last lane.
  static constexpr std::size_t most_lanes = 24;
  // Maximum marks per lane. Restart, health and drain marks may use at most 80% of them.
  static constexpr std::size_t most_marks = 500;
  static constexpr core::Duration merge_within{1'000'000'000};

 private:
  struct Mark {
    TrueTime at;
    ClusterEvent::Kind kind{};
    std::string text;
    std::uint64_t count = 0;
  };
  struct Lane {
    std::string name;
    std::vector<Mark> marks;
    std::uint64_t dropped_marks = 0;
    std::vector<JobCounts> counts;
  };
  struct Region {
    core::state::State state;
    bool changed = false;
  };

  std::size_t lane_of(std::size_t region, const std::string& namespace_, const std::string& id);
  static void mark(Lane& lane, TrueTime at, const ClusterEvent& event);

  const Cluster& cluster_;
  std::vector<Region> regions_;
  // The index of each job's lane in `lanes_`, keyed by region, namespace and job ID.
  std::map<std::tuple<std::size_t, std::string, std::string>, std::size_t> places_;
  std::vector<Lane> lanes_;  // in the order of their first event
  TrueTime sampled_at_;
};

}  // namespace simulator::report
