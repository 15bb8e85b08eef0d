#include "simulator/rules/watch/watch.hpp"

#include <algorithm>

#include "simulator/rules/cluster/cap.hpp"
#include "simulator/rules/cluster/collected.hpp"
#include "simulator/rules/cluster/drained.hpp"
#include "simulator/rules/cluster/enough_healthy.hpp"
#include "simulator/rules/cluster/launched_once.hpp"
#include "simulator/rules/cluster/node_facts.hpp"
#include "simulator/rules/cluster/node_identities.hpp"
#include "simulator/rules/cluster/node_state.hpp"
#include "simulator/rules/cluster/overdue.hpp"
#include "simulator/rules/cluster/readable.hpp"
#include "simulator/rules/cluster/rollout.hpp"
#include "simulator/rules/cluster/root_keys.hpp"
#include "simulator/rules/cluster/shared.hpp"
#include "simulator/rules/cluster/woken.hpp"
#include "simulator/rules/gossip/no_false.hpp"
#include "simulator/rules/raft/changes.hpp"
#include "simulator/rules/raft/complete.hpp"
#include "simulator/rules/raft/durable.hpp"
#include "simulator/rules/raft/elect.hpp"
#include "simulator/rules/raft/electable.hpp"
#include "simulator/rules/raft/immutable.hpp"
#include "simulator/rules/raft/level.hpp"
#include "simulator/rules/raft/log_match.hpp"
#include "simulator/rules/raft/mono.hpp"
#include "simulator/rules/raft/prefix.hpp"
#include "simulator/rules/raft/quorum.hpp"
#include "simulator/rules/raft/reach.hpp"
#include "simulator/rules/raft/state_hash.hpp"
#include "simulator/rules/raft/steady.hpp"
#include "simulator/rules/raft/trust.hpp"
#include "simulator/rules/tasks/mesh.hpp"
#include "simulator/rules/tasks/task_environment.hpp"
#include "simulator/rules/tasks/task_sockets.hpp"

namespace simulator::checkers {

namespace {

constexpr core::Duration round_interval{1'000'000'000};

core::server::HeartbeatConfig heartbeats_of(const Scenario& scenario) {
  core::server::HeartbeatConfig out;
  const auto config = effective_config(true, {&scenario.cluster.config});
  out.min_ttl = config.server.min_heartbeat_ttl;
  out.grace = config.server.heartbeat_grace;
  out.failover_ttl = config.server.failover_heartbeat_ttl;
  out.max_per_second = config.server.max_heartbeats_per_second;
  return out;
}

bool may_turn_unhealthy(const Scenario& scenario) {
  return std::ranges::any_of(scenario.tasks, [](const auto& task) {
    return task.second.turns_unhealthy.high > 0 || task.second.never_healthy;
  });
}

}  // namespace

namespace state = core::state;

Watch::Watch(Cluster& cluster, const Scenario& scenario, const FaultTimes& faults)
    : cluster_(cluster),
      faults_(faults),
      health_(cluster.servers()),
      task_starts_(cluster, coverage_),
      task_templates_(cluster, coverage_),
      task_secrets_(cluster, coverage_),
      undisturbed_(cluster, coverage_),
      task_volumes_(cluster, coverage_),
      single_writer_(cluster, coverage_),
      task_checks_(cluster, coverage_,
                   may_turn_unhealthy(scenario) || scenario.cluster.consul || scenario.cluster.mesh),
      hand_overs_(cluster.servers()),
      disks_(cluster.servers()),
      briefs_(cluster.servers()),
      server_points_(cluster, coverage_),
      command_points_(coverage_),
      event_points_(coverage_) {
  for (NodeId node = 0; node < cluster.servers(); ++node)
    disk_logs_.push_back(std::make_unique<DurableLog>(cluster.world().disk(node)));
  known_.resize(cluster.regions().size());
  for (std::size_t region = 0; region < cluster.regions().size(); ++region)
    of_regions_.push_back(of_region(region, scenario));
  const std::size_t servers = cluster.servers();
  of_all_.push_back(std::make_unique<Reach>(servers));
  of_all_.push_back(std::make_unique<NoFalse>(servers));
  of_all_.push_back(std::make_unique<Left>(servers));
  auto rate = std::make_unique<Rate>(servers);
  rate_ = rate.get();
  of_all_.push_back(std::move(rate));
}

Watch::Checkers Watch::of_region(std::size_t region, const Scenario& scenario) {
  // Of all servers, so that a server's number is the same everywhere; those of other regions they never see.
  const std::size_t servers = cluster_.servers();
  Checkers out;
  out.push_back(std::make_unique<Elect>(servers));
  out.push_back(std::make_unique<LogMatch>(servers));
  auto history = std::make_unique<History>(servers);
  history->pure_results = cluster_.pure_results();
  history->on_commit = [this](const Commit& commit) { committed(commit); };
  const History& committed = *history;
  out.push_back(std::move(history));
  out.push_back(std::make_unique<Complete>(servers, committed));
  out.push_back(std::make_unique<Immutable>(servers, committed));
  out.push_back(std::make_unique<Durable>(disk_logs_));
  out.push_back(std::make_unique<Prefix>());
  out.push_back(std::make_unique<Mono>(servers));
  out.push_back(std::make_unique<StateHash>());
  out.push_back(std::make_unique<Level>(cluster_, region));
  out.push_back(std::make_unique<Quorum>(disk_logs_));
  out.push_back(std::make_unique<Cap>());
  out.push_back(std::make_unique<Trust>());
  out.push_back(std::make_unique<Rollout>());
  out.push_back(std::make_unique<EnoughHealthy>());
  out.push_back(std::make_unique<Collected>());
  out.push_back(std::make_unique<Readable>(servers));
  out.push_back(std::make_unique<LaunchedOnce>());
  out.push_back(std::make_unique<Drained>());
  out.push_back(std::make_unique<Changes>(servers));
  out.push_back(std::make_unique<Steady>(servers, health_));
  out.push_back(std::make_unique<Electable>(region, health_));
  out.push_back(std::make_unique<Woken>(region));
  out.push_back(std::make_unique<Shared>(cluster_, region));
  out.push_back(std::make_unique<Overdue>(region));
  out.push_back(std::make_unique<NodeIdentities>(cluster_, region, coverage_));
  out.push_back(std::make_unique<TaskSockets>(cluster_, region));
  out.push_back(std::make_unique<Mesh>(region, coverage_));
  out.push_back(std::make_unique<NodeFacts>(cluster_, scenario));
  out.push_back(std::make_unique<RootKeys>(region, scenario));
  out.push_back(std::make_unique<NodeState>(cluster_, region, heartbeats_of(scenario)));
  return out;
}

Watch::~Watch() = default;

Watch::Brief Watch::brief(NodeId node, const core::server::Server& server) const {
  const core::raft::Raft& raft = *server.raft();
  Brief out{.life = cluster_.world().life(node),
            .term = raft.term(),
            .leads = raft.is_leader(),
            .role = raft.role(),
            .voted = raft.vote().has_value(),
            .hard_state_durable = raft.hard_state_durable(),
            .last = raft.last_index(),
            .last_term = raft.log().last_term(),
            .commit = raft.commit_index(),
            .durable = raft.durable_index(),
            .applied = server.state().index(),
            .handed_over = hand_overs_[node].at};
  for (const core::raft::Progress& peer : raft.progress()) {
    out.matches += peer.match().value;
    out.next_fits = out.next_fits && peer.next() > peer.match();
    if (peer.match() == core::raft::Index{}) out.guesses += peer.next().value;
  }
  return out;
}

void Watch::handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) {
  coverage_.set_under_faults(faults_.felt(at));
  event_points_.handled(node, cluster_.is_server(node), event, effects);
  if (!cluster_.is_server(node)) {
    task_starts_.saw(node, event, effects);
    auto wrong = task_volumes_.saw(node, at, event, effects);
    if (!wrong) wrong = task_secrets_.saw(node, at, effects);
    if (!wrong) wrong = task_templates_.saw(node, at, effects, faults_.felt(at));
    if (!wrong) wrong = undisturbed_.saw(node, at, event, effects);
    if (!wrong) wrong = task_checks_.look(node, at);
    if (wrong && !violation_) violation_ = std::move(wrong);
    return;
  }
  rate_->sent(node, effects);
  note_hand_over(node, at, effects);
  look_around(at);
  const core::server::Server* const server = cluster_.server(node);
  if (server == nullptr || server->raft() == nullptr) return;
  const core::raft::Raft& raft = *server->raft();
  const Brief now = brief(node, *server);
  Brief& before = briefs_[node];
  if (now == before) return;
  before = now;
  // A server makes up its id when it finds an empty disk: another id is another disk.
  Disk& disk = disks_[node];
  if (disk.id != server->id()) disk = {server->id(), disk.number + 1};
  // An older copy has the same id.
  const std::uint64_t disk_number = disk.number + disk_logs_[node]->replacements();
  const bool closed = core::base::holds_alternative<core::world::StreamClosed>(event);
  const Sight sight{node,         node, cluster_.name(node), now.life,          disk_number, at,
                    server->id(), raft, server->state(),     hand_overs_[node], closed};
  server_points_.saw(sight);
  ask(of_regions_[cluster_.region_of(node)], at, node, [&](Checker& checker) { return checker.saw(sight); });
  ask(of_all_, at, node, [&](Checker& checker) { return checker.saw(sight); });
  state::State& known = known_[cluster_.region_of(node)];
  if (sight.state.index() > known.index()) known = sight.state;
}

void Watch::launching(NodeId node, TrueTime at, const io_sim::Launch& launch) {
  event_points_.launching(launch);
  const core::agent::Agent* const agent = cluster_.agent(node);
  // An engine may start a container after the agent has ended: nobody then knows its allocation.
  const auto* const alloc = agent == nullptr ? nullptr : agent->client()->alloc(launch.key.alloc_id);
  auto wrong = task_starts_.launching(node, at, alloc, launch);
  if (!wrong && alloc != nullptr) wrong = task_volumes_.launching(node, at, launch);
  if (!wrong && alloc != nullptr) wrong = task_secrets_.launching(node, at, *alloc, launch);
  if (!wrong && alloc != nullptr) wrong = single_writer_.launching(node, at, launch);
  if (wrong && !violation_) violation_ = std::move(wrong);
  if (alloc == nullptr) return;
  if (auto what = wrong_mesh_start(cluster_, node, *alloc, launch, coverage_)) fell("MESH", at, std::move(*what), node);
  if (auto what = wrong_environment(cluster_.world().host(node), agent->client()->node(), *alloc, launch))
    fell("ENV", at, std::move(*what), node);
}

void Watch::signalled(NodeId node, TrueTime at, const core::world::TaskKey& key, std::int32_t signal) {
  const auto& tasks = cluster_.world().host(node).tasks();
  if (const auto task = tasks.find(key); task != tasks.end()) event_points_.signalled(task->second, signal);
  task_templates_.signalled(node, at, key);
  if (auto wrong = task_checks_.signalled(node, at, key); wrong && !violation_) violation_ = std::move(wrong);
}

void Watch::task_ended(NodeId node, TrueTime, const io_sim::HostTask& task) {
  event_points_.ended(task);
  task_starts_.ended(node, task);
}

template <class Ask>
void Watch::ask(const Checkers& checkers, TrueTime at, std::optional<NodeId> node, Ask ask) {
  for (const auto& checker : checkers)
    if (auto wrong = ask(*checker)) fell(checker->invariant(), at, std::move(*wrong), node);
}

void Watch::look_around(TrueTime at) {
  health_.look(cluster_);
  if (at < next_round_) return;
  next_round_ = at + round_interval;
  const Round round{at, cluster_, health_};
  for (const Checkers& checkers : of_regions_)
    ask(checkers, at, std::nullopt, [&](Checker& checker) { return checker.at_intervals(round); });
  ask(of_all_, at, std::nullopt, [&](Checker& checker) { return checker.at_intervals(round); });
}

void Watch::note_hand_over(NodeId node, TrueTime at, const core::world::Effects& effects) {
  for (const core::world::Effect& effect : effects) {
    const auto* const logged = core::base::get_if<core::world::Logged>(&effect);
    if (logged == nullptr || logged->message != "starting leadership transfer") continue;
    hand_overs_[node] = {at, ""};
    for (const core::world::LogField& field : logged->fields)
      if (field.key == "id") hand_overs_[node].to = field.value;
  }
}

void Watch::fell(std::string_view invariant, TrueTime at, std::string what, std::optional<NodeId> node) {
  if (!violation_) violation_ = Violation{std::string(invariant), at, std::move(what), node};
}

void Watch::committed(const Commit& seen) {
  Commit commit = seen;
  commit.before = &known_[cluster_.region_of(seen.sight.node)];
  command_points_.committed(commit);
  ask(of_regions_[cluster_.region_of(commit.sight.node)], commit.sight.at, commit.sight.node,
      [&](Checker& checker) { return checker.committed(commit); });
  if (commit.command == nullptr) return;
  if (on_command) on_command(commit);
}

}  // namespace simulator::checkers
