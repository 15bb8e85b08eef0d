#include "core/client/services/serving_checks.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/client/alloc/lifecycle.hpp"
#include "core/client/services/offers.hpp"
#include "core/client/task/interpolation.hpp"

namespace core::client {
namespace {

// How long a check must pass after its first failure, its second, and so on.
constexpr std::array<Duration, 5> recovery_holds{0s, 6s, 12s, 25s, 50s};
constexpr Duration failures_forgotten_after = 10min;
constexpr Duration longest_stale_status = 50s;

// A group's check also depends on the main tasks.
std::optional<WallTime> run_under_check(const AllocRunner& runner, const WatchedCheck& check) {
  if (!check.owner.empty()) return run_of(runner, check.owner);
  const auto of_main_tasks = run_of(runner, "");
  const auto subject = runner.tasks().all().find(check.subject);
  if (!of_main_tasks || subject == runner.tasks().all().end() || subject->second.is_dead()) return of_main_tasks;
  const auto of_subject = run_of(runner, check.subject);
  return of_subject ? std::max(of_subject, of_main_tasks) : std::nullopt;
}

// The Consul checks of tasks that are not up. They are not watched, because their services are not registered.
std::vector<WatchedCheck> unregistered_checks(const AllocRunner& runner) {
  std::vector<WatchedCheck> out;
  if (!runner.is_running() || runner.is_told_to_stop()) return out;
  for (const auto& [name, task] : runner.tasks().all()) {
    if (is_up(task) || task.is_dead() || is_poststop(task.spec())) continue;
    for (const model::Service& written : task.spec().services) {
      if (written.provider == "nomad" || written.checks.empty()) continue;
      const TaskPlace place = task.place();
      const model::Service service = interpolated(TaskEnv(place), written);
      for (const model::ServiceCheck& check : service.checks)
        out.push_back({.name = check.name, .service = service.name, .owner = name, .on_update = check.on_update});
    }
  }
  return out;
}

}  // namespace

// After an agent restart, the runner has the stored verdicts.
ServingChecks::Entry ServingChecks::first_entry(const AllocRunner& runner, const WatchedCheck& check) {
  Entry out{.run = run_under_check(runner, check), .may_be_stale = check.starts_passing};
  if (!out.run) return out;
  if (!runner.awaits_checks()) out.verdict = Verdict::passing;
  for (const model::UnhealthyCheck& stored : runner.alloc().unhealthy_checks) {
    if (stored.service != check.service || stored.check != check.name) continue;
    if ((stored.ignored && check.on_update != "ignore") ||
        (!stored.service_id.empty() && stored.service_id != check.service_id))
      continue;
    out.verdict = stored.pending ? Verdict::pending : stored.flapping ? Verdict::flapping : Verdict::failing;
    out.failures = stored.pending ? 0 : 1;
    out.may_be_stale = true;
  }
  return out;
}

void ServingChecks::follow(Instant now, const AllocRunner& runner, std::span<const WatchedCheck> checks) {
  const std::map<Key, Entry> before = std::exchange(entries_, {});
  const auto add = [&](const WatchedCheck& check) {
    Key key{check.service, check.name, check.owner, 0};
    while (entries_.contains(key)) ++std::get<int>(key);
    const auto known = before.find(key);
    Entry& entry = entries_[key] = known != before.end() ? known->second : first_entry(runner, check);
    if (std::exchange(entry.check_id, check.id) != check.id) entry.unknown_at = now;
    entry.is_ignored = check.on_update == "ignore";
    entry.service_id = check.service_id;
    if (known == before.end()) entry.run_seen_at = now;
    const auto run = run_under_check(runner, check);
    if (run == entry.run) return;
    entry.may_be_stale = entry.may_be_stale || check.starts_passing;
    entry.verdict = Verdict::pending;
    entry.run = run;
    entry.run_seen_at = now;
    entry.settles_at = Instant::never();
  };
  std::ranges::for_each(checks, add);
  std::ranges::for_each(unregistered_checks(runner), add);
}

void ServingChecks::take(Instant now, const WatchedCheck& check) {
  for (auto& [key, entry] : entries_) {
    if (entry.check_id != check.id) continue;
    // The wait is limited, because with Consul's `discard_check_output` every failure looks like the initial status.
    if (check.is_initial && entry.verdict == Verdict::passing && now < entry.unknown_at + check.lag) continue;
    if (check.status == CheckStatus::unknown)
      entry.unknown_at = now;
    else if (check.status == CheckStatus::critical)
      take_failure(now, entry);
    else
      take_pass(now, check, entry);
  }
}

void ServingChecks::take_failure(Instant now, Entry& entry) {
  entry.may_be_stale = false;
  if (entry.verdict == Verdict::flapping) flap(now, Verdict::failing, entry);
  if (entry.verdict != Verdict::passing) return;
  // An ignored check usually reports a role, and a delayed report would name two primaries.
  if (entry.is_ignored || now - entry.passes_since >= failures_forgotten_after) entry.failures = 0;
  entry.failures = std::min(entry.failures + 1, recovery_holds.size());
  entry.verdict = Verdict::failing;
}

void ServingChecks::take_pass(Instant now, const WatchedCheck& check, Entry& entry) {
  const Duration age =
      check.is_in_consul && entry.may_be_stale ? std::min(check.lag, longest_stale_status) : Duration{};
  entry.may_be_stale = true;  // for the next run
  if (entry.verdict == Verdict::pending && entry.run && check.seen_at >= entry.run_seen_at + age) {
    entry.verdict = Verdict::passing;
    entry.passes_since = now;
  } else if (entry.verdict == Verdict::failing || entry.verdict == Verdict::flapping) {
    flap(now, Verdict::passing, entry);
  }
}

void ServingChecks::flap(Instant now, Verdict result, Entry& entry) {
  if (std::exchange(entry.verdict, Verdict::flapping) == Verdict::flapping && entry.last_result == result) return;
  entry.last_result = result;
  entry.settles_at = now + recovery_holds.at(entry.failures - 1);
  entry.passes_since = now;
}

void ServingChecks::recover_until(Instant time) {
  for (auto& [key, entry] : entries_) {
    if (entry.settles_at == Instant::never() || entry.settles_at > time) continue;
    entry.verdict = entry.last_result;
    if (entry.verdict == Verdict::failing) entry.failures = std::min(entry.failures + 1, recovery_holds.size());
    entry.settles_at = Instant::never();
  }
}

Instant ServingChecks::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& [key, entry] : entries_) earliest = std::min(earliest, entry.settles_at);
  return earliest;
}

std::vector<model::UnhealthyCheck> ServingChecks::unhealthy() const {
  std::vector<model::UnhealthyCheck> out;
  for (const auto& [key, entry] : entries_)
    if (entry.verdict != Verdict::passing)
      out.push_back({std::get<0>(key), std::get<1>(key), entry.verdict == Verdict::pending, entry.is_ignored,
                     entry.verdict == Verdict::flapping, entry.service_id});
  return out;
}

}  // namespace core::client
