#include "simulator/property/raft_invariants.hpp"

#include <fmt/format.h>

namespace simulator::property {

using namespace core::raft;

RaftDisks::Summary RaftDisks::summary(std::size_t server) const {
  const RaftDisk& disk = *disks_[server];
  return {disk.state, disk.base.index, {disk.base.index.value + disk.log.size()}, disk.snapshot_index()};
}

Term RaftDisks::term_at(std::size_t server, Index index) const {
  const Summary disk = summary(server);
  return index > disk.base && index <= disk.last ? disks_[server]->log[index.value - disk.base.value - 1].term : Term{};
}

RaftInvariants::RaftInvariants(std::vector<ServerId> servers)
    : servers_(std::move(servers)), seen_(servers_.size()), safety_{servers_.size()} {}

void RaftInvariants::fell(std::string invariant, std::string how) {
  if (!broken_) broken_ = Broken{std::move(invariant), std::move(how)};
}

void RaftInvariants::note(const char* rule, raft_rules::Wrong wrong) {
  if (wrong) fell(rule, std::move(*wrong));
}

void RaftInvariants::restarted(std::size_t server, const RaftDisk& disk) {
  seen_[server] = {seen_[server].life + 1, disk.snapshot_index()};
}

bool RaftInvariants::observe(std::size_t server, const Raft& raft, const Effects& effects,
                             std::span<const RaftDisk* const> disks, bool connection_closed) {
  const std::uint64_t memory = safety_.memory();
  const ServerId& id = servers_[server];
  const Seen& seen = seen_[server];
  const raft_rules::View view{server,           id, id, raft, seen.life, 0, seen.applied.value, seen.applied.value,
                              connection_closed};
  if (const auto violation = safety_.check(view, RaftDisks(disks))) fell(violation->invariant, violation->what);
  for (const Effect& effect : effects) {
    if (const auto* send = std::get_if<Send>(&effect))
      note("MONO", safety_.mono.check_sent(id, *send));
    else if (const auto* range = std::get_if<Committed>(&effect))
      check_applied(server, *range);
    else if (const auto* whole = std::get_if<SnapshotReceived>(&effect))
      check_received(server, *whole->snapshot);
    else if (const auto* installed = std::get_if<SnapshotInstalled>(&effect))
      check_installed(server, installed->meta);
    else if (const auto* read = std::get_if<ReadReady>(&effect))
      check_read(server, *read);
    else if (const auto* refused = std::get_if<ReadRefused>(&effect))
      reads_.erase(refused->id);
  }
  if (seen.applied != raft.commit_index())
    fell("PREFIX", fmt::format("{} has commit index {}, but has handed out entries up to index {}", id,
                               raft.commit_index().value, seen.applied.value));
  return safety_.memory() != memory;
}

void RaftInvariants::check_applied(std::size_t server, const Committed& range) {
  Index& applied = seen_[server].applied;
  if (range.first != applied.next())
    fell("PREFIX", fmt::format("{} applies index {} directly after index {}", servers_[server], range.first.value,
                               applied.value));
  applied = range.last;
}

void RaftInvariants::check_snapshot(std::size_t server, const SnapshotMeta& meta) {
  note("SMSAFE", safety_.commits.check_snapshot(servers_[server], meta));
  if (!broken_) note("QUORUM", raft_rules::Changes::check_snapshot(servers_[server], meta, safety_.commits));
}

void RaftInvariants::check_installed(std::size_t server, const SnapshotMeta& meta) {
  Index& applied = seen_[server].applied;
  if (meta.index <= applied)
    fell("MONO", fmt::format("{} installs a snapshot at index {} but has already applied index {}", servers_[server],
                             meta.index.value, applied.value));
  check_snapshot(server, meta);
  applied = meta.index;
}

std::string RaftInvariants::chunk_text(Index snapshot, std::size_t number, std::size_t chunks) {
  return fmt::format("{}.{}/{}", snapshot.value, number, chunks);
}

// PREFIX: what is put together is what was sent.
void RaftInvariants::check_received(std::size_t server, const Snapshot& snapshot) {
  for (std::size_t n = 0; n < snapshot.chunks.size(); ++n)
    if (*snapshot.chunks[n] != chunk_text(snapshot.meta.index, n, snapshot.chunks.size()))
      fell("PREFIX", fmt::format("{} has the wrong contents \"{}\" in snapshot chunk {}", servers_[server],
                                 *snapshot.chunks[n], n));
}

void RaftInvariants::check_disk(std::size_t server, const RaftDisk& disk) {
  const RaftDisk* const one[] = {&disk};
  note("DURABLE", raft_rules::Durable::check_disk(servers_[server], RaftDisks(one).summary(0)));
}

void RaftInvariants::check_read(std::size_t server, const ReadReady& read) {
  const auto asked = reads_.find(read.id);
  if (asked == reads_.end()) return fell("LIN", servers_[server] + " answers a read that is not pending");
  if (judged(read.index < asked->second, "LIN"))
    fell("LIN", fmt::format("{} answers a read at index {}, but index {} was committed before the read",
                            servers_[server], read.index.value, asked->second.value));
  reads_.erase(asked);
}

void RaftInvariants::append_memory(std::string& out) const {
  out += std::to_string(safety_.memory());
  for (const auto& [id, committed] : reads_) out += fmt::format(" {}@{}", id.value, committed.value);
}

}  // namespace simulator::property
