#include "simulator/worlds/cluster/serving.hpp"

#include <algorithm>
#include <vector>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {
namespace {

// Reads the processes of one allocation, and collects the earliest reason why it does not serve.
class AllocProcesses {
 public:
  using Status = ServingTruth::Status;

  AllocProcesses(const io_sim::Host& host, TrueTime now, const std::string& alloc_id,
                 const core::model::TaskGroup& group)
      : host_(host), now_(now), alloc_id_(alloc_id), group_(group) {}

  ServingTruth truth() && {
    read_tasks();
    if (!out_.serves()) return out_;
    read_checks(group_.services, "");
    for (const core::model::Task& task : group_.tasks)
      if (!task.services.empty() && running(task.name) != nullptr) read_checks(task.services, task.name);
    return out_;
  }

 private:
  const io_sim::HostTask* find(const std::string& task) const {
    const auto found = host_.tasks().find({alloc_id_, task});
    return found == host_.tasks().end() ? nullptr : &found->second;
  }
  const io_sim::HostTask* running(const std::string& task) const {
    const io_sim::HostTask* const run = find(task);
    return run == nullptr || run->ended ? nullptr : run;
  }

  void passes_since(TrueTime since) {
    if (out_.serves()) out_.since = std::max(out_.since, since);
  }
  void fails_since(Status status, TrueTime since) {
    out_.since = out_.serves() ? since : std::min(out_.since, since);
    out_.status = status;
  }

  // A main task that has finished successfully does not count against the others.
  void read_tasks() {
    bool main_task_runs = false;
    for (const core::model::Task& task : group_.tasks) {
      const bool is_main = !task.lifecycle || task.lifecycle->hook.empty();
      const io_sim::HostTask* const run = find(task.name);
      if (run == nullptr) {
        if (is_main) fails_since(Status::not_running, host_.task_removed_at());
        continue;
      }
      const TrueTime started = run->runs_since + run->life.starts_in;
      out_.has_process = out_.has_process || (!run->ended && started <= now_);
      passes_since(run->ended ? run->ended_at : std::min(started, now_));
      if (!is_main || (run->ended && run->ended->exit_code == 0 && !run->ended->interrupted)) continue;
      main_task_runs = true;
      if (started > now_) fails_since(Status::not_running, run->runs_since);
      if (run->stops_since <= now_) fails_since(Status::not_running, run->stops_since);
    }
    if (!main_task_runs) fails_since(Status::not_running, out_.since);
  }

  void read_checks(const std::vector<core::model::Service>& services, const std::string& owner) {
    for (const core::model::Service& service : services) {
      if (has_sidecar_check(service)) read_port();
      for (const core::model::ServiceCheck& check : service.checks) {
        if (check.on_update == "ignore") continue;
        if (check.type == "script")
          read_script(check, !check.task_name.empty() ? check.task_name : owner.empty() ? service.task_name : owner);
        else
          read_port();
      }
    }
  }

  bool has_sidecar_check(const core::model::Service& service) const {
    return !service.connect.is_null() &&
           std::ranges::count(group_.tasks, "connect-proxy:" + service.name, &core::model::Task::kind) > 0 &&
           service.connect.at("SidecarService").at("DisableDefaultTCPCheck") != true;
  }

  // Every simulated task listens on all ports of its group.
  void read_port() {
    for (const core::model::Task& task : group_.tasks)
      if (const io_sim::HostTask* const run = running(task.name)) note_result(*run, run->is_healthy(now_));
  }

  void read_script(const core::model::ServiceCheck& check, const std::string& task) {
    const io_sim::HostTask* const run = running(task);
    if (run == nullptr) return fails_since(Status::checks_failing, now_);
    std::vector<std::string> argv{check.command};
    argv.insert(argv.end(), check.args.begin(), check.args.end());
    const io_sim::CommandResult result = io_sim::run_command(argv, run->is_healthy(now_));
    // The exit code 1 is Consul's `warning`, which counts as passing.
    note_result(*run, (result.exit_code == 0 || result.exit_code == 1) && result.takes < check.timeout);
  }

  void note_result(const io_sim::HostTask& run, bool passes) {
    if (passes) return passes_since(run.health_since(now_));
    fails_since(Status::checks_failing, run.health_since(now_));
  }

  const io_sim::Host& host_;
  const TrueTime now_;
  const std::string& alloc_id_;
  const core::model::TaskGroup& group_;
  ServingTruth out_{.status = Status::serving};
};

}  // namespace

bool is_reachable(const Cluster& cluster, NodeId host) {
  const io_sim::Network& network = cluster.world().network();
  if (network.cuts() == 0) return true;
  std::vector<NodeId> servers;
  for (NodeId node = 0; node < cluster.servers(); ++node)
    if (cluster.region_of(node) == cluster.region_of(host) && !cluster.has_left(node)) servers.push_back(node);
  const auto meet = [&](NodeId a, NodeId b) { return network.reaches(a, b) && network.reaches(b, a); };
  const auto meets_most = [&](NodeId node) {
    return 2 * std::ranges::count_if(servers, [&](NodeId server) { return meet(node, server); }) > std::ssize(servers);
  };
  return meets_most(host) ||
         std::ranges::any_of(servers, [&](NodeId server) { return meet(host, server) && meets_most(server); });
}

ServingTruth serving_truth(const Cluster& cluster, NodeId host, const core::model::Allocation& alloc) {
  const core::model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return {.host = host};
  const io_sim::World& world = cluster.world();
  ServingTruth out = AllocProcesses(world.host(host), world.now(), alloc.id, *group).truth();
  out.host = host;
  if (!out.serves()) return out;
  out.since = std::max(out.since, world.network().cuts_changed_at());
  if (!is_reachable(cluster, host)) out.status = ServingTruth::Status::unreachable;
  return out;
}

ServingTruth serving_truth(const Cluster& cluster, const core::model::Allocation& alloc) {
  const auto host = cluster.find(alloc.node_name);
  return host ? serving_truth(cluster, *host, alloc) : ServingTruth{};
}

bool may_have_changed(const Cluster& cluster, TrueTime since) {
  const io_sim::World& world = cluster.world();
  const auto is_recent = [&](TrueTime at) { return since <= at && at <= world.now(); };
  for (NodeId node = 0; node < cluster.size(); ++node) {
    if (is_recent(world.host(node).task_removed_at())) return true;
    for (const auto& [key, task] : world.host(node).tasks())
      if (is_recent(task.runs_since + task.life.starts_in) || is_recent(task.stops_since) ||
          is_recent(task.ended ? task.ended_at : task.health_since(world.now())))
        return true;
  }
  return is_recent(world.network().cuts_changed_at());
}

InstanceCounts count_instances(const Cluster& cluster, const core::state::State& state, const std::string& namespace_,
                               const std::string& job_id) {
  InstanceCounts out;
  state.allocs_of_job(namespace_, job_id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
    if (alloc->server_terminal()) return true;
    // A machine with a copied data directory can take over the node, which then has another name than at placement.
    const auto node = state.node(alloc->node_id);
    const auto host = node != nullptr ? cluster.find(node->name) : std::nullopt;
    const ServingTruth truth = host ? serving_truth(cluster, *host, *alloc) : serving_truth(cluster, *alloc);
    out.running += truth.has_process ? 1 : 0;
    out.serving += truth.serves() ? 1 : 0;
    return true;
  });
  return out;
}

}  // namespace simulator
