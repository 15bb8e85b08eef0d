// Turns evaluations into plans and allocations: the leader's queues, scheduler workers and plan applier.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/scheduler/attempt.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/server/leader/duty.hpp"
#include "core/server/leader/scheduling/backlog.hpp"
#include "core/server/leader/scheduling/blocked_evals.hpp"
#include "core/server/leader/scheduling/eval_broker.hpp"
#include "core/server/leader/scheduling/eval_results.hpp"
#include "core/server/leader/scheduling/rejections.hpp"
#include "core/server/leader/scheduling/scheduling_metrics.hpp"

namespace core::server {

class Scheduling : public Duty {
 public:
  explicit Scheduling(Leader& leader) : leader_(leader), broker_({}), rejections_(leader.config().rejections) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override;

  /// Assigns ready evaluations to idle workers.
  void schedule(Now now, Effects& effects);
  bool computed(Now now, world::ComputeToken token, Effects& effects) override;

  EvalBroker::Stats broker() const { return broker_.stats(); }
  std::size_t blocked() const { return blocked_.size() + backlog_.size(); }
  std::size_t plans_waiting() const { return plan_queue_.size(); }
  void add_metrics(std::vector<base::Metric>& out) const;

 private:
  // An evaluation in progress. It ends with its result, a nack or the loss of leadership.
  struct Run {
    EvalBroker::Delivery delivery;
    std::optional<scheduler::Attempt> attempt;
    model::Plan plan;  // waiting in the plan queue
    Instant submitted{};
  };

  void take(Now now, const state::Ref<model::Evaluation>& eval, Effects& effects);
  void enqueue(Now now, const model::Evaluation& eval);
  BlockedEvals::Blocked block(const state::Ref<model::Evaluation>& eval);
  state::Ref<model::Evaluation> untrack(const std::string& namespace_, const std::string& job_id);
  std::optional<EvalBroker::Delivery> dequeue(Now now);
  void capacity_changed(Now now, const std::string& node_id);
  void node_changed(Now now, const std::string& node_id);
  void job_rows_changed(Now now, const state::Touched& row);
  void look_again_after(Now now, const state::Command& command);
  void look_again_at_blocked(Now now);
  void look_again_at_job(Now now, const std::string& namespace_, const std::string& job_id);
  void run_again(Now now, const std::vector<state::Ref<model::Evaluation>>& woken);

  /// Starts computing the plan, with the settings of the region and the job's node pool.
  void compute_plan(Now now, std::uint64_t run, Effects& effects);
  void take_step(Now now, std::uint64_t run, scheduler::Step step, Effects& effects);
  bool is_overdue(std::uint64_t run);
  /// Frees the run's worker, and acknowledges its evaluation once the result is committed.
  void finish(Now now, std::uint64_t run, std::vector<model::Evaluation> result, Effects& effects);
  void abandon(Now now, std::uint64_t run, Effects& effects);
  void nack(Now now, const EvalBroker::Delivery& delivery, Effects& effects);
  void failed(Now now, const std::vector<model::Evaluation>& evals, Effects& effects);
  void cancel(Now now, std::vector<model::Evaluation> evals, const std::string& why, Effects& effects);

  /// Returns the evaluation as failed, and a delayed one that repeats it.
  std::vector<model::Evaluation> with_retry(Now now, model::Evaluation eval, std::string why);
  bool can_apply_plan() const;
  void apply_next_plan(Now now, Effects& effects);
  void give_up(Now now, const std::string& node_id, Effects& effects);
  std::vector<model::Evaluation> evaluations_of_preempted(Now now, const std::vector<model::Allocation>& placements);
  void plan_done(Now now, std::uint64_t run, const model::PlanResult& result, Effects& effects);

  Leader& leader_;
  EvalBroker broker_;
  EvalResults results_{leader_};
  BlockedEvals blocked_;
  Backlog backlog_;  // a job is in at most one of the two
  Rejections rejections_;
  SchedulingTimes times_;
  Instant unblock_failed_at_ = Instant::never();
  Now last_now_;

  std::map<std::uint64_t, Run> runs_;
  std::vector<std::uint64_t> held_runs_;  // wait before they plan, and occupy no worker
  std::uint64_t last_run_ = 0;
  std::map<world::ComputeToken, std::pair<std::uint64_t, std::shared_ptr<world::Work>>> computing_;
  // The node views of finished computations are kept for reuse, newest last. Their number is limited, because each
  // keeps its nodes in memory.
  static constexpr std::size_t max_idle_views = 4;
  std::vector<scheduler::NodeView> idle_views_;

  // (priority, arrival order, run ID), highest priority first
  std::set<std::tuple<std::int32_t, std::uint64_t, std::uint64_t>> plan_queue_;
  std::uint64_t plan_order_ = 0;
  std::optional<std::pair<std::string, std::string>> applying_plan_;  // the namespace and ID of its job
};

}  // namespace core::server
