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

constexpr Duration clock_tolerance = 1min;  // how far ahead the previous leader's clock may have been

std::int64_t floor_seconds(WallTime time) { return time.unix_ns / second; }

/// When this leader first saw the job's version and its last launch.
struct LaunchesSeen {
  std::pair<std::uint64_t, std::uint64_t> indexes;
  WallTime at;
};

// The next launch counts from the last one or from the job's registration, whichever is later. A time that was far in
// the future when it was first seen came from an incorrect clock, so the time of seeing it is used instead.
WallTime launches_count_from(Now now, const state::State& state, const model::Job& job, LaunchesSeen& seen) {
  const auto last = state.periodic_launch(job.namespace_, job.id);
  const std::pair indexes{job.job_modify_index, last != nullptr ? last->modify_index : 0};
  if (seen.indexes != indexes) seen = {indexes, now.wall};
  const WallTime registered = std::min(WallTime{job.submit_time}, seen.at);
  if (last == nullptr) return registered;
  return std::max(registered, last->launch <= seen.at + clock_tolerance ? last->launch : seen.at);
}

}  // namespace

bool has_running_child(const state::State& state, const model::Job& job) {
  bool found = false;
  state.hot_jobs(job.namespace_, job.id + "/periodic-", [&](const state::Ref<model::Job>& child) {
    if (child->parent_id != job.id) return true;
    found = child->status != model::JobStatus::dead;
    // Also check the allocations, because a stopped job is marked dead while its tasks may still be running.
    state.allocs_of_job(child->namespace_, child->id, [&](const state::Ref<model::Allocation>& alloc) {
      found = found || !alloc->client_terminal();
      return !found;
    });
    return !found;
  });
  return found;
}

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

model::Job child_of(const model::Job& parent, const std::string& id, WallTime now) {
  model::Job child = parent;
  child.parent_id = parent.id;
  child.id = id;
  child.name = id;
  child.status = model::JobStatus::pending;
  child.status_description.clear();
  child.version_tag.reset();
  child.stable = false;
  child.submit_time = now.unix_ns;
  return child;
}

state::LaunchJob launch_of(const model::Job& job, WallTime launch, bool child, Now now, Rng& rng) {
  state::LaunchJob command{.namespace_ = job.namespace_, .job_id = job.id, .launch = launch};
  command.time = now.wall;
  if (!child) return command;
  model::Job launched = child_of(job, child_id(job, launch), now.wall);
  launched.periodic.reset();
  if (!launched.is_parameterized()) command.eval = evaluation_of(launched, model::EvalTrigger::periodic_job, now, rng);
  command.child = std::move(launched);
  return command;
}

void Launches::all_keys(VisitKey visit) {
  for (auto it = state().shortlists().periodic_jobs().begin(); !it.at_end(); ++it) visit(it->key);
}

// The summary says whether the job is held.
void Launches::keys_of(const state::Touched& row, VisitKey visit) {
  if (row.table != state::Table::jobs && row.table != state::Table::job_summaries) return;
  if (follows(row.key) || state().shortlists().periodic_jobs().contains(row.key)) visit(row.key);
}

Decision Launches::decide(Now now, const std::string& key, Memory& memory) {
  const auto job = state().row<state::Jobs>(key);
  if (job == nullptr || state::is_held(state(), *job)) return {};
  const cron::TimeZones* const zones = leader().config().jobs.time_zones.get();
  auto due = next_launch(*job, launches_count_from(now, state(), *job, memory.as<LaunchesSeen>()), zones);
  if (!due || *due > now.wall) return {.alarm = due.value_or(WallTime{})};
  // Retry soon, because a server counts as an old release until it has been seen in gossip.
  if (!leader().knows(level_of_deployments)) return {.again = now.instant + 1s};
  // Find the last missed launch by binary search, because there may be millions.
  for (WallTime late = now.wall; late - *due >= 1s;) {
    const WallTime middle = *due + (late - *due) / 2;
    if (const auto next = next_launch(*job, middle, zones); next && *next <= now.wall)
      due = next;
    else
      late = middle;
  }
  const bool overlaps = job->periodic->prohibit_overlap && has_running_child(state(), *job);
  const char* const what = overlaps ? "skipping launch of periodic job because job prohibits overlap" : "launching job";
  const bool is_skipped = overlaps || has_full_line(state(), *job);
  Decision out{.notes = {{world::LogLevel::debug, "nomad.periodic", what, {{"job", job->id}}}}};
  out.commands.emplace_back(launch_of(*job, *due, !is_skipped, now, leader().rng()));
  return out;
}

}  // namespace core::server
