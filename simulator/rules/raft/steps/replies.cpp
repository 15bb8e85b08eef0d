#include "simulator/rules/raft/steps/replies.hpp"

#include <fmt/format.h>

#include "core/describe/text.hpp"

namespace simulator::raft_rules {
namespace {

template <class... Kinds>
bool is_any_of(const Message& message) {
  return (std::holds_alternative<Kinds>(message) || ...);
}

const char* rule_for(const Message& reply) {
  return is_any_of<RequestVoteReply, RequestPreVoteReply>(reply) ? "VOTE" : "ACK";
}

Index acknowledged_by(const Message& message) {
  if (const auto* reply = std::get_if<AppendEntriesReply>(&message)) return reply->success ? reply->match : Index{};
  if (const auto* reply = std::get_if<InstallSnapshotReply>(&message))
    return reply->installed ? reply->last_index : Index{};
  const auto* reply = std::get_if<HeartbeatReply>(&message);
  return reply != nullptr ? reply->match : Index{};
}

// The chunk that a follower asks for is left out. PREFIX checks the snapshot that results.
std::uint64_t hash_of_reply(Message reply) {
  if (auto* chunk = std::get_if<InstallSnapshotReply>(&reply)) chunk->next_chunk = 0;
  return core::describe::hash_of(reply);
}

bool is_up_to_date(const Step& step, Term last_term, Index last) {
  return std::pair(last_term, last) >= std::pair(step.before.last_term, step.before.last);
}

void check_against_disk(const Step& step, const Send& send) {
  const HardState& stored = step.disks.summary(step.server).hard_state;
  const Term term = std::visit([](const auto& message) { return message.term; }, send.message);
  if (const auto* vote = std::get_if<RequestVoteReply>(&send.message); vote != nullptr && vote->granted)
    step.require(stored == HardState{term, send.to.get()}, "VOTE", "sends a vote that is not on its disk");
  const auto* heartbeat = std::get_if<HeartbeatReply>(&send.message);
  const Index index = acknowledged_by(send.message);
  if (index == Index{} && (heartbeat == nullptr || heartbeat->sent_ns == 0)) return;
  step.require(stored.term == term, "ACK", "confirms the leader of a term that is not the one on its disk");
  const auto led = step.leaders.find(term);
  if (led == step.leaders.end() || led->second.leader != send.to.get())
    return step.fail("ACK", "acknowledges entries to a server that does not lead the reply's term");
  const std::vector<Term>& terms = led->second.terms;
  if (index.value >= terms.size() || !step.disks.holds(step.server, index, terms[index.value]))
    step.fail("ACK", fmt::format("acknowledges index {}, but its disk does not hold the entry that {} has there",
                                 index.value, send.to.get()));
}

void check_removal(const Step& step) {
  const Before& before = step.before;
  const Log& log = step.raft.log();
  if (step.effect<SnapshotInstalled>() != nullptr || log.term_at(before.last) == before.last_term) return;
  const auto led = step.leaders.find(step.raft.term());
  step.require(step.is_from_leader() && led != step.leaders.end() && !led->second.has(before.last, before.last_term),
               "ACK", "removes entries that do not conflict with its leader's log");
}

}  // namespace

void Replies::check(const Step& step) {
  const Raft& raft = step.raft;
  const auto forget_term = [&] { *this = Replies(); };
  // The event comes before the timer, so replies that precede the server's own election still belong to the old term.
  const bool campaigns = raft.term() != step.before.term && raft.vote() == step.id();
  if (raft.term().value > step.before.term.value + (campaigns ? 1 : 0)) forget_term();
  commit_ = step.before.committed;
  if (const auto* got = step.event_as<MessageReceived>())
    std::visit([&](const auto& message) { this->on(step, message); }, got->message);
  if (const auto* installed = step.effect<SnapshotInstalled>()) {
    const SnapshotMeta& meta = installed->meta;
    confirmed_ = std::max(confirmed_, meta.index);
    commit_ = std::max(commit_, meta.index);
    if (step.before.leader && !step.was_leader())
      owed_.push_back(
          {*step.before.leader, InstallSnapshotReply{step.before.term, meta.index, meta.term, 0, true, 0}, {}});
  }
  if (!step.was_leader() && !raft.is_leader() && raft.known_committed() != commit_)
    step.fail("ACK", fmt::format("has commit index {}, but its leaders have confirmed {}", raft.known_committed().value,
                                 commit_.value));
  check_removal(step);
  may_have_dropped_ = may_have_dropped_ || owed_.size() >= step.config().max_held_messages;
  for (const Effect& effect : step.effects)
    if (const auto* send = std::get_if<Send>(&effect)) check_sent(step, *send);
  if (campaigns) forget_term();
  if (may_have_dropped_ || !raft.hard_state_durable()) return;
  for (const Owed& owed : owed_)
    if (owed.confirms == Index{} || !step.disk_silence)
      return step.fail(rule_for(owed.message),
                       fmt::format("has not sent to {}: {}", owed.to, core::describe::text_of(owed.message)));
}

void Replies::check_sent(const Step& step, const Send& send) {
  if (is_any_of<RequestPreVote, RequestVote, AppendEntries, Heartbeat, TimeoutNow, InstallSnapshot>(send.message))
    return;
  check_against_disk(step, send);
  const std::uint64_t hash = hash_of_reply(send.message);
  const auto is_alike = [&](const Owed& owed) {
    return owed.message.index() == send.message.index() && owed.to == send.to.get();
  };
  const auto found = std::ranges::find_if(
      owed_, [&](const Owed& owed) { return is_alike(owed) && hash_of_reply(owed.message) == hash; });
  if (found == owed_.end()) {
    const auto other = std::find_if(owed_.rbegin(), owed_.rend(), is_alike);
    return step.fail(rule_for(send.message),
                     fmt::format("sends to {}: {}; expected {}", send.to.get(), core::describe::text_of(send.message),
                                 other == owed_.rend() ? "no such reply" : core::describe::text_of(other->message)));
  }
  const Index confirms = found->confirms;
  owed_.erase(found);
  // After a sync, the highest acknowledgement stands for the lower ones.
  if (step.event_as<Persisted>() != nullptr && is_any_of<AppendEntriesReply>(send.message))
    std::erase_if(owed_, [&](const Owed& owed) {
      return is_alike(owed) && std::get<AppendEntriesReply>(owed.message).success && owed.confirms < confirms;
    });
}

void Replies::owe(const Step& step, Message message, Index confirms) {
  owed_.push_back({step.sender(), std::move(message), confirms});
  confirmed_ = std::max(confirmed_, confirms);
}

void Replies::on(const Step& step, const RequestPreVote& request) {
  const bool grants = request.next_term > step.before.term && !step.protects_leader() &&
                      is_up_to_date(step, request.last_term, request.last_index);
  owe(step, RequestPreVoteReply{step.before.term, request.next_term, grants});
}

void Replies::on(const Step& step, const RequestVote& request) {
  const Before& before = step.before;
  const Term term = step.protects_leader() ? before.term : std::max(before.term, request.term);
  const bool is_free = term > before.term || !before.vote || before.vote == step.sender();
  const bool grants = request.term == term && is_free && is_up_to_date(step, request.last_term, request.last_index);
  owe(step, RequestVoteReply{term, grants});
  if (grants && !step.raft.has_more_to_commit())
    step.require(step.raft.deadline() >= step.now + step.config().election_timeout, "VOTE",
                 "does not give the candidate that deserves its vote time to win");
}

void Replies::on(const Step& step, const AppendEntries& request) {
  if (!step.is_from_leader())
    return owe(step, AppendEntriesReply{.term = step.before.term, .previous_index = request.previous_index});
  const Log& log = step.raft.log();
  const Index previous = request.previous_index;
  AppendEntriesReply reply{
      .term = request.term, .previous_index = std::max(previous, log.base_index()), .sent_ns = request.sent_ns};
  if (previous > step.before.last) {
    reply.conflict_index = step.before.last.next();
  } else if (previous >= log.base_index() && log.term_at(previous) != request.previous_term) {
    reply.conflict_term = log.term_at(previous).value_or(Term{});
    Index earlier = previous;
    while (earlier > log.base_index() && log.term_at(earlier) == reply.conflict_term) --earlier.value;
    reply.conflict_index = earlier.next();
  } else {
    reply.success = true;
    reply.match = std::max(Index{previous.value + request.entries.size()}, log.base_index());
    commit_ = std::max(commit_, std::min(request.commit, reply.match));
    for (const Entry& entry : request.entries)
      step.require(entry.index <= log.base_index() || log.term_at(entry.index) == entry.term, "ACK",
                   "has not appended entries that fit its log");
  }
  owe(step, reply, reply.match);
}

void Replies::on(const Step& step, const Heartbeat& request) {
  if (!step.is_from_leader()) return owe(step, HeartbeatReply{.term = step.before.term});
  commit_ = std::max(commit_, request.commit);
  owe(step, HeartbeatReply{request.term, std::min(confirmed_, step.raft.durable_index()), confirmed_, request.expected,
                           request.sent_ns, request.round});
}

void Replies::on(const Step& step, const InstallSnapshot& request) {
  const bool has_it = step.is_from_leader() && request.last_index <= step.before.applied;
  owe(step,
      InstallSnapshotReply{std::max(step.before.term, request.term), request.last_index, request.last_term, 0, has_it,
                           request.sent_ns},
      has_it ? request.last_index : Index{});
}

}  // namespace simulator::raft_rules
