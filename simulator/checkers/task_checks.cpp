#include "simulator/checkers/task_checks.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace world = core::world;

constexpr core::Duration slack{5'000'000'000};  // for answers, and for an agent that has just started

const model::Task* task_of(const model::Allocation& alloc, const std::string& name) {
  const model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  return group == nullptr ? nullptr : group->find_task(name);
}

// How long the task's checks may fail before it has to be told to end; nothing: as long as they like.
std::optional<core::Duration> patience_with(const model::Task& task) {
  std::optional<core::Duration> out;
  for (const model::Service& service : task.services)
    for (const model::ServiceCheck& check : service.checks) {
      if (!check.check_restart || check.check_restart->limit <= 0) continue;
      const core::Duration takes =
          check.check_restart->grace + (check.check_restart->limit + 1) * (check.interval + check.timeout) + slack;
      out = std::min(out.value_or(takes), takes);
    }
  return out;
}

bool was_for_a_check(const model::Allocation& alloc, const std::string& task) {
  const auto found = alloc.task_states.find(task);
  if (found == alloc.task_states.end() || found->second.events.empty()) return false;
  const model::TaskEvent& last = found->second.events.back();
  return last.type == "Restart Signaled" && last.restart_reason.starts_with("healthcheck");
}

}  // namespace

std::optional<Violation> TaskChecks::look(NodeId node, TrueTime at) const {
  return on_ ? violation(node, at, overdue(node, at)) : std::nullopt;
}

std::optional<Violation> TaskChecks::signalled(NodeId node, TrueTime at, const world::TaskKey& key) {
  return on_ && cluster_.agent(node) != nullptr ? violation(node, at, told_to_end(node, at, key)) : std::nullopt;
}

std::optional<Violation> TaskChecks::violation(NodeId node, TrueTime at,
                                               const std::optional<std::string>& wrong) const {
  if (!wrong) return std::nullopt;
  return Violation{"CHECKS", at, fmt::format("on {}: {}", cluster_.name(node), *wrong), node};
}

std::optional<std::string> TaskChecks::told_to_end(NodeId node, TrueTime at, const world::TaskKey& key) {
  const auto& tasks = cluster_.world().host(node).tasks();
  const auto run = tasks.find(key);
  if (run == tasks.end()) return std::nullopt;
  told_[node][key] = run->second.incarnation;
  const model::Allocation* const alloc = cluster_.agent(node)->client()->alloc(key.alloc_id);
  if (alloc == nullptr || !was_for_a_check(*alloc, key.task)) return std::nullopt;
  if (run->second.is_healthy(at) && run->second.life.healthy_after == core::Duration{})
    return fmt::format("{} of {} is healthy, and told to start again", key.task, alloc->name);
  coverage_.reached("a task was started again because of its checks");
  return std::nullopt;
}

std::optional<std::string> TaskChecks::overdue(NodeId node, TrueTime at) const {
  const core::agent::Agent* const agent = cluster_.agent(node);
  if (agent == nullptr || agent->client() == nullptr) return std::nullopt;
  for (const auto& [key, run] : cluster_.world().host(node).tasks()) {
    if (run.ended || !run.life.healthy_for || run.is_healthy(at)) continue;
    const TrueTime since =
        std::max({run.runs_since, run.runs_since + *run.life.healthy_for, cluster_.world().runs_since(node)});
    if (at - since < slack) continue;
    const auto told = told_.find(node);
    if (told != told_.end()) {
      const auto mine = told->second.find(key);
      if (mine != told->second.end() && mine->second == run.incarnation) continue;
    }
    const model::Allocation* const alloc = agent->client()->alloc(key.alloc_id);
    const model::Task* const task = alloc == nullptr ? nullptr : task_of(*alloc, key.task);
    const auto patience = task == nullptr ? std::nullopt : patience_with(*task);
    if (patience && at - since > *patience)
      return fmt::format("{} of {} has failed its checks for {} s, and still runs", key.task, alloc->name,
                         (at - since).count() / 1'000'000'000);
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
