// The lines in which jobs wait at their gates. They are an index of the rows, which a new leader builds again, so no
// slot can leak.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/function_ref.hpp"
#include "core/server/leader/gates/dependencies.hpp"

namespace core::server {

/// Whether the child with this key counts against its parent's limit. `job` is null if it has been purged.
bool has_slot(const state::State& state, const std::string& key, const model::Job* job);

class GateLines {
 public:
  /// The first byte of a line's name. Lines of one job sort from the oldest.
  enum Kind : char {
    of_job = 'j',     // for its dependencies, or because its queue was removed; then its order, and its key
    of_parent = 'p',  // for a slot; then the parent's key
    of_pool = 'q',    // then the name of the node pool
  };
  using Order = std::pair<std::uint64_t, std::string>;  // the gate's create index, and the job's key
  /// A tenant and the fixed part of a priority. Among such jobs, the oldest has the highest priority.
  using Rank = std::pair<std::string, std::int64_t>;
  struct Waiter {
    state::Ref<model::JobGate> gate;
    state::Ref<model::Job> job;
    std::string line{};
    std::optional<Rank> rank{};  // if it is in a queue
  };
  struct Slots {
    std::set<Order> waiting;
    std::int64_t taken = 0;
    std::set<std::string> stalled;  // the keys of children with a slot that run nothing, and cannot be placed
    std::uint64_t last_arrival = 0;
  };
  struct Queue {
    std::map<Rank, std::set<Order>> waiting;
    std::set<Order> placing;
    std::uint64_t last_arrival = 0;
  };
  /// Takes the name of a line that may be able to move.
  using VisitLine = base::FunctionRef<void(std::string_view)>;

  explicit GateLines(const cron::TimeZones* zones) : zones_(zones) {}

  void read_all(const state::State& state, VisitLine visit);
  void read_again(const state::State& state, const state::Touched& row, VisitLine visit);

  /// These take the name of a line of their kind, and return null if it is empty.
  const Waiter* waiter_in(const std::string& line) const;
  const Slots* slots_of(const std::string& line) const;
  const std::map<std::string, Queue>& queues() const { return queues_; }
  const Waiter& waiter(const Order& order) const { return waiters_.at(order.second); }
  /// `job` must wait for its dependencies.
  const DependencyState& state_of(const model::Job& job, const model::JobDependency& dependency) const {
    return awaited_.at(state::job_key(job.namespace_, dependency.name)).at({job, dependency}).state;
  }

 private:
  struct Awaited {
    DependencyState state;
    std::set<std::string> by;  // lines
  };

  void read_gates(const state::State& state, VisitLine visit);
  void add(const state::State& state, const std::string& key, VisitLine visit);
  void remove(const std::string& key, VisitLine visit);
  void count_slots(const state::State& state, const model::Job& child, VisitLine visit);
  void note_if_purged(const state::State& state, const std::string& key);
  void count_slot(const state::State& state, const std::string& key, VisitLine visit);
  void judge_awaited(const state::State& state, const std::string& key, VisitLine visit);

  const cron::TimeZones* zones_;
  std::map<std::string, Waiter> waiters_;                        // by job key
  std::map<std::string, std::map<WantedRun, Awaited>> awaited_;  // by job key
  std::map<std::string, Slots> slots_;                           // by line, while a child waits or runs
  std::map<std::string, std::string> slot_holders_;              // a child's key to its parent's line
  std::map<std::string, std::string> purged_;  // the same for purged children whose tasks have not stopped
  std::set<std::string> ending_;         // the keys of children that have a slot only until their tasks have stopped
  std::uint64_t arrivals_ = 0;           // counts the additions to all lines
  std::map<std::string, Queue> queues_;  // by line, while the pool has a queue
};

}  // namespace core::server
