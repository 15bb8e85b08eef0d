#include "core/scheduler/fit_outlook.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "core/scheduler/feasibility.hpp"
#include "core/scheduler/selector.hpp"

namespace core::scheduler {
namespace {

// Returns the dimension that is exhausted, or an empty string.
std::string lack_on(const state::State& state, const model::Node& node, const model::TaskGroup& group,
                    const GroupRules& rules, Outlook outlook) {
  Capacity used = ask_with_cores(group, node);
  Holdings holdings(node);
  if (outlook == Outlook::after_batch_work)
    state.live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (alloc->terminal() || alloc->job == nullptr || alloc->job->runs_to_completion()) return true;
      used += used_by(alloc->allocated_resources);
      holdings.add(alloc->allocated_resources);
      return true;
    });
  if (const char* const dimension = exhausted_dimension(capacity_of(node), used)) return dimension;
  if (auto why = asks_for_holdings(group) ? holdings.refuses(group) : std::nullopt) return std::move(*why);
  if (rules.devices().empty()) return {};
  const auto offer = rules.devices().offer(node, holdings);
  return offer ? std::string() : std::string(offer.error());
}

std::optional<Misfit> misfit_of(const state::State& state, const model::Job& job, const model::TaskGroup& group,
                                Outlook outlook) {
  const JobRules job_rules(job);
  const GroupRules rules(group, false);
  Misfit out{&group};
  bool fits_one = false;
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    if (!wants_pool(job, node->node_pool) || !wants_datacenter(job, node->datacenter)) return true;
    if (outlook != Outlook::any_empty_node && !node->ready()) return true;
    ++out.metric.nodes_evaluated;
    std::string_view unmet = job_rules.refuses(*node);
    if (unmet.empty()) unmet = rules.refuses(*node);
    if (unmet.empty()) unmet = rules.misses(*node);
    if (!unmet.empty())
      ++out.metric.constraint_filtered[std::string(unmet)];
    else if (const std::string lack = lack_on(state, *node, group, rules, outlook); !lack.empty())
      ++out.metric.dimension_exhausted[lack];
    else
      fits_one = true;
    return !fits_one;
  });
  return fits_one ? std::nullopt : std::optional(std::move(out));
}

}  // namespace

std::optional<Misfit> find_misfit(const state::State& state, const model::Job& job, Outlook outlook) {
  const auto summary = state.job_summary(job.namespace_, job.id);
  const auto is_queued = [&](const model::TaskGroup& group) {
    if (summary == nullptr) return false;
    const auto counts = summary->summary.find(group.name);
    return counts != summary->summary.end() && counts->second.queued > 0;
  };
  const bool has_queued = std::ranges::any_of(job.task_groups, is_queued);
  for (const model::TaskGroup& group : job.task_groups) {
    if (has_queued ? !is_queued(group) : group.count.value_or(1) == 0) continue;
    if (auto misfit = misfit_of(state, job, group, outlook)) return misfit;
  }
  return std::nullopt;
}

}  // namespace core::scheduler
