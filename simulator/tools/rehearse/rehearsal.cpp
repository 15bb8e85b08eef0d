#include "simulator/tools/rehearse/rehearsal.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/api.hpp"
#include "core/api/namespaces/namespaces.hpp"
#include "core/client/store.hpp"
#include "core/describe/json.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/state/restore.hpp"
#include "simulator/drive/faults/director.hpp"
#include "simulator/report/page.hpp"
#include "simulator/rules/watch/promise_watch.hpp"
#include "simulator/scenario/plugins.hpp"
#include "simulator/tools/commands/reporting.hpp"
#include "simulator/tools/rehearse/chains.hpp"
#include "simulator/tools/rehearse/chance_doubts.hpp"
#include "simulator/tools/rehearse/doubt_list.hpp"
#include "simulator/tools/rehearse/group_doubts.hpp"
#include "simulator/tools/rehearse/waiting_jobs.hpp"

namespace simulator::rehearse {
namespace {

using namespace std::chrono_literals;

constexpr Duration look_interval = 100ms;
constexpr Duration setup_timeout = 2min;
constexpr std::size_t archive_chunk_bytes = 1 << 20;

Scenario scenario_of(const Replica& replica, const Plot& plot) {
  Scenario out = plot.scenario;
  out.cluster = replica.cluster;
  return out;
}

// Builds the state to restore from the replica's rows. It keeps the keys and cluster ID of `own`, the simulated
// servers' state, because the simulated clients already use them.
std::expected<core::state::State, std::string> state_of(const Replica& replica, const core::state::State& own) {
  using namespace core::state;
  const std::uint64_t index = std::max(replica.index, own.index());
  std::vector<Record> first;
  if (own.level().level > 1) first.emplace_back(own.level());
  first.emplace_back(SnapshotHead{index, std::vector<std::uint64_t>(common_table_count, index), own.cluster_id()});
  own.rows<RootKeys>("", [&](const Ref<model::RootKey>& key) {
    first.emplace_back(RootKeyRecord{key});
    return true;
  });
  if (own.autopilot() != nullptr) first.emplace_back(AutopilotRecord{own.autopilot()});
  Restore restore;
  for (const std::vector<Record>* const records : {&std::as_const(first), &replica.rows})
    for (const Record& record : *records)
      if (auto added = restore.add(record); !added) return std::unexpected(added.error());
  return std::move(restore).finish();
}

// Returns the longest heartbeat interval of a client. The warm-up must last this long, because a new leader uses the
// long failover TTL for each client until its first heartbeat, while the real leader already uses the normal TTL.
Duration longest_heartbeat(const Cluster& cluster) {
  const auto& server = cluster.plan(0).config->server;
  const Duration by_rate{
      static_cast<std::int64_t>(static_cast<double>(cluster.clients()) / server.max_heartbeats_per_second * 1e9)};
  return 2 * std::max(server.min_heartbeat_ttl, by_rate);
}

// Fills in `rollout` from the job's first deployment after `index`. That deployment belongs to the submitted version; a
// later one may be a rollback.
void describe_rollout(Rollout& rollout, const model::Job& job, const core::state::State& now, std::uint64_t index) {
  core::state::Ref<model::Deployment> first;
  now.deployments_of_job(job.namespace_, job.id, [&](const core::state::Ref<model::Deployment>& one) {
    if (one->create_index > index && (first == nullptr || one->create_index < first->create_index)) first = one;
    return true;
  });
  if (first == nullptr) return;
  rollout.status = core::describe::to_json(first->status).as_string();
  rollout.description = first->status_description;
}

// Marks a registered job that has no deployment as "incomplete" if one of its groups is not fully placed or running.
void judge_without_deployment(Rollout& rollout, const model::Job& job, const std::vector<GroupOutcome>& groups) {
  const auto fails = [](const model::Task& task) { return task.env.contains(failing_variable); };
  for (const GroupOutcome& group : groups) {
    if (rollout.status != "registered" || group.namespace_ != job.namespace_ || group.job != job.id) continue;
    const model::TaskGroup* const wanted = job.find_group(group.group);
    if (wanted == nullptr || group.count == 0) continue;
    if (group.unplaced > 0)
      rollout = {job.id, "incomplete", fmt::format("registered, but {} cannot be placed", group.name())};
    else if (std::ranges::any_of(wanted->tasks, fails) || (group.stays_up() && group.after < group.count))
      rollout = {job.id, "incomplete",
                 fmt::format("registered, but not all instances of {} are running", group.name())};
  }
}

// The copy's namespaces allow every driver and network mode, so the real job is checked against the real namespace.
std::string refusal_by_namespace(const Replica& replica, const JobRef& stand_in) {
  const auto real = replica.namespaces.find(stand_in->namespace_);
  if (real == replica.namespaces.end()) return "";
  return core::api::refusal_of(replica.stand_ins.real_of(stand_in),
                               {.name = real->first, .capabilities = real->second.capabilities});
}

// Only a plugin knows the schema of its `config`. One that the cluster already runs is known to be valid.
void doubt_external_configs(const Replica& replica, const JobRef& stand_in, Outcome& outcome) {
  const model::Job& job = replica.stand_ins.real_of(stand_in);
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks)
      if (is_external_driver(task.driver) && !replica.known_configs.contains(config_text_of(task)))
        outcome.doubts.push_back(
            fmt::format("Only the external driver {} can check the new config of task {} of {}.{}.", task.driver,
                        task.name, job.id, group.name));
}

}  // namespace

Rehearsal::Rehearsal(const Replica& replica, const Plot& plot, std::uint64_t seed, bool with_page)
    : replica_(replica),
      plot_(plot),
      seed_(seed),
      scenario_(scenario_of(replica, plot)),
      choices_(io_sim::Lineage{seed}),
      world_(choices_, {}),
      cluster_(world_, scenario_, {}, choices_),
      operator_(cluster_, choices_),
      watch_(cluster_, scenario_, faults_),
      scripts_(cluster_, scenario_, choices_),
      task_script_(cluster_, replica) {
  cluster_.adjust_config = [](NodeId, core::agent::Config& config) {
    if (config.client) config.client->accepts_restored_node = true;
  };
  if (with_page) {
    cluster_events_.emplace(cluster_);
    world_.watch(&narrator_.emplace(cluster_, page_story_));
  }
  watch_.on_command = [this](const checkers::Commit& commit) { committed(commit); };
  world_.watch(&watch_);
  if (with_page) world_.watch(&recorder_.emplace(cluster_));
}

void Rehearsal::committed(const checkers::Commit& commit) {
  if (observer_) observer_->committed(*commit.command, commit.sight.state);
  if (!narrator_) return;
  const std::vector<report::ClusterEvent> events = cluster_events_->read(commit);
  narrator_->tell(commit.sight.at, events);
  recorder_->committed(commit, events, cluster_events_->state(0));
}

bool Rehearsal::run_for(Duration span) {
  if (violation_) return false;
  try {
    world_.run_until(world_.now() + span);
  } catch (const std::exception& failed) {
    violation_ = checkers::Violation{"CHECK", world_.now(), failed.what()};
  }
  return !violation_;
}

std::string Rehearsal::ask(const std::string& target, std::string body) {
  const auto answer = std::make_shared<std::optional<Operator::Answer>>();
  operator_.request("PUT", target, std::move(body), [answer](const Operator::Answer& got) { *answer = got; });
  while (!*answer)
    if (!run_for(look_interval)) return "an invariant failed";
  return (*answer)->status == 200 ? "" : fmt::format("{}: {} {}", target, (*answer)->status, (*answer)->body);
}

std::string Rehearsal::start_agents() {
  const core::client::Config client;
  for (const Member& member : replica_.members) {
    if (!cluster_.find(member.name)) return fmt::format("the agent configuration for {} is invalid", member.name);
    const NodeId node = *cluster_.find(member.name);
    world_.clock(node).step_wall(replica_.taken - world_.clock_reading(node).wall);
    if (member.node == nullptr) continue;
    const core::client::Store store(client);
    std::vector<core::world::DiskOp> ops = store.put_ids(member.node->id, member.node->secret_id).ops;
    ops.emplace_back(core::world::SyncDirectory{store.directory()});
    world_.disk(node).carry_out(ops);
  }
  watch_.jobs().set_wall(replica_.taken);
  cluster_.start_all();
  const auto is_complete = [&] {
    const auto leader = cluster_.established_leader();
    return leader && cluster_.server(*leader)->state().node_count() == cluster_.clients();
  };
  while (!is_complete())
    if (!run_for(1s) || world_.now() > TrueTime{} + setup_timeout) return "not all clients have registered";
  // Let pending registrations finish, because a registration after the restore would overwrite the restored node.
  run_for(2s);
  for (NodeId node = 0; node < cluster_.servers(); ++node) {
    if (!replica_.members[node].leads || cluster_.leads(node)) continue;
    const std::string id = agent::cli::url_escaped(cluster_.server(node)->id());
    if (std::string error = ask("/v1/operator/raft/transfer-leadership?id=" + id, ""); !error.empty()) return error;
    run_for(1s);
  }
  return cluster_.established_leader() ? "" : "there is no leader";
}

std::string Rehearsal::restore() {
  const core::server::Server& leader = *cluster_.server(*cluster_.established_leader());
  const auto state = state_of(replica_, leader.state());
  if (!state) return state.error();
  const core::raft::SnapshotMeta meta{core::raft::Index{state->index()}, leader.raft()->term(), core::raft::Index{1},
                                      leader.raft()->configuration()};
  auto archive =
      core::server::pack_archive(*core::server::snapshot_of(*state, meta, archive_chunk_bytes), replica_.taken);
  return archive ? ask("/v1/operator/snapshot", std::move(*archive)) : archive.error();
}

std::string Rehearsal::warm_up() {
  std::string error = start_agents();
  // Start at a round time, which makes the report easier to read.
  const Duration earliest =
      world_.now() - TrueTime{} + std::max(longest_heartbeat(cluster_), replica_.settling_time) + 15s;
  const TrueTime begins = TrueTime{} + (earliest / 30s + 1) * 30s;
  task_script_.story_begins_at(begins);
  if (error.empty()) error = restore();
  if (error.empty()) run_for(std::max(begins - world_.now(), Duration{}));
  if (violation_) error = fmt::format("the invariant {} failed: {}", violation_->invariant, violation_->what);
  if (error.empty() && !cluster_.established_leader()) error = "there is no leader";
  if (!error.empty()) return "the simulator cannot build this cluster: " + error;
  // Stop the dead servers only now, so that autopilot has not removed them and they still count towards the quorum.
  for (NodeId node = 0; node < cluster_.servers(); ++node) {
    if (replica_.members[node].alive) continue;
    faults_.begin();
    world_.lose_power(node);
  }
  world_.watch(&observer_.emplace(cluster_, replica_));
  return "";
}

// Schedules the steps that the director does not support. Adds one entry per job to `rollouts`.
void Rehearsal::begin_own_steps(Story& story, std::vector<Rollout>& rollouts) {
  if (!plot_.added.empty())
    story.tell(world_.now(), fmt::format("the cluster grows by {}", counted(plot_.added.size(), "new node")));
  for (const std::string& id : plot_.added)
    operator_.request("PUT", fmt::format("/v1/node/{}/eligibility", id), R"({"Eligibility":"eligible"})",
                      [](const auto&) {});
  for (const Registration& registration : plot_.registrations) {
    const model::Job& job = *registration.job;
    const std::size_t number = rollouts.size();
    rollouts.push_back({job.id, "not registered", refusal_by_namespace(replica_, registration.job)});
    if (!rollouts.back().description.empty()) continue;
    // This callback also receives the error responses of attempts that the operator retries.
    const auto answered = [&rollouts, &job, number](const Operator::Answer& answer) {
      if (answer.status == 0) return;
      rollouts[number] =
          answer.status == 200 ? Rollout{job.id, "registered", ""} : Rollout{job.id, "not registered", answer.body};
    };
    world_.at(world_.now() + registration.at, [this, &story, &job, answered] {
      story.tell(world_.now(), fmt::format("the job {} is submitted", job.id));
      const boost::json::object body{{"Job", core::describe::to_json(job)}};
      operator_.request("PUT", "/v1/jobs?namespace=" + agent::cli::url_escaped(job.namespace_),
                        boost::json::serialize(body), answered, 0, answered);
    });
  }
}

void Rehearsal::add_doubts(Outcome& outcome) const {
  if (violation_)
    outcome.doubts.push_back(fmt::format("The run ended early, because the invariant {} failed: {}",
                                         violation_->invariant, violation_->what));
  if (const auto& rule = watch_.violation()) {
    outcome.doubts.push_back(fmt::format("The invariant {} failed in the copy: {}", rule->invariant, rule->what));
    outcome.doubt_scopes.push_back({outcome.doubts.back(), {}});
  }
  add_new(outcome.doubts, replica_.doubts);
  add_new(outcome.doubts, plot_.doubts);
  std::vector<std::string> fewer;
  std::vector<std::string> more;
  for (const GroupOutcome& group : outcome.groups) {
    if (!group.stays_up()) continue;
    const auto found = replica_.running.find(group_key_of(group));
    const std::int32_t really = found == replica_.running.end() ? 0 : found->second;
    if (group.before < (group.type == "system" ? really : std::min(really, group.count))) fewer.push_back(group.name());
    if (group.before > really) more.push_back(group.name());
  }
  if (!fewer.empty())
    outcome.doubts.push_back(
        fmt::format("Fewer instances of {} run in the simulator than in the cluster.", list_text(fewer)));
  if (!more.empty())
    outcome.assumptions.push_back(
        fmt::format("Pending instances of {} start before the rehearsal begins.", list_text(more)));
}

// Adds a warning to `outcome.doubts` if the rehearsal ends before the servers notice a fault, or during a drain or a
// deployment.
void Rehearsal::doubt_early_end(Outcome& outcome) const {
  const auto leader = cluster_.established_leader();
  if (!leader) return;
  std::vector<std::string> unnoticed;
  std::vector<std::string> draining;
  for (const Member& member : std::span(replica_.members).subspan(cluster_.servers())) {
    const model::Node& captured = *member.node;
    const auto node = observer_->state().node(captured.id);
    if (node == nullptr || node->status != model::NodeStatus::ready) continue;
    if (!world_.is_up(*cluster_.find(member.name))) unnoticed.push_back(node->name);
    if (node->drain_strategy && !captured.drain_strategy) draining.push_back(node->name);
  }
  const auto& settings = cluster_.plan(0).config->server;
  const Duration time_to_notice = outcome.leaderless_for > Duration{}
                                      ? settings.longest_failover_ttl()
                                      : longest_heartbeat(cluster_) + settings.heartbeat_grace;
  if (world_.network().cuts() > 0 && plot_.scenario.until <= time_to_notice) unnoticed.emplace_back("the partition");
  if (!unnoticed.empty())
    outcome.doubts.push_back(
        fmt::format("The rehearsal ends before the servers react to {}. Use a longer -for.", list_text(unnoticed)));
  if (!draining.empty())
    outcome.doubts.push_back(fmt::format(
        "The rehearsal ends during the drain of {}. Use a longer -for or a shorter -deadline.", list_text(draining)));
  for (const Rollout& rollout : outcome.rollouts)
    if (rollout.status == "running")
      outcome.doubts.push_back(fmt::format(
          "The rehearsal ends during the deployment of {}. Use a longer -for, or set auto_promote if it has canaries.",
          rollout.job));
}

// Whether the group is below its count only because instances are still starting, or their loss is not noticed yet.
bool Rehearsal::is_recovering(const GroupOutcome& group) const {
  if (!group.stays_up() || group.after >= group.count || !cluster_.established_leader()) return false;
  std::int32_t hopeful = 0;
  observer_->state().allocs_of_job(group.namespace_, group.job, [&](const core::state::Ref<model::Allocation>& alloc) {
    const auto has_restarted = [](const auto& task) { return task.second.restarts > 0; };
    if (alloc->task_group == group.group && !alloc->terminal() &&
        alloc->client_status != model::ClientStatus::unknown && !replica_.failing.contains(alloc->id) &&
        !replica_.nomad.has_stopped(*alloc) && std::ranges::none_of(alloc->task_states, has_restarted))
      ++hopeful;
    return true;
  });
  return hopeful >= group.count;
}

// What is still under way when the time is up has not failed. It is judged as if it succeeded now, and gets a doubt.
// So is a time that rests on assumed settings.
void Rehearsal::judge_what_has_ended(Outcome& outcome) const {
  const bool assumes_heartbeats = !replica_.knows_heartbeats && observer_->fastest_detection();
  Outcome at_best = outcome;
  for (Rollout& rollout : at_best.rollouts)
    if (rollout.status == "running") rollout.status = "successful";
  for (GroupOutcome& group : at_best.groups) {
    if (is_recovering(group)) group.after = group.count;
    if (assumes_heartbeats && group.lost > 0) group.below_count_for = {};
  }
  judge(plot_.expectations, at_best);
  outcome.error = at_best.error;
  outcome.failed = at_best.failed;
  DoubtList doubts(plot_, outcome);
  for (const GroupOutcome& group : outcome.groups)
    if (is_recovering(group))
      doubts.add_if_touching(group, {"The rehearsal ends while ", " is recovering. Use a longer -for."},
                             {.recovery = true});
  for (const GroupOutcome& group : outcome.groups)
    if (assumes_heartbeats && group.lost > 0)
      doubts.add_if_touching(group, {"The heartbeat settings are unknown, so ", " may recover sooner or later."},
                             {.outages = true});
  std::move(doubts).finish();
}

// A node may be lost at any moment between two heartbeats, whose interval is random too.
Duration Rehearsal::later_detection() const {
  const Duration latest = longest_heartbeat(cluster_) + cluster_.plan(0).config->server.heartbeat_grace;
  return std::max(latest - observer_->fastest_detection().value_or(latest), Duration{});
}

Outcome Rehearsal::play(const std::vector<Entry>& more) {
  const TrueTime began = world_.now();
  const core::state::State before = observer_->state();
  const std::uint64_t first_index = before.index();
  scenario_.timeline.insert(scenario_.timeline.end(), more.begin(), more.end());
  postpone(scenario_, began - TrueTime{});
  std::vector<StoryLine> told;
  Story story(nullptr, &told);
  Happenings happenings(cluster_);
  Expectations expectations(cluster_, scenario_, happenings);
  world_.watch(&happenings);
  world_.watch(&expectations);
  Director director(
      Stage{cluster_, operator_, story, scenario_, happenings, expectations, watch_.health(), faults_, choices_});
  director.begin();
  std::vector<Rollout> rollouts;
  begin_own_steps(story, rollouts);
  while (world_.now() < TrueTime{} + scenario_.until && run_for(look_interval)) observer_->look();

  const std::vector<Departure> departures = observer_->departures();
  Outcome out = observer_->outcome(departures);
  out.risks = replica_.risks;
  out.chains = chains_of(out.groups, departures, replica_.stand_ins.dependencies(), observer_->variables_changed());
  out.seed = seed_;
  out.rollouts = std::move(rollouts);
  for (std::size_t i = 0; i < out.rollouts.size(); ++i) {
    describe_rollout(out.rollouts[i], *plot_.registrations[i].job, observer_->state(), first_index);
    describe_wait(out.rollouts[i], *plot_.registrations[i].job, observer_->state());
    doubt_external_configs(replica_, plot_.registrations[i].job, out);
    judge_without_deployment(out.rollouts[i], *plot_.registrations[i].job, out.groups);
  }
  for (auto line = told.rbegin(); line != told.rend(); ++line) {
    out.story.insert(out.story.begin(), {line->at - began, line->text});
    page_lines_.push_back(*line);
  }
  std::ranges::stable_sort(out.story, {}, &Line::at);
  page_lines_.push_back({began, "the rehearsal begins"});
  add_new(out.assumptions, task_script_.assumptions());
  add_doubts(out);
  doubt_early_end(out);
  add_new(out.doubts, doubts_of_waits(before, observer_->state()));
  judge_what_has_ended(out);
  std::vector<std::string> unmet = expectations.missing();
  if (expectations.fallen()) unmet.insert(unmet.begin(), *expectations.fallen());
  if (director.failed_command()) unmet.push_back(*director.failed_command());
  if (!unmet.empty()) out.failed.push_back({scenario_.file, unmet.front()});
  if (violation_) out.failed.clear();
  replica_.nomad.add_differences(replica_, plot_, before, observer_->state(), out);
  add_group_doubts(
      replica_, plot_,
      {departures, task_script_.used_times(), later_detection(), observer_->variables_changed(), &observer_->state()},
      out);
  add_chance_doubts(replica_, plot_, before, observer_->state(), out);
  for (const Rollout& rollout : out.rollouts) {
    if (rollout.status != "not registered") continue;
    if (out.leaderless_for == Duration{} && !rollout.description.empty())
      out.error = fmt::format("the servers rejected job {}: {}", rollout.job, rollout.description);
    out.doubts.push_back(fmt::format("The job {} was never registered.", rollout.job));
  }
  std::erase_if(out.groups, [](const GroupOutcome& group) { return !group.is_affected(); });
  for (const FailedExpectation& failed : out.failed)
    page_failures_.push_back({"EXPECT", world_.now(), failed.expectation + ": " + failed.why});
  if (violation_) page_failures_.push_back(*violation_);
  return out;
}

std::string Rehearsal::page() {
  narrator_->finish(world_.now());
  std::ranges::stable_sort(page_lines_, {}, &StoryLine::at);
  const report::Timeline timeline = recorder_->finish(std::move(page_lines_), page_failures_);
  RunResult result;
  result.violations = page_failures_;
  result.lineage = {seed_};
  result.trace_hash = world_.trace_hash();
  result.events = world_.events();
  result.servers = cluster_.servers();
  result.clients = cluster_.clients();
  result.virtual_time = world_.now() - TrueTime{};
  report::ScenarioOutcome about;
  about.name = "rehearsal";
  about.about = fmt::format("A rehearsal on a copy of the region {}.", scenario_.cluster.region);
  return report::html_page(timeline, about, commands::outcome_of(result, timeline, ""));
}

}  // namespace simulator::rehearse
