#include "simulator/rules/watch/promise_watch.hpp"

#include <algorithm>

namespace simulator::checkers {
namespace {

constexpr core::Duration promise_interval{3'000'000'000};

promises::Terms terms_of(const Scenario& scenario) {
  using namespace std::chrono_literals;
  const auto server = effective_config(true, {&scenario.cluster.config}).server;
  const auto sets_clocks = [](const auto& entry) { return core::base::holds_alternative<ClockChange>(entry.action); };
  const bool clocks_jump =
      std::ranges::any_of(scenario.timeline, sets_clocks) || std::ranges::any_of(scenario.nemeses, sets_clocks);
  const auto upgrades = [](const auto& entry) { return core::base::holds_alternative<Upgrade>(entry.action); };
  const auto drifted =
      std::chrono::duration_cast<core::Duration>(scenario.clocks.drift.high * (scenario.until + scenario.settle));
  return {.clock_error = clocks_jump ? core::Duration(1000h) : 1s + 2 * (scenario.clocks.offset + drifted),
          .decision_age = 70s,  // the broker times an evaluation out after a minute
          .patience = scenario.workload->within,
          .silence = std::max<core::Duration>(2 * server.min_heartbeat_ttl + server.heartbeat_grace,
                                              server.failover_heartbeat_ttl),
          .collection_interval = server.job_gc_interval,
          .job_threshold = server.job_gc_threshold,
          .eval_threshold = std::min<core::Duration>(server.eval_gc_threshold, server.batch_eval_gc_threshold),
          .node_threshold = server.node_gc_threshold,
          .has_older_servers = scenario.cluster.level != 0 || std::ranges::any_of(scenario.timeline, upgrades) ||
                               std::ranges::any_of(scenario.nemeses, upgrades)};
}

}  // namespace

PromiseWatch::PromiseWatch(Cluster& cluster, const Scenario& scenario, const FaultTimes& faults, std::size_t region)
    : cluster_(cluster), faults_(faults), region_(region), promises_(terms_of(scenario), *this) {}

core::WallTime PromiseWatch::wall() const { return {io_sim::world_began_unix_ns + cluster_.world().now().ns}; }

void PromiseWatch::committed(const Commit& commit) {
  if (cluster_.region_of(commit.sight.node) == region_)
    promises_.committed(wall(), commit.entry.index.value, *commit.command);
}

void PromiseWatch::handled(NodeId node, TrueTime, const core::world::Event& event, const core::world::Effects&) {
  if (const auto* const request = core::base::get_if<core::world::ApiRequested>(&event);
      request && request->method != "GET")
    promises_.past().asked(wall(), request->target);
  if (core::base::holds_alternative<core::world::Signalled>(event) && !cluster_.is_server(node))
    promises_.past().leaving(cluster_.agent(node)->client()->node().id);
}

promises::Process PromiseWatch::process_of(NodeId node, const core::world::TaskKey& key) const {
  return {key.alloc_id, key.task, node, cluster_.world().life(node)};
}

void PromiseWatch::launching(NodeId node, TrueTime, const io_sim::Launch& launch) {
  promises_.starting(wall(), process_of(node, launch.key));
}

void PromiseWatch::signalled(NodeId node, TrueTime, const core::world::TaskKey& key, std::int32_t signal) {
  promises_.signalled(wall(), process_of(node, key), signal);
}

void PromiseWatch::task_ended(NodeId node, TrueTime, const io_sim::HostTask& task) {
  if (!task.ended) return;
  promises::Process process = process_of(node, task.ended->key);
  process.exit_code = task.ended->exit_code;
  process.signal = task.ended->signal;
  process.interrupted = task.ended->interrupted;
  promises_.ended(wall(), process, process.exit_code == 0 && process.signal == 0 && !process.interrupted);
}

bool PromiseWatch::works(const core::model::Node& node) const {
  const auto client = cluster_.find(node.name);
  return client && leader_ && cluster_.counts(*client) && cluster_.agent(*client)->client()->node().id == node.id &&
         cluster_.world().network().reaches(*client, leader_->first);
}

std::optional<std::vector<promises::Process>> PromiseWatch::processes() const {
  std::vector<promises::Process> out;
  for (auto node = static_cast<NodeId>(cluster_.servers()); node < cluster_.size(); ++node)
    for (const auto& [key, task] : cluster_.world().host(node).tasks())
      if (!task.ended) out.emplace_back(process_of(node, key)).cores = task.cores;
  return out;
}

void PromiseWatch::look() {
  io_sim::World& world = cluster_.world();
  const auto before = std::exchange(leader_, std::nullopt);
  if (const auto leader = cluster_.established_leader(region_))
    leader_.emplace(*leader, cluster_.server(*leader)->raft()->term());
  promises_.look(wall(), leader_ && leader_ == before && !faults_.felt(world.now()));
}

void PromiseWatch::begin() {
  look();
  cluster_.world().at(cluster_.world().now() + promise_interval, [this] { begin(); });
}

}  // namespace simulator::checkers
