#include "simulator/rules/table.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "simulator/rules/cluster/alerts.hpp"
#include "simulator/rules/cluster/audited.hpp"
#include "simulator/rules/cluster/diagnosis.hpp"
#include "simulator/rules/cluster/ending.hpp"
#include "simulator/rules/cluster/metadata_use.hpp"
#include "simulator/rules/cluster/node_facts.hpp"
#include "simulator/rules/cluster/node_identities.hpp"
#include "simulator/rules/cluster/node_state.hpp"
#include "simulator/rules/cluster/peers.hpp"
#include "simulator/rules/cluster/readable.hpp"
#include "simulator/rules/cluster/root_keys.hpp"
#include "simulator/rules/cluster/shared.hpp"
#include "simulator/rules/cluster/wrapped_keys.hpp"
#include "simulator/rules/gossip/no_false.hpp"
#include "simulator/rules/gossip/rate.hpp"
#include "simulator/rules/raft/checkers.hpp"
#include "simulator/rules/raft/durable_log.hpp"
#include "simulator/rules/raft/electable.hpp"
#include "simulator/rules/raft/history.hpp"
#include "simulator/rules/raft/level.hpp"
#include "simulator/rules/raft/reach.hpp"
#include "simulator/rules/raft/state_hash.hpp"
#include "simulator/rules/raft/steady.hpp"
#include "simulator/rules/raft/trust.hpp"
#include "simulator/rules/readers/readers.hpp"
#include "simulator/rules/silence/silence.hpp"
#include "simulator/rules/tasks/closed_ports.hpp"
#include "simulator/rules/tasks/cut_off.hpp"
#include "simulator/rules/tasks/device_users.hpp"
#include "simulator/rules/tasks/dns_answers.hpp"
#include "simulator/rules/tasks/driver_orders.hpp"
#include "simulator/rules/tasks/early_fetches.hpp"
#include "simulator/rules/tasks/mesh.hpp"
#include "simulator/rules/tasks/outlive.hpp"
#include "simulator/rules/tasks/plugin_harm.hpp"
#include "simulator/rules/tasks/recall.hpp"
#include "simulator/rules/tasks/rendered.hpp"
#include "simulator/rules/tasks/serving_lists.hpp"
#include "simulator/rules/tasks/serving_reports.hpp"
#include "simulator/rules/tasks/single_writer.hpp"
#include "simulator/rules/tasks/task_checks.hpp"
#include "simulator/rules/tasks/task_environment.hpp"
#include "simulator/rules/tasks/task_secrets.hpp"
#include "simulator/rules/tasks/task_sockets.hpp"
#include "simulator/rules/tasks/task_starts.hpp"
#include "simulator/rules/tasks/task_templates.hpp"
#include "simulator/rules/tasks/task_volumes.hpp"
#include "simulator/rules/tasks/undisturbed.hpp"
#include "simulator/rules/watch/rest_watch.hpp"
#include "simulator/rules/watch/rule_setup.hpp"

namespace simulator::checkers {
namespace {

std::size_t setup_argument(std::size_t number) { return number; }
template <class Part>
Part& setup_argument(Part* part) {
  return *part;
}

// Constructs a rule from the listed members of RuleSetup.
template <class Class, auto... Members>
std::unique_ptr<Rule> rule_from([[maybe_unused]] RuleSetup& setup) {
  return std::make_unique<Class>(setup_argument(setup.*Members)...);
}

std::unique_ptr<Rule> make_history(RuleSetup& setup) {
  auto history = std::make_unique<History>(setup.servers);
  history->begin_after(setup.first_snapshot);
  history->pure_results = setup.cluster->pure_results();
  history->on_commit = setup.on_commit;
  setup.history = history.get();
  return history;
}

std::unique_ptr<Rule> make_log_match(RuleSetup& setup) {
  auto match = std::make_unique<LogMatch>(setup.servers);
  match->rule().begin_after(setup.first_snapshot);
  return match;
}

std::unique_ptr<Rule> make_node_state(RuleSetup& setup) {
  const auto server = effective_config(true, {&setup.scenario->cluster.config}).server;
  return std::make_unique<NodeState>(*setup.cluster, setup.region,
                                     NodeState::Heartbeats{.min_ttl = server.min_heartbeat_ttl,
                                                           .grace = server.heartbeat_grace,
                                                           .failover_ttl = server.longest_failover_ttl(),
                                                           .max_per_second = server.max_heartbeats_per_second});
}

std::unique_ptr<Rule> make_task_checks(RuleSetup& setup) {
  const Scenario& scenario = *setup.scenario;
  const bool checks_can_fail = std::ranges::any_of(scenario.tasks, [](const auto& task) {
    return task.second.turns_unhealthy.high > 0 || task.second.never_healthy;
  });
  const auto fails_checks = [](const auto& entry) { return core::base::holds_alternative<FailChecks>(entry.action); };
  const bool injects_failures =
      std::ranges::any_of(scenario.timeline, fails_checks) || std::ranges::any_of(scenario.nemeses, fails_checks);
  if (!checks_can_fail && !injects_failures && !scenario.cluster.consul && !scenario.cluster.mesh) return nullptr;
  return std::make_unique<TaskChecks>(*setup.cluster, *setup.coverage, true);
}

std::unique_ptr<Rule> make_dns_answers(RuleSetup& setup) {
  auto rule = std::make_unique<DnsAnswers>(*setup.cluster, setup.region, *setup.known_serving, *setup.committed,
                                           *setup.coverage);
  return rule->has_clients() ? std::move(rule) : nullptr;
}

constexpr RuleRow cluster_rows[] = {
    // Raft
    {"ELECT", "No term has two leaders.", Scope::region, rule_from<Elect, &RuleSetup::servers>},
    {"LOGMATCH", "Logs that share an entry share all earlier entries.", Scope::region, make_log_match},
    {"SMSAFE", "Servers commit the same entries.", Scope::region, make_history},
    {"COMPLETE", "Leaders have all committed entries.", Scope::region,
     rule_from<Complete, &RuleSetup::servers, &RuleSetup::history>},
    {"IMMUTABLE", "Committed entries never change.", Scope::region,
     rule_from<Immutable, &RuleSetup::servers, &RuleSetup::history>},
    {"DURABLE", "Acknowledged writes survive power loss.", Scope::region, rule_from<Durable, &RuleSetup::disks>},
    {"PREFIX", "Entries are logged, then committed, then applied or compacted.", Scope::region, rule_from<Prefix>},
    {"MONO", "Terms, votes and indexes never go back.", Scope::region, rule_from<Mono, &RuleSetup::servers>},
    {"STATEHASH", "Servers reach the same state.", Scope::region, rule_from<StateHash>},
    {"LEVEL", "Every server's release understands every log entry.", Scope::region,
     rule_from<Level, &RuleSetup::cluster, &RuleSetup::region>},
    {"QUORUM", "Committed entries are on a majority of disks.", Scope::region, rule_from<Quorum, &RuleSetup::disks>},
    {"TRUST", "With TLS, unauthorized messages change nothing.", Scope::region, rule_from<Trust>},
    {"QUORUM", "Membership changes one step at a time.", Scope::region, rule_from<Changes, &RuleSetup::servers>},
    {"STEADY", "A leader connected to a majority is not deposed.", Scope::region,
     rule_from<Steady, &RuleSetup::servers, &RuleSetup::health>},
    {"HEAL", "A connected majority elects a leader.", Scope::region,
     rule_from<Electable, &RuleSetup::region, &RuleSetup::health>},
    {"HEAL", "A leader without a majority steps down.", Scope::cluster, rule_from<Reach, &RuleSetup::servers>},
    {"ACK", "Acknowledged entries are the leader's, and are on the follower's disk.", Scope::region,
     rule_from<Matches, &RuleSetup::disks>},
    {"PEERS", "Servers are promoted and removed as autopilot's settings say, and a failed third voter keeps its vote.",
     Scope::region,
     [](RuleSetup& setup) { return make_peers(*setup.cluster, setup.region, *setup.past, setup.coverage); }},
    // Only in `nomad-sim raft`, which sees Raft's messages
    {"VOTE", "Servers vote, campaign and change terms exactly when they should."},
    {"READINDEX", "A read is confirmed by a quorum's replies to later heartbeats."},
    {"REPLICATE", "A leader sends and commits entries promptly, and within its limits."},
    {"LEASE", "A leader keeps its lease and its role only while a quorum answers."},
    {"TRANSFER", "Leadership goes to an up-to-date voter, or the transfer ends in time."},
    {"PROPOSE", "A proposal is appended unchanged, or refused for a true reason."},
    {"CONFIG", "A server uses and announces the last configuration of its log."},
    {"COMPACT", "Snapshots replace only the entries that they should."},
    {"INPUT", "Invalid Raft messages change nothing."},
    // Gossip
    {"NOFALSE", "Gossip declares no healthy member dead.", Scope::cluster, rule_from<NoFalse, &RuleSetup::servers>},
    {"LEFT", "Departed members stay `left` until they restart.", Scope::cluster, rule_from<Left, &RuleSetup::servers>},
    {"RATE", "Message rates and queues are bounded.", Scope::cluster, rule_from<Rate, &RuleSetup::servers>},
    // Servers and nodes
    {"READABLE", "Each server can decrypt all its variables.", Scope::region, rule_from<Readable, &RuleSetup::servers>},
    {"REST",
     "At rest, no duty of the leader has a command for any key, scheduling any job gives an empty plan, and nothing "
     "waits for an instance that cannot come.",
     Scope::region, [](RuleSetup& setup) { return make_rest(setup.region); }},
    {"SHARED", "Replicated objects eventually match the authoritative region.", Scope::region,
     rule_from<Shared, &RuleSetup::cluster, &RuleSetup::region>},
    {"IDENTITY", "A connected client has a valid identity.", Scope::region,
     rule_from<NodeIdentities, &RuleSetup::cluster, &RuleSetup::region, &RuleSetup::coverage>},
    {"FACTS", "A client registers its true fingerprint, and keeps its ID as long as it has its data directory.",
     Scope::region, rule_from<NodeFacts, &RuleSetup::cluster, &RuleSetup::scenario>},
    {"METADATA", "An agent contacts a cloud's metadata service only if its configuration names the cloud.",
     Scope::cluster, rule_from<MetadataUse>},
    {"PRIVATE", "With `private_services`, a task's unpublished ports are closed from before its start until its end.",
     Scope::cluster, rule_from<ClosedPorts>},
    {"KEYS", "One root key is active.", Scope::region, rule_from<RootKeys, &RuleSetup::region, &RuleSetup::scenario>},
    {"WRAPPED", "With Vault's transit engine, no root key is stored in clear.", Scope::region,
     rule_from<WrappedKeys, &RuleSetup::region, &RuleSetup::scenario>},
    {"NODESTATE", "The leader detects down nodes in time.", Scope::region, make_node_state},
    {"DIAGNOSIS",
     "The diagnosis names each injected defect once, omits no lasting fault, and calls no job healthy whose instances "
     "do not serve.",
     Scope::region,
     [](RuleSetup& setup) { return make_diagnosis(*setup.cluster, *setup.known_serving, *setup.committed); }},
    {"ALERT",
     "The webhook accepts every announced problem in the end, and none counts as delivered before that. A webhook that "
     "keeps failing is a problem.",
     Scope::region,
     [](RuleSetup& setup) {
       return make_alerts(*setup.cluster, *setup.scenario, setup.region, *setup.committed, *setup.coverage);
     }},
    {"SILENCE",
     "While visitors fail, or a job, drain, launch or member stays short of what was asked without progress, a problem "
     "names it within a minute. A problem ends when its job or machine is well.",
     Scope::region,
     [](RuleSetup& setup) {
       return make_silence(*setup.cluster, setup.region, *setup.known_serving, *setup.committed);
     }},
    // Tasks
    {"STEPS", "Tasks start with all their artifacts and templates.", Scope::region,
     rule_from<TaskStarts, &RuleSetup::cluster, &RuleSetup::coverage>},
    {"ORDER", "Tasks start in lifecycle order."},
    {"PORTS", "Tasks start with their ports free."},
    {"FETCHED",
     "A replacement that reports its images and artifacts as fetched has them before its predecessor is signalled.",
     Scope::region, [](RuleSetup& setup) { return make_early_fetches(*setup.cluster); }},
    {"CUTOFF",
     "A client without servers stops allocations when `stop_on_client_after` ends, even across agent restarts and "
     "suspensions.",
     Scope::region, [](RuleSetup& setup) { return make_cut_off(*setup.cluster, *setup.scenario); }},
    {"VOLUMES", "Tasks start with their volumes and sticky data.", Scope::region,
     rule_from<TaskVolumes, &RuleSetup::cluster, &RuleSetup::coverage>},
    {"SECRETS", "Secrets from the provider `sim` reach the task, but not the client's log or disk.", Scope::region,
     rule_from<TaskSecrets, &RuleSetup::cluster, &RuleSetup::coverage>},
    {"WRITER", "A single-writer volume never has two writers.", Scope::region,
     rule_from<SingleWriter, &RuleSetup::cluster, &RuleSetup::coverage>},
    {"TEMPLATES", "Templates match Consul's keys.", Scope::region,
     rule_from<TaskTemplates, &RuleSetup::cluster, &RuleSetup::coverage>},
    {"UNDISTURBED", "A running task's files change only with its job or inputs, not with agent restarts or new tokens.",
     Scope::region, rule_from<Undisturbed, &RuleSetup::cluster, &RuleSetup::coverage>},
    {"OUTLIVE", "A write or a check that its node cannot make does not fail, restart or unlist a running task.",
     Scope::region, [](RuleSetup& setup) { return make_outlive(*setup.cluster); }},
    {"CHECKS", "`check_restart` respects `limit`, `grace` and `shutdown_delay`.", Scope::region, make_task_checks},
    {"HEALTHY", "Allocation health follows the checks."},
    {"LISTED", "Consul lists services, with their ports and tags, while they run."},
    {"DNS",
     "Clients and their standbys answer each DNS query once, only for senders that may ask, and with the instances "
     "that serve, or else the last known ones.",
     Scope::region, make_dns_answers},
    {"SERVING", "Lists of serving instances follow the hosts in time.", Scope::region,
     rule_from<ServingLists, &RuleSetup::cluster, &RuleSetup::known_serving, &RuleSetup::committed,
               &RuleSetup::coverage>},
    {"SERVING", "Clients report checks in time, damp those that flap, and unlist an instance before they signal it.",
     Scope::region,
     rule_from<ServingReports, &RuleSetup::cluster, &RuleSetup::known_serving, &RuleSetup::committed,
               &RuleSetup::coverage>},
    {"TASKAPI", "Running tasks have API sockets, and dead ones do not.", Scope::region,
     rule_from<TaskSockets, &RuleSetup::cluster, &RuleSetup::region>},
    {"MESH", "Tasks and proxies have their Consul tokens, sockets and bootstrap files.", Scope::region,
     rule_from<Mesh, &RuleSetup::region, &RuleSetup::coverage>},
    {"ENV", "Tasks get the specified variables, arguments, user, network, ports and names.", Scope::region,
     rule_from<TaskEnvironment, &RuleSetup::cluster>},
    {"DRIVERS", "Drivers pass on the job's limits and options, and report no running task as ended.", Scope::region,
     [](RuleSetup& setup) { return make_driver_orders(*setup.cluster); }},
    {"RENDERED", "Templates and dispatch payloads have the specified contents, mode and owner.", Scope::region,
     [](RuleSetup& setup) { return make_rendered(*setup.cluster); }},
    {"RECALL", "A restarted client knows what it knew about its allocations, tasks and metadata.", Scope::region,
     [](RuleSetup& setup) { return make_recall(*setup.cluster, *setup.scenario); }},
    {"EXCLUSIVE", "No device is used by two processes at once, and a process gets exactly its task's devices.",
     Scope::region, [](RuleSetup& setup) { return make_device_users(*setup.cluster, *setup.coverage); }},
    {"PLUGINS",
     "A task of an external driver never runs twice. A plugin's fault harms no other driver's task, and heals.",
     Scope::region,
     [](RuleSetup& setup) {
       return make_plugin_harm(*setup.cluster, *setup.scenario, setup.region, *setup.committed, *setup.coverage);
     }},
    // The end of a run
    {"HEAL", "After the faults, there is a leader and writes succeed.", Scope::cluster,
     rule_from<Recovered, &RuleSetup::scenario>},
    {"VIEW", "At the end, all servers know which members are alive."},
    {"COUNT", "At the end, counts are met."},
    {"EVALEND", "At the end, no evaluation is pending, or blocked although there is capacity."},
    {"ORPHAN", "At the end, no task runs without its allocation."},
    {"LEFTOVER", "Finished allocations leave no container, cgroup, CSI mount, download, Consul token or socket."},
    {"CATALOG", "At the end, both providers list exactly the running services."},
    {"NETWORK", "Isolated networks are complete, and removed with their allocation."},
    {"TOKEN", "At the end, running tasks have valid Vault tokens."},
    // Reported by workloads and by the run
    {"AUDIT",
     "With an enforced, unfiltered audit log, each successful write has a durable record. No record has a token.",
     Scope::region, [](RuleSetup& setup) { return make_audited(*setup.cluster); }},
    {"MEMBERS",
     "In a managed cluster, no spent token or revoked key gets in, and all other machines get valid certificates. A "
     "removed server knows no gossip key that the cluster uses a minute later."},
    {"GENERATION",
     "No machine that has met a newer generation obeys an older one. A server that has met a newer or rival one "
     "commits nothing more, and keeps its state. No other server stops, and no machine obeys a drill."},
    {"RETURN", "Every member of a managed cluster that can reach a server is in the cluster again within a minute."},
    {"COPY",
     "A copied disk is refused if it has another machine ID or can reach its original. Otherwise at most one of the "
     "two runs after a minute. A server at a new address votes only after its log could be checked."},
    {"LIN", "Reads and writes are linearizable."},
    {"UPTIME", "While one machine is broken, writes succeed and services run in time. No cut download looks complete."},
    {"VISITOR",
     "A visitor's request fails only while no working instance can be reached, or within the time for that fault."},
    {"READS", "Default API reads are linearizable, and return what was written."},
    {"WRITES", "API writes take effect once and stay. Invalid and conflicting writes change nothing."},
    {"WATCH", "A blocking query returns when its result changes or its wait is over."},
    {"STREAM", "An event stream has no gap and no repeat."},
    {"ACCESS", "A caller sees and does exactly what its token allows at that moment."},
    {"READS", "Lists, summaries, metrics and plans agree with the stored rows.", Scope::region,
     [](RuleSetup& setup) { return readers::make_samples(*setup.scenario, *setup.committed); }},
    {"STREAM", "A restore closes it.", Scope::region,
     [](RuleSetup& setup) { return readers::make_streams(*setup.cluster, *setup.scenario, *setup.committed); }},
    {"WRITES", "A forwarded write is committed at most once.", Scope::region,
     [](RuleSetup& setup) { return readers::make_single_writes(*setup.scenario); }},
    {"COMMAND", "Operator commands succeed on a healthy cluster."},
    {"EXPECT", "The scenario's `expect` entries hold."},
    {"CHECK", "No internal assertion fails, and no agent logs an internal error."},
};

// Names from earlier releases, each with a rule that now makes its checks.
constexpr std::pair<std::string_view, std::string_view> retired_names[] = {
    {"CAP", "PLACE"},           {"CAP", "RESOURCES"},  {"COLLECT", "GARBAGE"},
    {"DEADLINE", "DEPLOYMENT"}, {"DRAINED", "DRAIN"},  {"HEALTHY", "UPDATE"},
    {"LAUNCH", "LAUNCHES"},     {"ROLLOUT", "UPDATE"}, {"EVALEND", "REST"},
};

}  // namespace

std::span<const RuleRow> all_rules() {
  static const std::vector<RuleRow> rows = [] {
    std::vector<RuleRow> out(std::begin(cluster_rows), std::end(cluster_rows));
    for (const RuleRow& row : job_rules()) out.push_back(row);
    return out;
  }();
  return rows;
}

std::vector<std::string_view> rule_names() {
  std::set<std::string_view> names;
  for (const RuleRow& row : all_rules()) names.insert(row.name);
  return {names.begin(), names.end()};
}

bool names_rule(std::string_view written, std::string_view rule) {
  return written == rule || std::ranges::count(retired_names, std::pair(written, rule)) > 0;
}

}  // namespace simulator::checkers
