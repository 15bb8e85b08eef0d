// The outcome of a rehearsal. Times are relative to its start. `-json` prints these fields.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/time.hpp"

namespace simulator::rehearse {

struct Line {
  core::Duration at{};
  std::string text;
};
BOOST_DESCRIBE_STRUCT(Line, (), (at, text))

/// From `at` until the next step, this many instances of a group serve.
struct ServingStep {
  core::Duration at{};
  std::int32_t instances = 0;
};
BOOST_DESCRIBE_STRUCT(ServingStep, (), (at, instances))

/// An instance is up while it serves, it is not being stopped, and its node is not marked down or disconnected.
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
  std::int32_t restarted = 0;        // instances that restarted because a template of theirs changed
  std::int32_t preempted = 0;        // instances that were stopped to make room for other work
  std::string preempted_by;          // a job that took their place
  std::vector<ServingStep> serving;  // begins at time zero; of the run in which the group fared worst
  // For a visitor that follows the servers' list of the group's serving instances (worlds/cluster/listed.hpp).
  core::Duration failed_requests_for{};
  std::optional<core::Duration> last_failed_request{};
  bool lacks_resources = false;  // `why` includes a resource that others have used up

  /// "web.api", or "shop/web.api" outside the default namespace.
  std::string name() const { return (namespace_ == "default" ? "" : namespace_ + "/") + job + "." + group; }
  bool is_affected() const {
    return lost > 0 || no_room > 0 || runs_below_count > 0 || restarted > 0 || preempted > 0 || last_failed_request ||
           (stays_up() && (after != before || after < count));
  }
  /// True for services and system jobs, whose instances are meant to run all the time.
  bool stays_up() const { return type == "service" || type == "system"; }
};
BOOST_DESCRIBE_STRUCT(GroupOutcome, (),
                      (namespace_, job, group, type, count, before, lowest, after, lost, below_count_for,
                       ends_below_count, no_room, unplaced, why, runs_below_count, runs_without_room, restarted,
                       preempted, preempted_by, serving, failed_requests_for, last_failed_request, lacks_resources))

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

/// A sequence of causes and effects: "c4 dies", "cache.g moves to c2", "all of web.g restarts".
struct Chain {
  std::vector<std::string> links;

  /// Joins the links with commas.
  std::string text() const;
};
BOOST_DESCRIBE_STRUCT(Chain, (), (links))

/// Data that an instance had at the start and does not have at the end.
struct DataLoss {
  std::string group;     // a GroupOutcome::name()
  std::string what;      // such as `the host volume "data"`
  std::string node;      // where the data was
  bool is_lost = false;  // the machine is dead at the end; otherwise the data is only left behind on it

  /// "db.g loses the host volume "data" with node a", or "... leaves ... behind on node a".
  std::string text() const;
};
BOOST_DESCRIBE_STRUCT(DataLoss, (), (group, what, node, is_lost))

/// The doubts that surveys treat specially.
enum class DoubtTopic {
  other,
  start_time,  // how long instances take to start
  unsettled    // instances were being started or replaced when the cluster was copied
};
BOOST_DESCRIBE_ENUM(DoubtTopic, other, start_time, unsettled)

/// Limits an entry of Outcome::doubts to the expectations that it touches. Other doubts touch all expectations.
struct DoubtScope {
  std::string doubt;
  std::vector<std::string> expectations;
  DoubtTopic topic = DoubtTopic::other;
};
BOOST_DESCRIBE_STRUCT(DoubtScope, (), (doubt, expectations, topic))

struct FailedExpectation {
  std::string expectation;
  std::string why;
  std::uint32_t runs = 1;
};
BOOST_DESCRIBE_STRUCT(FailedExpectation, (), (expectation, why, runs))

/// The outcome of one run, or of several merged runs. A merged outcome has the worst value of each statistic. Its
/// `story`, `moves` and `chains` come from the run whose seed is `seed`.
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
  std::vector<Chain> chains;
  std::vector<DataLoss> data;
  std::vector<DoubtScope> doubt_scopes;
  std::vector<std::string> risks;  // weaknesses that hold whatever is rehearsed, such as a quorum in one rack

  /// True if a doubt touches the expectation with this text.
  bool is_unproven(const std::string& expectation) const;
};
BOOST_DESCRIBE_STRUCT(Outcome, (),
                      (seed, runs, story, groups, moves, rollouts, leaderless_for, runs_without_leader, failed,
                       assumptions, doubts, error, chains, data, doubt_scopes, risks))

/// Merges `other` into `into`. Set `into.runs` to 0 before the first call.
void merge(Outcome& into, Outcome other);

/// Appends the strings that `into` does not contain yet.
void add_new(std::vector<std::string>& into, const std::vector<std::string>& more);

/// Formats a duration as "0.4s", "23s" or "2m05s".
std::string span_text(core::Duration span);

}  // namespace simulator::rehearse
