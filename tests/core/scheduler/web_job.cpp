#include "tests/core/scheduler/web_job.hpp"

#include <algorithm>
#include <set>

#include <gtest/gtest.h>

namespace tests {

model::Job WebJob::service(std::int32_t count, const std::string& release, std::int32_t max_parallel,
                           std::int32_t canaries) {
  model::Job job = make_job("web", count);
  model::TaskGroup& group = job.task_groups[0];
  group.update.emplace();
  group.update->max_parallel = max_parallel;
  group.update->health_check = "checks";
  group.update->canary = canaries;
  group.reschedule_policy = model::ReschedulePolicy{.delay = 30s, .delay_function = "constant", .unlimited = true};
  group.tasks[0].env["RELEASE"] = release;
  return job;
}

model::Job WebJob::batch(std::int32_t count) {
  model::Job job = service(count, "a");
  job.type = "batch";
  job.task_groups[0].update.reset();
  job.task_groups[0].reschedule_policy =
      model::ReschedulePolicy{.attempts = 1, .interval = 24h, .delay = 30s, .delay_function = "constant"};
  return job;
}

std::string WebJob::release_of(const model::Allocation& alloc) {
  return alloc.job->task_groups[0].tasks[0].env.at("RELEASE");
}

model::Evaluation WebJob::evaluate() { return world.process(world.new_eval("web", model::EvalTrigger::node_update)); }

void WebJob::pass_time(core::Duration time) {
  const core::WallTime end = world.now + time;
  for (;;) {
    const auto pending = world.evals(model::EvalStatus::pending);
    const auto next = std::ranges::min_element(pending, {}, [](const auto& eval) { return eval->wait_until.unix_ns; });
    if (next == pending.end() || (*next)->wait_until > end) break;
    world.now = std::max(world.now, (*next)->wait_until);
    world.process(**next);
  }
  world.now = end;
}

void WebJob::deploy(const model::Job& job) {
  world.run(job);
  for (int round = 0; round < 20 && deployment().active(); ++round) {
    report_all_healthy();
    if (deployment().requires_promotion()) promote();
    evaluate();
  }
  ASSERT_EQ(deployment().status, model::DeploymentStatus::successful);
}

void WebJob::report_health(const std::string& alloc_id, bool healthy) {
  model::Allocation alloc = *world.state.alloc(alloc_id);
  alloc.client_status = model::ClientStatus::running;
  alloc.task_states["server"].state = model::TaskRunState::running;
  alloc.deployment_status = model::AllocDeploymentStatus{.healthy = healthy, .timestamp = world.now};
  world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
}

void WebJob::report_all_healthy() {
  for (const Alloc& alloc : world.live("web")) {
    const bool has_health = alloc->deployment_status && alloc->deployment_status->healthy;
    if (!has_health && world.state.node(alloc->node_id)->status == model::NodeStatus::ready)
      report_health(alloc->id, true);
  }
}

void WebJob::report_killed(const std::string& alloc_id) {
  model::Allocation alloc = *world.state.alloc(alloc_id);
  alloc.client_status = model::ClientStatus::complete;
  alloc.task_states["server"].state = model::TaskRunState::dead;
  alloc.task_states["server"].events.emplace_back().type = "Killing";
  world.apply(state::UpdateAllocsFromClient{{alloc}, {}, world.now});
}

void WebJob::crash(const std::string& alloc_id) {
  world.report(alloc_id, model::ClientStatus::failed);
  evaluate();
}

void WebJob::set_node(const std::string& node_id, model::NodeStatus status) {
  world.set_status(node_id, status);
  evaluate();
}

void WebJob::wish(const std::string& alloc_id, const model::DesiredTransition& transition) {
  world.apply(state::UpdateDesiredTransition{{{alloc_id, transition}}, {}, world.now});
  evaluate();
}

void WebJob::drain(const Alloc& alloc, core::Duration time_left) {
  state::DrainNode command;
  command.node_id = alloc->node_id;
  command.drain.emplace();
  command.drain->deadline = time_left + 1s;
  command.drain->force_deadline = world.now + time_left;
  command.time = world.now;
  world.apply(command);
  model::DesiredTransition migrate;
  migrate.migrate = true;
  wish(alloc->id, migrate);
}

void WebJob::set_deployment(model::DeploymentStatus status) {
  state::UpdateDeployment command;
  command.deployment_id = deployment().id;
  command.change = model::DeploymentChange{command.deployment_id, status, "by an operator"};
  command.time = world.now;
  world.apply(command);
  evaluate();
}

void WebJob::promote() { world.apply(state::PromoteDeployment{deployment().id, {}, {}, world.now}); }

std::vector<WebJob::Alloc> WebJob::of_release(const std::string& release) const {
  std::vector<Alloc> found = world.live("web");
  std::erase_if(found, [&](const Alloc& alloc) { return release_of(*alloc) != release; });
  std::ranges::stable_sort(found, {}, [](const Alloc& alloc) { return alloc->index(); });
  return found;
}

std::string WebJob::live() const {
  std::multiset<std::pair<std::int32_t, std::string>> all;
  for (const Alloc& alloc : world.live("web")) all.emplace(alloc->index(), release_of(*alloc));
  std::string text;
  for (const auto& [number, release] : all) text += (text.empty() ? "" : " ") + std::to_string(number) + ":" + release;
  return text;
}

}  // namespace tests
