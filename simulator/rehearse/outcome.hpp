// What came of a story. Times count from the beginning of the story. `-json` prints these fields.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace simulator::rehearse {

struct Line {
  core::Duration at{};
  std::string text;
};
BOOST_DESCRIBE_STRUCT(Line, (), (at, text))

/// An instance is up while all its main tasks run, it is not told to stop, and the servers have not given up its node.
struct GroupOutcome {
  std::string namespace_;
  std::string job;
  std::string group;
  std::string type;
  std::int32_t count = 0;   // that the job asks for at the end
  std::int32_t before = 0;  // instances that are up
  std::int32_t lowest = 0;
  std::int32_t after = 0;
  std::int32_t lost = 0;             // of those before: they are not up at the end, and did not finish their work
  core::Duration below_count_for{};  // of a service: with fewer than its count, and fewer than it has had
  bool ends_below_count = false;
  std::int32_t no_room = 0;   // the most allocations that found no room at one time, beyond those before the story
  std::int32_t unplaced = 0;  // of those: still at the end
  std::string why;            // they found none
  std::uint32_t runs_below_count = 0;
  std::uint32_t runs_without_room = 0;

  /// "web.api", or "shop/web.api" outside the default namespace.
  std::string name() const { return (namespace_ == "default" ? "" : namespace_ + "/") + job + "." + group; }
  bool is_affected() const {
    return lost > 0 || no_room > 0 || runs_below_count > 0 || (type == "service" && (after != before || after < count));
  }
};
BOOST_DESCRIBE_STRUCT(GroupOutcome, (),
                      (namespace_, job, group, type, count, before, lowest, after, lost, below_count_for,
                       ends_below_count, no_room, unplaced, why, runs_below_count, runs_without_room))

/// An allocation that was placed during the story.
struct Move {
  std::string namespace_;
  std::string name;
  std::string from;  // the node of its predecessor; empty: it has none
  std::string to;
  std::optional<core::Duration> up_at;
};
BOOST_DESCRIBE_STRUCT(Move, (), (namespace_, name, from, to, up_at))

/// Of a job that the story registers.
struct Rollout {
  std::string job;
  std::string status;  // of its deployment; "registered" or "incomplete" if it has none; or "not registered"
  std::string description;
};
BOOST_DESCRIBE_STRUCT(Rollout, (), (job, status, description))

struct FailedExpectation {
  std::string expectation;
  std::string why;
  std::uint32_t runs = 1;
};
BOOST_DESCRIBE_STRUCT(FailedExpectation, (), (expectation, why, runs))

/// Of one run, or merged of several: then it has the worst of each figure, and story and moves of the run of `seed`.
struct Outcome {
  std::uint64_t seed = 0;
  std::uint32_t runs = 1;
  std::vector<Line> story;
  std::vector<GroupOutcome> groups;
  std::vector<Move> moves;
  std::vector<Rollout> rollouts;
  core::Duration leaderless_for{};
  std::uint32_t runs_without_leader = 0;  // at their end
  std::vector<FailedExpectation> failed;
  std::vector<std::string> assumptions;
  std::vector<std::string> doubts;
  std::string error;  // of the story: nothing else counts
};
BOOST_DESCRIBE_STRUCT(Outcome, (),
                      (seed, runs, story, groups, moves, rollouts, leaderless_for, runs_without_leader, failed,
                       assumptions, doubts, error))

/// `into` has no runs at first.
void merge(Outcome& into, Outcome other);

/// Appends the sentences that are not there yet.
void add_new(std::vector<std::string>& into, const std::vector<std::string>& more);

/// "0.4s", "23s", "2m05s".
std::string span_text(core::Duration span);

}  // namespace simulator::rehearse
