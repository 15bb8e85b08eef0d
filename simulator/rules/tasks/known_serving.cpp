#include "simulator/rules/tasks/known_serving.hpp"

#include <algorithm>

#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/judging.hpp"
#include "simulator/rules/tasks/service_facts.hpp"

namespace simulator::checkers {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration health_report_time = 1s;  // from a check's result or a task's exit until the commit
constexpr core::Duration longest_hold_back = 60s;  // of a recovery
constexpr core::Duration consul_poll_time = 3s;
constexpr core::Duration sidecar_check_time = 15s;
constexpr core::Duration reconnect_time = 40s;  // after a fault, a report may time out and then wait for its retry

// Whether the scenario has no permanent source of long delays, and no server of a release that ignores checks.
bool allows_deadlines(const Scenario& scenario) {
  constexpr core::Duration slow = 30ms;
  const auto is_good = [&](const LinkPlan& link) {
    return link.loss.value_or(Share{}).high == 0 && !link.bandwidth &&
           (!link.latency || link.latency->quantile(0.999) <= slow);
  };
  const auto disturbs = [](const auto& entry) {
    const auto* const command = core::base::get_if<OperatorCommand>(&entry.action);
    return core::base::holds_alternative<Upgrade>(entry.action) || core::base::holds_alternative<Clone>(entry.action) ||
           (command != nullptr && command->words.contains("snapshot restore"));
  };
  if (scenario.workload && std::ranges::count(scenario.workload->with, "moves") > 0) return false;  // it restores
  const NetworkPlan& network = scenario.network;
  const DiskPlan& disks = scenario.disks;
  return is_good(network.everywhere) && is_good(network.same_rack) && is_good(network.same_datacenter) &&
         is_good(network.between_datacenters) && std::ranges::all_of(network.between, is_good, &GroupLinkPlan::link) &&
         disks.write.quantile(0.999) + disks.sync.quantile(0.999) <= slow && !disks.capacity &&
         disks.slow.high + disks.hang.high + disks.write_errors.high + disks.sync_errors.high == 0 &&
         scenario.hosts.slow.high == 0 && scenario.hosts.compute.quantile(0.999) <= 500ms &&
         std::ranges::none_of(scenario.outside.calls, &CallPlan::is_trouble) && scenario.cluster.level == 0 &&
         !scenario.liveness && std::ranges::none_of(scenario.timeline, disturbs) &&
         std::ranges::none_of(scenario.nemeses, disturbs);
}

// Returns how long the client may need to see a new result of every check, or nullopt if a check's target is unclear.
std::optional<core::Duration> time_to_check(const AllocSight& sight) {
  const auto has_sidecar = [&](const auto& service) { return sidecar_port(sight.group, service).has_value(); };
  core::Duration out = std::ranges::any_of(sight.group.services, has_sidecar) ? sidecar_check_time : 0s;
  for (const JobCheck& one : checks_in(sight.group)) {
    if (one.check.type != "script" && !truth_of(sight, one)) return std::nullopt;
    const std::int32_t rounds = std::max({1, one.check.failures_before_critical, one.check.success_before_passing});
    out = std::max(
        out, at_most(rounds * (one.check.interval + one.check.timeout)) + (one.is_consuls() ? consul_poll_time : 0s));
  }
  return out;
}

// Whether a check may have failed after it had passed. Consul reports each check as critical when it is registered
// again.
bool may_have_failed(const AllocSight& sight) {
  const io_sim::HostTask* const only =
      sight.group.tasks.size() == 1 ? sight.process(sight.group.tasks[0].name) : nullptr;
  return only == nullptr || only->life.check_failure ||
         std::ranges::any_of(checks_in(sight.group), &JobCheck::is_consuls);
}

// Returns the time by which a connected client must have reported the truth, counted from `truth.since`.
std::optional<core::Duration> time_to_report(const AllocSight& sight, const ServingTruth& truth) {
  core::Duration stopping{};
  for (const core::model::Task& task : sight.group.tasks) {
    const auto run = sight.host.tasks().find({sight.alloc.id, task.name});
    const bool is_long_lived = !task.lifecycle || task.lifecycle->sidecar;
    if (run == sight.host.tasks().end() && truth.serves() && (is_long_lived || !task.services.empty()))
      return std::nullopt;
    if (run == sight.host.tasks().end()) continue;
    // A client unlists a task before it stops it, and may restart one that has finished successfully.
    if (truth.serves() && (sight.is_ending(task.name) || (is_long_lived && run->second.ended))) return std::nullopt;
    // A client cannot know that a signal from a user or a template is fatal, or that a container is still starting.
    if (run->second.stops_since <= sight.at)
      stopping = std::max(stopping, std::min(run->second.ended_at, sight.at) - truth.since);
    if (run->second.runs_since + run->second.life.starts_in > sight.at) return std::nullopt;
  }
  if (truth.status == ServingTruth::Status::not_running) return stopping + health_report_time;
  const auto checking = time_to_check(sight);
  const bool is_over = sight.alloc.terminal() || std::ranges::any_of(sight.alloc.task_states, [&](const auto& task) {
                         return task.second.failed || (task.second.state == core::model::TaskRunState::dead &&
                                                       sight.group.find_task(task.first)->leader);
                       });
  if (!checking || (truth.serves() && is_over)) return std::nullopt;
  return *checking + health_report_time + (truth.serves() && may_have_failed(sight) ? longest_hold_back : 0s);
}

}  // namespace

KnownServing::KnownServing(const Cluster& cluster, const Scenario& scenario, const FaultTimes& faults,
                           std::size_t region, core::Duration silence)
    : cluster_(cluster),
      faults_(faults),
      region_(region),
      silence_(silence),
      has_deadlines_(allows_deadlines(scenario)) {}

std::optional<std::pair<NodeId, core::raft::Term>> KnownServing::leader() const {
  const auto node = cluster_.established_leader(region_);
  return node ? std::optional(std::pair(*node, cluster_.server(*node)->raft()->term())) : std::nullopt;
}

void KnownServing::look() {
  const auto before = std::exchange(leader_, leader());
  if (before != leader_) leads_since_ = cluster_.world().now();
}

bool KnownServing::is_calm_since(NodeId host, TrueTime since) const {
  const io_sim::World& world = cluster_.world();
  const TrueTime from = since - reconnect_time;
  const auto is_steady = [&](NodeId node) { return world.lag(node) == 0s && world.runs_since(node) <= from; };
  for (NodeId server = 0; server < cluster_.servers(); ++server)
    if (!is_steady(server) || (cluster_.has_left(server) && !cluster_.plan(server).spare)) return false;
  return has_deadlines_ && leader_ && leader_ == leader() && is_steady(host) &&
         std::max(leads_since_, world.network().cuts_changed_at()) <= from &&
         !faults_.felt(from + FaultTimes::aftermath);
}

bool KnownServing::is_undisturbed(NodeId client, core::Duration span) const {
  return cluster_.counts(client) &&
         !excused("a fault delays reports", !is_calm_since(client, cluster_.world().now() - span)) &&
         is_reachable(cluster_, client);
}

// An in-place update may have changed the checks.
TrueTime KnownServing::updated_at(const core::model::Allocation& alloc) const {
  if (alloc.job->job_modify_index <= alloc.create_index) return {};
  return updates_.try_emplace({alloc.id, alloc.job->version}, cluster_.world().now()).first->second;
}

std::optional<bool> KnownServing::serves(const core::model::Allocation& alloc, core::Duration margin) const {
  const ServingTruth truth =
      excused("the world is slow", !has_deadlines_) ? ServingTruth{} : serving_truth(cluster_, alloc);
  if (!truth.host) return std::nullopt;
  const NodeId host = *truth.host;
  const io_sim::World& world = cluster_.world();
  const TrueTime by = world.now() - margin;
  if (!world.is_up(host) || !is_reachable(cluster_, host)) {
    const TrueTime from = by - at_most(silence_) - health_report_time;
    const bool is_known = !truth.serves() && std::max(truth.since, world.host(host).task_removed_at()) <= from &&
                          !cluster_.has_left(host) && is_calm_since(host, from);
    return is_known ? std::optional(false) : std::nullopt;
  }
  const auto sight = sight_on_client(cluster_, host, alloc.id);
  if (!sight || sight->alloc.job->version != alloc.job->version || cluster_.has_left(host)) return std::nullopt;
  const auto takes = time_to_report(*sight, truth);
  if (excused("the instance has just changed", !takes || std::max(truth.since, updated_at(alloc)) > by - *takes) ||
      excused("a fault delays reports", !is_calm_since(host, by - *takes)))
    return std::nullopt;
  return truth.serves();
}

std::optional<bool> KnownServing::serves(const core::model::Allocation& alloc, const std::string& service,
                                         core::Duration margin) const {
  const auto whole = serves(alloc, margin);
  if (!whole || (!*whole && serving_truth(cluster_, alloc).status != ServingTruth::Status::checks_failing))
    return whole;
  // Until its last report, it may have been flapping and listed as a last resort.
  if (!promises::serves_as_a_whole(alloc, service)) return std::nullopt;
  const auto flapped = flapped_at_.find(alloc.id);
  return !*whole && flapped != flapped_at_.end() && cluster_.world().now() <= flapped->second + margin ? std::nullopt
                                                                                                       : whole;
}

void KnownServing::note_flapping(const core::model::Allocation& alloc) const {
  if (promises::is_flapping(alloc)) flapped_at_[alloc.id] = cluster_.world().now();
}

}  // namespace simulator::checkers
