#include "simulator/rules/jobs/rows.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "core/describe/compare.hpp"
#include "core/model/running.hpp"

namespace simulator::promises {
namespace {

bool may_not_start(const State& state, const Ref<model::Job>& job) {
  const auto gate = job != nullptr ? gate_in(state, *job) : nullptr;
  return gate != nullptr && gate->blocks();
}

Group group_named(const State& state, const std::string& namespace_, const std::string& id, const std::string& name) {
  Group out{.job = state.job(namespace_, id), .allocs = {}};
  out.is_gated = may_not_start(state, out.job);
  if (out.job != nullptr) out.spec = out.job->find_group(name);
  state.allocs_of_job(namespace_, id, [&](const Alloc& alloc) {
    if (alloc->task_group == name) out.allocs.push_back(alloc);
    return true;
  });
  return out;
}

bool has_blocked_evaluation(const State& state, const model::Job& job) {
  bool found = false;
  state.evals_of_job(job.namespace_, job.id, [&](const Ref<model::Evaluation>& eval) {
    found = eval->status == model::EvalStatus::blocked;
    return !found;
  });
  return found;
}

// Returns a copy of the group without the settings that can be updated in place.
model::TaskGroup without_in_place_settings(model::TaskGroup group) {
  group.count.reset();
  group.update.reset();
  group.migrate.reset();
  group.scaling.reset();
  group.restart_policy.reset();
  group.reschedule_policy.reset();
  group.disconnect.reset();
  group.shutdown_delay.reset();
  group.constraints.clear();
  group.affinities.clear();
  group.spreads.clear();
  for (model::Task& task : group.tasks) {
    task.restart_policy.reset();
    task.kill_timeout.reset();
    task.log_config.reset();
    task.constraints.clear();
    task.affinities.clear();
  }
  return group;
}

bool runs_the_same(const model::Task& old, const model::Task& task) {
  const auto is_same_template = [](model::Template one, const model::Template& other) {
    one.max_parallel = other.max_parallel;
    return core::describe::equal(one, other);
  };
  const auto logs = [](const model::Task& one) { return !one.log_config || !one.log_config->disabled; };
  return old.driver == task.driver && old.config == task.config && old.env == task.env && old.user == task.user &&
         logs(old) == logs(task) && core::describe::equal(old.resources, task.resources) &&
         std::ranges::equal(old.templates, task.templates, is_same_template);
}

// Returns the metadata that a task sees in NOMAD_META_*.
std::map<std::string, std::string> meta_of(const model::Job& job, const model::TaskGroup& group,
                                           const model::Task& task) {
  std::map<std::string, std::string> out = job.meta;
  for (const auto* nearer : {&group.meta, &task.meta})
    for (const auto& [key, value] : *nearer) out[key] = value;
  return out;
}

}  // namespace

bool Group::is_wanted() const {
  return job != nullptr && spec != nullptr && !is_gated && !job->stop && !job->is_periodic() &&
         !job->is_parameterized();
}

Ref<model::JobGate> gate_in(const State& state, const model::Job& job) {
  return state.row<core::state::JobGates>(core::state::Jobs::key(job));
}

bool waits_at_gate(const State& state, const model::Evaluation& eval) {
  const auto gate = state.row<core::state::JobGates>(core::state::job_key(eval.namespace_, eval.job_id));
  return gate != nullptr && gate->waits() && gate->eval_id == eval.id;
}

std::string Group::title() const { return fmt::format("group {} of job {}", spec->name, job->id); }

std::vector<Group> groups_in(const State& state) {
  std::vector<Group> out;
  state.jobs("*", "", [&](const Ref<model::Job>& job) {
    const bool is_blocked = has_blocked_evaluation(state, *job);
    for (const model::TaskGroup& group : job->task_groups) {
      out.push_back(group_in(state, *job, group.name));
      out.back().is_blocked = is_blocked;
    }
    return true;
  });
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> gone;
  state.allocs("", [&](const Alloc& alloc) {
    if (alloc->client_terminal()) return true;
    const auto job = state.job(alloc->namespace_, alloc->job_id);
    if (job != nullptr && job->find_group(alloc->task_group) != nullptr) return true;
    if (gone.emplace(alloc->namespace_, alloc->job_id, alloc->task_group).second)
      out.push_back(group_in(state, *alloc));
    return true;
  });
  return out;
}

Group group_in(const State& state, const model::Allocation& alloc) {
  return group_named(state, alloc.namespace_, alloc.job_id, alloc.task_group);
}

Group group_in(const State& state, const model::Job& job, const std::string& name) {
  return group_named(state, job.namespace_, job.id, name);
}

Group bare_group_in(const State& state, const model::Allocation& alloc) {
  Group out{.job = state.job(alloc.namespace_, alloc.job_id), .allocs = {}};
  out.is_gated = may_not_start(state, out.job);
  if (out.job != nullptr) out.spec = out.job->find_group(alloc.task_group);
  return out;
}

bool is_per_node(const model::Job& job) { return job.type == "system" || job.type == "sysbatch"; }
bool is_batch(const model::Job& job) { return job.type == "batch" || job.type == "sysbatch"; }

const model::TaskGroup& spec_of(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job == nullptr ? nullptr : alloc.job->find_group(alloc.task_group);
  core::check(group != nullptr, "an allocation's job must contain its task group");
  return *group;
}

bool is_live(const model::Allocation& alloc) {
  return !alloc.terminal() && alloc.client_status != model::ClientStatus::unknown;
}

bool is_canary(const model::Allocation& alloc) { return alloc.deployment_status && alloc.deployment_status->canary; }
bool is_stranded(const State& state, const std::string& alloc_id) {
  const auto alloc = state.alloc(alloc_id);
  const auto node = alloc != nullptr ? state.node(alloc->node_id) : nullptr;
  if (node == nullptr) return false;
  const auto is_gone = [&](const auto& port) {
    return std::ranges::none_of(node->node_resources.node_networks, [&](const model::NodeNetwork& network) {
      return std::ranges::count(network.addresses, port.host_ip, &model::NodeNetworkAddress::address) > 0;
    });
  };
  const auto lacks_engine = [&](const model::Task& task) {
    const auto driver = node->drivers.find(task.driver);
    return (task.driver == "docker" || task.driver == "podman") &&
           (driver == node->drivers.end() || !driver->second.healthy);
  };
  return !node->impairment.empty() || std::ranges::any_of(alloc->allocated_resources.shared.ports, is_gone) ||
         std::ranges::any_of(spec_of(*alloc).tasks, lacks_engine);
}

bool is_migrating(const model::Allocation& alloc) { return alloc.desired_transition.migrate.value_or(false); }

bool awaits_poststop(const State& state, const model::Allocation& alloc) {
  const auto node = state.node(alloc.node_id);
  if (alloc.client_status != model::ClientStatus::failed || node == nullptr || node->status == model::NodeStatus::down)
    return false;
  return std::ranges::any_of(spec_of(alloc).tasks, [&](const model::Task& task) {
    const auto found = alloc.task_states.find(task.name);
    return task.lifecycle && task.lifecycle->hook == "poststop" && found != alloc.task_states.end() &&
           found->second.state != model::TaskRunState::dead && found->second.started_at.is_set();
  });
}

bool passes_checks(const model::Allocation& alloc) {
  return std::ranges::all_of(alloc.unhealthy_checks, &model::UnhealthyCheck::ignored);
}

bool is_flapping(const model::Allocation& alloc) {
  return !passes_checks(alloc) &&
         std::ranges::all_of(alloc.unhealthy_checks, [](const auto& one) { return one.ignored || one.flapping; });
}

bool is_reported_serving(const State& state, const model::Allocation& alloc) {
  return passes_checks(alloc) && is_reported_up(state, alloc);
}

bool counts_as_serving(const State& state, const model::Allocation& alloc) {
  const bool needs_first_pass = !spec_of(alloc).update || spec_of(alloc).update->health_check == "checks";
  return is_reported_up(state, alloc) && std::ranges::all_of(alloc.unhealthy_checks, [&](const auto& one) {
           return one.ignored || (one.pending && !needs_first_pass);
         });
}

std::optional<bool> is_reported_listed(const State& state, const model::Allocation& alloc, const std::string& service) {
  std::optional<bool> out =
      is_reported_up(state, alloc) && std::ranges::count(alloc.services, service, &model::ServiceInstance::name) > 0;
  for (const model::UnhealthyCheck& check : alloc.unhealthy_checks)
    if (out != false && check.service == service)
      out = check.flapping || !check.service_id.empty() ? std::nullopt : std::optional(false);
  return out;
}

// The checks of a simulated task pass and fail together, apart from role checks.
bool serves_as_a_whole(const model::Allocation& alloc, const std::string& service) {
  bool has_any = false, has_own = false, has_role = false;
  const auto look_at = [&](const std::vector<model::Service>& services) {
    for (const model::Service& one : services)
      for (const model::ServiceCheck& check : one.checks) {
        has_any = true;
        if (one.name == service) (check.on_update == "ignore" ? has_role : has_own) = true;
      }
  };
  look_at(spec_of(alloc).services);
  for (const model::Task& task : spec_of(alloc).tasks) look_at(task.services);
  return has_own == has_any && !has_role && !is_flapping(alloc);
}

bool is_reported_up(const State& state, const model::Allocation& alloc) {
  const auto node = state.node(alloc.node_id);
  if (!model::is_running(alloc) || alloc.tasks_stopping || node == nullptr ||
      (node->status != model::NodeStatus::ready && node->status != model::NodeStatus::initializing))
    return false;
  int main = 0, running = 0, finished = 0;
  for (const model::Task& task : spec_of(alloc).tasks) {
    if (task.lifecycle && !task.lifecycle->hook.empty()) continue;
    ++main;
    const auto found = alloc.task_states.find(task.name);
    if (found == alloc.task_states.end() || found->second.failed) continue;
    running += found->second.state == model::TaskRunState::running ? 1 : 0;
    finished += found->second.state == model::TaskRunState::dead ? 1 : 0;
  }
  return running > 0 && running + finished == main;
}

bool ended_by_itself(const model::Allocation& alloc) {
  return std::ranges::any_of(spec_of(alloc).tasks, [&](const model::Task& task) {
    const auto state = alloc.task_states.find(task.name);
    return !task.lifecycle && state != alloc.task_states.end() && state->second.started_at.is_set() &&
           std::ranges::find(state->second.events, "Killing", &model::TaskEvent::type) == state->second.events.end();
  });
}

bool is_on_draining_node(const State& state, const model::Allocation& alloc) {
  const auto node = state.node(alloc.node_id);
  return node != nullptr && node->drain_strategy;
}

bool is_on_trial(const State& state, const model::Allocation& alloc) {
  const auto deployment = is_canary(alloc) ? state.deployment(alloc.deployment_id) : nullptr;
  return is_canary(alloc) && (deployment == nullptr || awaits_promotion(*deployment, alloc.task_group));
}

std::optional<bool> health_of(const model::Allocation& alloc) {
  return alloc.deployment_status ? alloc.deployment_status->healthy : std::nullopt;
}

bool has_version(const model::Allocation& alloc, const model::Job& job) {
  return alloc.job->create_index == job.create_index && alloc.job->version == job.version;
}

bool has_version(const model::Deployment& deployment, const model::Job& job) {
  return deployment.job_create_index == job.create_index && deployment.job_version == job.version;
}

bool is_on_ready_node(const State& state, const model::Allocation& alloc) {
  const auto node = state.node(alloc.node_id);
  return node != nullptr && node->status == model::NodeStatus::ready;
}

bool is_settled(const State& state, const model::Allocation& alloc) {
  return is_live(alloc) && !is_migrating(alloc) && is_on_ready_node(state, alloc);
}

WallTime end_of(const model::Allocation& alloc) {
  WallTime last;
  for (const auto& [name, task] : alloc.task_states) last = std::max(last, task.finished_at);
  const WallTime written{alloc.modify_time};
  return last.is_set() ? std::min(last, written) : written;
}

std::vector<std::string> plugins_of(const model::Allocation& alloc) {
  std::vector<std::string> out;
  for (const model::Task& task : spec_of(alloc).tasks) out.push_back(task.driver);
  for (const auto& [name, task] : alloc.allocated_resources.tasks)
    for (const model::AllocatedDevice& device : task.devices) out.push_back(device.vendor);
  return out;
}

std::string title_of(const model::Allocation& alloc) {
  constexpr std::size_t short_id = 8;
  return fmt::format("{} ({})", alloc.name, alloc.id.substr(0, short_id));
}

bool rolls(const model::Job& job, const model::TaskGroup& group) {
  return !is_batch(job) && group.update && group.update->max_parallel > 0;
}

bool awaits_promotion(const model::Deployment& deployment, const std::string& group) {
  const auto found = deployment.task_groups.find(group);
  return found != deployment.task_groups.end() && found->second.desired_canaries > 0 && !found->second.promoted;
}

std::optional<Duration> lost_after(const model::TaskGroup& group) {
  if (group.disconnect && group.disconnect->lost_after > Duration{}) return group.disconnect->lost_after;
  return group.max_client_disconnect;
}

std::optional<Duration> stop_on_client_after(const model::TaskGroup& group) {
  if (group.disconnect && group.disconnect->stop_on_client_after) return group.disconnect->stop_on_client_after;
  if (group.disconnect && group.disconnect->lost_after > Duration{}) return std::nullopt;
  return group.stop_after_client_disconnect;
}

bool replaces_disconnected(const model::TaskGroup& group) {
  return !group.prevent_reschedule_on_lost && (!group.disconnect || group.disconnect->replace.value_or(true));
}

bool may_be_rescheduled(const model::TaskGroup& group) {
  return group.reschedule_policy && (group.reschedule_policy->unlimited || group.reschedule_policy->attempts > 0);
}

Update update_between(const model::Job& before, const model::Job& after, std::string_view group) {
  const model::TaskGroup* const old_group = before.find_group(group);
  const model::TaskGroup* const new_group = after.find_group(group);
  if (old_group == nullptr || new_group == nullptr || old_group->tasks.size() != new_group->tasks.size())
    return Update::destructive;
  if (before.redeploy_version != after.redeploy_version) return Update::destructive;
  for (const model::Task& task : new_group->tasks) {
    const model::Task* const old = old_group->find_task(task.name);
    if (old == nullptr || !runs_the_same(*old, task) ||
        meta_of(before, *old_group, *old) != meta_of(after, *new_group, task))
      return Update::destructive;
  }
  if (!core::describe::equal(old_group->networks, new_group->networks) ||
      !core::describe::equal(old_group->volumes, new_group->volumes) ||
      !core::describe::equal(old_group->ephemeral_disk, new_group->ephemeral_disk))
    return Update::destructive;
  const bool is_same =
      before.meta == after.meta && before.type == after.type &&
      core::describe::equal(without_in_place_settings(*old_group), without_in_place_settings(*new_group));
  return is_same ? Update::in_place : Update::either;
}

}  // namespace simulator::promises
