#include "simulator/rules/raft/steps/elections.hpp"

namespace simulator::raft_rules {
namespace {

bool is_told_to_campaign(const Step& step) {
  return step.received<TimeoutNow>() != nullptr && step.received_term() == step.before.term &&
         step.before.leader == step.sender() && step.is_voter();
}

template <class Request>
bool asks_all_voters(const Step& step) {
  return std::ranges::all_of(step.raft.configuration().servers, [&](const Server& server) {
    return step.sends<Request>(server.id) == (server.suffrage == Suffrage::voter && server.id != step.id());
  });
}

void check_known_leader(const Step& step) {
  const Raft& raft = step.raft;
  if (step.is_from_leader())
    step.require(raft.role() == Role::follower && raft.leader() == step.sender(), "VOTE",
                 "does not follow the leader of its term");
  step.require(raft.is_leader() == (raft.leader() == step.id()), "VOTE", "is wrong about whether it leads");
  if (!raft.leader() || raft.is_leader()) return;
  const auto led = step.leaders.find(raft.term());
  step.require(raft.role() == Role::follower && led != step.leaders.end() && raft.leader() == led->second.leader,
               "VOTE", "names a leader that it does not follow in this term");
  step.require(raft.deadline() != Instant::never() || step.now < step.before.protects_until, "VOTE",
               "will never forget its silent leader");
}

// A server that cannot win prompts one that can.
void check_outdated_candidate(const Step& step) {
  const Raft& raft = step.raft;
  const auto* request = step.received<RequestPreVote>();
  if (request == nullptr ||
      std::pair(request->last_term, request->last_index) >= std::pair(step.before.last_term, step.before.last))
    return;
  if (step.before.role == Role::pre_candidate && request->next_term <= raft.term().next() &&
      raft.configuration().is_voter(step.sender()))
    step.require(step.sends<RequestPreVote>(step.sender()), "VOTE",
                 "does not ask an outdated candidate for its pre-vote");
  if (step.before.role == Role::follower && !step.is_voter() && raft.configuration_index() > raft.commit_index() &&
      !step.protects_leader() && !step.disk_silence)
    step.require(raft.role() == Role::pre_candidate, "VOTE",
                 "does not campaign, although it may have the only copy of its own removal");
}

void check_campaign_start(const Step& step) {
  const Raft& raft = step.raft;
  step.each_sent<RequestPreVote>([&](const ServerId&, const RequestPreVote& request) {
    step.require(request.next_term == raft.term().next() && request.last_index == raft.last_index() &&
                     request.last_term == raft.log().last_term(),
                 "VOTE", "asks for a pre-vote with a wrong term or log");
  });
  if (step.before.role != Role::follower || raft.role() == Role::follower || is_told_to_campaign(step)) return;
  if (!step.is_voter())  // thesis §4.2.2
    return step.require(step.received<RequestPreVote>() != nullptr && !step.protects_leader() &&
                            raft.configuration_index() > raft.commit_index(),
                        "VOTE", "campaigns although it is not a voter");
  const auto* closed = step.event_as<PeerUnreachable>();
  step.require(step.now >= step.before.deadline || step.event_as<Bootstrap>() != nullptr ||
                   (closed != nullptr && step.before.leader == closed->id),
               "VOTE", "campaigns before its timeout");
}

void check_election_timer(const Step& step) {
  const Raft& raft = step.raft;
  const Before& before = step.before;
  // The deadline does not show the timer while entries wait to be handed out.
  if (!step.is_voter() || step.was_leader() || raft.is_leader() || raft.has_more_to_commit() ||
      before.applied < before.committed)
    return;
  if (raft.deadline() == Instant::never()) return step.fail("VOTE", "is a voter without an election timer");
  const Duration timeout = step.config().heartbeat_timeout;
  const Duration wait = raft.deadline() - step.now;
  if (step.is_from_leader() && before.configuration.is_voter(step.id()))
    step.require(wait >= timeout && wait <= timeout + step.config().timeout_spread.value_or(timeout / 4), "VOTE",
                 "does not wait one heartbeat timeout for its leader");
  if (step.received<RequestPreVote>() != nullptr && step.now < before.deadline)
    step.require(raft.deadline() == before.deadline, "VOTE", "lets a pre-vote change its timer");
  if (before.is_writing_vote && raft.hard_state_durable() && 3 * step.last_write > step.config().election_timeout)
    step.require(wait >= 3 * step.last_write, "VOTE", "does not give voters with equally slow disks time to vote");
  if (step.disk_silence) return;
  if (step.event_as<Woken>() != nullptr && step.now >= before.deadline)
    step.require(raft.role() == Role::pre_candidate && asks_all_voters<RequestPreVote>(step), "VOTE",
                 "does not ask the voters for pre-votes after its timeout");
  const auto* closed = step.event_as<PeerUnreachable>();
  if (closed == nullptr || before.leader != closed->id || before.deadline < step.now + step.heartbeat_interval())
    return;
  const auto earlier = std::ranges::count_if(raft.configuration().servers, [&](const Server& server) {
    return server.suffrage == Suffrage::voter && server.id < step.id() && server.id != closed->id;
  });
  step.require(earlier == 0 ? raft.role() != Role::follower : wait == earlier * (timeout / 100), "VOTE",
               "does not campaign in the order of IDs after its leader's connection closed");
}

}  // namespace

void Elections::check(const Step& step) {
  check_term(step);
  check_votes(step);
  check_known_leader(step);
  check_outdated_candidate(step);
  check_campaign_start(step);
  check_election_timer(step);
}

void Elections::check_term(const Step& step) {
  const Raft& raft = step.raft;
  Term term = step.before.term;
  if (step.received<RequestPreVote>() == nullptr && step.received<TimeoutNow>() == nullptr && !step.protects_leader())
    term = std::max(term, step.received_term());
  if (step.event_as<Bootstrap>() != nullptr) term = std::max(term, Term{1});
  if (step.before.role != Role::pre_candidate || term != step.before.term) pre_votes_.clear();
  const auto* reply = step.received<RequestPreVoteReply>();
  if (reply != nullptr && reply->granted && reply->next_term == term.next()) pre_votes_.insert(step.sender());
  const bool is_told = is_told_to_campaign(step);
  if (raft.term() != step.before.term) {
    votes_.clear();
    request_.reset();
  }
  if (raft.term() == term) return step.require(!is_told, "TRANSFER", "does not campaign when its leader asks it to");
  step.require(raft.term() > term, "VOTE", "ignores a later term");
  const bool is_supported =
      step.has_quorum([&](const ServerId& id) { return id == step.id() || pre_votes_.contains(id); });
  step.require(raft.term() == term.next() && raft.vote() == step.id() && (is_told || is_supported), "VOTE",
               "raises its term without a quorum of pre-votes");
  step.require(raft.has_more_to_commit() || raft.deadline() >= step.now + step.config().election_timeout, "VOTE",
               "does not wait an election timeout for votes");
  began_ = step.now;
  request_ = {raft.term(), raft.last_index(), raft.log().last_term(), is_told};
}

void Elections::check_votes(const Step& step) {
  const Raft& raft = step.raft;
  const HardState& stored = step.disks.summary(step.server).hard_state;
  const bool has_own_vote = stored.term == raft.term() && stored.vote == step.id();
  step.each_sent<RequestVote>([&](const ServerId&, const RequestVote& request) {
    step.require(has_own_vote, "VOTE", "asks for votes before its own vote is on disk");
    step.require(request_ && core::describe::hash_of(request) == core::describe::hash_of(*request_), "VOTE",
                 "asks for votes with a wrong term, log or reason");
  });
  const auto* reply = step.received<RequestVoteReply>();
  const bool gains = reply != nullptr && reply->granted && reply->term == raft.term();
  if (gains) votes_.insert(step.sender());
  if (reply != nullptr && !gains && reply->term == raft.term() && raft.role() == Role::candidate)
    step.require(raft.deadline() <= step.now + 8 * std::max(step.now - began_, step.config().election_timeout / 100),
                 "VOTE", "does not retry soon after a split vote");
  if (step.was_leader()) return;
  const auto has_won = [&] {
    return step.has_quorum([&](const ServerId& id) { return id == step.id() ? has_own_vote : votes_.contains(id); });
  };
  if (raft.is_leader())
    step.require(has_won(), "VOTE", "leads without having received a quorum of votes in this term");
  else if (gains && step.before.role == Role::candidate && raft.configuration().is_voter(step.sender()))
    step.require(!has_won(), "VOTE", "does not lead although a quorum has voted for it");
}

}  // namespace simulator::raft_rules
