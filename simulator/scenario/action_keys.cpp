// The actions of the scenario language (see language.cpp). The first key of each action is its name.
#include "simulator/scenario/action_keys.hpp"

#include "simulator/scenario/groups.hpp"
#include "simulator/scenario/rules.hpp"

namespace simulator {

void describe(Keys<RunJob>& keys) {
  keys.named("the \"run\" action")
      .key("run", &RunJob::file, "registers the job in this file")
      .required()
      .key("count", &RunJob::count, "overrides the count of every group")
      .key("id", &RunJob::id, "overrides the job ID; a trailing \"*\" is replaced by a new number each time")
      .key("memory_mb", &RunJob::memory_mb, optional_amount_shape, "overrides the memory of every task")
      .key("region", &RunJob::region, "the job's region (default: the file's, or the first server's)")
      .key("namespace", &RunJob::name_space, "the job's namespace, unless the file names one")
      .key("vars", &RunJob::vars, fields_shape, "values of the job file's variables, as with -var")
      .key("var_files", &RunJob::var_files, "files with values of the job file's variables, as with -var-file")
      .key("json", &RunJob::json, "the file is in the JSON format of the HTTP API, as with -json")
      .key("env", &RunJob::env, fields_shape,
           "environment variables to add to every task; a new value replaces the tasks")
      .check(check_run);
}
void describe(Keys<StopJob>& keys) {
  keys.named("the \"stop\" action")
      .key("stop", &StopJob::id, "stops the job with this ID")
      .required()
      .key("purge", &StopJob::purge, "also purges the job")
      .key("region", &StopJob::region, "the job's region (default: the first server's region)")
      .place(&StopJob::place);
}
void describe(Keys<OperatorCommand>& keys) {
  keys.named("the \"operator\" action")
      .key("operator", &OperatorCommand::words,
           "runs a nomad CLI command, such as \"job stop -purge web\"; \"for\" ends its streams")
      .required()
      .key("on", &OperatorCommand::on,
           "the agent to send the command to (default: any running server in the first region)")
      .key("exit", &OperatorCommand::exit, "expected exit code (default: 0, unless a fault interferes)")
      .key("may_fail", &OperatorCommand::may_fail, "accepts any exit code")
      .key("says", &OperatorCommand::also_says,
           "text that the output must contain; not checked after an allowed failure")
      .key("omits", &OperatorCommand::omits, "text that it must not contain")
      .key("matches", &OperatorCommand::matches, "regular expressions that it must match")
      .key("keep", &OperatorCommand::keep,
           "names the output, or the first match's group, for `${NAME}` in later commands")
      .key("input", &OperatorCommand::input, "standard input")
      .key("show", &OperatorCommand::show, "prints the command's output in the event log of the run")
      .check(check_operator);
}
void describe(Keys<Drain>& keys) {
  keys.named("the \"drain\" action")
      .key("drain", &Drain::who, "drains these clients; they become eligible again after \"for\"")
      .required()
      .key("deadline", &Drain::deadline, "drain deadline, after which the remaining allocations are stopped");
}
void describe(Keys<RebalanceJobs>& keys) {
  keys.named("the \"rebalance\" action")
      .key("rebalance", &RebalanceJobs::job,
           "rebalances the job with this ID, or \"all\" jobs; the rebalance is cancelled after \"for\"")
      .required();
}
void describe(Keys<Crash>& keys) {
  keys.named("the \"crash\" action")
      .key("crash", &Crash::who, "kills these agents; unsynced writes are kept")
      .required();
}
void describe(Keys<PowerLoss>& keys) {
  keys.named("the \"power_loss\" action")
      .key("power_loss", &PowerLoss::who,
           "cuts the power to these machines; all tasks end, and unsynced writes may be lost")
      .required();
}
void describe(Keys<Start>& keys) {
  keys.named("the \"start\" action").key("start", &Start::who, "starts these agents if they are down").required();
}
void describe(Keys<Restart>& keys) {
  keys.named("the \"restart\" action")
      .key("restart", &Restart::who, "kills these agents and restarts them, immediately or after \"for\"")
      .required();
}
void describe(Keys<StopAgent>& keys) {
  keys.named("the \"stop_agent\" action")
      .key("stop_agent", &StopAgent::who,
           "stops these agents with SIGTERM, and starts them immediately or after \"for\"; their tasks keep running")
      .required();
}
void describe(Keys<Reformat>& keys) {
  keys.named("the \"reformat\" action")
      .key("reformat", &Reformat::who, "restarts these machines with an empty disk, immediately or after \"for\"")
      .required();
}
void describe(Keys<RemoveData>& keys) {
  keys.named("the \"remove_data\" action")
      .key("remove_data", &RemoveData::who,
           "deletes these agents' data directories and restarts them, immediately or after \"for\"; tasks outside "
           "containers end within 15s")
      .required()
      .key("server_only", &RemoveData::server_only, "deletes only the folder \"server\"");
}
void describe(Keys<Backup>& keys) {
  keys.named("the \"backup\" action")
      .key("backup", &Backup::who,
           "copies the disks of these machines; after \"for\", powers them off and restores the copies; use \"start\" "
           "to start them again")
      .required()
      .key("moves", &Backup::moves, "the copies start at once, at new addresses");
}
void describe(Keys<ConsulAway>& keys) {
  keys.named("the \"consul_away\" action")
      .key("consul_away", &ConsulAway::who,
           "stops Consul on these machines until \"for\" has elapsed; Consul loses its state with a probability of 50%")
      .required();
}
void describe(Keys<ConsulKey>& keys) {
  keys.named("the \"consul_key\" action")
      .key("consul_key", &ConsulKey::key, "sets or deletes this Consul KV key")
      .required()
      .key("value", &ConsulKey::value, "the new value (default: a value that the key has not had before)")
      .key("deleted", &ConsulKey::deleted, "deletes the key");
}
void describe(Keys<VaultTrouble>& keys) {
  keys.named("the \"vault\" action")
      .key("vault", &VaultTrouble::what,
           "disrupts Vault: \"away\" (unreachable), \"sealed\" (rejects all requests) or \"slow\" (takes up to 20s)")
      .required()
      .check(check_vault);
}
void describe(Keys<Clone>& keys) {
  keys.named("the \"clone\" action")
      .key("clone", &Clone::who,
           "copies this machine's disk to another machine, as when both are created from one image; a stopped source "
           "is preferred")
      .required()
      .key("onto", &Clone::onto, "the machine that restarts with the copy")
      .required()
      .key("same_machine_id", &Clone::same_machine_id, "in a managed cluster, the copy keeps the machine ID");
}
void describe(Keys<Replace>& keys) {
  keys.named("the \"replace\" action")
      .key("replace", &Replace::who, "replaces these servers permanently, while spares remain")
      .required();
}
void describe(Keys<Pause>& keys) {
  keys.named("the \"pause\" action").key("pause", &Pause::who, "pauses these agents (SIGSTOP)").required();
}
void describe(Keys<Resume>& keys) {
  keys.named("the \"resume\" action").key("resume", &Resume::who, "resumes these paused agents").required();
}
void describe(Keys<Slow>& keys) {
  keys.named("the \"slow\" action")
      .key("slow", &Slow::who, "slows down these machines")
      .required()
      .key("by", &Slow::by, "delay added to every operation")
      .required();
}
void describe(Keys<Upgrade>& keys) {
  keys.named("the \"upgrade\" action")
      .key("upgrade", &Upgrade::who, "restarts these agents one at a time with new settings or another release")
      .required()
      .key("config", &Upgrade::config, "the settings that change")
      .key("level", &Upgrade::level, "the new release level, as in cluster.level; can also be a downgrade")
      .key("each", &Upgrade::each, "time between two agent restarts")
      .check(check_upgrade);
}
void describe(Keys<Reload>& keys) {
  keys.named("the \"reload\" action")
      .key("reload", &Reload::who, "sends these agents SIGHUP")
      .required()
      .key("config", &Reload::config, "the settings that change");
}
void describe(Keys<Leave>& keys) {
  keys.named("the \"leave\" action")
      .key("leave", &Leave::who, "interrupts these agents so that they leave gracefully")
      .required();
}
void describe(Keys<ForceLeave>& keys) {
  keys.named("the \"force_leave\" action")
      .key("force_leave", &ForceLeave::who, "runs \"nomad server force-leave\" for these stopped servers")
      .required();
}
void describe(Keys<Join>& keys) {
  keys.named("the \"join\" action")
      .key("join", &Join::who, "starts \"spares\", or named agents that have left")
      .required();
}
void describe(Keys<ClusterLeave>& keys) {
  keys.named("the \"cluster_leave\" action")
      .key("cluster_leave", &ClusterLeave::who,
           "removes one of these machines from a managed cluster; it keeps running for a while, is reset, and joins "
           "again after \"for\"")
      .required();
}
void describe(Keys<ClusterRecover>& keys) {
  keys.named("the \"cluster_recover\" action")
      .key("cluster_recover", &ClusterRecover::who,
           "runs \"nomad cluster recover\" on one of these servers; it refuses if it finds a leader")
      .required();
}
void describe(Keys<ClusterRestore>& keys) {
  keys.named("the \"cluster_restore\" action")
      .key("cluster_restore", &ClusterRestore::who,
           "runs \"nomad cluster restore\" on one of these servers, with a backup of an earlier moment; it refuses if "
           "it finds a leader")
      .required()
      .key("reinstalled", &ClusterRestore::reinstalled, "the machine gets an empty disk and a new machine ID first")
      .key("new_cluster", &ClusterRestore::new_cluster,
           "a drill with -new-cluster, on a machine that is not in use; it ends after \"for\"");
}
void describe(Keys<Partition>& keys) {
  keys.named("the \"partition\" action")
      .key("partition", &Partition::sides,
           "partitions the network: \"a | b\", \"a -> b\", \"ring of servers\", \"bridge of servers\", \"star of "
           "servers\", \"30% of links of servers\"")
      .required();
}
void describe(Keys<Heal>& keys) {
  keys.named("the \"heal\" action")
      .key("heal", &Heal::what, "\"network\" ends every \"partition\", \"flaky\" and \"loss\"")
      .required()
      .check(check_heal);
}
void describe(Keys<Loss>& keys) {
  keys.named("the \"loss\" action").key("loss", &Loss::share, "sets the packet loss rate of all links").required();
}
void describe(Keys<Flaky>& keys) {
  keys.named("the \"flaky\" action")
      .key("flaky", &Flaky::sides, "degrades the links between these groups of nodes, written as in \"partition\"")
      .required()
      .key("drop", &Flaky::loss, "packet loss rate")
      .key("latency", &Flaky::latency, "link latency")
      .key("duplication", &Flaky::duplication, "fraction of datagrams that are duplicated")
      .key("reordering", &Flaky::reordering, "fraction of datagrams that are reordered")
      .key("bandwidth", &Flaky::bandwidth, "link bandwidth")
      .key("largest_packet", &Flaky::largest_packet, "larger packets vanish, also those of connections")
      .key("mtu", &Flaky::mtu, "maximum packet size in bytes")
      .check(check_flaky);
}
void describe(Keys<ClockChange>& keys) {
  keys.named("the \"clock\" action")
      .key("clock", &ClockChange::who, "changes the clocks of these machines")
      .required()
      .key("step", &ClockChange::step, "moves the wall clock by this amount")
      .key("offset", &ClockChange::offset, "sets the wall clock's offset from the true time")
      .key("drift", &ClockChange::drift, "drift rate of the wall clock and the monotonic clock")
      .check(check_clock);
}
void describe(Keys<DiskFull>& keys) {
  keys.named("the \"disk_full\" action")
      .key("disk_full", &DiskFull::who, "fills these machines' disks so that files cannot grow")
      .required();
}
void describe(Keys<DiskReadOnly>& keys) {
  keys.named("the \"disk_read_only\" action")
      .key("disk_read_only", &DiskReadOnly::who, "makes the disks of these machines read-only")
      .required();
}
void describe(Keys<DiskHang>& keys) {
  keys.named("the \"disk_hang\" action")
      .key("disk_hang", &DiskHang::who, "freezes these machines' disks, so that writes of agent state hang")
      .required();
}
void describe(Keys<NoDescriptors>& keys) {
  keys.named("the \"no_descriptors\" action")
      .key("no_descriptors", &NoDescriptors::who, "these agents cannot write files, open connections or run checks")
      .required();
}
void describe(Keys<ForgetConnections>& keys) {
  keys.named("the \"forget_connections\" action")
      .key("forget_connections", &ForgetConnections::who,
           "a firewall silently drops the open connections of these machines; new ones work")
      .required();
}
void describe(Keys<NewAddress>& keys) {
  keys.named("the \"new_address\" action")
      .key("new_address", &NewAddress::who, "gives these machines new IP addresses, and restarts their agents")
      .required()
      .key("late", &NewAddress::late, "the network comes up so long after the agent");
}
void describe(Keys<DiskSlow>& keys) {
  keys.named("the \"disk_slow\" action")
      .key("disk_slow", &DiskSlow::who, "slows down the disks of these machines")
      .required()
      .key("by", &DiskSlow::by, "delay added to disk operations")
      .required();
}
void describe(Keys<DiskCorrupt>& keys) {
  keys.named("the \"disk_corrupt\" action")
      .key("disk_corrupt", &DiskCorrupt::who, "flips bits on the disks of these machines")
      .required()
      .key("sectors", &DiskCorrupt::sectors, "number of bits to flip");
}
void describe(Keys<DiskTorn>& keys) {
  keys.named("the \"disk_torn\" action")
      .key("disk_torn", &DiskTorn::who, "cuts the power to these machines in the middle of a write")
      .required();
}
void describe(Keys<SyncError>& keys) {
  keys.named("the \"sync_error\" action")
      .key("sync_error", &SyncError::who, "makes every file sync fail on these machines")
      .required();
}
void describe(Keys<ReadError>& keys) {
  keys.named("the \"read_error\" action")
      .key("read_error", &ReadError::who,
           "makes directory reads fail on these machines (list, stat or read); agents read directories at startup")
      .required()
      .key("share", &ReadError::share, "fraction of directories affected (default: all)")
      .key("times", &ReadError::times, "number of reads that fail (default: all until \"for\" has elapsed)");
}

void describe(Keys<ExpensiveRequest>& keys) {
  keys.named("the \"expensive\" action")
      .key("expensive", &ExpensiveRequest::who,
           "sends each of these servers a request that takes millions of computation steps (see hosts.step): a job "
           "list with a nested filter, or a job file with chained locals")
      .required()
      .key("answered_within", &ExpensiveRequest::answered_within,
           "requires a 200 response within this time (default: no response is required)");
}

void describe(Keys<Intrude>& keys) {
  keys.named("the \"intrude\" action")
      .key("intrude", &Intrude::who,
           "sends jobs and Raft messages to these servers without TLS or with an unauthorized certificate; all must be "
           "rejected, so the cluster needs \"tls\"")
      .required();
}

}  // namespace simulator
