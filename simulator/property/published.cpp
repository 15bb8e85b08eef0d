#include "simulator/property/published.hpp"

#include <vector>

namespace simulator::property {
namespace {

using namespace std::chrono_literals;

RaftOptions checked_options(std::size_t servers) {
  RaftOptions options = RaftOptions::quiet(servers);
  options.checks_steps = true;
  options.in_order = true;
  options.max_append_entries = 1;  // old entries reach a follower before the new leader's own
  return options;
}

}  // namespace

std::string run(const RaftHistory& history) {
  RaftCluster cluster(history.options);
  cluster.apply(history.operations);
  return cluster.heal_and_settle();
}

std::span<const Published<RaftHistory>> published_raft_bugs() {
  using Change = ChangeMember::Change;
  using Until = Await::Until;
  constexpr std::size_t leader = marked_server;
  constexpr std::size_t follower = marked_server + 1;
  constexpr std::size_t other_follower = marked_server + 2;
  static const std::vector<Published<RaftHistory>> bugs{
      {"old_term_entry_commits",
       "A leader commits an entry of an earlier term because a majority has it.",
       "Ongaro, Consensus: Bridging Theory and Practice, 3.6.2",
       {checked_options(3),
        {MarkLeader{}, Pass{1s}, Isolate{leader}, Propose{5}, Pass{50ms}, LosePower{follower},
         LosePower{other_follower}, Pass{3s}, HealNetwork{}, Restart{follower}, Pass{5s}}}},
      {"change_before_first_commit",
       "A new leader changes the membership while its predecessor's change may still commit.",
       "https://github.com/ongardie/dissertation, README, errata of chapter 4",
       {checked_options(4),
        {MarkLeader{}, Pass{1s}, Isolate{leader}, ChangeMember{Change::remove, follower},
         Await{Until::another_leads, leader}, ChangeMember{Change::remove, leader}, Propose{}, Pass{2s}}}},
      {"read_before_first_commit",
       "A new leader answers a read with its old commit index.",
       "https://github.com/etcd-io/etcd/issues/7331",
       {checked_options(3),
        {MarkLeader{}, Pass{1s}, Propose{}, Await{Until::commits_all, leader}, LosePower{leader},
         Await{Until::another_leads, leader}, Read{current_leader}, Pass{1s}}}},
      {"read_without_quorum",
       "A leader answers a read without asking whether it has been replaced.",
       "Ongaro, Consensus: Bridging Theory and Practice, 6.4",
       {checked_options(3), {MarkLeader{}, Pass{1s}, Isolate{leader}, Pass{100ms}, Read{leader}, Pass{3s}}}},
      {"single_server_commits_before_sync",
       "The only server confirms a write that a power loss takes back.",
       "https://github.com/etcd-io/etcd/issues/14370",
       {checked_options(1),
        {MarkLeader{}, Pass{1s}, Propose{}, StallDisk{leader, 1s}, Propose{}, Pass{100ms}, LosePower{leader},
         Restart{leader}, Pass{3s}}}},
      {"isolated_leader_stays",
       "A leader that cannot reach a majority does not step down, so its clients wait for ever.",
       "Ongaro, Consensus: Bridging Theory and Practice, 6.2",
       {checked_options(3), {MarkLeader{}, Pass{1s}, Isolate{leader}, Propose{}, Pass{10s}}}},
      {"rejoining_server_deposes_leader",
       "A server raises its term while it is cut off, and deposes the leader when it returns.",
       "Ongaro, Consensus: Bridging Theory and Practice, 9.6",
       {checked_options(3), {MarkLeader{}, Pass{1s}, Isolate{follower}, Pass{10s}, HealNetwork{}, Pass{2s}}}},
      {"nonvoter_campaigns",
       "A nonvoter becomes a candidate when it loses the leader.",
       "https://github.com/hashicorp/raft/pull/483",
       {checked_options(4),
        {MarkLeader{}, Pass{1s}, ChangeMember{Change::demote, follower}, Pass{1s}, Isolate{follower}, Pass{5s},
         HealNetwork{}, Isolate{leader}, Pass{5s}}}},
      {"transfer_to_nonvoter",
       "A leader hands its leadership to a nonvoter.",
       "https://github.com/hashicorp/raft/pull/398",
       {checked_options(2),
        {MarkLeader{}, Pass{1s}, ChangeMember{Change::demote, follower}, Pass{1s}, Transfer{leader}, Pass{2s},
         TransferTo{leader, follower}, Pass{2s}}}},
  };
  return bugs;
}

std::span<const Published<GossipHistory>> published_gossip_bugs() {
  static const std::vector<Published<GossipHistory>> bugs{
      {"two_leave_intents_echo",
       "A leave and a force-leave of one member are broadcast for ever.",
       "https://github.com/hashicorp/serf/pull/606",
       {1, 5, {LeaveMember{4}, PassTime{10s}, ForceLeaveMember{0, 4}, PassTime{10s}}}},
      {"leave_intent_too_old",
       "A leave intent has a Lamport time that is too low, so the member stays failed.",
       "https://github.com/hashicorp/serf/pull/510",
       // Refuting its own force-leave raises the Lamport time of the member's join.
       {1,
        3,
        {ForceLeaveMember{1, 1}, PassTime{1s}, ForceLeaveMember{1, 1}, PassTime{1s}, KillMember{1}, PassTime{10s},
         ForceLeaveMember{2, 1}}}},
      {"restart_with_low_incarnation",
       "A member that restarts with incarnation 0 does not overtake what others say of its earlier life.",
       "https://github.com/habitat-sh/habitat/pull/5673",
       {1,
        4,
        {KillMember{3}, PassTime{20s}, StartMember{3}, PassTime{20s}, KillMember{3}, PassTime{20s}, StartMember{3},
         PassTime{20s}, KillMember{3}, PassTime{20s}, StartMember{3}, PassTime{20s}}}},
      {"slow_member_accuses_others",
       "A member that gets no processor marks healthy members as failed.",
       "https://github.com/hashicorp/memberlist/pull/83",
       {1, 6, {PassTime{10s}, StallMember{0, 10s}, PassTime{1min}}}},
  };
  return bugs;
}

}  // namespace simulator::property
