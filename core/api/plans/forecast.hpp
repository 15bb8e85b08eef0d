// A private copy of the state in which commands are applied and the scheduler runs. Clients are assumed to succeed: new
// allocations become healthy at once, and stopped ones end at once. Jobs that are scheduled one after another compete
// for the same free capacity.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/api/call.hpp"
#include "core/scheduler/scheduler.hpp"

namespace core::api {

class Forecast {
 public:
  using Failures = std::map<std::string, model::AllocMetric>;  // by group
  enum class Updates {
    paced,    // as `update` blocks say, so one evaluation takes only the first step of a deployment
    at_once,  // one evaluation has the result of the whole deployment
  };

  /// `call` must outlive this object. Once its budget is used up, nothing more is scheduled.
  explicit Forecast(const Call& call) : call_(call), state_(call.state()) {}

  const state::State& state() const { return state_; }
  /// Also schedules the jobs that wait for imported nodes, as if those had arrived.
  void assume_arrivals() { assumes_arrivals_ = true; }
  /// Returns why the command was refused, or "".
  std::string apply(const state::Command& command);
  void mark_for_migration(const std::vector<state::Ref<model::Allocation>>& allocs);

  /// Evaluates the job without changing the state.
  scheduler::Scheduled evaluate(const model::Job& job, Updates updates);
  /// Evaluates the job and carries out the plan, including the handovers that it opens. With `at_once`, that includes
  /// the stops that wait for the remaining instances to serve.
  Failures schedule(const model::Job& job, Updates updates);

  /// The live allocation that has taken this one's place, or null.
  state::Ref<model::Allocation> replacement_of(const std::string& alloc_id) const;
  /// The allocations that schedule() has evicted, in order.
  const std::vector<state::Ref<model::Allocation>>& preempted() const { return preempted_; }

 private:
  bool spend_on_evaluation(const model::Job& job);
  bool exceeds_count(const model::Job& job) const;
  void let_instances_serve(const model::Job& job);
  void commit(const scheduler::Scheduled& scheduled);
  void report_from_clients(const model::Plan& plan);

  const Call& call_;
  state::State state_;
  scheduler::NodeView nodes_;
  std::vector<state::Ref<model::Allocation>> preempted_;
  bool assumes_arrivals_ = false;
};

}  // namespace core::api
