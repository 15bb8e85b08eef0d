// The table of the language. Reading, problems, suggestions and the JSON Schema all come from it; what is not told here
// is not in the language. The order is that of the README.
#include "simulator/scenario/language.hpp"

#include <boost/json/array.hpp>

#include "simulator/scenario/action_keys.hpp"
#include "simulator/scenario/describe.hpp"
#include "simulator/scenario/groups.hpp"
#include "simulator/scenario/host_keys.hpp"
#include "simulator/scenario/node_names.hpp"
#include "simulator/scenario/rules.hpp"
#include "simulator/scenario/visitor_keys.hpp"

namespace simulator {
namespace {

namespace json = boost::json;

json::array required_keys(std::initializer_list<std::string_view> names) {
  json::array out;
  for (const std::string_view name : names) out.emplace_back(name);
  return out;
}
json::object requires_keys(std::initializer_list<std::string_view> names) {
  return {{"required", required_keys(names)}};
}

}  // namespace

// --- the cluster ---
void describe(Keys<NodeGroup>& keys) {
  keys.named("the group of nodes")
      .key("count", &NodeGroup::count, "number of nodes")
      .key("name", &NodeGroup::names,
           "the node's name, or a list with one name for each node (default: server-N or client-N); a number replaces "
           "\"*\"; otherwise, with a count above 1, \"-N\" is inserted before the first dot")
      .key(
          "region", &NodeGroup::region,
          "overrides the cluster's region; each region has its own leader and scheduler, and all share one gossip pool")
      .key("region_name", &NodeGroup::region_name,
           "the region name in these agents' configuration (default: \"region\"); reusing another region's name "
           "creates a separate cluster that does not join that region automatically")
      .key("datacenter", &NodeGroup::datacenter, "overrides the cluster's datacenter")
      .key("rack", &NodeGroup::rack, "rack of these nodes (default: spread across the cluster's racks)")
      .key("class", &NodeGroup::node_class, "node_class of these clients")
      .key("pool", &NodeGroup::pool, "node_pool of these clients")
      .key("meta", &NodeGroup::meta, "client.meta of these clients")
      .key("machine", &NodeGroup::machine, "replaces the cluster's machine")
      .key("config", &NodeGroup::config, "agent settings that override the cluster's config")
      .place(&NodeGroup::place)
      .check(check_group);
}

void describe(Keys<NodeOverride>& keys) {
  keys.named("the node")
      .key("config", &NodeOverride::config, "agent settings that override the group's config")
      .key("machine", &NodeOverride::machine, "replaces the group's machine")
      .key("drift", &NodeOverride::drift, "exact drift rate of the node's clocks")
      .key("offset", &NodeOverride::offset, "exact offset of the node's wall clock")
      .key("slow_by", &NodeOverride::slow_by, "delay added to every operation on the node")
      .place(&NodeOverride::place);
}

void describe(Keys<DnsPlan>& keys) {
  keys.named("the name server")
      .key("addresses", &DnsPlan::addresses,
           "maximum number of addresses per response, chosen at random each time (default: all)")
      .key("fails", &DnsPlan::fails, "fraction of lookups that fail")
      .key("takes", &DnsPlan::takes, "how long a lookup takes");
}

void describe(Keys<ClusterPlan>& keys) {
  keys.named("the cluster")
      .key("servers", &ClusterPlan::servers, "the servers; a range gives a random count")
      .key("clients", &ClusterPlan::clients, "the clients, in the same form as \"servers\"")
      .key("shape", &ClusterPlan::shape,
           "separate (default); combined: each server's agent is also one of the first clients, and has both names; "
           "single: only the first server and client exist, as one agent")
      .key("managed", &ClusterPlan::managed,
           "one region that `nomad cluster init` and `join` make, with certificates that live this long; machines keep "
           "joining and leaving, the CA is replaced, and an operator repairs what cannot return by itself")
      .key("tls", &ClusterPlan::tls, "agents use TLS for RPC, and verify each other's roles")
      .key("acls", &ClusterPlan::acls, "enables and bootstraps ACLs; operators use the management token")
      .key("spares", &ClusterPlan::spares,
           "extra servers that stay off until they join; they are numbered after the other servers")
      .key("region", &ClusterPlan::region, "region of the spares, and default region of the groups")
      .key("datacenter", &ClusterPlan::datacenter, "default datacenter of the groups")
      .key("racks", &ClusterPlan::racks, "number of racks per datacenter, named rack-1 and so on")
      .key("machine", &ClusterPlan::machine, "hardware and software of the clients")
      .key("config", &ClusterPlan::config, "the agents' settings, as in their configuration file")
      .key("nodes", &ClusterPlan::nodes, "overrides for individual nodes, by name")
      .key("log_segment", &ClusterPlan::log_segment, "size of a Raft log segment on disk")
      .key("append_entries", &ClusterPlan::append_entries, "maximum entries per AppendEntries message")
      .key("append_bytes", &ClusterPlan::append_bytes,
           "maximum bytes per AppendEntries message; at least one entry is always sent")
      .key("level", &ClusterPlan::level,
           "runs the servers as an older release with this feature level; 0 is the current release")
      .key("consul", &ClusterPlan::consul, "runs a Consul agent on each client")
      .key("mesh", &ClusterPlan::mesh,
           "runs Consul with Connect and ACLs on each machine, for services and tasks to log in to")
      .key("vault", &ClusterPlan::vault, "runs a Vault server for tasks to log in to")
      .key("vault_token_ttl", &ClusterPlan::vault_token_ttl, "how long a Vault token can be renewed (default: 5m)")
      .key("dns", &ClusterPlan::dns,
           "agents join through one DNS name per region in retry_join, which resolves to the running servers (default: "
           "they use addresses)")
      .key("rsa", &ClusterPlan::rsa,
           "root keys sign with RSA, as in real agents, which makes short runs much slower (default: Ed25519)")
      .key("transit", &ClusterPlan::transit,
           "the servers wrap their root keys with Vault's transit engine; needs vault")
      .check(check_cluster);
}

// --- the world ---
namespace {

template <class T, class Outer>
void link_keys(Keys<T>& keys, LinkPlan Outer::* link) {
  keys.key("latency", link, &LinkPlan::latency, "one-way latency")
      .key("loss", link, &LinkPlan::loss, "packet loss rate; connections retransmit with backoff and eventually break")
      .key("duplication", link, &LinkPlan::duplication, "fraction of datagrams that are duplicated")
      .key("reordering", link, &LinkPlan::reordering, "fraction of datagrams that are reordered")
      .key("reorder_by", link, &LinkPlan::reorder_by, "maximum reordering delay")
      .key("bandwidth", link, &LinkPlan::bandwidth, "bandwidth in each direction; excess traffic is queued")
      .key("mtu", link, &LinkPlan::mtu, "maximum packet size in bytes; larger datagrams are fragmented");
}

}  // namespace

void describe(Keys<LinkPlan>& keys) {
  keys.named("the link")
      .key("latency", &LinkPlan::latency, "one-way latency")
      .key("loss", &LinkPlan::loss, "packet loss rate; connections retransmit with backoff and eventually break")
      .key("duplication", &LinkPlan::duplication, "fraction of datagrams that are duplicated")
      .key("reordering", &LinkPlan::reordering, "fraction of datagrams that are reordered")
      .key("reorder_by", &LinkPlan::reorder_by, "maximum reordering delay")
      .key("bandwidth", &LinkPlan::bandwidth, "bandwidth in each direction; excess traffic is queued")
      .key("mtu", &LinkPlan::mtu, "maximum packet size in bytes; larger datagrams are fragmented")
      .check(check_link);
}

void describe(Keys<GroupLinkPlan>& keys) {
  keys.named("the links between groups")
      .key("from", &GroupLinkPlan::from, "the nodes at one end of the links")
      .required()
      .key("to", &GroupLinkPlan::to, "the nodes at the other end of the links")
      .required()
      .place(&GroupLinkPlan::place)
      .check(check_links_between);
  link_keys(keys, &GroupLinkPlan::link);
}

void describe(Keys<NetworkPlan>& keys) {
  keys.named("the network");
  link_keys(keys, &NetworkPlan::everywhere);
  keys.key("loopback", &NetworkPlan::loopback, "the link from a node to itself")
      .key("same_rack", &NetworkPlan::same_rack, "links between nodes in the same rack")
      .key("same_datacenter", &NetworkPlan::same_datacenter, "links between racks in the same datacenter")
      .key("between_datacenters", &NetworkPlan::between_datacenters, "links between datacenters in the same region")
      .key("between_regions", &NetworkPlan::between_regions,
           "links between regions; unset values come from between_datacenters")
      .key("between", &NetworkPlan::between,
           "links between specific groups of nodes, which override the other link settings")
      .check(check_network);
}

void describe(Keys<DiskPlan>& keys) {
  keys.named("the disks")
      .key("write", &DiskPlan::write, "how long a batch of writes takes")
      .key("sync", &DiskPlan::sync, "additional time that a sync takes")
      .key("slow", &DiskPlan::slow, "fraction of syncs that are slow")
      .key("slow_by", &DiskPlan::slow_by, "maximum duration of a slow sync")
      .key("hang", &DiskPlan::hang, "probability that a batch of writes or a read hangs")
      .key("hang_for", &DiskPlan::hang_for, "duration of a disk hang")
      .key("capacity", &DiskPlan::capacity, "size of each disk")
      .key("write_errors", &DiskPlan::write_errors, "fraction of writes that fail")
      .key("sync_errors", &DiskPlan::sync_errors, "fraction of syncs that fail")
      .key("lost", &DiskPlan::lost, "fraction of synced writes that are silently lost")
      .key("misdirected", &DiskPlan::misdirected, "fraction of writes that go to the wrong offset in the file")
      .key("corrupt", &DiskPlan::corrupt, "fraction of writes that are stored with a flipped bit")
      .check(check_disks);
}

void describe(Keys<ClockPlan>& keys) {
  keys.named("the clocks")
      .key("drift", &ClockPlan::drift, "maximum drift rate of each clock, in either direction")
      .key("offset", &ClockPlan::offset, "maximum offset of each wall clock, in either direction")
      .check(check_clocks);
}

void describe(Keys<HostPlan>& keys) {
  keys.named("the hosts")
      .key("slow", &HostPlan::slow, "probability that a machine is slow throughout")
      .key("slow_by", &HostPlan::slow_by, "delay added to every operation on a slow machine")
      .key("compute", &HostPlan::compute, "duration of a long computation, such as an evaluation")
      .key("step", &HostPlan::step, "duration of one computation step of an API request or a template");
}

// --- what happens when ---
void describe(Keys<Entry>& keys) {
  keys.named("an entry of the timeline")
      .key("at", &Entry::at, "time of the action; a range gives a random time")
      .key("every", &Entry::every, "repeats the action at this interval; a range gives a random interval each time")
      .key("after", &Entry::after, "runs the action after this event, once or up to \"times\" times")
      .key("from", &Entry::from, "start of the period in which \"every\" or \"after\" applies")
      .key("to", &Entry::to, "end of the period in which \"every\" or \"after\" applies")
      .key("delay", &Entry::delay, "delay between the \"after\" event and the action")
      .key("skip", &Entry::skip, "number of \"after\" events to ignore first; a range gives a random number")
      .key("times", &Entry::times,
           "maximum number of times to run the action; with an \"at\" range, each time is drawn separately")
      .key("chance", &Entry::chance, "probability that a run includes this entry")
      .key("for", &Entry::lasts, "time until the action is undone")
      .place(&Entry::place)
      .one_of_kinds("action", &Entry::action)
      .rule("anyOf", json::array{requires_keys({"at"}), requires_keys({"every"}), requires_keys({"after"})})
      .check(check_entry);
}

void describe(Keys<Nemesis>& keys) {
  keys.named("a nemesis")
      .key("rate", &Nemesis::rate, "average rate of faults; the intervals are random")
      .key("when", &Nemesis::after, "injects the fault on this event instead of at a rate")
      .key("odds", &Nemesis::odds, "fraction of \"when\" events that trigger the fault")
      .key("delay", &Nemesis::delay, "delay between the \"when\" event and the fault")
      .key("budget", &Nemesis::budget, "maximum number of faults")
      .key("at_once", &Nemesis::at_once, "maximum concurrent faults; needs \"for\"")
      .key("keep_quorum", &Nemesis::keep_quorum,
           "skips a fault that stops servers if the quorum can spare none (default: true)")
      .key("from", &Nemesis::from, "when the nemesis starts")
      .key("to", &Nemesis::to, "when the nemesis stops")
      .key("chance", &Nemesis::chance, "probability that a run includes this nemesis")
      .key("for", &Nemesis::lasts, "duration of each fault")
      .place(&Nemesis::place)
      .one_of_kinds("action", &Nemesis::action)
      .rule("anyOf", json::array{requires_keys({"rate"}), requires_keys({"when"})})
      .check(check_nemesis);
}

void describe(Keys<RegisterPlan>& keys) {
  keys.named("the registers")
      .key("registers", &RegisterPlan::registers,
           "number of registers; they are jobs without allocations, named register-1 and so on")
      .key("clients", &RegisterPlan::clients,
           "number of clients that read and write the registers, each with one request at a time")
      .key("pause", &RegisterPlan::pause, "time between a response and the client's next request")
      .key("reads", &RegisterPlan::reads, "fraction of requests that are reads")
      .key("stale", &RegisterPlan::stale, "fraction of reads that are stale reads; the rest are consistent")
      .key("conditional", &RegisterPlan::conditional, "fraction of writes that use check-and-set")
      .key("patience", &RegisterPlan::patience, "request timeout")
      .key("from", &RegisterPlan::from, "when the clients start")
      .check(check_registers);
}

void describe(Keys<ApiPlan>& keys) {
  keys.named("the API users")
      .key("users", &ApiPlan::users, "number of users who send requests at the same time")
      .key("steps", &ApiPlan::steps, "maximum number of steps of all users together")
      .key("pause", &ApiPlan::pause, "approximate maximum time between steps; most follow at once")
      .key("from", &ApiPlan::from, "when the users start")
      .key("features", &ApiPlan::features, "the parts of the API to use; by default, each run draws some")
      .check(check_api_users);
}

void describe(Keys<WorkloadPlan>& keys) {
  keys.named("the workload")
      .key("jobs", &WorkloadPlan::jobs, "number of jobs to generate, named gen-1 and so on")
      .key("steps", &WorkloadPlan::steps, "maximum number of generated steps before `until`")
      .key("pause", &WorkloadPlan::pause, "usual time between steps")
      .key("from", &WorkloadPlan::from, "when the first step is taken")
      .key("rest", &WorkloadPlan::rest, "minimum time to keep checking the job rules after `until`")
      .key("within", &WorkloadPlan::within,
           "time limit for the cluster to finish pending work, such as a placement, while no fault is active")
      .key("types", &WorkloadPlan::types,
           "job types to generate: service, batch, system, sysbatch, periodic or parameterized (default: all)")
      .key("drivers", &WorkloadPlan::drivers,
           "task drivers to use: raw_exec, exec, docker, podman or external ones (default: raw_exec)")
      .key("without", &WorkloadPlan::without, "kinds of steps to exclude, such as drain or power_loss")
      .key("with", &WorkloadPlan::with,
           "optional features to generate: corrections, templates, csi, sticky_volumes, regions, health, "
           "handovers, rolling_restarts, rebalance, broken_jobs, moves, devices, plugin_faults, shapes, gates, "
           "chores, readers, task_life or waiting")
      .key("filler", &WorkloadPlan::filler,
           "number of unrelated writes before each step, at most 1000; servers pack an ended job after 500 log entries")
      .key("namespace", &WorkloadPlan::name_space, "namespace of the generated jobs; it is created if necessary")
      .check(check_workload);
}

void describe(Keys<UptimePlan>& keys) {
  keys.named("uptime")
      .key("writes", &UptimePlan::writes, "time limit for a write through any sound agent (default: 5s)")
      .key("services", &UptimePlan::services,
           "time limit for a service to return to its count, and for a new job to start (default: 35s)")
      .key("from", &UptimePlan::from, "when the checks begin (default: 20s)");
}

void describe(Keys<LivenessPlan>& keys) {
  keys.named("liveness")
      .key("clients", &LivenessPlan::clients,
           "fraction of clients that are healed along with a majority of the servers")
      .place(&LivenessPlan::place);
}

void describe(Keys<Swarm>& keys) {
  keys.named("the swarm")
      .key("nemeses", &Swarm::nemeses, "probability that a run includes each nemesis")
      .key("timeline", &Swarm::timeline, "probability that a run includes each timeline entry")
      .key("faults", &Swarm::faults, "maximum number of nemeses per run")
      .key("draw", &Swarm::draw,
           "maps scenario keys, such as \"cluster.servers\", to the values that each seed chooses from");
}

// --- what is expected ---
void describe(Keys<AtTheEnd>& keys) {
  keys.named("the \"at_the_end\" expectation")
      .key("at_the_end", &AtTheEnd::condition, "a condition that must hold once the cluster has settled")
      .required();
}
void describe(Keys<Always>& keys) {
  keys.named("the \"always\" expectation")
      .key("always", &Always::condition, "a condition that must hold whenever it is known")
      .required()
      .key("from", &Always::from, "when checking starts")
      .key("to", &Always::to, "when checking stops");
}
void describe(Keys<Never>& keys) {
  keys.named("the \"never\" expectation")
      .key("never", &Never::condition, "a condition that must never hold")
      .required()
      .key("from", &Never::from, "when checking starts")
      .key("to", &Never::to, "when checking stops");
}
void describe(Keys<Eventually>& keys) {
  keys.named("the \"eventually\" expectation")
      .key("eventually", &Eventually::condition, "a condition that must become true")
      .required()
      .key("within", &Eventually::within, "time limit for the condition")
      .required()
      .key("from", &Eventually::from, "when the time limit starts")
      .key("after", &Eventually::after, "this event starts the time limit, unless it is running");
}
void describe(Keys<CountOf>& keys) {
  keys.named("the \"count_of\" expectation")
      .key("count_of", &CountOf::happening, "the event to count")
      .required()
      .key("is", &CountOf::is, "expected count, as a number or a range")
      .required()
      .key("from", &CountOf::from, "when counting starts")
      .key("to", &CountOf::to, "when counting stops");
}
void describe(Keys<JobAtTheEnd>& keys) {
  keys.named("the \"job\" expectation")
      .key("job", &JobAtTheEnd::job, "the job to check once the cluster has settled")
      .required()
      .key("region", &JobAtTheEnd::region, "the job's region (default: the first server's region)")
      .key("running", &JobAtTheEnd::running, "expected number of running allocations")
      .key("serving", &JobAtTheEnd::serving, "expected number of serving allocations")
      .key("complete", &JobAtTheEnd::complete, "expected number of complete allocations")
      .key("unplaced", &JobAtTheEnd::unplaced,
           "expects that the job or one of its task groups is never placed; the job name may then end in \"*\"")
      .check(check_job_at_the_end);
}
void describe(Keys<Logs>& keys) {
  keys.named("the \"logs\" expectation")
      .key("logs", &Logs::text, "text that some agent must log; lines have the form \"module: message key=value\"")
      .required();
}
void describe(Keys<NoWarning>& keys) {
  keys.named("the \"no_warning_except\" expectation")
      .key("no_warning_except", &NoWarning::except,
           "forbids warnings and errors in agent logs, except lines that contain one of these strings")
      .required()
      .key("from", &NoWarning::from, "when checking starts")
      .key("to", &NoWarning::to, "when checking stops");
}
void describe(Keys<Expectation>& keys) {
  keys.named("an expectation").place(&Expectation::place).one_of_kinds("expectation", &Expectation::what);
}

void describe(Keys<Scenario>& keys) {
  keys.named("the scenario")
      .key("name", &Scenario::name, "the scenario's name in reports (default: the file name)")
      .key("about", &Scenario::about, "description of the scenario, with any related incident or paper")
      .key("include", &Scenario::includes,
           "scenario files to include; mappings are merged, lists are concatenated, and this file takes precedence")
      .key("cluster", &Scenario::cluster, "the servers and clients")
      .key("network", &Scenario::network, "the network links between nodes")
      .key("disks", &Scenario::disks, "disk behaviour of all nodes")
      .key("clocks", &Scenario::clocks, "clock behaviour of all nodes")
      .key("hosts", &Scenario::hosts, "speed of the machines")
      .key("sets", &Scenario::sets, "named sets of nodes")
      .key("tasks", &Scenario::tasks,
           "task behaviour; the first match applies, in this order: \"web@2/app\" and \"web@2\" (job version), \"image "
           "nginx:1.*\", \"web/app\", \"web/*\", \"web\", \"w*\"")
      .key("images", &Scenario::images,
           "container image settings, by name or pattern; unlisted images can also be pulled")
      .key("artifacts", &Scenario::artifacts,
           "artifact contents, by source or pattern; an unlisted artifact contains one file")
      .key("sites", &Scenario::sites,
           "HTTP responses of identity providers, cloud services and webhooks, by URL or pattern")
      .key("consul_keys", &Scenario::consul_keys, fields_shape, "initial contents of the Consul KV store")
      .key("vault_secrets", &Scenario::vault_secrets, fields_by_path_shape,
           "the fields of Vault's secrets, by path; other paths of a KV mount do not exist")
      .key("vault_kv_versions", &Scenario::vault_kv_versions,
           "KV version of the mounts in vault_secrets: 1 or 2 (default: 2); use 1 for other secrets engines")
      .key("namespaces", &Scenario::namespaces, "namespaces to create in each region before the first \"run\"")
      .key("variables", &Scenario::variables, fields_by_path_shape,
           "the items of Nomad variables to write in each region before the first \"run\", by PATH or PATH@NAMESPACE")
      .key("files", &Scenario::inline_files, fields_shape,
           "contents of job files and other files, by path relative to the scenario; they hide files on the disk")
      .key("outside", &Scenario::outside, "latency and failure rates of external services, until all faults end")
      .key("timeline", &Scenario::timeline, "scheduled actions and faults")
      .key("nemeses", &Scenario::nemeses, "randomly injected faults")
      .key("registers", &Scenario::registers, "clients whose writes and reads must be linearizable (LIN)")
      .key("api", &Scenario::api, "generated API users, whose responses must match a reference model")
      .key("workload", &Scenario::workload, "generated jobs and operator actions")
      .key("uptime", &Scenario::uptime,
           "users who write, run jobs and download files, and expect that to work in time while one machine is broken")
      .key("visitors", &Scenario::visitors, "programs that keep sending requests to a service, by name (VISITOR)")
      .key("swarm", &Scenario::swarm, "settings that vary with the seed")
      .key("until", &Scenario::until, "when injected faults end, except clock changes")
      .key("settle", &Scenario::settle, "time for recovery after `until` and a workload's `rest`")
      .key("liveness", &Scenario::liveness,
           "heals only a random part of the cluster at `until`; the other nodes get random permanent faults")
      .key("converges", &Scenario::converges,
           "if false, the cluster need not converge at the end, but it still needs a leader")
      .key("expect", &Scenario::expect, "expectations that the run must meet")
      .key("require", &Scenario::require,
           "coverage points that some run must reach before `until`; otherwise the campaign is reported as unproven")
      .rule("anyOf", json::array{requires_keys({"cluster", "until"}), requires_keys({"include"})})
      .check(check_scenario);
}

const Mapping& language() {
  static const Keys<Scenario> keys;
  return keys;
}

}  // namespace simulator
