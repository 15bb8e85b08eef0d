// The leader's scheduling metrics, with Nomad's names. They reset whenever a server becomes leader.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/metric.hpp"
#include "core/server/leader/scheduling/blocked_evals.hpp"
#include "core/server/leader/scheduling/eval_broker.hpp"
#include "core/state/state.hpp"

namespace core::server {

class SchedulingTimes {
 public:
  /// The maximum number of broker timer series, which are labeled by job. At the limit, the least recently used series
  /// is evicted.
  static constexpr std::size_t max_series = 128;

  /// Records that an evaluation was acknowledged.
  void acknowledged(Instant now, const EvalBroker::Delivery& delivery);
  /// Records the time from queueing a plan to its result.
  void plan_answered(Duration time) { submit_.add(time); }
  /// Records the time from proposing a plan to its commit.
  void plan_applied(Duration time) { apply_.add(time); }

  void add_metrics(std::vector<base::Metric>& out) const;

 private:
  using Key = std::tuple<std::string, std::string, std::string, model::EvalTrigger>;  // job, namespace, type, trigger
  struct Series {
    Instant used;
    base::Samples wait, process, response;
  };
  std::map<Key, Series> series_;
  std::set<std::pair<Instant, Key>> by_use_;  // the keys of `series_`, least recently used first
  std::map<std::string, base::Samples> by_scheduler_;
  base::Samples submit_, apply_;
};

void add_broker_metrics(const EvalBroker& broker, std::vector<base::Metric>& out);
void add_blocked_metrics(const BlockedEvals& blocked, const state::State& state, std::vector<base::Metric>& out);

}  // namespace core::server
