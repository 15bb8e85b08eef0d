// The part of the language's table (language.cpp) that tells of actions. The first key names each.
#include "simulator/scenario/action_keys.hpp"

#include "simulator/scenario/rules.hpp"

namespace simulator {

void describe(Keys<RunJob>& keys) {
  keys.named("the action run")
      .key("run", &RunJob::file, "registers the job of this file")
      .required()
      .key("count", &RunJob::count, "of every group, in place of the file's")
      .key("id", &RunJob::id, "in place of the file's; a \"*\" at the end becomes a number, a new one each time")
      .key("memory_mb", &RunJob::memory_mb, "of every task, in place of the file's")
      .key("region", &RunJob::region, "where it runs, in place of the first server's region")
      .check(check_run);
}
void describe(Keys<StopJob>& keys) {
  keys.named("the action stop")
      .key("stop", &StopJob::id, "stops the job of this id")
      .required()
      .key("purge", &StopJob::purge, "and forgets it")
      .key("region", &StopJob::region, "where it runs, in place of the first server's region")
      .place(&StopJob::place);
}
void describe(Keys<OperatorCommand>& keys) {
  keys.named("the action operator")
      .key("operator", &OperatorCommand::words, "a command of the nomad CLI, as it is typed: \"job stop -purge web\"")
      .required()
      .key("on", &OperatorCommand::on, "the server it asks; without it: some server of the first region that is up")
      .key("exit", &OperatorCommand::exit, "what it must exit with; without it: 0, unless faults came in its way")
      .key("may_fail", &OperatorCommand::may_fail, "whatever it exits with is right")
      .key("says", &OperatorCommand::says, "a text that it must print, unless it fails with an excuse")
      .key("show", &OperatorCommand::show, "what it prints goes into the story")
      .check(check_operator);
}
void describe(Keys<Drain>& keys) {
  keys.named("the action drain")
      .key("drain", &Drain::who, "the operator drains these clients; they are eligible again after \"for\"")
      .required()
      .key("deadline", &Drain::deadline, "after which what still runs there is stopped all the same");
}
void describe(Keys<Crash>& keys) {
  keys.named("the action crash")
      .key("crash", &Crash::who, "kills the agents' processes; what they wrote without a sync stays")
      .required();
}
void describe(Keys<PowerLoss>& keys) {
  keys.named("the action power_loss")
      .key("power_loss", &PowerLoss::who, "the machines lose power: unsynced writes and all tasks are gone")
      .required();
}
void describe(Keys<Start>& keys) {
  keys.named("the action start").key("start", &Start::who, "starts those of them that are down").required();
}
void describe(Keys<Restart>& keys) {
  keys.named("the action restart")
      .key("restart", &Restart::who, "kills the processes and starts them again, at once or after \"for\"")
      .required();
}
void describe(Keys<Reformat>& keys) {
  keys.named("the action reformat")
      .key("reformat", &Reformat::who, "the machines come back with an empty disk, at once or after \"for\"")
      .required();
}
void describe(Keys<RemoveData>& keys) {
  keys.named("the action remove_data")
      .key("remove_data", &RemoveData::who,
           "the agents lose their data folder and start again, at once or after \"for\"; their tasks go on meanwhile")
      .required();
}
void describe(Keys<Backup>& keys) {
  keys.named("the action backup")
      .key("backup", &Backup::who,
           "their disks are copied; after \"for\" the machines are switched off and the copies put back, for \"start\" "
           "to start")
      .required();
}
void describe(Keys<ConsulAway>& keys) {
  keys.named("the action consul_away")
      .key("consul_away", &ConsulAway::who,
           "the Consul beside them ends; it comes back after \"for\", every other time with nothing that it knew")
      .required();
}
void describe(Keys<ConsulKey>& keys) {
  keys.named("the action consul_key")
      .key("consul_key", &ConsulKey::key, "a key of Consul's that is set or deleted")
      .required()
      .key("value", &ConsulKey::value, "its new value; without it: one that it has not had before")
      .key("deleted", &ConsulKey::deleted, "the key is deleted");
}
void describe(Keys<VaultTrouble>& keys) {
  keys.named("the action vault")
      .key("vault", &VaultTrouble::what,
           "\"away\": Vault does not answer; \"sealed\": it refuses all; \"slow\": it takes up to 20s")
      .required()
      .check(check_vault);
}
void describe(Keys<Clone>& keys) {
  keys.named("the action clone")
      .key("clone", &Clone::who, "its disk is copied, as by who makes two machines from one image")
      .required()
      .key("onto", &Clone::onto, "the machine that starts again with the copy")
      .required();
}
void describe(Keys<Replace>& keys) {
  keys.named("the action replace")
      .key("replace", &Replace::who, "the machines are gone for good, and as many spares join")
      .required();
}
void describe(Keys<Pause>& keys) {
  keys.named("the action pause").key("pause", &Pause::who, "the processes stand still (SIGSTOP)").required();
}
void describe(Keys<Resume>& keys) {
  keys.named("the action resume").key("resume", &Resume::who, "... and go on").required();
}
void describe(Keys<Slow>& keys) {
  keys.named("the action slow")
      .key("slow", &Slow::who, "everything takes these machines longer")
      .required()
      .key("by", &Slow::by, "by how much")
      .required();
}
void describe(Keys<Upgrade>& keys) {
  keys.named("the action upgrade")
      .key("upgrade", &Upgrade::who, "stops the processes and starts them with other settings, one after the other")
      .required()
      .key("config", &Upgrade::config, "the settings that change")
      .key("level", &Upgrade::level,
           "the release that they are from then on, by its level, as the cluster's; back, too")
      .key("each", &Upgrade::each, "how long after one the next is taken")
      .check(check_upgrade);
}
void describe(Keys<Leave>& keys) {
  keys.named("the action leave")
      .key("leave", &Leave::who, "the operator interrupts them: they leave in good order")
      .required();
}
void describe(Keys<ForceLeave>& keys) {
  keys.named("the action force_leave")
      .key("force_leave", &ForceLeave::who, "the operator tells the others that these servers have left")
      .required();
}
void describe(Keys<Join>& keys) {
  keys.named("the action join").key("join", &Join::who, "spares, or servers that had left, are switched on").required();
}
void describe(Keys<Partition>& keys) {
  keys.named("the action partition")
      .key("partition", &Partition::sides,
           "who cannot reach whom: \"a | b\", \"a -> b\", \"ring of servers\", \"bridge of servers\", \"star of "
           "servers\", \"30% of links "
           "of servers\"")
      .required();
}
void describe(Keys<Heal>& keys) {
  keys.named("the action heal")
      .key("heal", &Heal::what, "\"network\": all cuts and flaky links are mended")
      .required()
      .check(check_heal);
}
void describe(Keys<Loss>& keys) {
  keys.named("the action loss").key("loss", &Loss::share, "all links lose this share of the packets").required();
}
void describe(Keys<Flaky>& keys) {
  keys.named("the action flaky")
      .key("flaky", &Flaky::sides, "the links between these sides become worse")
      .required()
      .key("drop", &Flaky::loss, "the share of packets they lose")
      .key("latency", &Flaky::latency, "how long they take")
      .key("duplication", &Flaky::duplication, "of datagrams")
      .key("reordering", &Flaky::reordering, "of datagrams")
      .key("bandwidth", &Flaky::bandwidth, "what they carry")
      .key("mtu", &Flaky::mtu, "the largest packet in bytes")
      .check(check_flaky);
}
void describe(Keys<ClockChange>& keys) {
  keys.named("the action clock")
      .key("clock", &ClockChange::who, "changes their clocks")
      .required()
      .key("step", &ClockChange::step, "the wall clock jumps by this")
      .key("offset", &ClockChange::offset, "the wall clock is off by this, whatever it was before")
      .key("drift", &ClockChange::drift, "both clocks gain this share of the time")
      .check(check_clock);
}
void describe(Keys<DiskFull>& keys) {
  keys.named("the action disk_full").key("disk_full", &DiskFull::who, "nothing more can be written").required();
}
void describe(Keys<DiskSlow>& keys) {
  keys.named("the action disk_slow")
      .key("disk_slow", &DiskSlow::who, "their disks take longer")
      .required()
      .key("by", &DiskSlow::by, "by how much")
      .required();
}
void describe(Keys<DiskCorrupt>& keys) {
  keys.named("the action disk_corrupt")
      .key("disk_corrupt", &DiskCorrupt::who, "bits turn in what lies on their disks")
      .required()
      .key("sectors", &DiskCorrupt::sectors, "in how many sectors");
}
void describe(Keys<DiskTorn>& keys) {
  keys.named("the action disk_torn")
      .key("disk_torn", &DiskTorn::who, "their power goes while writes are half done")
      .required();
}
void describe(Keys<SyncError>& keys) {
  keys.named("the action sync_error").key("sync_error", &SyncError::who, "each sync and write fails").required();
}
void describe(Keys<ReadError>& keys) {
  keys.named("the action read_error")
      .key(
          "read_error", &ReadError::who,
          "folders cannot be read: their listing fails, a look at a file, or its contents; agents read when they start")
      .required()
      .key("share", &ReadError::share, "of the folders; without it: all")
      .key("times", &ReadError::times, "how many reads fail, then all is well; without it: until \"for\" is over");
}

void describe(Keys<ExpensiveRequest>& keys) {
  keys.named("the action expensive")
      .key("expensive", &ExpensiveRequest::who,
           "a user sends each of these servers a request of some million steps (see \"step\" of the hosts): a list "
           "with a "
           "nested filter, or a job file with chained locals")
      .required()
      .key("answered_within", &ExpensiveRequest::answered_within,
           "it must be answered with status 200 in this time; without it: any answer or none is accepted");
}

void describe(Keys<Intrude>& keys) {
  keys.named("the action intrude")
      .key("intrude", &Intrude::who,
           "a stranger connects to these servers and sends jobs and messages of Raft, without TLS or with a "
           "certificate that "
           "does not allow it; nothing of it may be heard, so it needs \"tls\" in the cluster's config")
      .required();
}

}  // namespace simulator
