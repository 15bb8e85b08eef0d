#include "simulator/property/raft_mix.hpp"

#include <algorithm>

namespace simulator::property {
namespace {

using namespace std::chrono_literals;

class RaftMix {
 public:
  RaftMix(core::Rng& rng, std::size_t servers, RaftFeatures features)
      : rng_(rng), servers_(servers), features_(features) {}

  void add_step() {
    using Self = RaftMix;
    const auto step =
        one_of(rng_, {&Self::write,          &Self::write,        &Self::read,       &Self::repair,
                      &Self::repair,         &Self::crash,        &Self::crash,      &Self::partition,
                      &Self::disconnect,     &Self::stall_disk,   &Self::transfer,   &Self::change_members,
                      &Self::change_members, &Self::snapshot,     &Self::hold_link,  &Self::stale_tail,
                      &Self::stale_tail,     &Self::late_replies, &Self::late_votes, &Self::uncommitted_change});
    // Without repairs, most of a long history would have no leader.
    if (rng_.chance(0.25)) repair();
    if (rng_.chance(0.7)) add(MarkLeader{});
    other_ = marked_server + 1 + rng_.below(std::max<std::size_t>(servers_ - 1, 1));
    server_ = rng_.chance(0.4) ? rng_.below(servers_) : marked_server;
    (this->*step)();
    pass(one_of(rng_, {1500ms, 0ms, 0ms, 2ms, 20ms, 20ms, 200ms, 600ms}));
  }

  RaftOperations operations;

 private:
  using Until = Await::Until;

  void add(RaftOperation operation) { operations.push_back(operation); }
  void pass(core::Duration time) {
    if (time > 0ns) add(Pass{time});
  }

  void write() {
    const auto count = one_of<std::size_t>(rng_, {1, 3, 10, 40});
    if (count > 1) return add(Propose{count, rng_.chance(0.5)});
    add(ProposeTo{server_, one_of<std::size_t>(rng_, {1, 0, 200, 201, 1500})});
  }

  void read_at(std::size_t server) {
    if (features_ == RaftFeatures::snapshots) add(Read{server});
  }

  void read() {
    for (auto count = 1 + rng_.below(3); count > 0; --count) {
      read_at(server_);
      pass(one_of(rng_, {0ms, 1ms, 10ms}));
    }
  }

  void repair() {
    add(HealNetwork{});
    add(EndHolds{true});
    for (std::size_t server = 0; server < servers_; ++server) add(Restart{server});
  }

  void crash() {
    add(LosePower{server_});
    if (rng_.chance(0.6)) add(Restart{server_});
  }

  void partition() { add(one_of<RaftOperation>(rng_, {Isolate{server_}, Cut{server_, other_}, Cut{other_, server_}})); }

  void disconnect() { add(Disconnect{server_, other_}); }

  void stall_disk() {
    add(StallDisk{server_, one_of(rng_, {300ms, 1500ms, 2500ms})});
    write();
  }

  void transfer() {
    if (rng_.chance(0.5)) write();
    add(rng_.chance(0.6) ? RaftOperation(TransferTo{server_, other_}) : Transfer{server_});
  }

  void change_members() {
    using Change = ChangeMember::Change;
    if (features_ == RaftFeatures::faults) return;
    const std::size_t member = rng_.chance(0.3) ? server_ : other_;
    add(ChangeMember{one_of(rng_, {Change::add_voter, Change::add_voter, Change::add_voter, Change::add_nonvoter,
                                   Change::demote, Change::remove}),
                     member});
  }

  void snapshot() {
    if (features_ == RaftFeatures::snapshots) add(TakeSnapshot{server_});
  }

  // The messages arrive during some later step.
  void hold_link() {
    add(Hold{server_, other_});
    write();
    pass(one_of(rng_, {200ms, 1500ms}));
    add(EndHolds{false});
  }

  void hold_all_to(std::size_t to) {
    for (std::size_t from = 0; from < servers_; ++from) add(Hold{from, to});
  }

  // Alone, or with one follower.
  void cut_off_leader() {
    add(MarkLeader{});
    server_ = marked_server;
    if (!rng_.chance(0.4)) return add(Isolate{server_});
    for (std::size_t rest = marked_server + 1; rest < marked_server + servers_; ++rest)
      for (const std::size_t inside : {server_, other_}) {
        if (rest == other_) continue;
        add(Cut{inside, rest});
        add(Cut{rest, inside});
      }
  }

  void stale_tail() {
    cut_off_leader();
    add(Propose{one_of<std::size_t>(rng_, {2, 10, 40, 40, 100, 300}), true});
    add(Await{Until::another_leads, server_});
    if (rng_.chance(0.5)) read_at(current_leader);
    if (rng_.chance(0.7)) write();
    read();
    if (rng_.chance(0.4)) pass(300ms);
    if (!rng_.chance(0.3)) repair();
  }

  void uncommitted_change() {
    cut_off_leader();
    read();
    change_members();
    if (rng_.chance(0.3)) change_members();
    if (rng_.chance(0.3)) snapshot();
    add(Await{Until::another_leads, server_});
    if (rng_.chance(0.3)) crash();
    if (rng_.chance(0.5)) change_members();
    if (!rng_.chance(0.3)) repair();
  }

  // Replies to a leader arrive when it leads again in a later term.
  void late_replies() {
    add(MarkLeader{});
    server_ = marked_server;
    hold_all_to(server_);
    write();
    read();
    pass(200ms);
    add(EndHolds{false});
    add(TransferTo{server_, other_});
    add(Await{Until::another_leads, server_});
    add(TransferTo{current_leader, server_});
    add(Await{Until::leads, server_});
    if (rng_.chance(0.6)) add(Await{Until::commits_in_term, server_});
    read_at(server_);
    add(EndHolds{true});
  }

  // Votes for a candidate arrive during its next election.
  void late_votes() {
    add(MarkLeader{});
    add(TransferTo{marked_server, other_});
    add(Await{Until::campaigns, other_});
    hold_all_to(other_);
    pass(600ms);
    add(EndHolds{false});
    add(Await{Until::campaigns, other_});
    add(EndHolds{true});
  }

  core::Rng& rng_;
  std::size_t servers_;
  RaftFeatures features_;
  std::size_t server_ = 0;  // the step's target: usually the leader
  std::size_t other_ = 0;   // usually a follower
};

}  // namespace

RaftOperations draw_raft_operations(core::Rng& rng, std::size_t servers, std::size_t steps, RaftFeatures features) {
  RaftMix mix(rng, servers, features);
  for (; steps > 0; --steps) mix.add_step();
  return std::move(mix.operations);
}

}  // namespace simulator::property
