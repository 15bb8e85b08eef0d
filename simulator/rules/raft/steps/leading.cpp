#include "simulator/rules/raft/steps/leading.hpp"

#include <fmt/format.h>

namespace simulator::raft_rules {
namespace {

bool is_stamped_now(const Step& step, const auto& message) {
  return message.sent_ns == static_cast<std::uint64_t>(step.now.ns);
}

// One rejection skips the follower's whole conflicting term, but no entry that both logs have (Raft §5.3).
void check_rejection(const Step& step, const Progress& progress, const Leading::Peer& peer) {
  const auto* reply = step.received<AppendEntriesReply>();
  if (reply == nullptr || reply->success || reply->term != step.raft.term() || step.sender() != progress.id.get() ||
      progress.mode() == Progress::Mode::snapshot)
    return;
  const Index refused = reply->previous_index;
  if (refused <= peer.match || (peer.probing ? refused.next() != peer.next : refused >= peer.next))
    return step.require(progress.next() == peer.next, "REPLICATE", "acts on an outdated rejection");
  Index next = refused;
  while (next > std::max(reply->conflict_index, peer.match.next()) &&
         step.raft.log().term_at({next.value - 1}) != reply->conflict_term)
    --next.value;
  step.require(progress.next() == next && step.sends<AppendEntries>(progress.id), "REPLICATE",
               "does not continue where the rejection says");
}

void check_window(const Step& step, const Progress& progress, Leading::Peer& peer) {
  if (progress.stream && progress.stream->next > progress.stream->acked + 1)
    step.require(
        progress.stream->bytes_in_flight() - progress.stream->snapshot->chunks[progress.stream->next - 1]->size() <
            step.config().max_snapshot_inflight,
        "REPLICATE", "has more snapshot chunks in flight than configured");
  if (progress.mode() != Progress::Mode::replicate) return peer.in_flight.clear();
  std::erase_if(peer.in_flight, [&](const auto& request) { return request.first <= peer.match; });
  std::size_t bytes = 0;
  std::size_t requests = 0;
  const auto has_room = [&] {
    return requests < step.config().max_inflight_requests && bytes < step.config().max_inflight_bytes;
  };
  for (const auto& request : peer.in_flight) {
    step.require(has_room(), "REPLICATE", "has more entries in flight than configured");
    bytes += request.second;
    ++requests;
  }
  const Index sent = peer.in_flight.empty() ? peer.match : peer.in_flight.back().first;
  step.require(!has_room() || sent == step.raft.last_index(), "REPLICATE",
               "holds back entries although the follower's window has room");
}

void check_chunks(const Step& step, const ServerId& peer) {
  const auto rate = static_cast<double>(step.config().snapshot_bytes_per_second);
  double allowed = rate * std::chrono::duration<double>(step.config().snapshot_burst).count();
  step.each_sent<InstallSnapshot>([&](const ServerId& to, const InstallSnapshot& chunk) {
    if (to != peer) return;
    step.require(rate == 0 || allowed >= 0, "REPLICATE", "sends a larger burst of snapshot chunks than configured");
    step.require(is_stamped_now(step, chunk), "REPLICATE", "sends a snapshot chunk with a wrong time");
    allowed -= static_cast<double>(chunk.data->size());
  });
}

void check_probe(const Step& step, const Progress& progress, Leading::Peer& peer) {
  const auto* closed = step.event_as<PeerUnreachable>();
  if (closed != nullptr && closed->id == progress.id.get()) {
    step.require(progress.is_unreachable() && progress.mode() != Progress::Mode::replicate, "REPLICATE",
                 "keeps streaming to a follower whose connection closed");
    peer.may_probe = false;
  }
  const bool shows_life = step.received<HeartbeatReply>() != nullptr && step.received_term() == step.raft.term() &&
                          step.sender() == progress.id.get();
  if (shows_life)
    step.require(!progress.is_unreachable(), "REPLICATE", "treats a follower that answers as unreachable");
  if (progress.mode() != Progress::Mode::probe) return;
  if (step.sends<AppendEntries>(progress.id))
    step.require(std::exchange(peer.may_probe, false), "REPLICATE", "probes a follower again without a reply");
  else
    step.require(!shows_life && peer.next != Index{}, "REPLICATE",
                 "does not probe a follower that is new or has answered");
}

void check_peer(const Step& step, const Progress& progress, Leading::Peer& peer) {
  if (progress.match() != peer.match)
    step.fail("ACK", fmt::format("has match index {} for {}, which has acknowledged index {} in this term",
                                 progress.match().value, progress.id.get(), peer.match.value));
  check_rejection(step, progress, peer);
  check_window(step, progress, peer);
  check_chunks(step, progress.id);
  check_probe(step, progress, peer);
  peer.next = progress.next();
  peer.probing = progress.mode() == Progress::Mode::probe;
  step.require(step.raft.deadline() <= peer.last_heartbeat + step.heartbeat_interval(), "REPLICATE",
               "will be late with a heartbeat");
  if (!peer.notice && step.effect<Committed>() != nullptr)
    peer.notice = {std::min(step.raft.commit_index(), peer.match), step.now + step.config().commit_timeout};
  if (peer.notice && peer.told_commit >= peer.notice->first) peer.notice.reset();
  if (peer.notice)
    step.require(step.raft.deadline() <= peer.notice->second, "REPLICATE",
                 "will be late in telling a follower of a commit");
}

}  // namespace

const Leading::Peer* Leading::find(const ServerId& id) const {
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : &found->second;
}

std::optional<Index> Leading::best_successor(const Step& step) const {
  std::optional<Index> best;
  for (const auto& [id, peer] : peers_)
    if (step.raft.configuration().is_voter(id) && step.now - peer.heard < step.config().leader_lease)
      best = std::max(best.value_or(Index{}), peer.match);
  return best;
}

void Leading::hear(const Step& step) {
  match_rose_ = false;
  if (!step.was_leader()) return;
  if (step.event_as<Stalled>() != nullptr) lease_from_ = step.now + Duration{1};
  if (step.received_term() != step.before.term || !peers_.contains(step.sender())) return;
  Peer& peer = peers_.at(step.sender());
  const auto record = [&](std::uint64_t sent_ns, Index match) {
    peer.heard = step.now;
    peer.may_probe = true;
    peer.vouched = std::max(peer.vouched, Instant{static_cast<std::int64_t>(sent_ns)});
    match_rose_ = match > peer.match;
    peer.match = std::max(peer.match, match);
  };
  if (const auto* reply = step.received<AppendEntriesReply>())
    record(reply->sent_ns, reply->success ? reply->match : Index{});
  if (const auto* reply = step.received<InstallSnapshotReply>())
    record(reply->sent_ns, reply->installed ? reply->last_index : Index{});
  if (const auto* reply = step.received<HeartbeatReply>()) {
    record(reply->sent_ns, reply->match);
    peer.answered = std::max(peer.answered, {reply->sent_ns, reply->round});
  }
}

void Leading::check(const Step& step) {
  const Raft& raft = step.raft;
  if (!raft.is_leader()) {
    step.require(!raft.lease_valid(step.now), "LEASE", "has a lease although it does not lead");
    if (step.was_leader() && raft.term() == step.before.term) check_step_down(step);
    return;
  }
  for (const Progress& progress : raft.progress())
    if (find(progress.id) == nullptr) peers_[progress.id] = {step.now, step.now, step.now};
  step.each_sent<AppendEntries>(
      [&](const ServerId& to, const AppendEntries& request) { check_append(step, to, request); });
  step.each_sent<Heartbeat>([&](const ServerId& to, const Heartbeat& heartbeat) {
    Peer& peer = peers_[to];
    step.require(heartbeat.commit <= std::min(raft.commit_index(), peer.match) && is_stamped_now(step, heartbeat),
                 "REPLICATE",
                 "sends a heartbeat with a wrong time, or with a commit index that the follower has not acknowledged");
    peer.last_heartbeat = step.now;
    peer.told_commit = std::max(peer.told_commit, heartbeat.commit);
    last_heartbeat_ = {heartbeat.sent_ns, heartbeat.round};
  });
  step.each_sent<TimeoutNow>([&](const ServerId&, const TimeoutNow&) { lease_void_ = true; });
  check_peer_list(step);
  for (const Progress& progress : raft.progress()) check_peer(step, progress, peers_.at(progress.id));
  check_commit(step);
  check_lease(step);
}

void Leading::check_peer_list(const Step& step) {
  const Configuration& configuration = step.raft.configuration();
  const auto tracked = step.raft.progress();
  const Duration grace = 2 * step.config().election_timeout;
  if (step.raft.configuration_index() != step.before.configuration_index) reconfigured_ = step.now;
  for (const Server& server : configuration.servers)
    step.require(peers_.contains(server.id) == (server.id != step.id()), "REPLICATE",
                 "does not replicate to exactly the other members");
  for (const Progress& progress : tracked) {
    Peer& peer = peers_.at(progress.id);
    if (std::exchange(peer.is_member, configuration.contains(progress.id.get())) || peer.is_member) {
      peer.last_member = step.now;
      peer.removed_at = step.raft.configuration_index();
    }
    step.require(progress.voter == configuration.is_voter(progress.id.get()), "CONFIG",
                 "is wrong about whether a follower votes");
    step.require(step.now <= peer.last_member + grace + step.heartbeat_interval(), "REPLICATE",
                 "still replicates to a server that was removed long ago");
  }
  if (peers_.size() == tracked.size()) return;
  std::erase_if(peers_, [&](const auto& known) {
    if (std::ranges::any_of(tracked, [&](const Progress& progress) { return progress.id == known.first; }))
      return false;
    const Peer& peer = known.second;
    step.require(!peer.is_member && (std::min(peer.told_commit, peer.match) >= peer.removed_at ||
                                     step.now >= peer.last_member + grace),
                 "REPLICATE", "stops replicating to a server that does not know of a removal");
    return true;
  });
}

void Leading::check_append(const Step& step, const ServerId& to, const AppendEntries& request) {
  const LeaderLog& log = step.leaders.at(step.raft.term());
  Peer& peer = peers_[to];
  Index last = request.previous_index;
  std::size_t bytes = 0;
  bool is_true = log.has(last, request.previous_term) && is_stamped_now(step, request) &&
                 request.commit >= step.before.applied && request.commit <= step.raft.commit_index();
  for (const Entry& entry : request.entries) {
    ++last;
    is_true = is_true && entry.index == last && log.has(last, entry.term);
    bytes += entry.weight();
  }
  step.require(is_true, "REPLICATE", "sends entries, a commit index or a time that are not its own");
  step.require(request.previous_index >= peer.match, "REPLICATE", "sends entries that the follower has acknowledged");
  const auto fits = [&](std::size_t count, std::size_t size) {
    return count <= 1 || (count <= step.config().max_append_entries && size <= step.config().max_append_bytes);
  };
  step.require(fits(request.entries.size(), bytes), "REPLICATE", "sends a larger request than configured");
  if (last < step.raft.last_index() && last >= step.raft.log().base_index())
    step.require(!fits(request.entries.size() + 1, bytes + step.raft.log().at(last.next()).weight()), "REPLICATE",
                 "leaves out an entry that fits into the request");
  peer.told_commit = std::max(peer.told_commit, std::min(request.commit, last));
  peer.in_flight.emplace_back(last, bytes);
}

void Leading::check_commit(const Step& step) const {
  const Raft& raft = step.raft;
  const auto is_acknowledged = [&](Index index) {
    return step.has_quorum([&](const ServerId& id) {
      const Peer* const peer = find(id);
      return (peer != nullptr ? peer->match : raft.durable_index()) >= index;
    });
  };
  step.require(raft.log().last_term() == raft.term(), "REPLICATE", "has no entry of its own term");
  if (raft.known_committed() > step.before.committed && step.effect<SnapshotInstalled>() == nullptr)
    step.require(is_acknowledged(raft.known_committed()), "QUORUM", "commits an entry that no quorum has acknowledged");
  if (!match_rose_ && step.event_as<Persisted>() == nullptr) return;
  const std::vector<Term>& terms = step.leaders.at(raft.term()).terms;
  const Index first_own{static_cast<std::uint64_t>(std::ranges::lower_bound(terms, raft.term()) - terms.begin())};
  // An acknowledgement below the start of the log commits nothing new.
  if (match_rose_ && find(step.sender()) != nullptr && find(step.sender())->match < raft.log().base_index()) return;
  step.require(!is_acknowledged(std::max(first_own, raft.known_committed().next())), "REPLICATE",
               "does not commit an entry that a quorum has acknowledged");
}

bool Leading::hears_quorum(const Step& step, Duration within) const {
  return step.has_quorum([&](const ServerId& id) {
    const Peer* const peer = find(id);
    return peer == nullptr || step.now - peer->heard < within;
  });
}

void Leading::check_lease(const Step& step) const {
  const Raft& raft = step.raft;
  const bool is_vouched_for = !lease_void_ && step.has_quorum([&](const ServerId& id) {
    const Peer* const peer = find(id);
    return peer == nullptr || (peer->vouched >= lease_from_ && step.now - peer->vouched < step.config().leader_lease);
  });
  step.require(raft.lease_valid(step.now) == is_vouched_for, "LEASE",
               is_vouched_for ? "has no lease although a quorum has answered" : "has a lease that no quorum supports");
  step.require(
      step.is_voter() || raft.configuration_index() > raft.commit_index() || step.effect<Committed>() == nullptr,
      "LEASE", "still leads after committing that it is not a voter");
  // The leader looks at its quorum and its disk once per heartbeat.
  const Duration delay = step.heartbeat_interval();
  if (step.now <= reconfigured_ + delay) return;
  step.require(hears_quorum(step, step.config().election_timeout + delay), "LEASE",
               "still leads after an election timeout without a quorum");
  if (step.disk_silence > std::max(step.config().election_timeout, 3 * step.slowest_write) + delay)
    step.require(raft.configuration().voters() == 1, "LEASE", "still leads although its disk has stalled");
}

void Leading::check_step_down(const Step& step) const {
  if (!hears_quorum(step, step.config().election_timeout)) return;
  const bool is_removed = !step.is_voter() && step.raft.configuration_index() <= step.raft.commit_index();
  const bool has_stalled = step.disk_silence >= std::max(step.config().election_timeout, 3 * step.last_write) &&
                           step.raft.configuration().voters() > 1;
  step.require(is_removed || has_stalled, "LEASE", "steps down although it has a quorum and a working disk");
  std::optional<Index> chosen;
  step.each_sent<TimeoutNow>(
      [&](const ServerId& to, const TimeoutNow&) { chosen = find(to) != nullptr ? find(to)->match : Index{}; });
  step.require(chosen >= best_successor(step), "TRANSFER",
               "steps down without handing over to the most complete voter");
}

}  // namespace simulator::raft_rules
