#include "simulator/rules/watch/promise_watch.hpp"

#include <algorithm>
#include <cstdlib>
#include <iterator>

#include "core/server/consensus/entries.hpp"
#include "io-sim/plugins/plugin_host.hpp"

namespace simulator::checkers {
namespace {

constexpr core::Duration promise_interval{3'000'000'000};

promises::Terms terms_of(const Cluster& cluster, const Scenario& scenario, std::size_t region) {
  using namespace std::chrono_literals;
  NodeId first = 0;
  while (first + 1 < cluster.servers() && cluster.region_of(first) != region) ++first;
  const auto& server = cluster.plan(first).config->server;
  const auto ttl_by_rate = std::chrono::duration_cast<core::Duration>(
      1s * (static_cast<double>(cluster.clients()) / server.max_heartbeats_per_second));
  const auto upgrades = [](const auto& entry) { return core::base::holds_alternative<Upgrade>(entry.action); };
  const auto drifted =
      std::chrono::duration_cast<core::Duration>(scenario.clocks.drift.high * (scenario.until + scenario.settle));
  // Work waits for a queue of computations. If one can outlast the broker's timeout, it is retried without a bound.
  constexpr int queued_computations = 20;
  const core::Duration computation = scenario.hosts.compute.quantile(0.99);
  const core::Duration queue =
      computation >= 1min ? scenario.until + scenario.settle
                          : core::Duration(std::chrono::floor<std::chrono::seconds>(queued_computations * computation));
  return {.clock_error = 1s + 2 * (scenario.clocks.offset + drifted),
          .decision_age = 70s,  // the broker times an evaluation out after a minute
          .patience = scenario.workload.value_or(WorkloadPlan{}).within + queue,
          .silence = std::max<core::Duration>(
              2 * std::max<core::Duration>(server.min_heartbeat_ttl, ttl_by_rate) + server.heartbeat_grace,
              server.longest_failover_ttl()),
          .collection_interval = server.job_gc_interval,
          .job_threshold = server.job_gc_threshold,
          .eval_threshold = std::min<core::Duration>(server.eval_gc_threshold, server.batch_eval_gc_threshold),
          .node_threshold = server.node_gc_threshold,
          .has_older_servers = scenario.cluster.level != 0 || std::ranges::any_of(scenario.timeline, upgrades) ||
                               std::ranges::any_of(scenario.nemeses, upgrades)};
}

std::string percent_decoded(std::string text) {
  for (std::size_t at = text.find('%'); at != std::string::npos && at + 2 < text.size(); at = text.find('%', at + 1))
    text.replace(at, 3, 1, static_cast<char>(std::strtol(text.substr(at + 1, 2).c_str(), nullptr, 16)));
  return text;
}

}  // namespace

PromiseWatch::PromiseWatch(Cluster& cluster, const Scenario& scenario, const FaultTimes& faults, std::size_t region)
    : cluster_(cluster),
      faults_(faults),
      region_(region),
      promises_(terms_of(cluster, scenario, region), *this),
      known_serving_(cluster, scenario, faults, region, terms_of(cluster, scenario, region).silence) {}

core::WallTime PromiseWatch::wall() const {
  return {io_sim::world_began_unix_ns + cluster_.world().now().ns + wall_offset_.count()};
}

void PromiseWatch::begin_generation(const core::state::State& state) {
  origin_ = core::server::unknown_origin;
  leader_.reset();
  promises_.restart(wall(), state);
}

// GENERATION and COPY judge what such a machine does.
bool PromiseWatch::follows_another_state(NodeId node) const {
  const Judging judging("GENERATION");
  return excused("the job rules do not know the state that a machine follows", cluster_.is_outside(node));
}

void PromiseWatch::committed(const Commit& commit) {
  if (cluster_.region_of(commit.sight.node) != region_) return;
  core::server::PureResults* const shared = cluster_.pure_results();
  if (shared == nullptr) {
    core::state::State state = promises_.state();
    if (const std::uint32_t level = core::server::level_of(commit.entry); level > 1) state.raise_level({level, ""});
    const core::state::Applied result = state.apply(commit.entry.index.value, *commit.command);
    return promises_.applied(wall(), *commit.command, result, std::move(state));
  }
  // Apply the entry as a server does, so that the work and the rows are shared with the servers.
  const auto decoded = shared->decode(commit.entry, 0);
  core::state::State state = promises_.state();
  if (decoded->level.level > 1) state.raise_level(decoded->level);
  const core::state::Applied result = shared->apply(state, origin_, commit.entry.index.value, decoded->command);
  promises_.applied(wall(), *commit.command, result, std::move(state));
}

// Rules look a request up by its path and at most one parameter, so each parameter is recorded separately.
void PromiseWatch::asked(const std::string& target) {
  std::size_t at = target.find('?');
  const std::string path = percent_decoded(target.substr(0, at));
  promises_.past().asked(wall(), path);
  while (at != std::string::npos) {
    const std::size_t from = at + 1;
    at = target.find('&', from);
    const std::string parameter = target.substr(from, at - from);
    promises_.past().asked(wall(), path + '?' + parameter);
    promises_.past().asked(wall(), path + '?' + parameter.substr(0, parameter.find('=')));
  }
}

void PromiseWatch::handled(NodeId node, TrueTime, const core::world::Event& event,
                           const core::world::Effects& effects) {
  constexpr const char* collect = "/v1/system/gc";
  promises_.allow_clock_error(std::chrono::seconds(1) +
                              2 * std::chrono::abs(cluster_.world().clock_reading(node).wall - wall()));
  if (const auto* const request = core::base::get_if<core::world::ApiRequested>(&event);
      request && request->method != "GET") {
    const bool collects = request->target.starts_with(collect);
    asked(collects ? collect : request->target);
    if (collects) collection_.emplace(node, cluster_.world().life(node), request->request);
  }
  // Its answer ends the excuse. Other requests expire once the cluster has been calm.
  for (std::size_t i = 0; collection_ && i < effects.size(); ++i)
    if (const auto* const answer = core::base::get_if<core::world::ApiAnswered>(&effects[i]);
        answer && answer->status == 200 &&
        *collection_ == std::tuple(node, cluster_.world().life(node), answer->request)) {
      promises_.past().granted({}, collect);
      collection_.reset();
    }
  if (const auto* const signalled = core::base::get_if<core::world::Signalled>(&event);
      signalled != nullptr && cluster_.is_client(node) &&
      (signalled->signal != core::world::Signal::terminate || cluster_.plan(node).config->leave_on_terminate))
    promises_.past().leaving(cluster_.agent(node)->client()->node().id);
}

promises::Process PromiseWatch::process_of(NodeId node, const core::world::TaskKey& key) const {
  return {key.alloc_id, key.task, node, cluster_.world().life(node)};
}

void PromiseWatch::launching(NodeId node, TrueTime, const io_sim::Launch& launch) {
  used_hosts_.insert(node);
  alloc_hosts_.emplace(launch.key.alloc_id, node);
  if (follows_another_state(node)) return promises_.starting_elsewhere(wall(), process_of(node, launch.key));
  promises_.starting(wall(), process_of(node, launch.key));
}

void PromiseWatch::signalled(NodeId node, TrueTime, const core::world::TaskKey& key, std::int32_t signal) {
  if (follows_another_state(node)) return;
  // A client that finds its node ID in use by another machine takes a new ID, and stops that node's tasks.
  const promises::Alloc stored = promises_.state().alloc(key.alloc_id);
  if (stored != nullptr && cluster_.agent(node) != nullptr &&
      cluster_.agent(node)->client()->node().id != stored->node_id)
    return;
  promises::Process process = process_of(node, key);
  if (const core::agent::Agent* const agent = cluster_.agent(node))
    process.on_client = agent->client()->alloc(key.alloc_id);
  process.max_kill_timeout = cluster_.plan(node).config->client.max_kill_timeout;
  promises_.signalled(wall(), process, signal);
}

void PromiseWatch::task_ended(NodeId node, TrueTime, const io_sim::HostTask& task) {
  if (!task.ended) return;
  promises::Process process = process_of(node, task.ended->key);
  process.exit_code = task.ended->exit_code;
  process.signal = task.ended->signal;
  process.interrupted = task.ended->interrupted;
  promises_.ended(wall(), process, process.exit_code == 0 && process.signal == 0 && !process.interrupted);
}

bool PromiseWatch::is_foreign(const core::model::Node& node) const {
  const auto client = cluster_.find(node.name);
  const auto name_of = [&](std::size_t region) { return cluster_.region_name(cluster_.regions()[region]); };
  return client && name_of(cluster_.region_of(*client)) != name_of(region_);
}

bool PromiseWatch::works(const core::model::Node& node) const {
  const auto client = cluster_.find(node.name);
  return client && leader_ && cluster_.counts(*client) && cluster_.agent(*client)->client()->node().id == node.id &&
         cluster_.world().network().reaches(*client, leader_->first);
}

std::optional<std::vector<promises::Process>> PromiseWatch::processes() const {
  std::vector<promises::Process> out;
  for (const NodeId host : used_hosts_) std::ranges::move(processes_on(host), std::back_inserter(out));
  return out;
}

std::vector<promises::Process> PromiseWatch::processes_on(std::uint32_t host) const {
  std::vector<promises::Process> out;
  for (const auto& [key, task] : cluster_.world().host(host).tasks())
    if (!task.ended) out.emplace_back(process_of(host, key)).cores = task.cores;
  return out;
}

std::vector<promises::Process> PromiseWatch::processes_of(const std::string& alloc_id) const {
  std::vector<promises::Process> out;
  for (auto one = alloc_hosts_.lower_bound({alloc_id, 0}); one != alloc_hosts_.end() && one->first == alloc_id; ++one) {
    const auto& tasks = cluster_.world().host(one->second).tasks();
    for (auto task = tasks.lower_bound({alloc_id, ""}); task != tasks.end() && task->first.alloc_id == alloc_id; ++task)
      if (!task->second.ended) {
        out.emplace_back(process_of(one->second, task->first)).cores = task->second.cores;
        out.back().is_starting = task->second.runs_since + task->second.life.starts_in > cluster_.world().now();
      }
  }
  return out;
}

std::optional<promises::Hosts::Leader> PromiseWatch::leader() const {
  if (!leader_ || cluster_.world().is_paused(leader_->first)) return std::nullopt;
  // A lone server stays the leader although it can write nothing.
  const io_sim::DiskFaults& disk = cluster_.world().disk(leader_->first).faults();
  if (disk.is_read_only || disk.is_frozen || disk.no_descriptors || disk.capacity_bytes != io_sim::DiskFaults::no_end)
    return std::nullopt;
  return Leader{leader_->second.value, cluster_.world().clock_reading(leader_->first).wall};
}

std::optional<bool> PromiseWatch::serves(const core::model::Allocation& alloc) const {
  constexpr core::Duration decision_time{5'000'000'000};  // from reading the state until the plan is committed
  return known_serving_.serves(alloc, decision_time);
}

promises::Hosts::PluginFaults PromiseWatch::plugin_faults(const core::model::Allocation& alloc) const {
  const auto node = cluster_.find(alloc.node_name);
  const io_sim::plugins::PluginHost* const plugins = node ? cluster_.world().host(*node).plugins() : nullptr;
  PluginFaults worst = PluginFaults::none;
  if (plugins == nullptr) return worst;
  for (const std::string& name : promises::plugins_of(alloc))
    if (const io_sim::plugins::PluginRecord* const record = plugins->record(name);
        record != nullptr && record->faults > 0)
      worst = std::max(worst, record->lies > 0 ? PluginFaults::lied : PluginFaults::failed);
  return excused("its plugin has failed", worst != PluginFaults::none) ? worst : PluginFaults::none;
}

// Whether there was no fault and no leader change since the last call.
bool PromiseWatch::has_stayed_calm() {
  const auto before = std::exchange(leader_, std::nullopt);
  if (const auto node = cluster_.established_leader(region_))
    leader_.emplace(*node, cluster_.server(*node)->raft()->term());
  return leader_ && leader_ == before && !faults_.felt(cluster_.world().now());
}

// A visit to all rows costs more in a larger cluster, so it is made less often there.
void PromiseWatch::look() {
  known_serving_.look();
  constexpr std::size_t clients_per_interval = 20;
  constexpr std::size_t max_intervals = 10;
  const auto intervals = static_cast<std::int64_t>(std::min(cluster_.clients() / clients_per_interval, max_intervals));
  promises_.look_sparsely(wall(), has_stayed_calm(), promise_interval * intervals);
}

std::vector<Violation> PromiseWatch::pending() {
  promises_.look(wall(), has_stayed_calm());
  std::vector<Violation> out;
  for (const auto& [name, what] : promises_.debts()) out.push_back({name, cluster_.world().now(), what});
  return out;
}

void PromiseWatch::begin() {
  look();
  cluster_.world().at(cluster_.world().now() + promise_interval, [this] { begin(); });
}

}  // namespace simulator::checkers
