// The table of the language. Reading, problems, suggestions and the JSON Schema all come from it; what is not told here
// is not in the language. The order is that of the README.
#include "simulator/scenario/language.hpp"

#include <boost/json/array.hpp>

#include "simulator/scenario/action_keys.hpp"
#include "simulator/scenario/describe.hpp"
#include "simulator/scenario/groups.hpp"
#include "simulator/scenario/host_keys.hpp"
#include "simulator/scenario/rules.hpp"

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
      .key("count", &NodeGroup::count, "how many")
      .key("region", &NodeGroup::region,
           "in place of the cluster's: each region elects and schedules for itself, and all gossip together")
      .key("region_name", &NodeGroup::region_name,
           "what they call their region, if not so: another region's name makes a second cluster under it, which joins "
           "nobody by itself")
      .key("datacenter", &NodeGroup::datacenter, "in place of the cluster's")
      .key("rack", &NodeGroup::rack, "where they all stand; without it they are spread over the cluster's racks")
      .key("class", &NodeGroup::node_class, "node_class of these clients")
      .key("pool", &NodeGroup::pool, "node_pool of these clients")
      .key("meta", &NodeGroup::meta, "client.meta of these clients")
      .key("machine", &NodeGroup::machine, "in place of the cluster's")
      .key("config", &NodeGroup::config, "settings over those of the cluster")
      .place(&NodeGroup::place);
}

void describe(Keys<NodeOverride>& keys) {
  keys.named("the node")
      .key("config", &NodeOverride::config, "settings over those of its group")
      .key("machine", &NodeOverride::machine, "in place of its group's")
      .key("drift", &NodeOverride::drift, "what its clocks gain, exactly")
      .key("offset", &NodeOverride::offset, "how far its wall clock is off, exactly")
      .key("slow_by", &NodeOverride::slow_by, "how much longer everything takes it")
      .place(&NodeOverride::place);
}

void describe(Keys<DnsPlan>& keys) {
  keys.named("the name server")
      .key("addresses", &DnsPlan::addresses, "how many servers an answer names at most, drawn anew; without it: all")
      .key("fails", &DnsPlan::fails, "the share of lookups that fail")
      .key("takes", &DnsPlan::takes, "how long a lookup takes");
}

void describe(Keys<ClusterPlan>& keys) {
  keys.named("the cluster")
      .key("servers", &ClusterPlan::servers, "a number, a range that each seed draws from, or a list of groups")
      .key("clients", &ClusterPlan::clients, "the same; server-1 and client-1 are the first of the first group")
      .key("spares", &ClusterPlan::spares,
           "servers that are switched off until they join; their names follow the servers'")
      .key("region", &ClusterPlan::region, "of the spares, and of groups that do not name theirs")
      .key("datacenter", &ClusterPlan::datacenter, "of groups that do not name theirs")
      .key("racks", &ClusterPlan::racks, "over how many racks a datacenter's nodes are spread: rack-1 and so on")
      .key("machine", &ClusterPlan::machine, "what the clients are made of")
      .key("config", &ClusterPlan::config, "the agents' settings, as in their configuration file")
      .key("nodes", &ClusterPlan::nodes, "what is special about single nodes, by name")
      .key("log_segment", &ClusterPlan::log_segment, "what a server's log reserves on its disk at a time")
      .key("append_entries", &ClusterPlan::append_entries, "how many log entries one message to a follower holds")
      .key("append_bytes", &ClusterPlan::append_bytes, "... and how many bytes of them, one entry at least")
      .key("level", &ClusterPlan::level,
           "the servers are of an older release, which knows no more than this level; 0: of today's")
      .key("consul", &ClusterPlan::consul, "each client has a Consul beside it")
      .key("mesh", &ClusterPlan::mesh,
           "each agent has a Consul with Connect and ACLs beside it, at which services and tasks log in")
      .key("vault", &ClusterPlan::vault, "there is a Vault, at which tasks log in")
      .key("dns", &ClusterPlan::dns,
           "agents know the servers of a region by one name in retry_join, which lists those that are up; without it: "
           "by their addresses")
      .key("rsa", &ClusterPlan::rsa,
           "root keys get an RSA key to sign with, as in real agents, which takes much of a short run's time; without "
           "it Ed25519 signs")
      .check(check_cluster);
}

// --- the world ---
namespace {

template <class T, class Outer>
void link_keys(Keys<T>& keys, LinkPlan Outer::* link) {
  keys.key("latency", link, &LinkPlan::latency, "one way")
      .key("loss", link, &LinkPlan::loss, "of packets; streams send again, ever later, and break in the end")
      .key("duplication", link, &LinkPlan::duplication, "of datagrams")
      .key("reordering", link, &LinkPlan::reordering, "the share of datagrams that are held back")
      .key("reorder_by", link, &LinkPlan::reorder_by, "for how long")
      .key("bandwidth", link, &LinkPlan::bandwidth, "each way; what is sent meanwhile waits")
      .key("mtu", link, &LinkPlan::mtu, "the largest packet in bytes; larger datagrams go in fragments");
}

}  // namespace

void describe(Keys<LinkPlan>& keys) {
  keys.named("the link")
      .key("latency", &LinkPlan::latency, "one way")
      .key("loss", &LinkPlan::loss, "of packets; streams send again, ever later, and break in the end")
      .key("duplication", &LinkPlan::duplication, "of datagrams")
      .key("reordering", &LinkPlan::reordering, "the share of datagrams that are held back")
      .key("reorder_by", &LinkPlan::reorder_by, "for how long")
      .key("bandwidth", &LinkPlan::bandwidth, "each way; what is sent meanwhile waits")
      .key("mtu", &LinkPlan::mtu, "the largest packet in bytes; larger datagrams go in fragments")
      .check(check_link);
}

void describe(Keys<GroupLinkPlan>& keys) {
  keys.named("the links between groups")
      .key("from", &GroupLinkPlan::from, "the nodes at one end")
      .required()
      .key("to", &GroupLinkPlan::to, "the nodes at the other")
      .required()
      .place(&GroupLinkPlan::place)
      .check(check_links_between);
  link_keys(keys, &GroupLinkPlan::link);
}

void describe(Keys<NetworkPlan>& keys) {
  keys.named("the network");
  link_keys(keys, &NetworkPlan::everywhere);
  keys.key("loopback", &NetworkPlan::loopback, "a node's way to itself")
      .key("same_rack", &NetworkPlan::same_rack, "between nodes of one rack")
      .key("same_datacenter", &NetworkPlan::same_datacenter, "between racks of one datacenter")
      .key("between_datacenters", &NetworkPlan::between_datacenters, "between datacenters of one region")
      .key("between_regions", &NetworkPlan::between_regions,
           "between regions; where it says nothing, as between datacenters")
      .key("between", &NetworkPlan::between, "between groups of nodes, before all of these")
      .check(check_network);
}

void describe(Keys<DiskPlan>& keys) {
  keys.named("the disks")
      .key("write", &DiskPlan::write, "how long a batch of writes takes")
      .key("sync", &DiskPlan::sync, "how long a sync takes beyond that")
      .key("slow", &DiskPlan::slow, "the share of syncs that are slow")
      .key("slow_by", &DiskPlan::slow_by, "how long those take at most")
      .key("hang", &DiskPlan::hang, "the share of batches before which the disk stands still")
      .key("hang_for", &DiskPlan::hang_for, "for how long")
      .key("capacity", &DiskPlan::capacity, "what fits on each")
      .key("write_errors", &DiskPlan::write_errors, "the share of writes that fail")
      .key("sync_errors", &DiskPlan::sync_errors, "the share of syncs that fail")
      .key("lost", &DiskPlan::lost, "the share of synced writes that never reached the platter")
      .key("misdirected", &DiskPlan::misdirected, "the share that landed elsewhere in the file")
      .key("corrupt", &DiskPlan::corrupt, "the share that arrived with a bit turned")
      .check(check_disks);
}

void describe(Keys<ClockPlan>& keys) {
  keys.named("the clocks")
      .key("drift", &ClockPlan::drift, "what each gains or loses, at most")
      .key("offset", &ClockPlan::offset, "how far each wall clock is off, at most, either way")
      .check(check_clocks);
}

void describe(Keys<HostPlan>& keys) {
  keys.named("the hosts")
      .key("slow", &HostPlan::slow, "the share of machines that are slow throughout")
      .key("slow_by", &HostPlan::slow_by, "how much longer everything takes them")
      .key("compute", &HostPlan::compute, "how long an evaluation, a snapshot or another long piece of work takes")
      .key("step", &HostPlan::step, "how long one step of an API request's or a template's work takes");
}

// --- what happens when ---
void describe(Keys<Entry>& keys) {
  keys.named("an entry of the timeline")
      .key("at", &Entry::at, "when; a range is drawn from")
      .key("every", &Entry::every, "how long from one time to the next; a range is drawn from each time")
      .key("after", &Entry::after, "when this happens: once, or as often as \"times\" says")
      .key("from", &Entry::from, "when \"every\" or \"after\" begins to count")
      .key("to", &Entry::to, "... and ends")
      .key("delay", &Entry::delay, "how long after it happened")
      .key("skip", &Entry::skip, "how often it happens first, to no effect; a range is drawn from")
      .key("times", &Entry::times, "how often; with \"at\": that many moments are drawn")
      .key("chance", &Entry::chance, "that a seed has this entry at all")
      .key("for", &Entry::lasts, "then it is undone: started again, resumed, healed")
      .place(&Entry::place)
      .one_of_kinds("action", &Entry::action)
      .rule("anyOf", json::array{requires_keys({"at"}), requires_keys({"every"}), requires_keys({"after"})})
      .check(check_entry);
}

void describe(Keys<Nemesis>& keys) {
  keys.named("a nemesis")
      .key("rate", &Nemesis::rate, "how often on average; the times between are drawn")
      .key("when", &Nemesis::after, "strikes when this happens, in place of a rate: faults where promises are made")
      .key("odds", &Nemesis::odds, "the share of those moments at which it strikes")
      .key("delay", &Nemesis::delay, "how long after it happened")
      .key("budget", &Nemesis::budget, "how often at most")
      .key("at_once", &Nemesis::at_once, "how many of its faults may last at a time")
      .key("keep_quorum", &Nemesis::keep_quorum, "passes when fewer servers than a quorum would be left up")
      .key("from", &Nemesis::from, "when it begins")
      .key("to", &Nemesis::to, "when it ends")
      .key("chance", &Nemesis::chance, "that a seed has it at all")
      .key("for", &Nemesis::lasts, "then it is undone")
      .place(&Nemesis::place)
      .one_of_kinds("action", &Nemesis::action)
      .rule("anyOf", json::array{requires_keys({"rate"}), requires_keys({"when"})})
      .check(check_nemesis);
}

void describe(Keys<RegisterPlan>& keys) {
  keys.named("the registers")
      .key("registers", &RegisterPlan::registers, "how many: jobs register-1 and so on, which place nothing")
      .key("clients", &RegisterPlan::clients, "how many write and read them, each one wish at a time")
      .key("pause", &RegisterPlan::pause, "of a client between an answer and its next wish")
      .key("reads", &RegisterPlan::reads, "the share of wishes that read")
      .key("stale", &RegisterPlan::stale, "the share of reads that any server may answer; the others are consistent")
      .key("conditional", &RegisterPlan::conditional,
           "the share of writes that are for the version which the client knows, and no other")
      .key("patience", &RegisterPlan::patience, "how long a client waits for an answer")
      .key("from", &RegisterPlan::from, "when they begin")
      .check(check_registers);
}

void describe(Keys<WorkloadPlan>& keys) {
  keys.named("the workload")
      .key("jobs", &WorkloadPlan::jobs, "how many jobs are drawn: gen-1 and so on")
      .key("steps", &WorkloadPlan::steps,
           "how many steps are taken, as far as they fit before `until`; 0 only checks the scenario's own jobs")
      .key("pause", &WorkloadPlan::pause, "the time between two steps")
      .key("from", &WorkloadPlan::from, "when the first step is taken")
      .key("rest", &WorkloadPlan::rest, "how long the promises are watched after `until`, at least")
      .key("within", &WorkloadPlan::within, "how soon what is due must be done, while no fault is felt")
      .key("types", &WorkloadPlan::types,
           "the types of jobs, of service, batch, system, sysbatch, periodic and parameterized; none: all")
      .key("drivers", &WorkloadPlan::drivers,
           "the drivers of tasks, of raw_exec, exec, docker and podman; none: raw_exec")
      .key("without", &WorkloadPlan::without, "kinds of steps that are not taken, such as drain or power_loss")
      .check(check_workload);
}

void describe(Keys<LivenessPlan>& keys) {
  keys.named("liveness")
      .key("clients", &LivenessPlan::clients, "the share of clients in the core, beside a majority of the servers")
      .place(&LivenessPlan::place);
}

void describe(Keys<Swarm>& keys) {
  keys.named("the swarm")
      .key("nemeses", &Swarm::nemeses, "the chance of each nemesis to be there in a seed")
      .key("timeline", &Swarm::timeline, "the chance of each entry of the timeline to be there in a seed")
      .key("faults", &Swarm::faults, "how many nemeses a seed has at most")
      .key("draw", &Swarm::draw,
           "keys of this scenario by path (\"cluster.servers\"), each with the values drawn from");
}

// --- what is expected ---
void describe(Keys<AtTheEnd>& keys) {
  keys.named("the expectation at_the_end")
      .key("at_the_end", &AtTheEnd::condition, "holds when the cluster has settled")
      .required();
}
void describe(Keys<Always>& keys) {
  keys.named("the expectation always")
      .key("always", &Always::condition, "holds after each change that a leader applies")
      .required()
      .key("from", &Always::from, "from then on")
      .key("to", &Always::to, "until then");
}
void describe(Keys<Never>& keys) {
  keys.named("the expectation never")
      .key("never", &Never::condition, "holds at no time")
      .required()
      .key("from", &Never::from, "from then on")
      .key("to", &Never::to, "until then");
}
void describe(Keys<Eventually>& keys) {
  keys.named("the expectation eventually")
      .key("eventually", &Eventually::condition, "comes to hold")
      .required()
      .key("within", &Eventually::within, "in that time")
      .required()
      .key("from", &Eventually::from, "counted from then")
      .key("after", &Eventually::after, "counted from each time this happens");
}
void describe(Keys<CountOf>& keys) {
  keys.named("the expectation count_of")
      .key("count_of", &CountOf::happening, "how often this has happened")
      .required()
      .key("is", &CountOf::is, "a number or a range")
      .required()
      .key("from", &CountOf::from, "counted from then")
      .key("to", &CountOf::to, "until then");
}
void describe(Keys<JobAtTheEnd>& keys) {
  keys.named("the expectation of a job")
      .key("job", &JobAtTheEnd::job, "a job, when the cluster has settled")
      .required()
      .key("region", &JobAtTheEnd::region, "where it runs, in place of the first server's region")
      .key("running", &JobAtTheEnd::running, "how many of its allocations run")
      .key("complete", &JobAtTheEnd::complete, "how many have ended well")
      .key("unplaced", &JobAtTheEnd::unplaced,
           "it, or one of its task groups, is never placed; then the job's name may end in \"*\"")
      .check(check_job_at_the_end);
}
void describe(Keys<Logs>& keys) {
  keys.named("the expectation logs")
      .key("logs", &Logs::text, "some agent logs a line that contains this, as \"module: message key=value\"")
      .required();
}
void describe(Keys<NoWarning>& keys) {
  keys.named("the expectation no_warning_except")
      .key("no_warning_except", &NoWarning::except,
           "no agent logs a warning or an error, except lines that contain one of these")
      .required()
      .key("from", &NoWarning::from, "from then on")
      .key("to", &NoWarning::to, "until then");
}
void describe(Keys<Expectation>& keys) {
  keys.named("an expectation").place(&Expectation::place).one_of_kinds("expectation", &Expectation::what);
}

void describe(Keys<Scenario>& keys) {
  keys.named("the scenario")
      .key("name", &Scenario::name, "as reports call it; without it: the file's name")
      .key("about", &Scenario::about, "what it tells, and of what incident or paper")
      .key("include", &Scenario::includes,
           "other scenarios whose parts are taken over: mappings are merged, lists grow, what is written here wins")
      .key("cluster", &Scenario::cluster, "who is there")
      .key("network", &Scenario::network, "the links between them")
      .key("disks", &Scenario::disks, "of all nodes")
      .key("clocks", &Scenario::clocks, "of all nodes")
      .key("hosts", &Scenario::hosts, "the machines")
      .key("sets", &Scenario::sets, "names for some of the nodes")
      .key("tasks", &Scenario::tasks,
           "how tasks live; the first name that fits counts: \"web@2/app\" and \"web@2\" by the job's version, \"image "
           "nginx:1.*\", \"web/app\", \"web\", \"w*\"")
      .key("images", &Scenario::images, "what the registry has, by name or pattern; it has all others too")
      .key("artifacts", &Scenario::artifacts, "what downloads bring, by source or pattern; all others bring one file")
      .key("sites", &Scenario::sites, "what identity providers and clouds answer, by URL or pattern")
      .key("consul_keys", &Scenario::consul_keys, "what the key-value store of Consul holds")
      .key("outside", &Scenario::outside, "how calls to each service go, from the start until all faults end")
      .key("timeline", &Scenario::timeline, "what happens when")
      .key("nemeses", &Scenario::nemeses, "faults that come by chance")
      .key("registers", &Scenario::registers, "clients whose writes and reads must be linearizable (LIN)")
      .key("workload", &Scenario::workload,
           "generated jobs and operators; the promises of the job reference are checked for all jobs")
      .key("swarm", &Scenario::swarm, "what each seed draws anew")
      .key("until", &Scenario::until, "when all faults end")
      .key("settle", &Scenario::settle, "how long it may then take until all is well")
      .key("liveness", &Scenario::liveness,
           "at the end only a core is healed, which each seed draws: other faults stay for ever")
      .key("converges", &Scenario::converges,
           "false: a leader is all that is asked for at the end, and what is expected")
      .key("expect", &Scenario::expect, "what must hold, and when")
      .key("require", &Scenario::require,
           "coverage points that a campaign must have reached before `until`, or it proved nothing")
      .rule("anyOf", json::array{requires_keys({"cluster", "until"}), requires_keys({"include"})})
      .check(check_scenario);
}

const Mapping& language() {
  static const Keys<Scenario> keys;
  return keys;
}

}  // namespace simulator
