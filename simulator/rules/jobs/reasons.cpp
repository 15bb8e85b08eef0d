// REASON: a placement fails only if no node has capacity, even with preemption. The placement metrics are consistent:
// each evaluated node was filtered, exhausted or scored, and each rejection has a reason.
#include <algorithm>
#include <limits>
#include <map>

#include <fmt/format.h>

#include "core/base/glob.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class Reasons final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && after->metrics != nullptr)
        if (const Wrong wrong = judge_sums(*after->metrics))
          return fmt::format("{} is placed, but {}", title_of(*after), *wrong);
    for (const auto& [before, after] : change.evals) {
      if (before == nullptr || after == nullptr || before->status != model::EvalStatus::pending) continue;
      const auto job = change.before.job(after->namespace_, after->job_id);
      if (job == nullptr || is_per_node(*job) || job->job_modify_index > after->create_index ||
          after->failed_tg_allocs.empty() || !change.is_undisturbed_since(after->create_index))
        continue;
      for (const auto& [name, metric] : after->failed_tg_allocs)
        if (const Wrong wrong = judge_failure(change.before, group_in(change.before, *job, name), *after, metric))
          return fmt::format("an evaluation cannot place group {} of job {}, but {}", name, job->id, *wrong);
    }
    return std::nullopt;
  }

 private:
  static std::int32_t sum_of(const std::map<std::string, std::int32_t>& counts) {
    std::int32_t sum = 0;
    for (const auto& [name, count] : counts) sum += count;
    return sum;
  }

  static Wrong judge_sums(const model::AllocMetric& metric) {
    constexpr std::int32_t max_shown = 5;
    if (judged(sum_of(metric.constraint_filtered) != metric.nodes_filtered ||
               sum_of(metric.dimension_exhausted) != metric.nodes_exhausted))
      return "its metrics do not give exactly one reason per rejected node";
    const std::int32_t scored = metric.nodes_evaluated - metric.nodes_filtered - metric.nodes_exhausted;
    if (std::ssize(metric.score_meta_data) != std::min(scored, max_shown))
      return "its numbers of evaluated, filtered, exhausted and scored nodes do not add up";
    if (!std::ranges::is_sorted(metric.score_meta_data, std::greater{}, &model::NodeScore::norm_score))
      return "its scores are not sorted in descending order";
    return std::nullopt;
  }

  /// Counts of the nodes that can and cannot run a group.
  struct Census {
    std::int32_t in_pool = 0;
    std::map<std::string, std::int32_t> available;  // ready nodes per datacenter
    std::map<std::string, std::int32_t> classes;    // available nodes per class
    std::int32_t unfit = 0;
    std::int32_t open = 0;  // nodes whose feasibility is unknown
    std::string with_room;
  };

  static Census census_of(const State& state, const Group& group) {
    const model::Job& job = *group.job;
    const std::int32_t evicts_below = may_preempt(state, job) ? std::numeric_limits<std::int32_t>::max() : 0;
    Census out;
    bool is_any_stopping = false;
    state.nodes("", [&](const Ref<model::Node>& node) {
      if (job.node_pool != "all" && job.node_pool != node->node_pool) return true;
      ++out.in_pool;
      const auto is_there = [&](const std::string& one) { return core::base::matches_glob(one, node->datacenter); };
      if (!node->ready() || std::ranges::none_of(job.datacenters, is_there)) return true;
      ++out.available[node->datacenter];
      if (!node->node_class.empty()) ++out.classes[node->node_class];
      const auto fits = may_run_on(job, *group.spec, *node);
      out.unfit += fits == false ? 1 : 0;
      out.open += !fits || (*fits && wants_distinct(job, *group.spec)) ? 1 : 0;
      is_any_stopping =
          is_any_stopping || std::ranges::any_of(Outlook{state}.of_node(node->id), &model::Allocation::server_terminal);
      if (has_room_by_eviction(state, job, *group.spec, *node, evicts_below)) out.with_room = node->name;
      return true;
    });
    // The scheduler does not preempt when stopping allocations are about to free resources, so a failed placement is
    // acceptable in that case.
    if (is_any_stopping && evicts_below > 0) out.with_room.clear();
    return out;
  }

  static Wrong judge_failure(const State& state, const Group& group, const model::Evaluation& eval,
                             const model::AllocMetric& metric) {
    if (Wrong wrong = judge_sums(metric)) return wrong;
    const auto queued = eval.queued_allocations.find(group.spec == nullptr ? "" : group.spec->name);
    if (queued == eval.queued_allocations.end() || queued->second != metric.coalesced_failures + 1)
      return "its queued allocation count does not match the number of failed placements";
    // Skip the remaining checks if the job has had several versions, because the evaluation may have tried to place an
    // older one.
    if (!std::ranges::all_of(group.allocs, [&](const Alloc& alloc) { return has_version(*alloc, *group.job); }) ||
        group.job->version > 0)
      return std::nullopt;
    const Census census = census_of(state, group);
    if (!census.with_room.empty()) return census.with_room + " has enough capacity";
    if (metric.nodes_in_pool != census.in_pool || metric.nodes_available != census.available ||
        metric.nodes_evaluated != sum_of(census.available))
      return "it miscounts the nodes of its pool and datacenters";
    if (metric.nodes_filtered < census.unfit || metric.nodes_filtered > census.unfit + census.open)
      return fmt::format("it reports {} filtered nodes when {} are infeasible", metric.nodes_filtered, census.unfit);
    auto classes = metric.class_filtered;
    for (const auto& [name, count] : metric.class_exhausted) classes[name] += count;
    return classes == census.classes ? Wrong() : Wrong("its node counts per class are wrong");
  }
};

}  // namespace

std::unique_ptr<Promise> make_reasons(const Terms& terms, const Past& past) {
  return std::make_unique<Reasons>(terms, past);
}

}  // namespace simulator::promises
