#include "simulator/report/cluster_events.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "simulator/report/job_words.hpp"
#include "simulator/report/story.hpp"
#include "simulator/report/task_reasons.hpp"
#include "simulator/scenario/own_jobs.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::report {
namespace {

namespace model = core::model;
namespace state = core::state;

std::uint64_t allocations_wanted(const model::Job& job) {
  std::int64_t out = 0;
  for (const model::TaskGroup& group : job.task_groups) out += group.count.value_or(1);
  return static_cast<std::uint64_t>(out);
}

bool runs_on_every_node(const model::Job& job) { return job.type == "system" || job.type == "sysbatch"; }

std::string desired_count_text(const model::Job& job) {
  if (job.is_periodic()) return "periodic";
  if (job.is_parameterized()) return "parameterized";
  if (runs_on_every_node(job)) return "wanted on every eligible node";
  return counted(allocations_wanted(job), "allocation") + " wanted";
}

std::int32_t canaries_wanted(const model::Deployment& deployment) {
  std::int32_t out = 0;
  for (const auto& [name, group] : deployment.task_groups) out += group.desired_canaries;
  return out;
}

bool has_healthy_canaries(const model::Deployment& deployment) {
  return deployment.requires_promotion() && std::ranges::all_of(deployment.task_groups, [](const auto& group) {
           return group.second.desired_canaries == 0 || group.second.promoted || group.second.is_done();
         });
}

std::optional<bool> health_verdict(const model::Allocation& alloc) {
  return alloc.deployment_status ? alloc.deployment_status->healthy : std::nullopt;
}

// Describes the changes in the health of a node's external drivers and devices.
std::vector<std::string> plugin_changes(const Cluster& cluster, const model::Node& before, const model::Node& after) {
  const auto host = cluster.find(after.name);
  std::vector<std::string> out;
  if (!host) return out;
  for (const std::string& name : cluster.plan(*host).machinery.drivers) {
    const auto is_healthy = [&](const model::Node& node) {
      return node.drivers.contains(name) && node.drivers.at(name).healthy;
    };
    if (is_healthy(before) != is_healthy(after))
      out.push_back(fmt::format("its driver {} as {}", name, is_healthy(after) ? "healthy" : "unhealthy"));
  }
  const auto healthy_devices = [](const model::Node& node) {
    std::uint64_t count = 0;
    for (const model::NodeDeviceGroup& group : node.node_resources.devices)
      count += static_cast<std::uint64_t>(std::ranges::count(group.instances, true, &model::NodeDevice::healthy));
    return count;
  };
  if (healthy_devices(before) != healthy_devices(after))
    out.push_back(counted(healthy_devices(after), "healthy device"));
  return out;
}

}  // namespace

// Collects the events that one command produces.
class ClusterEventReader::Reading {
 public:
  using Kind = ClusterEvent::Kind;

  Reading(const Cluster& cluster, std::size_t number, Region& region, const state::State& before)
      : cluster_(cluster), number_(number), region_(region), before_(before), after_(region.state) {}

  std::vector<ClusterEvent> take() { return std::move(out_); }

  void operator()(const state::RegisterNode& command) {
    if (const auto was = before_.node(command.node.id))
      for (const std::string& change : plugin_changes(cluster_, *was, command.node))
        add(Kind::node, {}, was->name + " reports " + change);
    const std::size_t clients = region_.clients_awaited;
    if (clients == 0 || after_.node_count() < clients) return;
    region_.clients_awaited = 0;
    const std::string where = cluster_.regions().size() == 1 ? "" : " of " + cluster_.regions()[number_];
    add(Kind::node, {},
        clients == 1 ? fmt::format("the client{} has registered", where)
                     : fmt::format("all {} clients{} have registered", clients, where));
  }

  void operator()(const state::UpdateNodeStatus& command) {
    const auto node = after_.node(command.node_id);
    if (!node || command.status != model::NodeStatus::down) return;
    if (after_.node_count() > max_clients_told_singly) return add(Kind::node_down, {}, node->name);
    std::size_t live = 0;
    after_.allocs_of_node(node->id, [&](const state::Ref<model::Allocation>& alloc) {
      live += alloc->terminal() ? 0 : 1;
      return true;
    });
    add(Kind::node, {},
        fmt::format("{} is down{}", node->name, live == 0 ? "" : ", with " + counted(live, "allocation")));
  }

  void operator()(const state::DrainNode& command) {
    const auto was = before_.node(command.node_id);
    if (!was || was->drain_strategy.has_value() == command.drain.has_value()) return;
    std::set<JobName>& jobs = region_.drained[was->id];
    if (command.drain)
      after_.allocs_of_node(was->id, [&](const state::Ref<model::Allocation>& alloc) {
        if (!alloc->terminal()) jobs.emplace(alloc->namespace_, alloc->job_id);
        return true;
      });
    const Kind ending = command.complete ? Kind::drain_complete : Kind::drain_cancelled;
    const Kind kind = command.drain ? Kind::drain_started : ending;
    add(kind, {}, was->name);
    for (const JobName& job : jobs) add(kind, job, was->name);
    if (!command.drain) region_.drained.erase(was->id);
  }

  void operator()(const state::RegisterJob& command) {
    const auto job = after_.job(command.job.namespace_, command.job.id);
    // Skip the jobs that the linearizability test uses as registers. They are written hundreds of times, and that test
    // reports on them itself.
    if (!job || (job->id.starts_with(register_prefix) && allocations_wanted(*job) == 0)) return;
    if (job->id == heal_job) return;  // the simulator submits this job to test that writes succeed
    const auto was = before_.job(job->namespace_, job->id);
    std::string version;
    if (was) version = was->version == job->version ? " (unchanged)" : fmt::format(" (version {})", job->version);
    region_.starting.emplace(job->namespace_, job->id);
    add(Kind::version, {job->namespace_, job->id},
        fmt::format("is registered: {}{}", desired_count_text(*job), version));
  }

  void operator()(const state::LaunchJob& command) {
    if (command.child)
      add(Kind::version, {command.namespace_, command.child->id}, "is launched: " + desired_count_text(*command.child));
  }

  void operator()(const state::DeregisterJob& command) {
    add(Kind::stop, {command.namespace_, command.job_id}, "is stopped");
  }

  void operator()(const state::RestoreSnapshot& command) {
    if (command.last) add(Kind::node, {}, "the state is restored from a snapshot");
  }

  void operator()(const state::UpdateEvals& command) {
    for (const model::Evaluation& eval : command.evals) {
      const JobName job{eval.namespace_, eval.job_id};
      if (eval.failed_tg_allocs.empty()) continue;
      const auto& [group, metric] = *eval.failed_tg_allocs.begin();
      const std::string why = placement_failure_text(after_.job(eval.namespace_, eval.job_id).get(), group, metric);
      // A blocked evaluation is retried on every node change. Report a new cause, but not a change in node counts.
      std::string cause = why;
      std::erase_if(cause, [](char c) { return c >= '0' && c <= '9'; });
      if (std::exchange(region_.blocked_by[job], cause) == cause) continue;
      add(Kind::blocked, job,
          fmt::format("cannot place {} of group \"{}\": {}",
                      counted(static_cast<std::uint64_t>(metric.coalesced_failures) + 1, "allocation"), group, why));
    }
  }

  void operator()(const state::ApplyPlanResult& command) {
    for (const model::DeploymentChange& change : command.deployment_changes) compare_deployment(change.deployment_id);
    if (command.deployment) compare_deployment(command.deployment->id);
    for (const model::Allocation& alloc : command.placements) {
      const JobName job{alloc.namespace_, alloc.job_id};
      // A plan also rewrites existing allocations, for example to record a reschedule time. Count a rewrite as an
      // update only if the job version changes.
      if (const auto was = before_.alloc(alloc.id); !was)
        add(alloc.previous_allocation.empty() ? Kind::placed : Kind::replaced, job);
      else if (!was->terminal() && was->job && command.job && was->job->version != command.job->version)
        add(Kind::updated, job);
      region_.starting.insert(job);
    }
    for (const model::AllocStop& stop : command.stops)
      if (const auto alloc = before_.alloc(stop.alloc_id); alloc && !alloc->server_terminal())
        add(Kind::stopped, {alloc->namespace_, alloc->job_id});
  }

  void operator()(const state::UpdateAllocsFromClient& command) {
    std::set<JobName> jobs;
    std::set<std::string> deployments;
    for (const model::Allocation& reported : command.allocs) {
      const auto alloc = after_.alloc(reported.id);
      if (!alloc) continue;
      compare_allocation(alloc->id);
      jobs.emplace(alloc->namespace_, alloc->job_id);
      deployments.insert(alloc->deployment_id);
    }
    for (const JobName& job : jobs) note_all_running(job);
    for (const std::string& id : deployments) compare_deployment(id);
  }

  void operator()(const state::UpdateDeployment& command) {
    for (const std::string& id : command.healthy) compare_allocation(id);
    for (const std::string& id : command.unhealthy) compare_allocation(id);
    compare_deployment(command.deployment_id);
    if (!command.job) return;
    if (const auto job = after_.job(command.job->namespace_, command.job->id))
      add(Kind::version, {job->namespace_, job->id},
          fmt::format("is rolled back to version {} (version {})", command.job->version, job->version));
  }

  void operator()(const state::PromoteDeployment& command) {
    if (const auto deployment = after_.deployment(command.deployment_id))
      add(Kind::deployment_progress, {deployment->namespace_, deployment->job_id},
          fmt::format("version {} is promoted", deployment->job_version));
  }

  /// Other commands produce no events.
  template <class Command>
  void operator()(const Command&) {}

 private:
  void add(Kind kind, const JobName& job, std::string text = "", std::uint64_t count = 1) {
    ClusterEvent event{kind, number_, job.first, job.second, std::move(text), count};
    if (!out_.empty() && event.adds_up()) {
      ClusterEvent& last = out_.back();
      if (last.kind == kind && last.job == event.job && last.namespace_ == event.namespace_ &&
          last.text == event.text) {
        last.count += count;
        return;
      }
    }
    out_.push_back(std::move(event));
  }

  void compare_allocation(const std::string& id) {
    const auto was = before_.alloc(id);
    const auto now = after_.alloc(id);
    if (!was || !now || !compared_.insert(id).second) return;
    const JobName job{now->namespace_, now->job_id};
    for (const auto& [name, task] : now->task_states) {
      const auto found = was->task_states.find(name);
      const bool known = found != was->task_states.end();
      const std::uint64_t restarts = known ? found->second.restarts : 0;
      if (task.restarts > restarts) add(Kind::task_restarted, job, restart_reason(task), task.restarts - restarts);
      if (task.failed && !(known && found->second.failed)) add(Kind::task_failed, job, failure_reason(task));
    }
    const auto healthy = health_verdict(*now);
    if (!healthy || healthy == health_verdict(*was)) return;
    add(*healthy ? Kind::healthy : Kind::unhealthy, job, *healthy ? "" : unhealthy_reason(*now));
  }

  void compare_deployment(const std::string& id) {
    const auto was = before_.deployment(id);
    const auto now = after_.deployment(id);
    if (!now || !compared_.insert(id).second) return;
    const JobName job{now->namespace_, now->job_id};
    const std::string which = fmt::format("deployment of version {}", now->job_version);
    const std::int32_t canaries = canaries_wanted(*now);
    const std::string canary_text = fmt::format("{} {}", canaries, canaries == 1 ? "canary" : "canaries");
    if (!was) add(Kind::deployment_started, job, which + " started" + (canaries > 0 ? ", with " + canary_text : ""));
    if (was && has_healthy_canaries(*now) && !has_healthy_canaries(*was))
      add(Kind::deployment_progress, job,
          fmt::format("{} of version {} {} healthy", canary_text, now->job_version, canaries == 1 ? "is" : "are"));
    if (!was || was->status == now->status) return;
    using Status = model::DeploymentStatus;
    if (now->status == Status::successful)
      add(Kind::deployment_successful, job, which + " is successful");
    else if (now->status == Status::failed)
      add(Kind::deployment_failed, job, fmt::format("{} failed ({})", which, now->status_description));
    else if (now->status == Status::cancelled)
      add(Kind::deployment_cancelled, job, fmt::format("{} is cancelled ({})", which, now->status_description));
    else if (now->status == Status::paused || was->status == Status::paused)
      add(Kind::deployment_progress, job, which + (now->status == Status::paused ? " is paused" : " is resumed"));
  }

  void note_all_running(const JobName& name) {
    if (!region_.starting.contains(name)) return;
    const auto job = after_.job(name.first, name.second);
    const auto summary = after_.job_summary(name.first, name.second);
    if (!job || !summary || job->stop) return;
    std::int64_t running = 0;
    std::int64_t starting = 0;
    for (const auto& [group_name, group] : summary->summary) {
      running += group.running;
      starting += group.starting;
    }
    const std::int64_t wanted =
        runs_on_every_node(*job) ? running + starting : static_cast<std::int64_t>(allocations_wanted(*job));
    if (running != wanted || wanted == 0) return;
    region_.starting.erase(name);
    region_.blocked_by.erase(name);
    // All allocations are running after each step of a rolling update, so let the deployment report completion.
    const auto deployment = after_.latest_deployment(name.first, name.second);
    const bool rolls = deployment && deployment->active() && deployment->job_version > 0;
    if (!rolls) add(Kind::all_running, name, fmt::format("{} of {} running", running, wanted));
  }

  const Cluster& cluster_;
  std::size_t number_;
  Region& region_;
  const state::State& before_;
  const state::State& after_;
  std::set<std::string> compared_;  // a command may name an allocation or a deployment twice
  std::vector<ClusterEvent> out_;
};

ClusterEventReader::ClusterEventReader(const Cluster& cluster) : cluster_(cluster), regions_(cluster.regions().size()) {
  for (io_sim::NodeId node = 0; node < cluster.size(); ++node)
    if (cluster.is_client(node)) ++regions_[cluster.region_of(node)].clients_awaited;
}

std::vector<ClusterEvent> ClusterEventReader::read(const checkers::Commit& commit) {
  const std::size_t number = cluster_.region_of(commit.sight.node);
  Region& region = regions_[number];
  const core::state::State before = region.state;
  if (!region.state.apply(commit.entry.index.value, *commit.command).error.empty()) return {};
  Reading reading(cluster_, number, region, before);
  core::base::visit(reading, *commit.command);
  return reading.take();
}

std::string sum_text(ClusterEvent::Kind kind, std::uint64_t count, const std::string& text) {
  using Kind = ClusterEvent::Kind;
  const std::string allocations = counted(count, "allocation");
  const std::string why = text.empty() ? "" : fmt::format(" ({})", text);
  switch (kind) {
    case Kind::placed:
      return allocations + " placed";
    case Kind::replaced:
      return counted(count, "replacement") + " placed";
    case Kind::updated:
      return allocations + " updated in place";
    case Kind::stopped:
      return allocations + " stopped";
    case Kind::task_restarted:
      return counted(count, "task restart") + why;
    case Kind::task_failed:
      return counted(count, "task") + " failed" + why;
    case Kind::healthy:
      return allocations + " became healthy";
    case Kind::unhealthy:
      return allocations + " became unhealthy" + why;
    case Kind::node_down:
      return text + (count == 1 ? " is down" : " are down");
    case Kind::drain_started:
      return fmt::format("drain of {} started", text);
    case Kind::drain_complete:
      return fmt::format("drain of {} is complete", text);
    case Kind::drain_cancelled:
      return fmt::format("drain of {} is cancelled", text);
    default:
      return text;
  }
}

}  // namespace simulator::report
