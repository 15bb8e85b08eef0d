#include "simulator/worlds/leader/model_alloc.hpp"

#include <algorithm>
#include <utility>

namespace simulator::quick {
namespace {

namespace model = core::model;
using namespace std::chrono_literals;

std::optional<bool> verdict_of(const model::Allocation& alloc) {
  return alloc.deployment_status ? alloc.deployment_status->healthy : std::nullopt;
}

bool has_fetched(const model::Allocation& alloc) {
  return !alloc.task_states.empty() && alloc.task_states.begin()->second.prefetched;
}

bool passes_checks(const model::Allocation& report) {
  return std::ranges::all_of(report.unhealthy_checks, &model::UnhealthyCheck::ignored);
}

model::TaskEvent event_of(const char* type, core::Now now) {
  model::TaskEvent event;
  event.type = type;
  event.time = now.wall.unix_ns;
  return event;
}

}  // namespace

ModelAlloc::ModelAlloc(Alloc alloc)
    : alloc_(std::move(alloc)), behaviour_(generated::behaviour_of(group().tasks.front().env)) {
  report_.id = alloc_->id;
  report_.node_id = alloc_->node_id;
}

const model::TaskGroup& ModelAlloc::group() const { return *alloc_->job->find_group(alloc_->task_group); }

bool ModelAlloc::has_news() const {
  return report_.client_status != alloc_->client_status || has_fetched(report_) != has_fetched(*alloc_) ||
         (!alloc_->terminal() && report_.unhealthy_checks != alloc_->unhealthy_checks) ||
         (verdict_of(report_) && verdict_of(report_) != verdict_of(*alloc_));
}

void ModelAlloc::update(core::Now now, Alloc alloc) {
  const bool joins_deployment = alloc->deployment_id != alloc_->deployment_id;
  alloc_ = std::move(alloc);
  if (alloc_->server_terminal()) return stop(now);
  if (!joins_deployment || has_ended()) return;
  report_.deployment_status.reset();
  if (!is_waiting()) watch_health(now);
}

void ModelAlloc::prefetch(core::Now now) {
  if (!alloc_->handover || alloc_->handover->overlaps() || has_fetched(report_)) return;
  fetched_at_ = std::min(fetched_at_, now.instant + (group().tasks.front().artifacts.empty() ? 100ms : 4000ms));
}

void ModelAlloc::start(core::Now now) {
  if (has_ended()) return;
  if (is_stopping_) return end(now);
  report_.client_status = model::ClientStatus::running;
  model::TaskState& task = report_.task_states["main"];
  task.state = model::TaskRunState::running;
  task.started_at = now.wall;
  const model::RestartPolicy policy = group().restart_policy.value_or(model::RestartPolicy{});
  ends_well_ = behaviour_.exit_code == 0 && !behaviour_.fails_to_start;
  ends_at_ = core::Instant::never();
  if (behaviour_.fails_to_start)
    ends_at_ = now.instant + 10ms;
  else if (behaviour_.ends_after && ends_well_)
    ends_at_ = now.instant + *behaviour_.ends_after;
  else if (behaviour_.ends_after && (policy.mode == "fail" || policy.attempts == 0))
    ends_at_ = now.instant + (*behaviour_.ends_after + policy.attempts * (*behaviour_.ends_after + policy.delay));
  started_at_ = now.instant;
  life_ = {.healthy_after = behaviour_.healthy_after};
  if (behaviour_.never_healthy) life_.healthy_for = core::Duration{};
  run_checks(now);
  watch_health(now);
}

void ModelAlloc::fail_checks(core::Now now, core::Duration lasts, core::Duration flaps_every) {
  if (has_ended() || is_waiting()) return;
  const core::Duration age = now.instant - started_at_;
  life_.check_failure = io_sim::CheckFailure{age, age + lasts, flaps_every};
  check_at_ = now.instant;
}

// Checks run only while their result can still change.
void ModelAlloc::run_checks(core::Now now) {
  check_at_ = core::Instant::never();
  if (group().services.empty() || has_ended()) return;
  const core::Duration age = now.instant - started_at_;
  if (age < life_.healthy_after || (life_.check_failure && age < life_.check_failure->to)) check_at_ = now.instant + 1s;
  auto& unhealthy = report_.unhealthy_checks;
  if (group().services.size() > 1 && alloc_->index() > 0 && unhealthy.empty())
    unhealthy.push_back({group().services[1].name, group().services[1].checks.front().name, true, true});
  if (life_.is_healthy(age) == passes_checks(report_)) return;
  const model::Service& service = group().services.front();
  if (life_.is_healthy(age))
    unhealthy.pop_back();
  else
    unhealthy.push_back({service.name, service.checks.front().name, age == core::Duration{}});
  if (verdict_at_ != core::Instant::never()) plan_verdict(now);
}

void ModelAlloc::watch_health(core::Now now) {
  watched_since_ = now.instant;
  plan_verdict(now);
}

void ModelAlloc::plan_verdict(core::Now now) {
  verdict_at_ = core::Instant::never();
  if (alloc_->job->type.ends_with("batch") || verdict_of(report_)) return;
  const model::MigrateStrategy migrate = group().migrate.value_or(model::MigrateStrategy{1, "checks", 10s, 5min});
  const bool is_deployed = !alloc_->deployment_id.empty();
  if (is_deployed && (!group().update || group().update->max_parallel == 0)) return;
  const core::Duration minimum = is_deployed ? group().update->min_healthy_time : migrate.min_healthy_time;
  const core::Duration maximum = is_deployed ? group().update->healthy_deadline : migrate.healthy_deadline;
  const bool uses_checks = (is_deployed ? group().update->health_check : migrate.health_check) == "checks";
  const core::Instant healthy_at = (uses_checks ? now.instant : watched_since_) + minimum;
  will_be_healthy_ = (!uses_checks || passes_checks(report_)) && healthy_at < watched_since_ + maximum &&
                     behaviour_.ends_after.value_or(maximum) >= minimum;
  verdict_at_ = will_be_healthy_ ? healthy_at : watched_since_ + maximum;
}

void ModelAlloc::set_health(core::Now now, bool is_healthy) {
  verdict_at_ = core::Instant::never();
  report_.deployment_status = model::AllocDeploymentStatus{.healthy = is_healthy, .timestamp = now.wall};
}

void ModelAlloc::stop(core::Now now) {
  if (has_ended() || std::exchange(is_stopping_, true)) return;
  verdict_at_ = core::Instant::never();
  report_.task_states["main"].events.push_back(event_of("Killing", now));
  const core::Duration takes = group().shutdown_delay.value_or(core::Duration{}) +
                               std::min(behaviour_.stops_in, group().tasks.front().kill_timeout.value_or(5s));
  const core::Instant ends_at = is_waiting() ? now.instant : now.instant + takes;
  if (ends_at >= ends_at_) return;
  ends_at_ = ends_at;
  ends_well_ = true;
}

void ModelAlloc::crash(core::Now now) {
  if (has_ended() || is_waiting() || is_stopping_) return;
  ends_well_ = false;
  end(now);
}

void ModelAlloc::wake(core::Now now) {
  if (fetched_at_ <= now.instant) {
    fetched_at_ = core::Instant::never();
    if (!behaviour_.fails_to_start) {
      report_.task_states["main"].prefetched = true;
    } else if (is_waiting() && !is_stopping_) {
      ends_well_ = false;
      set_health(now, false);
      end(now);
    }
  }
  if (check_at_ <= now.instant) run_checks(now);
  if (verdict_at_ <= now.instant && verdict_at_ <= ends_at_) set_health(now, will_be_healthy_);
  if (ends_at_ <= now.instant) end(now);
}

void ModelAlloc::end(core::Now now) {
  if (verdict_at_ != core::Instant::never()) set_health(now, false);
  ends_at_ = core::Instant::never();
  report_.client_status = ends_well_ ? model::ClientStatus::complete : model::ClientStatus::failed;
  model::TaskState& task = report_.task_states["main"];
  task.state = model::TaskRunState::dead;
  task.failed = !ends_well_;
  task.finished_at = now.wall;
}

}  // namespace simulator::quick
