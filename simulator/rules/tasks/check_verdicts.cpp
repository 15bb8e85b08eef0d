#include "simulator/rules/tasks/check_verdicts.hpp"
#include "simulator/rules/judging.hpp"

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>

#include <fmt/format.h>

namespace simulator::checkers {
namespace {

struct HealthTerms {
  core::Duration min_healthy_time{};
  std::vector<JobCheck> checks{};                                        // the checks that determine health
  std::shared_ptr<std::deque<core::model::ServiceCheck>> of_sidecars{};  // owns the implicit sidecar checks
};

void add_sidecar_checks(const core::model::TaskGroup& group, HealthTerms& terms) {
  for (const core::model::Service& service : group.services) {
    const auto port = sidecar_port(group, service);
    if (!port || service.connect.at("SidecarService").at("DisableDefaultTCPCheck") == true) continue;
    if (!terms.of_sidecars) terms.of_sidecars = std::make_shared<std::deque<core::model::ServiceCheck>>();
    core::model::ServiceCheck& check = terms.of_sidecars->emplace_back();
    check.name = "of the sidecar";
    check.type = "tcp";
    check.port_label = *port;
    check.interval = std::chrono::seconds(10);
    terms.checks.push_back({service, check, ""});
  }
}

std::optional<HealthTerms> health_terms_of(const AllocSight& sight) {
  const auto terms = [&](const auto& block) {
    HealthTerms out{block.min_healthy_time};
    if (block.health_check != "checks") return out;
    out.checks = checks_in(sight.group);
    add_sidecar_checks(sight.group, out);
    return out;
  };
  if (sight.alloc.job->type != "service" && sight.alloc.job->type != "system") return std::nullopt;
  if (sight.alloc.deployment_id.empty())
    return sight.group.migrate ? std::optional(terms(*sight.group.migrate)) : std::nullopt;
  const auto& update = sight.group.update;
  if (!update || update->max_parallel == 0 || update->health_check == "manual") return std::nullopt;
  return terms(*update);
}

// Whether the main tasks and sidecars are running, and all other tasks except poststop tasks have finished.
bool has_all_tasks_up(const AllocSight& sight) {
  return std::ranges::all_of(sight.group.tasks, [&](const core::model::Task& task) {
    if (!task.lifecycle || (task.lifecycle->sidecar && task.lifecycle->hook != "poststop"))
      return sight.runs(task.name) && !sight.is_ending(task.name);
    const auto state = sight.alloc.task_states.find(task.name);
    return task.lifecycle->hook == "poststop" ||
           (state != sight.alloc.task_states.end() && state->second.state == core::model::TaskRunState::dead);
  });
}

// Returns why an allocation that was just marked healthy should not have been.
std::optional<std::string> why_not_healthy(const AllocSight& sight, const HealthTerms& terms) {
  for (const JobCheck& one : terms.checks) {
    const auto truth = truth_of(sight, one);
    if (!truth || one.check.on_update == "ignore" || !one.check.initial_status.empty()) continue;
    const io_sim::HostTask* const only = sight.is_only_run() ? sight.process(sight.group.tasks[0].name) : nullptr;
    if (!truth->passes && only != nullptr && truth->since == only->runs_since)
      return fmt::format("its check {} has never passed", one.check.name);
    // While Consul has a fault, its response may be a few seconds old.
    const core::Duration late = one.lag() + (one.is_consuls() ? std::chrono::seconds(5) : core::Duration{});
    if (!truth->passes && sight.at - late > std::max(truth->since, sight.agent_calm))
      return fmt::format("its check {} has failed for {} s", one.check.name,
                         (sight.at - truth->since).count() / 1'000'000'000);
    // The client samples a check, so it may have missed an injected failure.
    if (truth->passes && only != nullptr &&
        sight.at - (only->runs_since + only->life.healthy_after) < at_least(terms.min_healthy_time))
      return fmt::format("its check {} has not passed for min_healthy_time", one.check.name);
  }
  return std::nullopt;
}

bool should_be_healthy(const AllocSight& sight, const HealthTerms& terms, io_sim::TrueTime running_since) {
  const io_sim::TrueTime latest = sight.at - at_most(terms.min_healthy_time) - std::chrono::seconds(2);
  if (std::max(running_since, sight.agent_calm) >= latest) return false;
  return std::ranges::all_of(terms.checks, [&](const JobCheck& one) {
    const auto truth = truth_of(sight, one);
    const io_sim::TrueTime calm = sight.consul == nullptr ? sight.agent_calm : one.calm(sight);
    return truth && truth->passes && std::max({truth->since, running_since, calm}) < latest - one.lag();
  });
}

}  // namespace

std::optional<std::string> CheckVerdicts::look(const AllocSight& sight) {
  const auto& status = sight.alloc.deployment_status;
  const bool is_undecided = !status || !status->healthy;
  const bool was_undecided = std::exchange(was_undecided_, is_undecided);
  const bool is_same = std::exchange(modify_index_, sight.alloc.alloc_modify_index) == sight.alloc.alloc_modify_index;
  if (!is_undecided && !was_undecided) return std::nullopt;
  const auto terms = sight.alloc.terminal() ? std::nullopt : health_terms_of(sight);
  if (!terms || !is_same || !was_undecided || !has_all_tasks_up(sight))
    running_since_ = io_sim::TrueTime::never();
  else
    running_since_ = std::min(running_since_, sight.at);
  if (!terms) return std::nullopt;
  if (is_undecided || !*status->healthy) {
    if (judged(!should_be_healthy(sight, *terms, running_since_), "HEALTHY")) return std::nullopt;
    return fmt::format("{} is not healthy, although its checks have passed for min_healthy_time", sight.alloc.name);
  }
  if (status->timestamp != sight.wall) return std::nullopt;  // the status was set earlier or elsewhere
  const auto why = why_not_healthy(sight, *terms);
  if (judged(!why, "HEALTHY")) return std::nullopt;
  return fmt::format("{} is healthy, although {}", sight.alloc.name, *why);
}

}  // namespace simulator::checkers
