// Conditions that end a run early, so that the next step can be planned from what it has reached.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "simulator/run/run.hpp"
#include "simulator/tools/try/job_view.hpp"

namespace simulator::trial {

/// Ends a run as soon as a condition holds. The condition is asked a few times a virtual second, from `from` on.
class Waiter final : public Visitor {
 public:
  using Condition = std::function<bool(const Cluster&, const core::state::State&)>;

  Waiter(core::Duration from, Condition condition)
      : next_(io_sim::TrueTime{} + from), condition_(std::move(condition)) {}

  void enter(const Inside& inside) override { cluster_ = &inside.cluster; }
  bool passed() override;
  void over(const RunResult&) override {}

 private:
  const Cluster* cluster_ = nullptr;
  io_sim::TrueTime next_;
  Condition condition_;
};

/// Whether all clients except `away` are ready for work, and `away` is not.
bool are_clients_as_planned(const Cluster& cluster, const core::state::State& state, const std::string& away = "");

/// Whether the deployment can go on only if an operator promotes its canaries.
bool awaits_promotion(const JobView& view);

/// Tells when nothing more will happen to the job: it has reached its goal, or it is stuck.
class Settling {
 public:
  enum class Goal {
    at_rest,  // services serve, and batch work is done
    running,  // the main tasks of a batch job run
  };

  /// `away` names the client that is drained or lost, if any.
  Settling(const core::model::Job& job, core::Duration start_time, Goal goal, std::string away);

  bool has_settled(const Cluster& cluster, const core::state::State& state, const JobView& view);
  /// After this time a job that keeps changing, as in a crash loop, is given up.
  core::Duration time_limit() const;

 private:
  bool is_busy(const JobView& view, io_sim::TrueTime now) const;
  bool does_every_group_run(const JobView& view) const;

  const core::model::Job& job_;
  Goal goal_;
  std::string away_;
  core::Duration rest_time_;        // how long nothing must happen
  core::Duration longest_pause_{};  // that the job's own settings explain
  std::uint64_t progress_ = 0;      // changes whenever the job does
  io_sim::TrueTime changed_at_ = io_sim::TrueTime::never();
  io_sim::TrueTime busy_at_;
};

}  // namespace simulator::trial
