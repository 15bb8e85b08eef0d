#include "core/server/launches.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "core/cron/cron.hpp"
#include "core/server/evaluations.hpp"

namespace core::server {
namespace {

constexpr std::int64_t second = 1'000'000'000;

std::int64_t floor_seconds(WallTime time) { return time.unix_ns / second; }

}  // namespace

std::optional<WallTime> next_launch(const model::Job& job, WallTime after) {
  // What wants a payload waits for a dispatch, and that one is launched by the clock.
  if (!job.periodic || !job.periodic->enabled || job.is_parameterized() || job.stop || !after.is_set())
    return std::nullopt;
  const auto zone = cron::Zone::find(job.periodic->time_zone);
  if (!zone) return std::nullopt;
  std::vector<std::string> specs = job.periodic->specs;
  if (!job.periodic->spec.empty()) specs.push_back(job.periodic->spec);
  std::optional<std::int64_t> next;
  for (const std::string& spec : specs)
    if (const auto parsed = cron::Cron::parse(spec))
      if (const auto time = parsed->next(floor_seconds(after), *zone); time && (!next || *time < *next)) next = time;
  return next ? std::optional(WallTime{*next * second}) : std::nullopt;
}

std::string child_id(const model::Job& job, WallTime launch) {
  return fmt::format("{}/periodic-{}", job.id, floor_seconds(launch));
}

state::LaunchJob launch_of(const model::Job& job, WallTime launch, bool child, Now now, Rng& rng) {
  state::LaunchJob command{.namespace_ = job.namespace_, .job_id = job.id, .launch = launch};
  command.time = now.wall;
  if (!child) return command;
  model::Job launched = job;
  launched.parent_id = job.id;
  launched.id = child_id(job, launch);
  launched.name = launched.id;
  launched.periodic.reset();
  launched.status = model::JobStatus::pending;
  launched.status_description.clear();
  launched.version_tag.reset();
  launched.stable = false;
  launched.submit_time = now.wall.unix_ns;
  if (!launched.is_parameterized()) command.eval = evaluation_of(launched, model::EvalTrigger::periodic_job, now, rng);
  command.child = std::move(launched);
  return command;
}

void Launches::begin(Now now, Effects&) {
  leader_.state().jobs("*", "", [&](const state::Ref<model::Job>& job) {
    if (job->is_periodic()) take(now, *job);
    return true;
  });
  plan_next_look(now);
}

// From the last launch on, or from when the job was registered. A time to come counts for nothing: the clock was wrong.
void Launches::take(Now now, const model::Job& job) {
  WallTime last{job.submit_time};
  if (const auto launch = leader_.state().periodic_launch(job.namespace_, job.id))
    last = std::max(last, launch->launch);
  const auto next = next_launch(job, std::min(last, now.wall));
  const JobKey key{job.namespace_, job.id};
  if (next)
    due_.insert_or_assign(key, *next);
  else
    forget(key);
}

void Launches::applied(Now now, const state::Command& command, const state::Applied& result, Effects&) {
  const auto changed = [&](const std::string& namespace_, const std::string& id) {
    const auto job = leader_.state().job(namespace_, id);
    if (job != nullptr && job->is_periodic())
      take(now, *job);
    else if (due_.erase({namespace_, id}) == 0)
      return;
    plan_next_look(now);
  };
  if (!result.error.empty()) return;
  if (const auto* job = std::get_if<state::RegisterJob>(&command)) changed(job->job.namespace_, job->job.id);
  if (const auto* job = std::get_if<state::DeregisterJob>(&command)) changed(job->namespace_, job->job_id);
  if (const auto* job = std::get_if<state::LaunchJob>(&command)) changed(job->namespace_, job->job_id);
}

void Launches::plan_next_look(Now now) {
  look_at_ = Instant::never();
  for (const auto& [key, due] : due_)
    look_at_ = std::min(look_at_, now.instant + std::clamp(due - now.wall, Duration{}, longest_wait));
}

void Launches::wake(Now now, Effects& effects) {
  if (look_at_ > now.instant) return;
  std::vector<std::pair<JobKey, WallTime>> ripe;
  for (const auto& [key, due] : due_)
    if (due <= now.wall) ripe.emplace_back(key, due);
  for (const auto& [key, due] : ripe) launch(now, key, due, effects);
  plan_next_look(now);
}

void Launches::launch(Now now, const JobKey& key, WallTime due, Effects& effects) {
  forget(key);  // until what is proposed here is applied
  const auto job = leader_.state().job(key.first, key.second);
  if (job == nullptr || !leader_.knows(level_of_deployments)) return;
  // Of several that were missed, the last one.
  // It is found by halving the time since: there may be millions.
  for (WallTime late = now.wall; late - due >= 1s;) {
    const WallTime middle = due + (late - due) / 2;
    const auto next = next_launch(*job, middle);
    if (next && *next <= now.wall)
      due = *next;
    else
      late = middle;
  }
  const bool overlaps = job->periodic->prohibit_overlap && runs_still(*job);
  log(effects, world::LogLevel::debug, "nomad.periodic",
      overlaps ? "skipping launch of periodic job because job prohibits overlap" : "launching job", {{"job", job->id}});
  const auto then = [this, key](Now at, const Outcome& outcome, Effects&) {
    if (outcome.is_applied()) return;
    due_.insert_or_assign(key, at.wall + 1s);
    plan_next_look(at);
  };
  leader_.propose(now, launch_of(*job, due, !overlaps, now, leader_.rng()), {.then = then}, effects);
}

bool Launches::runs_still(const model::Job& job) const {
  bool found = false;
  leader_.state().jobs(job.namespace_, job.id + "/periodic-", [&](const state::Ref<model::Job>& child) {
    found = child->parent_id == job.id && child->status != model::JobStatus::dead;
    return !found;
  });
  return found;
}

}  // namespace core::server
