#include "core/api/plans/drain_forecast.hpp"

#include <iterator>

#include "core/model/volume_use.hpp"
#include "core/scheduler/batch_work.hpp"
#include "core/scheduler/pacing.hpp"

namespace core::api {
namespace {

// A group that still moves after this many rounds is not held up by its pacing, so the rest of it moves in one round.
constexpr int max_paced_rounds = 16;

}  // namespace

DrainForecast::DrainForecast(const Call& call, const std::map<std::string, model::DrainStrategy>& drains)
    : call_(call), forecast_(call) {
  const auto drain = [&](const std::string& id, const model::DrainStrategy& strategy) {
    forecast_.apply(state::DrainNode{.node_id = id, .drain = strategy, .meta = {}, .time = call.now.wall});
  };
  for (const auto& [id, strategy] : drains) drain(id, strategy);
  forecast_.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->drain_strategy) draining_.insert(node->id);
    return spend_on_row(call.budget);
  });
  force_overdue_nodes();
  migrate_services();
  before_deadline_ = forecast_.state();
  for (const auto& [id, strategy] : drains)
    drain(id, {.deadline = Duration{-1}, .ignore_system_jobs = strategy.ignore_system_jobs});
  force_overdue_nodes();
}

std::optional<DrainForecast::JobKey> DrainForecast::key_of(const model::Allocation& alloc) const {
  const auto job = call_.state().job(alloc.namespace_, alloc.job_id);
  return job != nullptr ? std::optional(JobKey{-job->priority, job->namespace_, job->id}) : std::nullopt;
}

const model::AllocMetric* DrainForecast::failure_of(const model::Allocation& alloc) const {
  const auto key = key_of(alloc);
  const auto job = key ? failures_.find(*key) : failures_.end();
  if (job == failures_.end()) return nullptr;
  const auto group = job->second.find(alloc.task_group);
  return group != job->second.end() ? &group->second : nullptr;
}

void DrainForecast::schedule(const JobKey& key) {
  if (const auto job = forecast_.state().job(std::get<1>(key), std::get<2>(key)))
    failures_[key] = forecast_.schedule(*job, Forecast::Updates::paced);
}

void DrainForecast::force_overdue_nodes() {
  AllocsByJob forced;
  for (const std::string& id : draining_) {
    const auto node = forecast_.state().node(id);
    if (!node->drain_strategy->is_over(call_.now.wall)) continue;
    const bool replaces_batch = !scheduler::ends_batch_work(*node, call_.now.wall);
    forecast_.state().live_allocs_of_node(id, [&](const state::Ref<model::Allocation>& alloc) {
      const auto key = alloc->terminal() ? std::nullopt : key_of(*alloc);
      if (key && (alloc->job->is_service() || (alloc->job->is_batch() && replaces_batch)))
        forced[*key].push_back(alloc);
      return spend_on_row(call_.budget);
    });
  }
  for (const auto& [key, allocs] : forced) {
    forecast_.mark_for_migration(allocs);
    schedule(key);
  }
}

void DrainForecast::migrate_services() {
  std::set<JobKey> moving;
  std::set<JobKey> marked;
  for (const std::string& id : draining_)
    forecast_.state().live_allocs_of_node(id, [&](const state::Ref<model::Allocation>& alloc) {
      const auto key = alloc->terminal() ? std::nullopt : key_of(*alloc);
      if (key && alloc->job->is_service() && !model::runs_csi_plugin(*alloc->job)) {
        moving.insert(*key);
        if (alloc->is_migrating()) marked.insert(*key);
      }
      return spend_on_row(call_.budget);
    });
  for (const JobKey& key : marked) schedule(key);
  for (int round = 0; !moving.empty() && call_.budget.spend(1); ++round)
    for (auto key = moving.begin(); key != moving.end();)
      key = migrate_some(*key, round >= max_paced_rounds) ? std::next(key) : moving.erase(key);
}

bool DrainForecast::migrate_some(const JobKey& key, bool all) {
  const auto job = forecast_.state().job(std::get<1>(key), std::get<2>(key));
  if (job == nullptr || !call_.budget.spend(1)) return false;
  std::vector<state::Ref<model::Allocation>> waiting;
  auto moves = scheduler::next_moves(forecast_.state(), *job, [&](const model::Allocation& alloc) {
    call_.budget.spend(100);
    if (!draining_.contains(alloc.node_id)) return scheduler::MoveWish::stay;
    if (all) waiting.push_back(forecast_.state().alloc(alloc.id));
    return scheduler::MoveWish::move;
  });
  if (moves.empty()) return false;
  std::set<std::string> groups;
  for (const auto& alloc : moves) groups.insert(alloc->task_group);
  for (const auto& alloc : waiting)
    if (groups.contains(alloc->task_group)) moves.push_back(alloc);
  forecast_.mark_for_migration(moves);
  schedule(key);
  return true;
}

}  // namespace core::api
