#include "core/server/leader/launches.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "core/cron/cron.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/holds.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

constexpr std::int64_t second = 1'000'000'000;

constexpr Duration launch_retry = 1s;
constexpr Duration clock_tolerance = 1min;  // how far ahead the previous leader's clock may have been

std::int64_t floor_seconds(WallTime time) { return time.unix_ns / second; }

}  // namespace

std::optional<WallTime> next_launch(const model::Job& job, WallTime after, const cron::TimeZones* zones) {
  // A parameterized job is not launched itself. Its dispatched children are.
  if (!job.periodic || !job.periodic->enabled || job.is_parameterized() || job.stop || !after.is_set())
    return std::nullopt;
  const auto zone = cron::Zone::find(job.periodic->time_zone, zones);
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
  state::for_each_listed(leader_.state().shortlists().periodic_jobs(),
                         [&](const state::Ref<model::Job>& job) { take(now, *job); });
  plan_next_look(now);
}

// Schedules the job's next launch, counting from its last launch or its registration, whichever is later. A launch time
// far in the future came from an incorrect clock, so the current time is used instead.
void Launches::take(Now now, const model::Job& job) {
  WallTime last = std::min(WallTime{job.submit_time}, now.wall);
  if (const auto launch = leader_.state().periodic_launch(job.namespace_, job.id))
    last = std::max(last, launch->launch <= now.wall + clock_tolerance ? launch->launch : now.wall);
  const auto next = next_launch(job, last, leader_.config().jobs.time_zones.get());
  const JobKey key{job.namespace_, job.id};
  if (next && !proposing_.contains(key) && !state::is_held(leader_.state(), job))
    due_.insert_or_assign(key, *next);
  else
    due_.erase(key);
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
  if (const auto* job = base::get_if<state::RegisterJob>(&command)) changed(job->job.namespace_, job->job.id);
  if (const auto* job = base::get_if<state::DeregisterJob>(&command)) changed(job->namespace_, job->job_id);
  if (const auto* job = base::get_if<state::LaunchJob>(&command)) changed(job->namespace_, job->job_id);
  if (const auto* job = base::get_if<state::HoldJob>(&command)) changed(job->namespace_, job->job_id);
}

void Launches::plan_next_look(Now now) {
  look_at_ = Instant::never();
  for (const auto& [key, due] : due_)
    look_at_ = std::min(look_at_, now.instant + std::clamp(due - now.wall, Duration{}, longest_wait));
  look_at_ = std::max(look_at_, not_before_);
}

void Launches::wake(Now now, Effects& effects) {
  if (look_at_ > now.instant) return;
  // Retry soon, because a server counts as an old release until it has been seen in gossip.
  if (!leader_.knows(level_of_deployments)) {
    not_before_ = now.instant + launch_retry;
    return plan_next_look(now);
  }
  std::vector<std::pair<JobKey, WallTime>> ripe;
  for (const auto& [key, due] : due_)
    if (due <= now.wall) ripe.emplace_back(key, due);
  for (const auto& [key, due] : ripe) launch(now, key, due, effects);
  plan_next_look(now);
}

void Launches::launch(Now now, const JobKey& key, WallTime due, Effects& effects) {
  due_.erase(key);  // the job is tracked again when this proposal completes
  const auto job = leader_.state().job(key.first, key.second);
  if (job == nullptr) return;
  // Find the last missed launch by binary search, because there may be millions.
  for (WallTime late = now.wall; late - due >= 1s;) {
    const WallTime middle = due + (late - due) / 2;
    const auto next = next_launch(*job, middle, leader_.config().jobs.time_zones.get());
    if (next && *next <= now.wall)
      due = *next;
    else
      late = middle;
  }
  const bool overlaps = job->periodic->prohibit_overlap && runs_still(*job);
  log(effects, world::LogLevel::debug, "nomad.periodic",
      overlaps ? "skipping launch of periodic job because job prohibits overlap" : "launching job", {{"job", job->id}});
  const auto then = [this, key](Now at, const Outcome& outcome, Effects&) {
    proposing_.erase(key);
    if (!outcome.is_applied()) not_before_ = at.instant + launch_retry;
    if (const auto parent = leader_.state().job(key.first, key.second)) take(at, *parent);
    plan_next_look(at);
  };
  proposing_.insert(key);
  const bool is_skipped = overlaps || has_full_line(leader_.state(), *job);
  leader_.propose(now, launch_of(*job, due, !is_skipped, now, leader_.rng()), {.then = then}, effects);
}

bool Launches::runs_still(const model::Job& job) const {
  bool found = false;
  leader_.state().hot_jobs(job.namespace_, job.id + "/periodic-", [&](const state::Ref<model::Job>& child) {
    if (child->parent_id != job.id) return true;
    found = child->status != model::JobStatus::dead;
    // Also check the allocations, because a stopped job is marked dead while its tasks may still be running.
    leader_.state().allocs_of_job(child->namespace_, child->id, [&](const state::Ref<model::Allocation>& alloc) {
      found = found || !alloc->client_terminal();
      return !found;
    });
    return !found;
  });
  return found;
}

}  // namespace core::server
