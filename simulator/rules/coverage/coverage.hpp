// Coverage points: what a run came by, as sentences with counts. A check that passes because nothing happened proves
// nothing; a campaign that never comes by a required point fails, and rare points say where to search.
//
// A new point is a line of the table and a `coverage.reached("...")` where a watcher sees it. What its sentence tells
// of as something gone wrong, and a healthy cluster comes by as well, is in a second table: it counts under faults
// only.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string_view>

namespace simulator::coverage {

inline constexpr std::string_view points[] = {
    // elections
    "a leader was elected",
    "a pre-vote failed",
    "a candidate lost its election",
    "an election ended without a winner",
    "two candidates stood in one term",
    "a vote was refused for a stale log",
    "a leader was deposed",
    "a leader stepped down by itself",
    "a deposed leader had an uncommitted tail",
    "a leader was elected while another still led",
    "a leader was elected with entries of earlier terms uncommitted",
    "a leader found its disk stalled",
    "a leader missed its quorum",
    "leadership was handed over",
    // log and commit
    "an entry was committed",
    "an entry was committed while there were faults",
    "entries of an earlier term were committed by a later leader",
    "a leader committed what its own disk had not yet",
    "an even number of voters decided",
    "a single server decided",
    "a log was cut",
    "entries that were on a disk were cut",
    "a follower was far behind",
    "a log was compacted",
    "a snapshot was installed",
    "a command of a newer level was written",
    // configuration
    "the configuration was changed",
    "a server was taken out of the configuration",
    "a change of the configuration was cut with the log",
    "a non-voter was in the configuration",
    "a non-voter was promoted",
    "a dead server was cleaned up",
    // deaths and restarts of servers
    "a server restarted",
    "a leader died",
    "a leader died with an uncommitted tail",
    "a server died with entries on their way to the disk",
    "a server died with its vote or term on the way to the disk",
    "a restarted server had lost entries that were not synced",
    "a restarted server had lost a term that was not synced",
    "a server that had voted restarted in the term of its vote",
    "a torn write was cut off at a restart",
    "a disk refused an operation",
    "a folder could not be read",
    "an agent ended by itself",
    // network and gossip
    "a connection broke",
    "a member was suspected",
    "a member refuted a suspicion",
    "a member was declared failed",
    "a member came back after it had failed",
    "a member left",
    // nodes, evaluations, plans, allocations
    "a node registered",
    "a node was marked down",
    "a node came back up after it was marked down",
    "a node's identity was renewed",
    "a job was registered",
    "a job was changed",
    "a job was stopped",
    "a saved state was restored",
    "variables were sealed anew",
    "a root key was removed",
    "a token was copied from another region",
    "a restore was given up",
    "a held job was released",
    "a dependency was met",
    "a dependency failed",
    "a dispatch got a slot",
    "a queue released a job",
    "a later version of a service was admitted",
    "a run with matching metadata met a dependency",
    "a launch met the dependency of another",
    "a handler was not needed",
    "a child gave its slot back",
    "an evaluation was blocked",
    "a blocked evaluation was woken",
    "an evaluation was canceled",
    "an evaluation failed",
    "a plan was rejected for a node",
    "an allocation was placed",
    "an allocation was stopped",
    "an allocation was lost",
    "a lost allocation was replaced",
    "an allocation failed",
    "a task failed",
    "an allocation completed",
    "a client reported on an allocation that was to stop",
    "a restarted client looked for its tasks",
    "a restarted client missed a task",
    "a server met one of another cluster",
    "an agent noticed that it had stood still",
    "two agents ran under one node ID",
    // what a task's start takes
    "an artifact was fetched",
    "an artifact could not be fetched",
    "a template was written",
    "a task started with secrets",
    "a template's change was acted on",
    "a template kept the value of a deleted key",
    "an agent restarted before it acted on a template's change",
    "a restarted agent took up the files of a running task",
    "a task got a port of an allocation that had ended",
    "a task started with a host volume",
    "a host volume went to another writer",
    "a CSI volume went to another writer",
    "a task started in a network of its own",
    "an allocation took over the data of the one before it",
    "a proxy started with its bootstrap file",
    "a Consul token was logged out",
    "a task started after its prestart tasks",
    "a poststart task started",
    "a task was started again because of its checks",
    "a poststop task started after all others",
    // rolling restarts and rebalances
    "an allocation got its turn to restart",
    "a rolling restart halted",
    "a rebalance moved an allocation",
    "a rebalance halted",
    // serving instances
    "an answer left out an instance whose checks failed",
    "an answer listed an instance that had to be listed",
    "a template left out an instance whose checks failed",
    "an instance was unlisted before its stop signal",
    "a check was reported as failing for the third time",
    // hosts, and what they call
    "a container started",
    "a process started in a root of its own",
    "a task survived a signal",
    "a task was killed after it had ignored a signal",
    "a task was killed for its memory",
    "the container engine could not be reached",
    "a call to the container engine timed out",
    "a folder or file of a task could not be written",
    "a network namespace could not be made or removed",
    "a program of the host failed",
    "an HTTP call timed out",
    "a command ran inside a task",
    "a user logged in",
    "the webhook accepted a problem",
    "the webhook refused a request's body",
    "the webhook redirected a request",
    // clients of the API
    "a request was refused for want of a leader",
    "a register was read",
    "a register was written",
    "a register was set on its version",
    "a register was not set, because its version was another",
    "a register's client was left without an answer",
    // API users
    "an API write had an unknown outcome",
    "a check-and-set succeeded",
    "a check-and-set met a conflict",
    "a lock was renewed",
    "an expired token was refused",
    "a further page was read",
    "a blocking query was woken",
    "a blocking query lost its permission",
    "an event stream delivered events",
    "a server closed an event stream",
    // DNS
    "a DNS answer named an instance",
    "a DNS query was answered while the servers were away",
    "a DNS query was forwarded",
    "a DNS query was refused",
    "a client reported that its DNS port is taken",
    // plugins and devices
    "an external driver started a task",
    "a plugin crashed",
    "a plugin crashed between starting a task and responding",
    "a plugin gave a wrong response",
    "an agent killed a plugin that hung",
    "a new plugin process recovered a task",
    "a plugin could not recover a task",
    "a task of another driver started during a plugin's fault",
    "a task started with devices",
    "a device went to another allocation",
    "a reservation of devices failed",
    "a node reported an unhealthy device",
    "an allocation was evicted for its devices",
    // visitors
    "a visitor was served by way of DNS",
    "a visitor was served by way of a short name",
    "a visitor was served by way of a template",
    "a visitor was served by way of a balancer",
    "a visitor was served by way of the API",
    "a visitor was served by an instance whose agent was stopped",
    "a visitor's request failed",
    // what is kept in doubt
    "a DNS standby named an instance",
    "a DNS answer named a last known instance",
    "a failed third voter kept its vote",
    // managed clusters
    "a server joined with a token",
    "a server was removed from a managed cluster",
    "a removed server ran while the gossip key was replaced",
    "a server voted at a new address",
    "a machine outlived all server addresses of its join",
    "a cluster was restored from a backup",
    "a cluster was recovered from a survivor",
    "a recovery was refused because of a leader",
    "a server met a newer generation",
    "a server met a rival generation",
    "a client went over to a newer generation",
    "a superseded server rejoined",
    "a drill ran beside production",
    "a copied disk was refused for its machine ID",
    "a copied disk ran beside its original",
};
inline constexpr std::size_t point_count = std::size(points);

/// Points that count only while the scenario's faults last or are still felt. Before the first election nobody leads,
/// and every pre-vote may fail; who leaves in good order closes its connections, and its node is marked down.
inline constexpr std::string_view points_of_faults[] = {
    "a pre-vote failed",
    "a vote was refused for a stale log",
    "a leader was deposed",
    "a leader stepped down by itself",
    "a deposed leader had an uncommitted tail",
    "a leader was elected while another still led",
    "a leader missed its quorum",
    "an entry was committed while there were faults",
    "a leader died",
    "a leader died with an uncommitted tail",
    "a server died with entries on their way to the disk",
    "a server died with its vote or term on the way to the disk",
    "an agent ended by itself",
    "a connection broke",
    "a node was marked down",
    "a node came back up after it was marked down",
    "an allocation was lost",
    "a lost allocation was replaced",
    "a request was refused for want of a leader",
};

/// The place in the table of a sentence; nothing when there is no such point.
constexpr std::optional<std::size_t> find_point(std::string_view sentence) {
  for (std::size_t place = 0; place < point_count; ++place)
    if (points[place] == sentence) return place;
  return std::nullopt;
}

/// By place in the table: whether the point counts under faults only.
inline constexpr std::array<bool, point_count> is_of_faults = [] {
  std::array<bool, point_count> out{};
  for (const std::string_view point : points_of_faults) out[find_point(point).value()] = true;
  return out;
}();

/// A sentence of the table; others do not compile.
class Point {
 public:
  consteval Point(const char* sentence) : place_(find_point(sentence).value()) {}
  constexpr std::size_t place() const { return place_; }

 private:
  std::size_t place_;
};

/// How often one run, or all of a campaign, came by each point.
class Coverage {
 public:
  void reached(Point point, std::uint64_t times = 1) {
    if (under_faults_ || !is_of_faults[point.place()]) counts_[point.place()] += times;
  }
  /// By place in the table.
  void reached_at(std::size_t place, std::uint64_t times) { counts_[place] += times; }
  /// Whether what is reached from now on happens under faults.
  void set_under_faults(bool are_there) { under_faults_ = are_there; }
  std::uint64_t count(Point point) const { return counts_[point.place()]; }
  /// By place in the table.
  std::uint64_t count_at(std::size_t place) const { return counts_[place]; }
  void set_count_at(std::size_t place, std::uint64_t count) { counts_[place] = count; }
  /// How many different points were come by.
  std::size_t distinct() const;
  void add(const Coverage& other);

 private:
  std::array<std::uint64_t, point_count> counts_{};
  bool under_faults_ = false;
};

}  // namespace simulator::coverage
