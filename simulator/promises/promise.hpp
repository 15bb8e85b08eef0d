// What a checker of one promise of the job reference (docs/jobs) sees, and how it answers.
//
// It sees what an operator could see: the rows that the API answers with, the requests that operators sent, and the
// processes on the hosts. It does not see commands, plans or the leader's memory, and calls no function of the
// scheduler.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/base/function_ref.hpp"
#include "simulator/promises/past.hpp"
#include "simulator/promises/rows.hpp"

namespace simulator::promises {

/// What is known about the cluster from its configuration.
struct Terms {
  Duration clock_error = 1s;   // the most that any agent's wall clock differs from the true time, both ways together
  Duration decision_age = 1s;  // the oldest that the state can be on which a leader's decision rests
  Duration patience = 20s;     // what is owed must be done within this time while the cluster is calm
  Duration silence = 30s;      // the longest from a client's last heartbeat until its node is marked
  Duration collection_interval = 5min;
  Duration job_threshold = 4h;
  Duration eval_threshold = 1h;  // the shorter of those for services and for batch jobs
  Duration node_threshold = 24h;
  bool has_older_servers = false;  // at some time of the run
};

template <class Row>
struct Edit {
  Ref<Row> before;  // null: it is new
  Ref<Row> after;   // null: it was removed
};

struct EarlierState {
  State state;
  WallTime replaced_at;
};

/// What one committed write did.
struct Change {
  WallTime now;
  const State& before;
  const State& after;
  const std::deque<EarlierState>& earlier;  // oldest first, without `before`
  std::uint64_t oldest_index = 0;           // the decision cannot rest on a state older than this
  std::vector<Edit<model::Allocation>> allocs{};
  std::vector<Edit<model::Job>> jobs{};
  std::vector<Edit<model::Deployment>> deployments{};
  std::vector<Edit<model::Node>> nodes{};
  std::vector<Edit<model::Variable>> variables{};
  std::vector<Edit<model::Evaluation>> evals{};

  /// A leader decides on a state that may be old when its decision is committed. So a decision is wrong only if it was
  /// wrong in every state that the leader can have seen.
  bool was_right(core::base::FunctionRef<bool(const State&)> is_right) const;
  /// No allocation, node or setting of the scheduler has changed after that index: whoever decided later saw `before`.
  bool is_undisturbed_since(std::uint64_t index) const;
};

/// A task's process or container on a host.
struct Process {
  std::string alloc_id;
  std::string task;
  std::uint32_t host = 0;
  std::uint64_t agent_life = 0;  // of the host's agent: another number after each start
  std::int32_t exit_code = 0;    // these three are set when it has ended
  std::int32_t signal = 0;
  bool interrupted = false;  // by a shutdown of its machine or its engine
  std::string cores{};       // that it may run on: "0-2,5". Empty: all
};

/// The machines as they really are, which the servers may not know yet.
class Hosts {
 public:
  virtual ~Hosts() = default;
  /// The node's client runs and can reach the servers.
  virtual bool works(const model::Node& node) const = 0;
  /// Nothing: processes are not played.
  virtual std::optional<std::vector<Process>> processes() const = 0;
};

/// The cluster at one time.
struct Moment {
  WallTime now;
  WallTime calm_since;
  const State& state;
  // These two are those of `state` only in owed().
  const std::vector<Group>& groups;
  const std::vector<Ref<model::Node>>& nodes;
  const Hosts& hosts;
};

/// What is wrong, in a sentence; nothing when the promise is kept.
using Wrong = std::optional<std::string>;
/// What the cluster has to do next, a sentence each. The sentence must stay the same for as long as it is not done.
using Debts = std::vector<std::string>;

class Promise {
 public:
  /// Both outlive it. `past` does not yet hold the change that is being judged.
  Promise(const Terms& terms, const Past& past) : terms_(terms), past_(past) {}
  virtual ~Promise() = default;

  // Safety: it never happens.
  virtual Wrong changed(const Change&) { return std::nullopt; }
  virtual Wrong starting(const Moment&, const Process&) { return std::nullopt; }
  virtual Wrong signalled(const Moment&, const Process&, std::int32_t /*signal*/) { return std::nullopt; }
  virtual void ended(const Moment&, const Process&, bool /*well*/) {}
  // Progress: it happens within Terms::patience.
  virtual void owed(const Moment&, Debts&) const {}

 protected:
  /// Whether `wait` may have passed since a time that an agent wrote down.
  bool may_be_over(WallTime now, WallTime since, Duration wait) const {
    return now + terms_.clock_error >= since + wait;
  }
  /// Whether it has passed by every clock.
  bool is_over(WallTime now, WallTime since, Duration wait) const { return now >= since + wait + terms_.clock_error; }

  const Terms& terms_;
  const Past& past_;
};

}  // namespace simulator::promises
