#include "simulator/rules/watch/watch.hpp"

#include <algorithm>

#include "core/base/log_lines.hpp"
#include "simulator/rules/table.hpp"
#include "simulator/rules/watch/promise_watch.hpp"
#include "simulator/rules/watch/rule_setup.hpp"
#include "simulator/worlds/cluster/managed_machines.hpp"

namespace simulator::checkers {

namespace {

constexpr core::Duration round_interval{1'000'000'000};

constexpr core::Duration job_rules_interval{3'000'000'000};

constexpr std::string_view rules_of_one_history[] = {
    "ELECT", "LOGMATCH",  "SMSAFE", "COMPLETE", "IMMUTABLE", "DURABLE", "PREFIX",
    "MONO",  "STATEHASH", "LEVEL",  "QUORUM",   "STEADY",    "HEAL",    "ACK",
    "PEERS", "READABLE",  "REST",   "IDENTITY", "KEYS",      "WRAPPED", "NODESTATE"};

}  // namespace

namespace state = core::state;

Watch::Watch(Cluster& cluster, const Scenario& scenario, const FaultTimes& faults)
    : cluster_(cluster),
      scenario_(scenario),
      faults_(faults),
      health_(cluster.servers()),

      hand_overs_(cluster.servers()),
      disks_(cluster.servers()),
      briefs_(cluster.servers()),
      server_points_(cluster, coverage_),
      command_points_(coverage_),
      event_points_(coverage_) {
  for (NodeId node = 0; node < cluster.servers(); ++node)
    disk_logs_.push_back(std::make_unique<DurableLog>(cluster.world().disk(node)));
  known_.resize(cluster.regions().size());
  const auto make = [&](Scope scope, std::size_t region) {
    RuleSetup setup = setup_of(region);
    RuleSet out;
    for (const RuleRow& row : all_rules())
      if (auto rule = row.scope == scope ? row.make(setup) : nullptr) out.add(row.name, std::move(rule));
    return out;
  };
  for (std::size_t region = 0; region < cluster.regions().size(); ++region) {
    jobs_.push_back(std::make_unique<PromiseWatch>(cluster, scenario, faults, region));
    of_regions_.push_back(make(Scope::region, region));
  }
  of_all_ = make(Scope::cluster, 0);
  look_at_jobs();
}

Watch::~Watch() = default;

RuleSetup Watch::setup_of(std::size_t region) {
  RuleSetup setup{&cluster_, &scenario_,  region,     cluster_.servers(),
                  &health_,  &disk_logs_, &coverage_, [this](const Commit& commit) { committed(commit); }};
  setup.known_serving = &jobs(region).known_serving();
  setup.committed = &jobs(region).promises().state();
  setup.past = &jobs(region).promises().past();
  return setup;
}

// The rules that follow one Raft history start again, from the founder's snapshot. Those that follow hosts go on.
void Watch::begin_generation(const core::server::Server& founder) {
  generations_ = cluster_.managed()->generations().size();
  known_[0] = founder.state();
  jobs().begin_generation(founder.state());
  if (on_generation) on_generation(founder.state());
  RuleSetup setup = setup_of(0);
  setup.first_snapshot = {founder.raft()->log().base_index(), founder.raft()->log().base_term(), {}, {}};
  for (const std::string_view name : rules_of_one_history) of_regions_[0].retire(name);
  for (const RuleRow& row : all_rules())
    if (row.scope == Scope::region && std::ranges::count(rules_of_one_history, row.name) != 0)
      if (auto rule = row.make(setup)) of_regions_[0].add(row.name, std::move(rule));
}

template <class Result, class View>
void Watch::ask(Hook hook, Result (Rule::*call)(const View&), const View& view, std::optional<NodeId> node) {
  const auto ask_rule = [&](std::string_view name, Rule& rule) {
    if (auto wrong = (rule.*call)(view)) note(name, node, std::move(*wrong));
  };
  if (node)
    of_regions_[cluster_.region_of(*node)].visit(hook, ask_rule);
  else
    for (RuleSet& rules : of_regions_) rules.visit(hook, ask_rule);
  of_all_.visit(hook, ask_rule);
}

void Watch::note(std::string_view name, std::optional<NodeId> node, std::string what) {
  if (!violation_) violation_ = Violation{std::string(name), cluster_.world().now(), std::move(what), node};
}

void Watch::note(std::string_view, std::optional<NodeId>, Violation violation) {
  if (!violation_) violation_ = std::move(violation);
}

void Watch::note_job_rules(std::optional<NodeId> node, std::size_t region) {
  if (const auto& broken = jobs(region).promises().broken()) note(broken->invariant, node, broken->what);
}

void Watch::look_at_jobs() {
  for (std::size_t region = 0; region < jobs_.size(); ++region) {
    jobs(region).look();
    note_job_rules(std::nullopt, region);
  }
  cluster_.world().at(cluster_.world().now() + job_rules_interval, [this] { look_at_jobs(); });
}

std::vector<Violation> Watch::at_end(const std::vector<bool>& written) {
  std::vector<Violation> out;
  const auto ask_rule = [&](std::string_view, Rule& rule) { rule.at_end({cluster_, written}, out); };
  of_all_.visit(Hook::at_end, ask_rule);
  for (RuleSet& rules : of_regions_) rules.visit(Hook::at_end, ask_rule);
  return out;
}

std::optional<Violation> Watch::after_all() {
  std::optional<Violation> out;
  for (RuleSet& rules : of_regions_)
    rules.visit(Hook::after_all, [&](std::string_view, Rule& rule) { out = out ? out : rule.after_all(); });
  return out;
}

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
  const Handled step{node, at, event, effects, faults_.felt(at)};
  coverage_.set_under_faults(step.has_faults);
  event_points_.handled(node, cluster_.is_server(node), event, effects);
  for (const core::world::Effect& effect : effects)
    if (const auto* line = core::base::get_if<core::world::Logged>(&effect);
        line && line->level == core::world::LogLevel::error &&
        judged(line->message == core::log_line::plan_broken || line->module == "nomad.fsm", "CHECK"))
      note("CHECK", node, cluster_.name(node) + " logs: " + line->message);
  // Every region is told, because a request may be forwarded to any of them.
  for (const auto& region : jobs_) region->handled(node, at, event, effects);
  if (cluster_.is_server(node)) {
    note_hand_over(node, at, effects);
    look_around(at);
    look_at_server(node, at, event);
    ask(Hook::server_handled, &Rule::server_handled, step, node);
  }
  if (cluster_.is_client(node)) ask(Hook::client_handled, &Rule::client_handled, step, node);
}

void Watch::look_at_server(NodeId node, TrueTime at, const core::world::Event& event) {
  const core::server::Server* const server = cluster_.server(node);
  if (server == nullptr || server->raft() == nullptr) return;
  const core::raft::Raft& raft = *server->raft();
  if (cluster_.managed() != nullptr) {
    // Only the state tells which generation a log belongs to.
    const bool is_empty = raft.last_index() == core::raft::Index{};
    if (server->state().index() == 0 && !is_empty) return;
    if (generations_ < cluster_.managed()->generations().size() && !is_empty) begin_generation(*server);
  }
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
  if (!disk_logs_[node]->reads_back()) note("DURABLE", node, sight.name + " has a log that its disk no longer holds");
  server_points_.saw(sight);
  ask(Hook::saw, &Rule::saw, sight, node);
  state::State& known = known_[cluster_.region_of(node)];
  if (sight.state.index() > known.index()) known = sight.state;
}

void Watch::launching(NodeId node, TrueTime at, const io_sim::Launch& launch) {
  event_points_.launching(launch);
  const core::agent::Agent* const agent = cluster_.agent(node);
  const auto* const alloc = agent == nullptr ? nullptr : agent->client()->alloc(launch.key.alloc_id);
  ask(Hook::task_launching, &Rule::task_launching, TaskLaunch{node, at, cluster_, launch, alloc}, node);
  const std::size_t region = cluster_.region_of(node);
  jobs(region).launching(node, at, launch);
  note_job_rules(node, region);
}

void Watch::signalled(NodeId node, TrueTime at, const core::world::TaskKey& key, std::int32_t signal) {
  const auto& tasks = cluster_.world().host(node).tasks();
  if (const auto task = tasks.find(key); task != tasks.end()) event_points_.signalled(task->second, signal);
  ask(Hook::task_signalled, &Rule::task_signalled, TaskSignal{node, at, key, signal}, node);
  const std::size_t region = cluster_.region_of(node);
  jobs(region).signalled(node, at, key, signal);
  note_job_rules(node, region);
}

void Watch::task_ended(NodeId node, TrueTime at, const io_sim::HostTask& task) {
  event_points_.ended(task);
  const std::size_t region = cluster_.region_of(node);
  for (RuleSet* rules : {&of_regions_[region], &of_all_})
    rules->visit(Hook::task_ended, [&](std::string_view, Rule& rule) { rule.task_ended({node, task}); });
  jobs(region).task_ended(node, at, task);
}

void Watch::visit_failed(const FailedVisit& visit) {
  of_regions_[0].visit(Hook::visit_failed, [&](std::string_view, Rule& rule) { rule.visit_failed(visit); });
}

void Watch::look_around(TrueTime at) {
  health_.look(cluster_);
  if (at < next_round_) return;
  next_round_ = at + round_interval;
  ask(Hook::at_intervals, &Rule::at_intervals, Round{at, cluster_, health_}, std::nullopt);
}

void Watch::note_hand_over(NodeId node, TrueTime at, const core::world::Effects& effects) {
  for (const core::world::Effect& effect : effects) {
    const auto* const logged = core::base::get_if<core::world::Logged>(&effect);
    if (logged == nullptr || logged->message != core::log_line::transfer_started) continue;
    hand_overs_[node] = {at, ""};
    for (const core::world::LogField& field : logged->fields)
      if (field.key == "id") hand_overs_[node].to = field.value;
  }
}

void Watch::committed(const Commit& seen) {
  Commit commit = seen;
  const std::size_t region = cluster_.region_of(seen.sight.node);
  commit.before = &known_[region];
  command_points_.committed(commit);
  ask(Hook::committed, &Rule::committed, commit, seen.sight.node);
  if (commit.command == nullptr) return;
  if (on_command) on_command(commit);
  jobs(region).committed(commit);
  note_job_rules(seen.sight.node, region);
}

}  // namespace simulator::checkers
