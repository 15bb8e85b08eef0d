// The outcome of a rehearsal. Times are relative to its start. `-json` prints these fields.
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

/// An instance is up while all its main tasks are running, it is not being stopped, and its node is not marked down or
/// disconnected.
struct GroupOutcome {
  std::string namespace_;
  std::string job;
  std::string group;
  std::string type;
  std::int32_t count = 0;   // desired count at the end
  std::int32_t before = 0;  // instances up at the start
  std::int32_t lowest = 0;
  std::int32_t after = 0;
  std::int32_t lost = 0;  // initial instances that are neither up nor complete at the end
  // How long a service had fewer instances up than its count. If the service has not reached its count yet, its highest
  // number of instances so far is used instead.
  core::Duration below_count_for{};
  bool ends_below_count = false;
  std::int32_t no_room = 0;   // peak number of unplaceable allocations, excluding those queued before the rehearsal
  std::int32_t unplaced = 0;  // number of `no_room` allocations that are still unplaced at the end
  std::string why;            // reason for the placement failure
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

/// An allocation that was placed during the rehearsal.
struct Move {
  std::string namespace_;
  std::string name;
  std::string from;  // node of the previous allocation; empty if there is none
  std::string to;
  std::optional<core::Duration> up_at;
};
BOOST_DESCRIBE_STRUCT(Move, (), (namespace_, name, from, to, up_at))

/// The result of a job that the rehearsal submits.
struct Rollout {
  std::string job;
  std::string status;  // deployment status; without a deployment, "registered", "incomplete" or "not registered"
  std::string description;
};
BOOST_DESCRIBE_STRUCT(Rollout, (), (job, status, description))

struct FailedExpectation {
  std::string expectation;
  std::string why;
  std::uint32_t runs = 1;
};
BOOST_DESCRIBE_STRUCT(FailedExpectation, (), (expectation, why, runs))

/// The outcome of one run, or of several merged runs. A merged outcome has the worst value of each statistic. Its
/// `story` and `moves` come from the run whose seed is `seed`.
struct Outcome {
  std::uint64_t seed = 0;
  std::uint32_t runs = 1;
  std::vector<Line> story;
  std::vector<GroupOutcome> groups;
  std::vector<Move> moves;
  std::vector<Rollout> rollouts;
  core::Duration leaderless_for{};
  std::uint32_t runs_without_leader = 0;  // runs that ended without a leader
  std::vector<FailedExpectation> failed;
  std::vector<std::string> assumptions;
  std::vector<std::string> doubts;
  std::string error;  // if set, the other fields are not valid
};
BOOST_DESCRIBE_STRUCT(Outcome, (),
                      (seed, runs, story, groups, moves, rollouts, leaderless_for, runs_without_leader, failed,
                       assumptions, doubts, error))

/// Merges `other` into `into`. Set `into.runs` to 0 before the first call.
void merge(Outcome& into, Outcome other);

/// Appends the strings that `into` does not contain yet.
void add_new(std::vector<std::string>& into, const std::vector<std::string>& more);

/// Formats a duration as "0.4s", "23s" or "2m05s".
std::string span_text(core::Duration span);

}  // namespace simulator::rehearse
