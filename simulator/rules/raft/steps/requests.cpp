#include "simulator/rules/raft/steps/requests.hpp"

#include <expected>

#include <fmt/format.h>

#include "core/describe/text.hpp"

namespace simulator::raft_rules {
namespace {

template <class Answer, class Id>
const Answer* answer_to(const Step& step, Id id) {
  for (const Effect& effect : step.effects)
    if (const auto* answer = std::get_if<Answer>(&effect); answer != nullptr && answer->id == id) return answer;
  return nullptr;
}

// Returns the entry of a proposal that was rightly accepted at `index`.
const Entry* check_answer(const Step& step, ProposalId id, std::optional<Refusal> expected, Index index) {
  const auto* refused = answer_to<ProposalRefused>(step, id);
  const auto* accepted = answer_to<ProposalAccepted>(step, id);
  if (expected) {
    if (accepted != nullptr || refused == nullptr || refused->why != expected || refused->leader != step.before.leader)
      step.fail("PROPOSE", fmt::format("does not refuse a proposal as {}", core::describe::text_of(*expected)));
    return nullptr;
  }
  if (refused == nullptr && accepted != nullptr && accepted->index == index && accepted->term == step.before.term &&
      index <= step.raft.last_index())
    return &step.raft.log().at(index);
  step.fail("PROPOSE", fmt::format("does not accept a valid proposal at index {}", index.value));
  return nullptr;
}

bool is_valid_text(const std::string& text) { return !text.empty() && text.size() <= Configuration::max_text; }

std::expected<Configuration, Refusal> expected_after(const Configuration& old, const ConfigurationChange& change) {
  std::map<ServerId, Server> servers;
  for (const Server& server : old.servers) servers[server.id] = server;
  Configuration out{{}, old.cluster};
  bool is_valid = true;
  if (const auto* voter = std::get_if<AddVoter>(&change)) {
    servers[voter->id] = {voter->id, voter->address, Suffrage::voter};
  } else if (const auto* other = std::get_if<AddNonvoter>(&change)) {
    servers[other->id] = {other->id, other->address, old.is_voter(other->id) ? Suffrage::voter : Suffrage::nonvoter};
  } else if (const auto* demote = std::get_if<DemoteVoter>(&change)) {
    is_valid = servers.contains(demote->id);
    servers[demote->id].suffrage = Suffrage::nonvoter;
  } else if (const auto* remove = std::get_if<RemoveServer>(&change)) {
    is_valid = servers.erase(remove->id) > 0;
  } else if (old.cluster.empty()) {
    out.cluster = std::get<NameCluster>(change).cluster;
    is_valid = is_valid_text(out.cluster);
  }
  for (const auto& [id, server] : servers) {
    is_valid = is_valid && is_valid_text(id) && is_valid_text(server.address) &&
               std::ranges::count(out.servers, server.address, &Server::address) == 0;
    out.servers.push_back(server);
  }
  if (!is_valid) return std::unexpected(Refusal::bad_server);
  if (out.voters() == 0) return std::unexpected(Refusal::no_voter_left);
  if (out == old) return std::unexpected(Refusal::no_change);
  return out;
}

// Whether a voter that answers would go, and those that still answer would be no quorum.
bool endangers_quorum(const Step& step, const Configuration& next, const Leading& leading) {
  std::size_t answering = 0;
  std::size_t staying = 0;
  for (const Server& server : step.before.configuration.servers) {
    const Leading::Peer* const peer = leading.find(server.id);
    const bool is_silent =
        peer != nullptr && (peer->match == Index{} || step.now - peer->heard >= step.config().election_timeout);
    if (server.suffrage != Suffrage::voter || is_silent) continue;
    ++answering;
    staying += next.is_voter(server.id) ? 1 : 0;
  }
  return staying < answering && 2 * staying <= next.voters();
}

}  // namespace

void Requests::check(const Step& step, const Leading& leading) {
  if (const auto* read = step.event_as<ReadRequested>()) begin_read(step, read->id, leading);
  if (const auto* one = step.event_as<Proposed>()) check_commands(step, {one, 1});
  if (const auto* batch = step.event_as<BatchProposed>()) check_commands(step, batch->proposals);
  if (const auto* change = step.event_as<ConfigurationProposed>()) check_change(step, *change, leading);
  check_reads(step, leading);
  check_transfer(step, leading);
}

void Requests::begin_read(const Step& step, ReadId id, const Leading& leading) {
  std::optional<Refusal> expected;
  if (!step.was_leader())
    expected = Refusal::not_leader;
  else if (step.before.applied_term != step.before.term)
    expected = Refusal::not_ready;
  else if (reads_.size() >= step.config().max_pending_reads)
    expected = Refusal::overloaded;
  if (!expected) {
    reads_[id] = leading.last_heartbeat();
  } else if (const auto* refused = answer_to<ReadRefused>(step, id); refused == nullptr || refused->why != expected) {
    step.fail("READINDEX", fmt::format("does not refuse a read as {}", core::describe::text_of(*expected)));
  }
}

void Requests::check_reads(const Step& step, const Leading& leading) {
  const auto quorum_answered = [&](const auto& is_later) {
    return step.has_quorum([&](const ServerId& id) {
      const Leading::Peer* const peer = leading.find(id);
      return id == step.id() || (peer != nullptr && is_later(peer->answered));
    });
  };
  for (const Effect& effect : step.effects) {
    if (const auto* refused = std::get_if<ReadRefused>(&effect); refused != nullptr && reads_.erase(refused->id) > 0)
      step.require(!step.raft.is_leader(), "READINDEX", "refuses a valid read");
    const auto* ready = std::get_if<ReadReady>(&effect);
    if (ready == nullptr) continue;
    const auto read = reads_.extract(ready->id);
    step.require(!read.empty() && quorum_answered([&](Leading::Stamp stamp) { return stamp > read.mapped(); }),
                 "READINDEX",
                 "confirms a read, but no quorum has answered a heartbeat that was sent after the read began");
    step.require(ready->index <= step.raft.known_committed(), "READINDEX",
                 "confirms a read at an index that is not committed");
  }
  if (reads_.empty()) return;
  step.require(step.raft.is_leader(), "READINDEX", "leaves a read unanswered when its leadership ends");
  const std::uint64_t round = reads_.begin()->second.second;
  step.require(!quorum_answered([&](Leading::Stamp stamp) { return stamp.second > round; }), "READINDEX",
               "does not answer a read that a quorum has confirmed");
  if (leading.last_heartbeat().second <= round)
    step.require(step.has_quorum([&](const ServerId& id) { return id == step.id() || step.sends<Heartbeat>(id); }),
                 "READINDEX", "starts no round of heartbeats for a waiting read");
}

void Requests::check_commands(const Step& step, std::span<const Proposed> proposals) const {
  std::size_t uncommitted = 0;
  for (const Entry& entry : step.raft.log().slice(step.before.committed.next(), step.before.last))
    if (entry.term == step.before.term && entry.kind != EntryKind::noop) uncommitted += entry.weight();
  Index last = step.before.last;
  for (const Proposed& proposal : proposals) {
    const Entry wanted{step.before.term, last.next(), proposal.kind, proposal.payload};
    std::optional<Refusal> expected;
    if (!step.was_leader())
      expected = Refusal::not_leader;
    else if (transfer_)
      expected = Refusal::transferring;
    else if (wanted.bytes().size() > step.config().max_payload_bytes)
      expected = Refusal::too_large;
    else if (uncommitted > 0 && uncommitted + wanted.weight() > step.config().max_uncommitted_bytes)
      expected = Refusal::overloaded;
    const Entry* const entry = check_answer(step, proposal.id, expected, wanted.index);
    if (entry == nullptr) continue;
    step.require(*entry == wanted, "PROPOSE", "appends another command than the proposed one");
    uncommitted += wanted.weight();
    ++last;
  }
  step.require(step.raft.last_index() == last, "PROPOSE", "appends an entry that it has not accepted");
}

void Requests::check_change(const Step& step, const ConfigurationProposed& proposal, const Leading& leading) const {
  const Before& before = step.before;
  const auto next = expected_after(before.configuration, proposal.change);
  std::optional<Refusal> expected;
  if (!step.was_leader())
    expected = Refusal::not_leader;
  else if (transfer_)
    expected = Refusal::transferring;
  else if (before.applied_term != before.term)
    expected = Refusal::not_ready;
  else if (before.configuration_index > before.applied)
    expected = Refusal::change_pending;
  else if (!next)
    expected = next.error();
  else if (endangers_quorum(step, *next, leading))
    expected = Refusal::quorum_at_risk;
  if (check_answer(step, proposal.id, expected, before.last.next()) != nullptr)
    step.require(step.raft.configuration() == *next, "PROPOSE",
                 "makes another membership change than the proposed one");
}

void Requests::check_transfer(const Step& step, const Leading& leading) {
  const Raft& raft = step.raft;
  const auto has_whole_log = [&](const ServerId& id) {
    return leading.find(id) != nullptr && leading.find(id)->match == raft.last_index();
  };
  auto answers = std::ranges::count_if(
      step.effects, [](const Effect& effect) { return std::holds_alternative<TransferEnded>(effect); });
  if (const auto* asked = step.event_as<TransferRequested>()) {
    const bool has_target = asked->target ? asked->target != step.id() && raft.configuration().is_voter(*asked->target)
                                          : leading.best_successor(step).has_value();
    if (step.was_leader() && !transfer_ && has_target)
      transfer_ = {asked->target, step.now + step.config().election_timeout};
    else
      step.require(answers-- > 0, "TRANSFER", "does not refuse an impossible transfer");
  }
  step.each_sent<TimeoutNow>([&](const ServerId& to, const TimeoutNow&) {
    step.require(raft.configuration().is_voter(to), "TRANSFER", "hands over to a server that is not a voter");
    if (!raft.is_leader()) return;
    step.require(transfer_ && !transfer_->told && transfer_->target.value_or(to) == to && has_whole_log(to), "TRANSFER",
                 "tells a server to campaign that was not chosen, lacks entries or was told before");
    if (transfer_) transfer_ = {to, transfer_->deadline, true};
  });
  if (!transfer_) return step.require(answers == 0, "TRANSFER", "ends a transfer that nobody asked for");
  const auto* closed = step.event_as<PeerUnreachable>();
  const bool must_end =
      !raft.is_leader() || step.now >= transfer_->deadline || (closed != nullptr && transfer_->target == closed->id);
  if (answers > 0) {
    step.require(must_end || (closed != nullptr && !transfer_->target), "TRANSFER",
                 "gives up a transfer without a reason");
    step.require(!raft.is_leader() || !step.effect<TransferEnded>()->error.empty(), "TRANSFER",
                 "reports a successful transfer but still leads");
    return transfer_.reset();
  }
  step.require(!must_end && raft.deadline() <= transfer_->deadline, "TRANSFER", "does not end a transfer in time");
  step.require(transfer_->told || !transfer_->target || !has_whole_log(*transfer_->target), "TRANSFER",
               "does not tell the chosen server to campaign");
}

}  // namespace simulator::raft_rules
