#include "core/server/leader/scheduling/brief_plans.hpp"

#include <algorithm>
#include <cstddef>

namespace core::server {
namespace {

constexpr std::size_t max_brief_nodes = 32;
constexpr int max_brief_items = 4;  // tasks, instances, allocations, or rules of one block

// Even a short regular expression can take milliseconds to compile.
bool has_brief_rules(const auto& block) {
  return block.affinities.empty() && block.constraints.size() <= max_brief_items &&
         std::ranges::none_of(block.constraints, [](const model::Constraint& one) { return one.operand == "regexp"; });
}

bool is_brief_group(const model::TaskGroup& group) {
  const auto is_brief = [](const model::Task& task) {
    return has_brief_rules(task) && (!task.resources || task.resources->devices.empty());
  };
  return group.count.value_or(1) <= max_brief_items && group.volumes.empty() && has_brief_rules(group) &&
         group.tasks.size() <= max_brief_items && std::ranges::all_of(group.tasks, is_brief);
}

}  // namespace

bool is_brief_to_plan(const state::State& state, const model::Evaluation& eval) {
  if (state.node_count() > max_brief_nodes) return false;
  const auto job = state.job(eval.namespace_, eval.job_id);
  if (job == nullptr || job->is_per_node() || job->task_groups.size() != 1 || !has_brief_rules(*job) ||
      !is_brief_group(job->task_groups.front()))
    return false;
  int allocs = 0;
  state.allocs_of_job(eval.namespace_, eval.job_id, [&](const auto& /*alloc*/) { return ++allocs <= max_brief_items; });
  return allocs <= max_brief_items;
}

}  // namespace core::server
