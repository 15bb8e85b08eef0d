#include "simulator/worlds/raft/bench.hpp"

#include <fmt/format.h>

#include "simulator/property/raft_mix.hpp"

namespace simulator::worlds {
namespace {

using namespace std::chrono_literals;
namespace raft = core::raft;

std::string story_line(core::Instant at, const std::string& text) {
  return fmt::format("{:8.3f}s  {}\n", static_cast<double>(at.ns) / 1e9, text);
}

}  // namespace

RaftBench::RaftBench(io_sim::Stream setup, Detail detail)
    : detail_(detail),
      servers_(pick<std::size_t>(setup, {3, 3, 3, 5, 5, 4, 4, 2, 2, 1})),
      rules_(servers_),
      cluster_(draw_options(setup)) {}

property::RaftOptions RaftBench::draw_options(io_sim::Stream& setup) {
  const std::uint64_t seed = setup.seed();
  property::RaftOptions options = property::draw_raft_options(setup, servers_);
  options.seed = seed;
  std::string text = fmt::format(
      "{} servers, {} voters; loss {}, messages up to {} ms, writes up to {} ms, snapshot_every={}, "
      "max_append_entries={}",
      servers_, options.voters, options.loss, options.slowest_message / 1ms, options.slowest_disk / 1ms,
      options.snapshot_every, options.max_append_entries);
  options.limits = property::draw_raft_limits(setup, text);
  if (detail_ != Detail::nothing) out_.story = story_line({}, text);
  options.on_step = [this](auto&&... step) { judge(step...); };
  return options;
}

void RaftBench::tell(const std::string& text) {
  if (detail_ != Detail::nothing && !cluster_.broken()) out_.story += story_line(cluster_.now(), text);
}

void RaftBench::judge(property::RaftCluster& cluster, std::size_t server, const raft::Event& event,
                      const raft::Effects& effects) {
  const raft::Raft& raft = *cluster.raft(server);
  out_.hash = io_sim::mixed(out_.hash,
                            static_cast<std::uint64_t>(cluster.now().ns) + raft.commit_index().value + effects.size());
  count(server, raft, event, effects);
  for (const raft::Effect& effect : effects) {
    const auto* note = std::get_if<raft::Note>(&effect);
    if (note == nullptr || detail_ != Detail::everything) continue;
    std::string line = fmt::format("    {}: {}", id_of(server), note->text);
    for (const raft::NoteField& field : note->fields) line += fmt::format(" {}={}", field.key, field.value);
    out_.story += story_line(cluster.now(), line);
  }
  if (const auto violation =
          rules_.check(server, cluster.now(), event, effects, raft, cluster.disks(), cluster.invariants().commits()))
    cluster.invariants().fell(violation->invariant, violation->what);
}

void RaftBench::count(std::size_t server, const raft::Raft& raft, const raft::Event& event,
                      const raft::Effects& effects) {
  const raft_rules::Before& before = rules_.last_seen(server);
  const auto reached = [&](bool happened, const char* situation) {
    if (happened) ++out_.situations[situation];
  };
  if (std::holds_alternative<raft::Started>(event)) return;
  if (const auto* got = std::get_if<raft::MessageReceived>(&event)) {
    const auto* append = std::get_if<raft::AppendEntriesReply>(&got->message);
    const auto* heartbeat = std::get_if<raft::HeartbeatReply>(&got->message);
    const auto* vote = std::get_if<raft::RequestVoteReply>(&got->message);
    reached(raft.is_leader() && append != nullptr && append->success && append->term < raft.term(),
            "a leader received an acknowledgement from an earlier term");
    reached(rules_.pending_reads(server) > 0 && heartbeat != nullptr && heartbeat->term < raft.term(),
            "a heartbeat reply from an earlier term arrived during a read");
    reached(before.role == raft::Role::candidate && vote != nullptr && vote->granted && vote->term < raft.term(),
            "a candidate received a vote from an earlier term");
    transfers_ += std::holds_alternative<raft::AppendEntries>(got->message) ||
                          std::holds_alternative<raft::InstallSnapshot>(got->message)
                      ? 1
                      : 0;
  }
  reached(raft.term() > before.term && before.role == raft::Role::follower && raft.durable_index() < before.last,
          "the term changed while acknowledgements waited for the disk");
  reached(raft.is_leader() && before.role != raft::Role::leader &&
              raft.configuration_index() > std::max(raft.commit_index(), raft::Index{1}),
          "a leader was elected with an uncommitted membership change");
  for (const raft::Effect& effect : effects) {
    const bool refused =
        std::holds_alternative<raft::ProposalRefused>(effect) || std::holds_alternative<raft::ReadRefused>(effect);
    out_.refused += refused ? 1 : 0;
    out_.requests += refused || std::holds_alternative<raft::ProposalAccepted>(effect) ||
                             std::holds_alternative<raft::ReadReady>(effect)
                         ? 1
                         : 0;
    const auto* write = std::get_if<raft::Persist>(&effect);
    if (write == nullptr || !write->truncate_from) continue;
    reached(before.last.value + 1 >= write->truncate_from->value + 30,
            "a stale tail of 30 entries or more was removed");
    reached(write->base && before.last >= *write->truncate_from, "a snapshot replaced a longer, stale log");
    reached(before.configuration_index >= *write->truncate_from, "an uncommitted membership change was removed");
  }
}

bool RaftBench::has_converged() const {
  if (!cluster_.leader()) return false;
  const raft::Raft& leader = *cluster_.raft(*cluster_.leader());
  for (std::size_t server = 0; server < servers_; ++server) {
    const raft::Raft& member = *cluster_.raft(server);
    if (rules_.pending_reads(server) > 0) return false;
    if (leader.configuration().contains(id_of(server)) &&
        (member.commit_index() != leader.last_index() || member.leader() != leader.leader()))
      return false;
  }
  return true;
}

void RaftBench::check_recovery() {
  const auto fail = [&](const char* rule, const std::string& what) { cluster_.invariants().fell(rule, what); };
  // Longer than a transfer, a delayed message and the replication to a removed server.
  cluster_.run_for(2500ms);
  // A server whose disk stalled waits three times as long as the stall for an election.
  const core::Instant deadline = cluster_.now() + 40s;
  while (!has_converged() && cluster_.now() < deadline && !cluster_.broken()) cluster_.run_for(100ms);
  if (!has_converged()) return fail("HEAL", "the members have not caught up with a leader 40 s after the faults ended");
  const std::size_t leader = *cluster_.leader();
  const raft::Term term = cluster_.raft(leader)->term();
  cluster_.propose(leader, "last");
  cluster_.read(leader);
  cluster_.run_for(300ms);
  const bool has_succeeded = has_converged();
  const std::uint64_t transfers = transfers_;
  cluster_.run_for(1500ms);
  if (cluster_.leader() != leader || cluster_.raft(leader)->term() != term)
    fail("STEADY", "the leader was deposed without a fault");
  if (!has_succeeded) fail("HEAL", "a write and a read have not completed within 300 ms, although nothing is faulty");
  if (transfers_ != transfers) fail("REPLICATE", "an idle leader keeps sending entries or snapshots");
}

Outcome RaftBench::finish() && {
  if (!cluster_.broken()) {
    tell("all faults end");
    cluster_.heal();
    cluster_.stop_requests();
    check_recovery();
  }
  out_.produced = cluster_.committed();
  out_.situations["a snapshot was installed"] = cluster_.snapshots_installed;
  out_.situations["a read was confirmed"] = cluster_.reads_answered;
  out_.situations["a leader was elected"] = cluster_.elections;
  if (const auto& broken = cluster_.broken()) out_.violation = {broken->invariant, cluster_.now(), broken->how};
  if (detail_ != Detail::nothing)
    out_.story += story_line(cluster_.now(), "the servers at the end:" + cluster_.report());
  return std::move(out_);
}

}  // namespace simulator::worlds
