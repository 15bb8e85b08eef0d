#include "simulator/rules/raft/steps/upkeep.hpp"

namespace simulator::raft_rules {
namespace {

void check_configuration(const Step& step, const Commits& commits) {
  const Raft& raft = step.raft;
  const auto* announced = step.effect<ConfigurationChanged>();
  const auto* write = step.effect<Persist>();
  const bool may_change =
      write != nullptr &&
      (write->truncate_from || std::ranges::count(write->entries, EntryKind::configuration, &Entry::kind) > 0);
  if (!may_change && announced == nullptr && step.event_as<Started>() == nullptr &&
      raft.configuration_index() == step.before.configuration_index)
    return;
  const auto entry_at = [&](Index at) -> const Entry& {
    return at <= raft.log().base_index() ? commits.at(at) : raft.log().at(at);
  };
  Index last = raft.last_index();
  while (last.value > 0 && entry_at(last).kind != EntryKind::configuration) --last.value;
  const Configuration expected =
      last.value == 0 ? Configuration{} : decode_configuration(entry_at(last).bytes()).value_or(Configuration{});
  step.require(raft.configuration_index() == last && raft.configuration() == expected, "CONFIG",
               "does not use the last configuration of its log");
  step.require((announced != nullptr ? announced->configuration : step.before.configuration) == expected, "CONFIG",
               "has not announced its configuration");
}

void check_announcement(const Step& step) {
  const Raft& raft = step.raft;
  const auto is_current = [&](const auto& state) {
    return state.role == raft.role() && state.term == raft.term() && state.leader == raft.leader();
  };
  if (const auto* announced = step.effect<LeadershipChanged>())
    step.require(is_current(*announced) && !is_current(step.before), "CONFIG",
                 "announces a change of leadership that did not happen");
  else
    step.require(is_current(step.before), "CONFIG", "has not announced its new role, term or leader");
}

// The base of a log that keeps exactly the configured number of entries and bytes before the snapshot.
Index base_after(const Step& step, Index snapshot, const Commits& commits) {
  Index base = snapshot;
  for (std::size_t bytes = 0; base > step.before.base && snapshot.value - base.value < step.config().trailing_logs;
       --base.value) {
    bytes += commits.at(base).weight();
    if (bytes > step.config().max_trailing_bytes) break;
  }
  return std::max(base, step.before.base);
}

void check_compaction(const Step& step, Index snapshot, const Commits& commits) {
  const Log& log = step.raft.log();
  const Index expected = base_after(step, snapshot, commits);
  step.require(log.base_index() <= expected, "COMPACT", "keeps fewer entries before its snapshot than configured");
  step.require(step.was_leader() || log.base_index() == expected, "COMPACT",
               "keeps more entries before its snapshot than configured");
  std::size_t weight = 0;
  for (const Entry& entry : log.slice(log.first_index(), log.last_index())) weight += entry.weight();
  step.require(weight == log.weight(), "COMPACT", "miscounts the size of its log");
  for (Index at = step.before.base.next(); at <= log.base_index(); ++at) weight += commits.at(at).weight();
  for (const Progress& peer : step.raft.progress())
    if (peer.stream && weight <= step.config().max_held_log_bytes)
      step.require(log.base_index() <= std::max(step.before.base, peer.stream->snapshot->meta.index), "COMPACT",
                   "discards entries that a follower will need after the snapshot that it is receiving");
}

void check_installation(const Step& step, const SnapshotStored& stored) {
  const bool installs = step.effect<SnapshotInstalled>() != nullptr;
  step.require(
      installs == (stored.error.empty() && stored.meta.index > step.before.applied), "COMPACT",
      installs ? "installs a snapshot that is outdated or was not stored" : "does not install a stored snapshot");
  if (!installs) return;
  // The log was a prefix of the log of the leader that wrote its last entry.
  const auto writer = step.leaders.find(step.before.last_term);
  const bool agrees = writer != step.leaders.end() && writer->second.has(stored.meta.index, stored.meta.term);
  step.require(step.raft.last_index() == (agrees ? std::max(step.before.last, stored.meta.index) : stored.meta.index) &&
                   step.raft.log().term_at(stored.meta.index) == stored.meta.term,
               "COMPACT", "must keep the entries after a snapshot if and only if its log agrees with the snapshot");
}

void check_batches(const Step& step, const Commits& commits) {
  const auto* batch = step.effect<Committed>();
  if (batch == nullptr)
    return step.require(step.event_as<Woken>() == nullptr || step.before.applied == step.before.committed, "HEAL",
                        "does not hand out committed entries");
  std::size_t bytes = 0;
  for (Index at = batch->first; at < batch->last; ++at) bytes += commits.at(at).weight();
  step.require(batch->last.value - batch->first.value < step.config().max_commit_entries &&
                   bytes < step.config().max_commit_bytes,
               "PREFIX", "hands out more entries at once than configured");
}

}  // namespace

void check_upkeep(const Step& step, const Commits& commits) {
  const Raft& raft = step.raft;
  check_configuration(step, commits);
  check_announcement(step);
  check_batches(step, commits);
  if (const auto* taken = step.event_as<SnapshotTaken>()) check_compaction(step, taken->meta.index, commits);
  if (const auto* stored = step.event_as<SnapshotStored>()) check_installation(step, *stored);
  if (const auto* setting = step.event_as<TrailingLogsChanged>())
    step.require(step.config().trailing_logs == setting->count, "COMPACT", "ignores a new number of trailing entries");
  step.require(raft.known_committed() >= std::max(raft.commit_index(), step.before.committed), "MONO",
               "has forgotten a commit");
  const bool has_backlog = raft.commit_index() < raft.known_committed();
  step.require((raft.deadline() <= step.now) == has_backlog, "HEAL",
               has_backlog ? "sleeps although it has entries to hand out" : "has a deadline that has passed");
  if (step.disk_silence) return;
  const Disks::Summary disk = step.disks.summary(step.server);
  step.require(disk.base == raft.log().base_index() && disk.last == raft.last_index() &&
                   raft.durable_index() == disk.last && raft.hard_state_durable(),
               "DURABLE", "has no pending write, but its disk, its log and its durable index differ");
}

}  // namespace simulator::raft_rules
