// The views and the base class for rules that check a promise of the manual (docs/jobs).
//
// A checker sees only what an operator could see: the objects that the API returns, operator requests, and host
// processes. It does not see commands, plans or the leader's memory, and never calls the scheduler.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/base/function_ref.hpp"
#include "simulator/rules/jobs/past.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/rule.hpp"

namespace simulator::promises {

/// Timing bounds and other facts derived from the cluster's configuration.
struct Terms {
  Duration clock_error = 1s;   // maximum difference between the wall clocks of any two agents
  Duration decision_age = 1s;  // maximum age of the state that a leader's decision is based on
  Duration patience = 20s;     // deadline for pending work while the cluster has no faults
  Duration silence = 30s;      // maximum time from a client's last heartbeat until its node status changes
  Duration collection_interval = 5min;
  Duration job_threshold = 4h;
  Duration eval_threshold = 1h;  // the shorter of the service and batch GC thresholds
  Duration node_threshold = 24h;
  bool has_older_servers = false;  // whether a server runs an older release at any time during the run
};

template <class Row>
struct Edit {
  Ref<Row> before;  // null if the row is new
  Ref<Row> after;   // null if the row was removed
};

struct EarlierState {
  State state;
  WallTime replaced_at;
};

class Hosts;
enum class StopCause { other, update, migration, lower_count };

/// The changes made by one committed write.
struct Change {
  WallTime now;
  const State& before;
  const State& after;
  const std::deque<EarlierState>& earlier;  // the states that preceded `before`, oldest first
  std::uint64_t oldest_index = 0;           // index of the oldest state that the decision may be based on
  std::vector<Edit<model::Allocation>> allocs{};
  std::vector<Edit<model::Job>> jobs{};
  std::vector<Edit<model::Deployment>> deployments{};
  std::vector<Edit<model::Node>> nodes{};
  std::vector<Edit<model::Variable>> variables{};
  std::vector<Edit<model::Evaluation>> evals{};
  const Hosts* hosts = nullptr;

  /// Returns whether `is_right` holds in any state that the leader may have seen. A leader may base a decision on a
  /// state that is outdated by the time of the commit, so a decision counts as wrong only if it is wrong in all of
  /// those states.
  bool was_right(core::base::FunctionRef<bool(const State&)> is_right) const;
  /// Returns true if no allocation, node or scheduler setting has changed after `index`. In that case, any decision
  /// made after `index` was based on the same data as `before`.
  bool is_undisturbed_since(std::uint64_t index) const;
  /// Infers from the rows why an allocation of `after` was stopped. `other` includes one that was not.
  StopCause cause_of_stop(const model::Allocation& alloc) const;
};

/// A task's process or container on a host.
struct Process {
  std::string alloc_id;
  std::string task;
  std::uint32_t host = 0;
  std::uint64_t agent_life = 0;  // changes each time the host's agent starts
  std::int32_t exit_code = 0;    // this and the next two fields are set on exit
  std::int32_t signal = 0;
  bool interrupted = false;  // stopped by a machine or engine shutdown
  std::string cores{};       // allowed cores, such as "0-2,5"; empty means all
  /// For a signal: the client's copy of the allocation, whose task events the servers may not have yet. It is null if
  /// the agent is down or does not have the allocation, and is valid only during the call.
  const model::Allocation* on_client = nullptr;
  bool is_starting = false;         // the host has not finished starting it
  Duration max_kill_timeout = 30s;  // for a signal: the setting of the host's client
};

/// The actual state of the machines, which the servers may not know yet.
class Hosts {
 public:
  virtual ~Hosts() = default;
  /// Returns whether the node's client is running and can reach the servers.
  virtual bool works(const model::Node& node) const = 0;
  /// Returns whether the node's machine is configured for another region than the one that is checked.
  virtual bool is_foreign(const model::Node&) const { return false; }
  /// Returns nullopt if processes are not simulated.
  virtual std::optional<std::vector<Process>> processes() const = 0;
  /// Return parts of processes(). Large worlds override them to avoid visiting every host.
  virtual std::vector<Process> processes_on(std::uint32_t host) const;
  virtual std::vector<Process> processes_of(const std::string& alloc_id) const;

  struct Leader {
    std::uint64_t term = 0;
    WallTime clock;  // the reading of its own wall clock
  };
  /// Returns nullopt if there is no leader, or if servers are not simulated.
  virtual std::optional<Leader> leader() const { return std::nullopt; }

  /// Returns whether the allocation really serves, if that has been so for long enough that the servers must know it.
  /// Returns nullopt after a recent change or fault.
  virtual std::optional<bool> serves(const model::Allocation&) const { return std::nullopt; }

  /// The worst that an external driver or a device plugin of the allocation has done on its host.
  enum class PluginFaults { none, failed, lied };
  virtual PluginFaults plugin_faults(const model::Allocation&) const { return PluginFaults::none; }
};

/// A view of the cluster at one point in time.
struct Moment {
  WallTime now;
  WallTime calm_since;
  const State& state;
  // The next two fields match `state` only during owed() and restored().
  const std::vector<Group>& groups;
  const std::vector<Ref<model::Node>>& nodes;
  const Hosts& hosts;
};

/// A description of the violation, or nullopt if the promise is kept.
using Wrong = std::optional<std::string>;
/// Descriptions of work that the cluster still has to do. Each text must stay the same until that work is done.
using Debts = std::vector<std::string>;

/// A rule with Scope::jobs.
class Promise : public checkers::Rule {
 public:
  /// Both arguments must outlive this object. `past` does not yet include the change that is being checked.
  Promise(const Terms& terms, const Past& past) : terms_(terms), past_(past) {}

 protected:
  /// Whether `wait` may have elapsed since an agent's timestamp, allowing for clock error.
  bool may_be_over(WallTime now, WallTime since, Duration wait) const {
    return now >= since + wait || excused("clocks differ", now + terms_.clock_error >= since + wait);
  }
  /// Whether `wait` has elapsed on every clock.
  bool is_over(WallTime now, WallTime since, Duration wait) const { return now >= since + wait + terms_.clock_error; }

  const Terms& terms_;
  const Past& past_;
};

}  // namespace simulator::promises
