// Property tests of the reconciler for a service job, with random histories and enough capacity.
#include <algorithm>
#include <set>

#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;
using model::ClientStatus;
using model::DeploymentStatus;
using model::NodeStatus;

int below(std::size_t limit) { return *rc::gen::resize(100, rc::gen::inRange(0, static_cast<int>(limit))); }

struct ServiceHistory : WebJob {
  static constexpr int nodes = 5;  // n0 is always ready
  model::Job job;
  int allowed_count = 0;  // a lower count applies only after the promotion
  int instances = 0;      // at the last check, with stand-ins, which also stay until a promotion
  int highest_index = 0;  // that any version or its canaries could have
  int disconnect_kind = below(4);
  std::set<std::string> stopped_for_update;

  ServiceHistory() {
    world.add_nodes(nodes);
    submit();
  }

  const model::TaskGroup& group() const { return job.task_groups[0]; }
  bool has_deployment() const { return world.state.latest_deployment("default", "web") != nullptr; }
  bool is_active() const { return has_deployment() && deployment().active(); }
  bool awaits_promotion() const {
    if (!has_deployment() || deployment().job_version != world.state.job("default", "web")->version) return false;
    const model::DeploymentState part = deployment().task_groups.at("web");
    return part.desired_canaries > 0 && !part.promoted;
  }
  bool is_in_touch(const Alloc& alloc) const { return world.state.node(alloc->node_id)->status == NodeStatus::ready; }

  void submit() {
    const int count = below(5);
    const std::string release(1, static_cast<char>('a' + below(3)));
    const int max_parallel = below(3);
    job = service(count, release, max_parallel, below(2) == 0 ? 0 : below(4));
    job.task_groups[0].tasks[0].resources->cpu = 10;
    auto& disconnect = job.task_groups[0].disconnect.emplace();
    if (disconnect_kind == 1) disconnect.stop_on_client_after = 40s;
    if (disconnect_kind >= 2) disconnect.lost_after = 2min;
    disconnect.replace = disconnect_kind != 3;
    allowed_count = std::max({allowed_count, instances, count});
    highest_index = std::max(highest_index, count + group().update->canary - 1);
    world.run(job);
  }

  void toggle(const std::string& node_id) {
    if (node_id == "n0") return;
    if (world.state.node(node_id)->status == NodeStatus::ready)
      return set_node(node_id, disconnect_kind >= 2 ? NodeStatus::disconnected : NodeStatus::down);
    set_node(node_id, NodeStatus::ready);
    for (const Alloc& alloc : world.live("web"))
      if (alloc->node_id == node_id) world.report(alloc->id, ClientStatus::running);
    evaluate();
  }

  /// Fails an allocation. If it has not reported its health yet, also marks it unhealthy and allows rescheduling, as
  /// the deployment watcher does.
  void fail(const Alloc& alloc) {
    const bool has_health = alloc->deployment_status && alloc->deployment_status->healthy;
    if (!has_health) report_health(alloc->id, false);
    crash(alloc->id);
    model::DesiredTransition again;
    again.reschedule = true;
    if (!has_health) wish(alloc->id, again);
  }

  void try_to_promote() {
    if (is_active()) world.state.apply(++world.index, state::PromoteDeployment{deployment().id, {}, {}, world.now});
    evaluate();
  }

  void happen_to(const Alloc& alloc) {
    model::DesiredTransition migrate;
    migrate.migrate = true;
    const int what = below(4);
    if (what == 0) return toggle(alloc->node_id);
    if (what == 1) return wish(alloc->id, migrate);
    if (!is_in_touch(alloc)) return;
    if (what == 2) return fail(alloc);
    report_killed(alloc->id);
    evaluate();
  }

  void happen() {
    const int what = below(12);
    const auto all = world.live("web");
    if (what < 2) return submit();
    if (what == 2) return toggle("n" + std::to_string(below(nodes)));
    if (what == 3) return pass_time(std::chrono::seconds(below(90)));
    if (what == 4) return try_to_promote();
    if (what == 5 && is_active())
      return set_deployment(
          *rc::gen::element(DeploymentStatus::paused, DeploymentStatus::running, DeploymentStatus::failed));
    if (what < 9 && !all.empty()) return happen_to(all[static_cast<std::size_t>(below(all.size()))]);
    report_all_healthy();
    evaluate();
  }

  void check_safety() {
    std::set<std::int32_t> regular, canaries;
    const bool unpromoted = has_deployment() && deployment().requires_promotion();
    for (const Alloc& alloc : world.live("web")) {
      if (alloc->client_status == ClientStatus::unknown) continue;
      const bool canary = unpromoted && alloc->deployment_id == deployment().id && alloc->deployment_status &&
                          alloc->deployment_status->canary;
      RC_ASSERT((canary ? canaries : regular).insert(alloc->index()).second);
    }
    if (!awaits_promotion()) allowed_count = *group().count;
    std::int64_t serving = 0, stand_ins = 0;
    for (const Alloc& alloc : world.live("web")) {
      const bool serves = alloc->client_status == ClientStatus::running && regular.contains(alloc->index());
      (alloc->index() < allowed_count ? serving : stand_ins) += serves && !unpromoted ? 1 : 0;
    }
    RC_ASSERT(std::ssize(regular) - stand_ins <= allowed_count);
    RC_ASSERT(serving + stand_ins <= allowed_count);
    // An instance on a silent node keeps its index, and gets a replacement beside its stand-in.
    std::set<std::int32_t> held = regular;
    for (const Alloc& alloc : world.live("web"))
      if (alloc->client_status == ClientStatus::unknown && alloc->index() < allowed_count) held.insert(alloc->index());
    instances = static_cast<int>(held.size());
    RC_ASSERT(std::ssize(canaries) <= group().update->canary);
    // Before the promotion, no allocation is stopped for the update. One that was stopped earlier may become lost.
    for (const Alloc& alloc : world.allocs("web"))
      if (alloc->desired_description == "alloc is being updated due to job update" &&
          stopped_for_update.insert(alloc->id).second && unpromoted)
        RC_ASSERT(alloc->alloc_modify_index < deployment().create_index);
  }

  void come_to_rest() {
    for (int i = 1; i < nodes; ++i)
      if (const std::string id = "n" + std::to_string(i); world.state.node(id)->status != NodeStatus::ready) toggle(id);
    if (is_active()) set_deployment(DeploymentStatus::running);
    for (int round = 0; round < 12; ++round) {
      pass_time(1min);
      report_all_healthy();
      try_to_promote();
      check_safety();
    }
  }
};

RC_GTEST_PROP(ServiceProperty, KeepsItsLimitsAndComesToRestAtItsCount, ()) {
  ServiceHistory history;
  for (int steps = below(25); steps > 0; --steps) {
    history.happen();
    RC_LOG() << history.live() << '\n';
    history.check_safety();
  }
  history.come_to_rest();
  RC_LOG() << "at rest: " << history.live() << '\n';
  RC_ASSERT(!history.is_active());
  RC_ASSERT(history.world.evals(model::EvalStatus::pending).empty());
  RC_ASSERT(history.world.plan(history.world.new_eval("web", model::EvalTrigger::node_update)).plan.empty());
  const std::uint64_t version = history.world.state.job("default", "web")->version;
  if (history.has_deployment() && history.deployment().job_version == version &&
      history.deployment().status == DeploymentStatus::failed)
    return;
  const auto current = history.of_release(history.group().tasks[0].env.at("RELEASE"));
  RC_ASSERT(std::ssize(current) == *history.group().count);
  RC_ASSERT(current.size() == history.world.live("web").size());
  for (const auto& alloc : current) RC_ASSERT(alloc->index() <= history.highest_index);
}

}  // namespace
