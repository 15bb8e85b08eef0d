#include "core/server/leader/scheduling/owed_evaluations.hpp"

#include <algorithm>
#include <map>

#include "core/model/serving.hpp"
#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/feasibility.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/server/leader/job_rows.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/leader/touched_job.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

using JobAllocs = std::vector<const model::Allocation*>;

// Whether the allocation's node is gone or unresponsive, and the scheduler has yet to mark it lost or unknown.
bool is_orphan(const model::Allocation& alloc, const model::Node* node) {
  if (alloc.client_terminal()) return false;
  if (node == nullptr) return true;
  return !model::is_reachable(node) && alloc.client_status != model::ClientStatus::unknown &&
         (node->status == model::NodeStatus::down || !alloc.server_terminal());
}

// With `stop_on_client_after`, an allocation stays unknown until its delayed evaluation, even without its node.
bool awaits_client_stop(const state::State& state, const model::Allocation& alloc) {
  const auto follow_up = state.eval(alloc.followup_eval_id);
  return follow_up != nullptr && !follow_up->terminal() && !alloc.server_terminal() &&
         scheduler::client_stop_time(*alloc.job->find_group(alloc.task_group));
}

// When an allocation of a sysbatch job on a silent node is given up. Other jobs get a delayed evaluation for that.
std::optional<WallTime> sysbatch_lost_at(const model::Allocation& alloc) {
  if (alloc.client_status != model::ClientStatus::unknown || alloc.server_terminal() || !alloc.job->is_sysbatch())
    return std::nullopt;
  const auto since = scheduler::away_since(alloc);
  const auto timeout = scheduler::lost_after(*alloc.job->find_group(alloc.task_group));
  return since && timeout ? std::optional(*since + *timeout) : std::nullopt;
}

void jobs_with_orphans(const state::State& state, std::string_view node_id,
                       base::FunctionRef<void(std::string_view)> visit) {
  const auto node = state.node(node_id);
  if (model::is_reachable(node.get())) return;
  state.live_allocs_of_node(node_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (is_orphan(*alloc, node.get())) visit(state::job_key(alloc->namespace_, alloc->job_id));
    return true;
  });
}

void jobs_that_follow_nodes(const state::State& state, base::FunctionRef<void(std::string_view)> visit) {
  for (auto it = state.shortlists().per_node_jobs().begin(); !it.at_end(); ++it)
    if (follows_nodes(*it->value)) visit(it->key);
}

// An allocation of the current version that has ended by itself still counts, so that a failure causes no loop.
bool lacks_group(const model::Job& job, const JobAllocs& on_node, const model::Node& node) {
  if (!scheduler::wants_pool(job, node.node_pool) || !scheduler::wants_datacenter(job, node.datacenter)) return false;
  return std::ranges::any_of(job.task_groups, [&](const model::TaskGroup& group) {
    const auto is_there = [&](const model::Allocation* alloc) {
      const bool has_run = !scheduler::is_older(*alloc, job) && (job.is_sysbatch() || !alloc->server_terminal());
      return alloc->task_group == group.name && (!alloc->terminal() || has_run);
    };
    if (group.count.value_or(1) == 0 || std::ranges::any_of(on_node, is_there)) return false;
    const scheduler::GroupRules rules(group, false);
    return scheduler::JobRules(job).refuses(node).empty() && rules.refuses(node).empty() && rules.misses(node).empty();
  });
}

// An allocation that ends on a closed node may then hold up the deployment.
bool is_deploying_to_nodes(const state::State& state, const model::Job* job) {
  const auto deployment =
      job != nullptr && job->is_system() ? state.latest_deployment(job->namespace_, job->id) : nullptr;
  return deployment != nullptr && deployment->active();
}

/// Returns a node that has changed after `seen` in a way that matters to a system or sysbatch job, or null.
state::Ref<model::Node> unseen_node(const state::State& state, const model::Job& job, const JobAllocs& allocs,
                                    std::uint64_t seen) {
  if (seen >= state.table_index(state::Table::nodes) || state::is_gated(state, job) || state::is_held(state, job))
    return nullptr;
  std::map<std::string_view, JobAllocs> by_node;
  for (const model::Allocation* const alloc : allocs) by_node[alloc->node_id].push_back(alloc);
  const auto holds_up_deployment = [&](const model::Allocation* alloc) {
    return alloc->client_terminal() && state.shortlists().active_deployments().contains(alloc->deployment_id);
  };
  state::Ref<model::Node> found;
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->modify_index <= seen) return true;
    const JobAllocs& here = by_node[node->id];
    if (node->ready() ? lacks_group(job, here, *node) : std::ranges::any_of(here, holds_up_deployment)) found = node;
    return found == nullptr;
  });
  return found;
}

}  // namespace

// Stand-ins are left out, because only a search of all jobs would find them. The reports of their clients carry
// evaluations.
void OwedEvaluations::all_keys(VisitKey visit) {
  for (auto it = state().shortlists().node_uses().begin(); !it.at_end(); ++it)
    jobs_with_orphans(state(), it->key, visit);
  jobs_that_follow_nodes(state(), visit);
}

void OwedEvaluations::keys_of(const state::Touched& row, VisitKey visit) {
  constexpr std::string_view of_node = "node:";  // see core/state/watch.hpp
  followed_jobs_of(row, visit);
  if (row.table == state::Table::nodes) {
    jobs_with_orphans(state(), row.key, visit);
    jobs_that_follow_nodes(state(), visit);
  } else if (row.table == state::Table::allocs && row.key.starts_with(of_node)) {
    jobs_with_orphans(state(), std::string_view(row.key).substr(of_node.size()), visit);
  } else if (row.table == state::Table::allocs) {
    visit_touched_jobs(state(), row, [&](std::string_view key) {
      const auto job = state().row<state::Jobs>(key);
      if (has_stand_ins(state(), job.get()) || is_deploying_to_nodes(state(), job.get())) visit(key);
    });
  } else if (row.table == state::Table::evals && !state().shortlists().per_node_jobs().empty()) {
    visit_touched_jobs(state(), row, [&](std::string_view key) {
      if (state().shortlists().per_node_jobs().contains(key)) visit(key);
    });
  }
}

Decision OwedEvaluations::decide(Now now, const std::string& key, Memory& /*memory*/) {
  const JobAllocs allocs = allocs_of(state(), key);
  const auto current = state().row<state::Jobs>(key);
  const auto job = current != nullptr || allocs.empty() ? current : allocs.front()->job;
  if (job == nullptr) return {};
  if (has_due_evaluation(state(), *job)) return {.waits = true};
  const std::uint64_t seen = evaluated_index(state(), *job);
  const auto evaluation_for = [&](const std::string& node_id) {
    model::Evaluation eval = evaluation_of(*job, model::EvalTrigger::node_update, now, leader().rng());
    eval.node_id = node_id;
    return Decision{.commands = {state::UpdateEvals{{std::move(eval)}, now.wall}}};
  };
  const bool stands_in = has_stand_ins(state(), current.get());
  Decision out;
  for (const model::Allocation* const alloc : allocs) {
    if (const auto lost_at = sysbatch_lost_at(*alloc)) {
      if (*lost_at > now.wall)
        out.set_alarm(*lost_at);
      else if (evaluated_index(state(), *job, *lost_at) == 0)
        return evaluation_for(alloc->node_id);
    }
    const auto node = state().node(alloc->node_id);
    if (!is_orphan(*alloc, node.get()) && !(stands_in && !alloc->server_terminal())) continue;
    out.waits = true;
    if (node == nullptr && awaits_client_stop(state(), *alloc)) continue;
    const std::uint64_t node_index = node != nullptr ? node->modify_index : state().table_index(state::Table::nodes);
    if (std::max(alloc->modify_index, node_index) > seen) return evaluation_for(alloc->node_id);
  }
  const auto node = current != nullptr && follows_nodes(*job) ? unseen_node(state(), *job, allocs, seen) : nullptr;
  return node != nullptr ? evaluation_for(node->id) : out;
}

}  // namespace core::server
