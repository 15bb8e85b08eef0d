#include "core/server/leader/scheduling/scheduling_metrics.hpp"

#include <algorithm>
#include <set>

#include "core/describe/text.hpp"
#include "core/model/node_pool.hpp"
#include "core/scheduler/capacity.hpp"

namespace core::server {
namespace {

base::Metric size_gauge(const std::string& name, std::size_t size) {
  return base::Metric::gauge_of("nomad." + name, static_cast<double>(size));
}

// Returns the resources that the failed placements requested, in the exhausted dimensions.
scheduler::Capacity lacking_for(const model::Evaluation& eval, const model::Job& job) {
  scheduler::Capacity out;
  for (const model::TaskGroup& group : job.task_groups) {
    const auto failed = eval.failed_tg_allocs.find(group.name);
    if (failed == eval.failed_tg_allocs.end()) continue;
    const std::int64_t placements = failed->second.coalesced_failures + 1;
    for (const model::Task& task : group.tasks) {
      if (!task.resources) continue;
      if (failed->second.dimension_exhausted.contains("cpu")) out.cpu += placements * task.resources->cpu;
      if (failed->second.dimension_exhausted.contains("memory"))
        out.memory_mb += placements * task.resources->memory_mb;
    }
  }
  return out;
}

// Returns labels for the kinds of nodes that ran out of capacity.
std::set<base::Metric::Labels> exhausted_places(const model::Evaluation& eval, const model::Job& job) {
  std::set<base::Metric::Labels> out;
  const std::string pool(model::pool_named(job.node_pool));
  for (const auto& [group, failed] : eval.failed_tg_allocs) {
    auto classes = failed.class_exhausted;
    if (classes.empty()) classes.emplace("", 0);
    for (const auto& [datacenter, available] : failed.nodes_available)
      for (const auto& [node_class, exhausted] : classes)
        out.insert(base::Metric::Labels{{"datacenter", datacenter}, {"node_class", node_class}, {"node_pool", pool}});
  }
  return out;
}

}  // namespace

void SchedulingTimes::acknowledged(Instant now, const EvalBroker::Delivery& delivery) {
  const model::Evaluation& eval = delivery.eval;
  const std::size_t parent_ends = std::min(eval.job_id.find("/dispatch-"), eval.job_id.find("/periodic-"));
  Key key{eval.job_id.substr(0, parent_ends), eval.namespace_, eval.type, eval.triggered_by};
  const auto [place, is_new] = series_.try_emplace(key);
  Series& series = place->second;
  if (!is_new) by_use_.erase({series.used, key});
  series.used = now;
  by_use_.emplace(now, std::move(key));
  series.wait.add(delivery.dequeued - delivery.enqueued);
  series.process.add(now - delivery.dequeued);
  series.response.add(now - delivery.enqueued);
  by_scheduler_[eval.type].add(now - delivery.dequeued);
  if (series_.size() <= max_series) return;
  series_.erase(by_use_.begin()->second);
  by_use_.erase(by_use_.begin());
}

void SchedulingTimes::add_metrics(std::vector<base::Metric>& out) const {
  for (const auto& [key, series] : series_) {
    const auto& [job, namespace_, type, trigger] = key;
    const base::Metric::Labels labels{
        {"job", job}, {"namespace", namespace_}, {"eval_type", type}, {"triggered_by", describe::text_of(trigger)}};
    out.push_back(base::Metric::sample_of("nomad.broker.wait_time", series.wait, labels));
    out.push_back(base::Metric::sample_of("nomad.broker.process_time", series.process, labels));
    out.push_back(base::Metric::sample_of("nomad.broker.response_time", series.response, labels));
  }
  for (const auto& [type, times] : by_scheduler_)
    out.push_back(base::Metric::sample_of("nomad.worker.invoke_scheduler." + type, times));
  // Workers run on the leader, so Nomad's worker-side and leader-side submit timers have the same value here.
  out.push_back(base::Metric::sample_of("nomad.worker.submit_plan", submit_));
  out.push_back(base::Metric::sample_of("nomad.plan.submit", submit_));
  out.push_back(base::Metric::sample_of("nomad.plan.apply", apply_));
}

void add_broker_metrics(const EvalBroker& broker, std::vector<base::Metric>& out) {
  const EvalBroker::Stats all = broker.stats();
  out.push_back(size_gauge("broker.total_ready", all.ready));
  out.push_back(size_gauge("broker.total_unacked", all.outstanding));
  out.push_back(size_gauge("broker.total_pending", all.waiting));
  out.push_back(size_gauge("broker.total_waiting", all.delayed));
  out.push_back(size_gauge("broker.total_cancelable", 0));  // superseded evaluations are canceled immediately
  auto by_type = broker.stats_by_type();
  for (const std::string type : {"service", "batch", "system", "sysbatch"}) {
    out.push_back(size_gauge("broker." + type + ".ready", by_type[type].ready));
    out.push_back(size_gauge("broker." + type + ".unacked", by_type[type].outstanding));
  }
}

void add_blocked_metrics(const BlockedEvals& blocked, const state::State& state, std::vector<base::Metric>& out) {
  const auto add = [&](const std::string& prefix, const scheduler::Capacity& amount,
                       const base::Metric::Labels& labels) {
    out.push_back(base::Metric::gauge_of(prefix + "cpu", static_cast<double>(amount.cpu), labels));
    out.push_back(base::Metric::gauge_of(prefix + "memory", static_cast<double>(amount.memory_mb), labels));
  };
  std::size_t total = 0;
  std::size_t escaped = 0;
  std::map<base::Metric::Labels, scheduler::Capacity> by_place;
  for (const auto& [key, held] : blocked.by_job()) {
    // The state store cancels blocked evaluations itself when a later evaluation of the job succeeds.
    const auto eval = state.eval(held->id);
    const auto job = state.job(key.first, key.second);
    if (eval == nullptr || job == nullptr || eval->status != model::EvalStatus::blocked) continue;
    ++total;
    if (eval->escaped_computed_class) ++escaped;
    // Until a blocked evaluation has run, use the failures of the evaluation that created it.
    const auto failed = eval->failed_tg_allocs.empty() ? state.eval(eval->previous_eval) : eval;
    if (failed == nullptr) continue;
    const scheduler::Capacity lacking = lacking_for(*failed, *job);
    add("nomad.blocked_evals.job.", lacking, {{"namespace", key.first}, {"job", key.second}});
    for (const base::Metric::Labels& place : exhausted_places(*failed, *job)) by_place[place] += lacking;
  }
  for (const auto& [place, lacking] : by_place) add("nomad.blocked_evals.", lacking, place);
  out.push_back(size_gauge("blocked_evals.total_blocked", total));
  out.push_back(size_gauge("blocked_evals.total_escaped", escaped));
  out.push_back(size_gauge("blocked_evals.total_quota_limit", 0));  // quotas are an enterprise feature
}

}  // namespace core::server
