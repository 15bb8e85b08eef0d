#include "simulator/rules/rest/rest.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/describe/text.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/server/leader/duty.hpp"
#include "core/server/leader/scheduling/eval_broker.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/requests/dry_run.hpp"
#include "core/state/shortlists.hpp"
#include "simulator/rules/judging.hpp"
#include "simulator/rules/rest/duties.hpp"
#include "simulator/rules/rest/waits.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace state = core::state;

constexpr core::Duration clock_jump = std::chrono::milliseconds(100);
// A judgement reads about every node and allocation, so a large cluster is judged less often.
constexpr core::Duration pause_per_row = std::chrono::milliseconds(20);

std::uint64_t index_of_scheduled_rows(const state::State& state) {
  using enum state::Table;
  std::uint64_t index = 0;
  for (const state::Table table : {nodes, jobs, job_summaries, evals, allocs, deployments, scheduler_config, node_pools,
                                   host_volumes, host_volume_claims, csi_volumes, rebalances, job_gates})
    index = std::max(index, state.table_index(table));
  return index;
}

std::string plan_text(const state::State& state, const model::Plan& plan) {
  constexpr std::size_t max_listed = 4;
  std::vector<std::string> actions;
  for (const model::AllocStop& stop : plan.stops) {
    const auto alloc = state.alloc(stop.alloc_id);
    actions.push_back(fmt::format("stop {} on {} ({})", alloc->name, alloc->node_name, stop.desired_description));
  }
  for (const model::Allocation& alloc : plan.placements)
    actions.push_back(
        fmt::format("{} {} on {}", alloc.create_index == 0 ? "place" : "update", alloc.name, alloc.node_name));
  if (plan.deployment != nullptr) actions.emplace_back("begin a deployment");
  for (const model::DeploymentChange& change : plan.deployment_changes)
    actions.push_back("mark its deployment as " + core::describe::text_of(change.status));
  for (const model::DeploymentSize& size : plan.deployment_sizes)
    actions.push_back(fmt::format("resize the deployment of {} to {}", size.group, size.desired_total));
  if (actions.size() > max_listed) {
    actions[max_listed] = fmt::format("and {} more", actions.size() - max_listed);
    actions.resize(max_listed + 1);
  }
  return fmt::to_string(fmt::join(actions, ", "));
}

}  // namespace

void Rest::Stillness::restart(std::uint64_t at_index, core::Instant now) { *this = {at_index, now, now + patience}; }

// A deadline may pass while the rows stand still, so they are judged again, at growing intervals.
bool Rest::Stillness::is_due(core::Instant now) {
  constexpr int growth = 8;
  if (now < judge_at) return false;
  judge_at = now + growth * (now - since);
  return true;
}

void Rest::follow(const LeaderAtWork& leader) {
  const core::Instant now = leader.now.instant;
  const core::Now before = std::exchange(looked_at_, leader.now);
  const bool is_new = std::exchange(term_, leader.term) != leader.term;
  const bool level_changed = std::exchange(level_, leader.level) != leader.level;
  if (is_new) not_before_ = idle_at_ = now;
  const bool has_jumped =
      !is_new && std::chrono::abs((leader.now.wall - before.wall) - (now - before.instant)) > clock_jump;
  if (excused("the clock has jumped", is_new && std::chrono::abs(leader.clock_shift) > clock_jump))
    not_before_ = now + core::server::longest_wait + patience;
  if (!is_new &&
      (excused("the clock has jumped", has_jumped) || excused("the leader has stalled", !leader.is_well) ||
       excused("the servers' level has changed", level_changed && leader.state.job_count() > 0) ||
       excused("an evaluation has timed out", now - idle_at_ >= core::server::EvalBroker::Config{}.nack_timeout)))
    not_before_ = now + core::server::longest_wait + patience;
  if (leader.is_idle) idle_at_ = now;
  const bool is_at_work = is_new || level_changed || !leader.is_idle || !leader.is_well;
  if (is_at_work || all_rows_.index != leader.state.index()) all_rows_.restart(leader.state.index(), now);
  if (const std::uint64_t index = index_of_scheduled_rows(leader.state); is_at_work || scheduled_rows_.index != index)
    scheduled_rows_.restart(index, now);
}

std::optional<std::string> Rest::look(const LeaderAtWork& leader) {
  const Judging judging("REST");
  follow(leader);
  const core::Instant now = leader.now.instant;
  if (now < not_before_) return std::nullopt;
  // The leader had this state at that time already, so it has had its patience to act on it.
  const core::Now then{now + -patience, leader.now.wall + -patience};
  const bool judges_duties = all_rows_.is_due(now);
  const bool judges_jobs = scheduled_rows_.is_due(now);
  if (!judges_duties && !judges_jobs) return std::nullopt;
  const std::size_t rows = leader.state.shortlists().node_uses().size() + leader.state.alloc_count();
  not_before_ = now + pause_per_row * static_cast<std::int64_t>(rows);
  std::optional<std::string> wrong =
      judges_duties ? undecided_duty(leader, then, then.instant - all_rows_.since, deletions_) : std::nullopt;
  if (!wrong && judges_jobs) wrong = judge_jobs(leader, then.wall);
  return wrong;
}

std::optional<std::string> Rest::judge_jobs(const LeaderAtWork& leader, core::WallTime wall) {
  const state::State& state = leader.state;
  if (excused("the broker is paused", state.scheduler_config().pause_eval_broker)) return std::nullopt;
  std::optional<std::string> wrong;
  state.hot_jobs("*", "", [&](const state::Ref<model::Job>& job) {
    wrong = judge_job(leader, *job, wall);
    return !wrong;
  });
  // A purged job may have left allocations.
  const auto& uses = state.shortlists().node_uses();
  for (auto use = uses.begin(); !wrong && !use.at_end(); ++use)
    state.live_allocs_of_node(use->key, [&](const state::Ref<model::Allocation>& alloc) {
      if (state.job(alloc->namespace_, alloc->job_id) == nullptr) wrong = judge_job(leader, *alloc->job, wall);
      return !wrong;
    });
  return wrong;
}

std::optional<std::string> Rest::judge_job(const LeaderAtWork& leader, const model::Job& job, core::WallTime wall) {
  const state::State& state = leader.state;
  const core::server::SchedulerWorkers& workers = leader.config.schedulers;
  if (excused("no worker takes the job's type", workers.count == 0 || !workers.take(job.type))) return std::nullopt;
  core::Rng rng(state.index());
  const model::Evaluation eval = core::server::evaluation_of(job, model::EvalTrigger::node_update, {{}, wall}, rng);
  const core::scheduler::Config config =
      core::server::scheduler_config_for(state, eval, leader.level >= core::server::level_of_deployments);
  const model::Plan plan = core::scheduler::plan(state, eval, rng, wall, config, nodes_).plan;
  if (judged(plan.empty())) return endless_wait(state, job, wall);
  if (deletions_.excuse(state, job, plan) || may_wait(state, job, plan, leader.now.wall)) return std::nullopt;
  return fmt::format("nothing evaluates job {}, although its plan would {}", job.id, plan_text(state, plan));
}

}  // namespace simulator::checkers
