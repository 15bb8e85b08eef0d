// What a leader measures of scheduling, under Nomad's names. It starts from zero with each leadership.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/metric.hpp"
#include "core/server/blocked_evals.hpp"
#include "core/server/eval_broker.hpp"
#include "core/state/state.hpp"

namespace core::server {

class SchedulingTimes {
 public:
  /// Of the broker's timers, which have a job's name as a label. The one that was used longest ago gives way.
  static constexpr std::size_t max_series = 128;

  /// An evaluation was dealt with.
  void acknowledged(Instant now, const EvalBroker::Delivery& delivery);
  /// From the plan queue to the result.
  void plan_answered(Duration time) { submit_.add(time); }
  /// From the proposal to the commit.
  void plan_applied(Duration time) { apply_.add(time); }

  void add_metrics(std::vector<base::Metric>& out) const;

 private:
  using Key = std::tuple<std::string, std::string, std::string, model::EvalTrigger>;  // job, namespace, type
  struct Series {
    Instant used;
    base::Samples wait, process, response;
  };
  std::map<Key, Series> series_;
  std::map<std::string, base::Samples> by_scheduler_;
  base::Samples submit_, apply_;
};

void add_broker_metrics(const EvalBroker& broker, std::vector<base::Metric>& out);
void add_blocked_metrics(const BlockedEvals& blocked, const state::State& state, std::vector<base::Metric>& out);

}  // namespace core::server
