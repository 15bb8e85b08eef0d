#include "simulator/rules/tasks/serving_reports.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/tasks/service_facts.hpp"

namespace simulator::checkers {
namespace {

constexpr std::size_t max_failures_a_minute = 5;
constexpr std::size_t max_compared_a_round = 32;  // a large cluster is compared in turns

bool has_any_services(const core::model::TaskGroup& group) {
  return !group.services.empty() ||
         std::ranges::any_of(group.tasks, [](const auto& task) { return !task.services.empty(); });
}

// Returns a service that must be gone when the task is stopped, but is still registered.
std::optional<std::string> still_registered(const AllocSight& sight, const core::model::Allocation& row,
                                            const core::model::Task& task) {
  const auto is_registered = [&](const core::model::Service& service, const std::string& workload) {
    const std::string id = fmt::format("_nomad-task-{}-{}-{}-{}", row.id, workload, service.name, service.port_label);
    if (service.provider != "nomad") return sight.consul != nullptr && sight.consul->services().contains(id);
    return !row.terminal() && std::ranges::count(row.services, id, &core::model::ServiceInstance::id) > 0;
  };
  for (const core::model::Service& service : task.services)
    if (is_registered(service, task.name)) return service.name;
  // A group's other services stay while one task restarts.
  for (const core::model::Service& service : sight.group.services)
    if ((service.only_serving || sight.restart_order(task.name) == nullptr) &&
        is_registered(service, "group-" + sight.group.name))
      return service.name;
  return std::nullopt;
}

}  // namespace

Rule::Wrong ServingReports::committed(const Commit& commit) {
  const auto* const update =
      commit.command == nullptr ? nullptr : core::base::get_if<core::state::UpdateAllocsFromClient>(commit.command);
  if (update == nullptr) return std::nullopt;
  for (const core::model::Allocation& report : update->allocs) {
    const auto stored = committed_.alloc(report.id);
    if (stored == nullptr || stored->terminal() || checks_in(promises::spec_of(*stored)).empty()) continue;
    known_.note_flapping(*stored);
    if (Wrong wrong = count_failures(*stored, report)) return wrong;
  }
  return std::nullopt;
}

Rule::Wrong ServingReports::count_failures(const core::model::Allocation& stored,
                                           const core::model::Allocation& report) {
  const TrueTime now = cluster_.world().now();
  const auto host = cluster_.find(stored.node_name);
  std::uint64_t restarts = 0;
  for (const auto& [name, task] : report.task_states) restarts += task.restarts;
  const decltype(Watched::epoch) epoch{host ? cluster_.world().life(*host) : 0, restarts, stored.deployment_id,
                                       promises::health_of(stored).has_value()};
  Watched& watched = watched_[stored.id];
  if (watched.epoch != epoch) watched = {epoch, {}};
  for (const core::model::UnhealthyCheck& check : report.unhealthy_checks) {
    if (check.pending || check.flapping || check.ignored || std::ranges::count(stored.unhealthy_checks, check) > 0)
      continue;
    std::vector<TrueTime>& times = watched.failures[{check.service, check.check}];
    // Checks with equal names count once.
    std::erase_if(times, [&](TrueTime at) { return at == now || now - at > std::chrono::minutes(1); });
    times.push_back(now);
    if (times.size() == 3) coverage_.reached("a check was reported as failing for the third time");
    if (times.size() > max_failures_a_minute)
      return fmt::format("the flapping check {} of {} has written {} failures to the log within a minute", check.check,
                         promises::title_of(stored), times.size());
  }
  return std::nullopt;
}

Rule::Wrong ServingReports::at_intervals(const Round& round) {
  for (std::size_t left = std::min(watched_.size(), max_compared_a_round); left > 0; --left) {
    const auto next = watched_.upper_bound(last_compared_);
    last_compared_ = (next == watched_.end() ? watched_.begin() : next)->first;
    const auto alloc = committed_.alloc(last_compared_);
    if (alloc == nullptr || alloc->terminal()) {
      watched_.erase(last_compared_);
      continue;
    }
    const auto serves = known_.serves(*alloc);
    if (serves && judged(*serves != promises::is_reported_serving(committed_, *alloc)))
      return fmt::format("{} on {} has {}served for {} ms, but the servers do not know it", promises::title_of(*alloc),
                         alloc->node_name, *serves ? "" : "not ",
                         (round.at - serving_truth(cluster_, *alloc).since).count() / 1'000'000);
  }
  return std::nullopt;
}

std::optional<Violation> ServingReports::task_signalled(const TaskSignal& signal) {
  const auto sight = sight_on_client(cluster_, signal.node, signal.key.alloc_id);
  if (!sight || !has_any_services(sight->group)) return std::nullopt;
  const auto row = committed_.alloc(signal.key.alloc_id);
  const core::model::Task* const task = sight->group.find_task(signal.key.task);
  const io_sim::HostTask* const run = sight->process(signal.key.task);
  if (row == nullptr || task == nullptr || task->lifecycle || run == nullptr || !run->life.is_ended_by(signal.signal) ||
      !sight->is_ending(task->name) || row->desired_transition.no_shutdown_delay.value_or(false) ||
      !known_.is_undisturbed(signal.node, {}))
    return std::nullopt;
  auto service = still_registered(*sight, *row, *task);
  if (!row->services.empty() && promises::is_reported_serving(committed_, *row)) service = row->services.front().name;
  if (service)
    return Violation{"SERVING", signal.at,
                     fmt::format("task {} of {} gets its stop signal while the service {} still lists it", task->name,
                                 promises::title_of(*row), *service),
                     signal.node};
  coverage_.reached("an instance was unlisted before its stop signal");
  return std::nullopt;
}

}  // namespace simulator::checkers
