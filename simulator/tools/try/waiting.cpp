#include "simulator/tools/try/waiting.hpp"

#include <algorithm>

#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/tools/try/preparation.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::trial {
namespace {

namespace model = core::model;
using namespace std::chrono_literals;

constexpr core::Duration waiter_interval = 250ms;
constexpr core::Duration rest_time = 3s;
constexpr core::Duration usual_pause = 60s;  // longer than the servers need to notice a lost node
constexpr core::Duration max_step_time = 24h;

core::Duration pause_of(const model::TaskGroup& group) {
  core::Duration out = group.shutdown_delay.value_or(0s);
  out += std::max(group.update ? group.update->min_healthy_time : 0s,
                  group.migrate ? group.migrate->min_healthy_time : 0s);
  if (group.reschedule_policy) out += group.reschedule_policy->delay;
  out += group.stop_on_client_after().value_or(0s);
  for (const model::Task& task : group.tasks) out += task.shutdown_delay;
  core::Duration slowest_check{};
  for (const model::Service& service : services_of(group))
    for (const model::ServiceCheck& check : service.checks)
      slowest_check = std::max(slowest_check, check.interval * std::clamp(check.success_before_passing, 1, 100));
  return out + slowest_check;
}

// A template that has changed restarts its task after a random delay.
core::Duration splay_of(const model::Job& job) {
  core::Duration out{};
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks)
      for (const model::Template& one : task.templates)
        if (one.change_mode == "restart" &&
            core::jobspec::reads_of(one).calls_any("service services connect nomadService nomadServices"))
          out = std::max(out, one.splay + (one.wait ? one.wait->min.value_or(0s) : 0s) + 5s);
  return std::min<core::Duration>(out, 10min);
}

}  // namespace

bool Waiter::passed() {
  const TrueTime now = cluster_->world().now();
  if (now < next_) return true;
  next_ = now + waiter_interval;
  const core::state::State* const state = leader_state(*cluster_);
  return state == nullptr || !condition_(*cluster_, *state);
}

bool are_clients_as_planned(const Cluster& cluster, const core::state::State& state, const std::string& away) {
  std::size_t as_planned = 0;
  state.nodes("", [&](const core::state::Ref<model::Node>& node) {
    const bool is_away = !node->ready() && !node->drain_strategy;
    as_planned += (node->name == away ? is_away : node->ready()) ? 1 : 0;
    return true;
  });
  return as_planned == cluster.clients();
}

bool awaits_promotion(const JobView& view) {
  const auto& deployment = view.deployment;
  return deployment && deployment->active() && deployment->requires_promotion() && !deployment->promotes_itself() &&
         std::ranges::all_of(deployment->task_groups, [](const auto& group) { return group.second.is_done(); });
}

Settling::Settling(const model::Job& job, core::Duration start_time, Goal goal, std::string away)
    : job_(job), goal_(goal), away_(std::move(away)), rest_time_(rest_time + splay_of(job)) {
  for (const model::TaskGroup& group : job.task_groups) longest_pause_ = std::max(longest_pause_, pause_of(group));
  longest_pause_ += usual_pause + start_time + rest_time_ + (is_batch(job) ? batch_run_time(job) : 0s);
  longest_pause_ = std::min(longest_pause_, max_step_time);
}

core::Duration Settling::time_limit() const {
  constexpr std::int64_t spare_rounds = 3;
  std::int64_t rounds = 0;
  for (const model::TaskGroup& group : job_.task_groups) rounds = std::max(rounds, count_of(group));
  return longest_pause_ * std::min(rounds + spare_rounds, max_step_time / longest_pause_);
}

bool Settling::is_busy(const JobView& view, TrueTime now) const {
  if (view.job_id.empty() || view.next_evaluation <= now + longest_pause_) return true;
  if (view.deployment && view.deployment->active() && !awaits_promotion(view)) return true;
  return std::ranges::any_of(view.instances, [&](const Instance& one) {
    if (one.alloc->terminal()) return one.truth.has_process;
    if (one.alloc->client_status == model::ClientStatus::unknown) return false;
    return is_batch(job_) || !one.serves() || one.is_warming_up;
  });
}

bool Settling::does_every_group_run(const JobView& view) const {
  return std::ranges::all_of(job_.task_groups, [&](const model::TaskGroup& group) {
    return count_of(group) == 0 || view.count(group.name, &Instance::runs_main_tasks) > 0;
  });
}

bool Settling::has_settled(const Cluster& cluster, const core::state::State& state, const JobView& view) {
  const TrueTime now = cluster.world().now();
  std::uint64_t progress = view.deployment ? view.deployment->modify_index : 0;
  for (const Instance& one : view.instances) progress += one.alloc->modify_index + (one.serves() ? 1 : 0);
  if (std::exchange(progress_, progress) != progress || changed_at_ == TrueTime::never()) changed_at_ = busy_at_ = now;
  if (is_busy(view, now) || !are_clients_as_planned(cluster, state, away_)) busy_at_ = now;
  if (goal_ == Goal::running && does_every_group_run(view)) return true;
  return now >= busy_at_ + rest_time_ || now >= changed_at_ + longest_pause_;
}

}  // namespace simulator::trial
