#include "simulator/worlds/raft/history.hpp"

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/worlds/raft/bench.hpp"
#include "simulator/worlds/raft/invalid_input.hpp"

namespace simulator::worlds {
namespace {

using namespace std::chrono_literals;

// One step of a history. Some steps are sequences, because independent faults rarely line up in these ways.
class RaftStep {
 public:
  RaftStep(RaftBench& bench, io_sim::Stream& stream) : bench_(bench), cluster_(bench.cluster()), stream_(stream) {}

  void take() {
    using Self = RaftStep;
    const auto action = pick(stream_, {&Self::write,
                                       &Self::write,
                                       &Self::read,
                                       &Self::repair,
                                       &Self::repair,
                                       &Self::crash,
                                       &Self::crash,
                                       &Self::partition,
                                       &Self::close_connection,
                                       &Self::stall_disk,
                                       &Self::transfer,
                                       &Self::change_members,
                                       &Self::change_members,
                                       &Self::snapshot,
                                       &Self::hold_link,
                                       &Self::stale_tail,
                                       &Self::stale_tail,
                                       &Self::late_replies,
                                       &Self::late_votes,
                                       &Self::uncommitted_change,
                                       &Self::invalid_input});
    const auto pause = pick(stream_, {1500ms, 0ms, 0ms, 2ms, 20ms, 20ms, 200ms, 600ms});
    if (!stream_.chance(0.3)) wait_for_leader();
    const bool anybody = stream_.chance(0.4);
    const std::size_t drawn = stream_.below(cluster_.size());
    server_ = anybody ? drawn : cluster_.leader().value_or(drawn);
    other_ = (server_ + 1 + stream_.below(std::max<std::size_t>(cluster_.size() - 1, 1))) % cluster_.size();
    (this->*action)();
    cluster_.run_for(pause);
  }

 private:
  static std::string id(std::size_t server) { return RaftBench::id_of(server); }

  void apply(const property::RaftOperation& operation) {
    bench_.tell(text(operation, cluster_.size()));
    cluster_.apply(operation);
  }

  template <class Condition>
  void wait_until(const Condition& holds) {
    const core::Instant end = cluster_.now() + 2500ms;
    cluster_.run_until(end, holds);
  }

  void wait_for_leader() {
    wait_until([&] { return cluster_.leader().has_value(); });
    if (cluster_.leader()) return;
    repair();
    wait_until([&] { return cluster_.leader().has_value(); });
  }

  void aim_at_leader() {
    const std::size_t leader = cluster_.leader().value_or(server_);
    if (other_ == leader) other_ = server_;
    server_ = leader;
  }

  void wait_for_successor() {
    wait_until([&] { return cluster_.leader().value_or(server_) != server_; });
  }

  void write() {
    const auto count = pick<std::size_t>(stream_, {1, 3, 10, 40});
    if (count > 1) return apply(property::Propose{count, stream_.chance(0.5)});
    const auto bytes = pick<std::size_t>(stream_, {1, 0, 200, 201, 1500});
    bench_.tell(fmt::format("{} receives a command of {} bytes", id(server_), bytes));
    cluster_.propose(server_, std::string(bytes, 'x'));
  }

  void read() {
    for (auto count = 1 + stream_.below(3); count > 0; --count) {
      apply(property::Read{server_});
      cluster_.run_for(pick(stream_, {0ms, 1ms, 10ms}));
    }
  }

  void repair() {
    apply(property::HealNetwork{});
    cluster_.release();
    for (std::size_t server = 0; server < cluster_.size(); ++server)
      if (cluster_.raft(server) == nullptr) apply(property::Restart{server});
  }

  void crash() {
    apply(property::LosePower{server_});
    if (stream_.chance(0.6)) apply(property::Restart{server_});
  }

  void partition() {
    apply(pick<property::RaftOperation>(
        stream_, {property::Isolate{server_}, property::Cut{server_, other_}, property::Cut{other_, server_}}));
  }

  void close_connection() {
    bench_.tell(fmt::format("the connection between {} and {} closes", id(server_), id(other_)));
    cluster_.handle(server_, core::raft::PeerUnreachable{id(other_)});
    cluster_.handle(other_, core::raft::PeerUnreachable{id(server_)});
  }

  void stall_disk() {
    const auto time = pick(stream_, {300ms, 1500ms, 2500ms});
    bench_.tell(fmt::format("the disk of {} stalls for {} ms", id(server_), time.count()));
    cluster_.stall_disk(server_, time);
    if (stream_.chance(0.3)) {
      bench_.tell(id(server_) + " notices that it was paused");
      cluster_.handle(server_, core::raft::Stalled{});
    }
    write();
  }

  void hand_over(std::size_t from, std::size_t to) {
    bench_.tell(fmt::format("{} is asked to transfer leadership to {}", id(from), id(to)));
    cluster_.handle(from, core::raft::TransferRequested{id(to)});
  }

  void transfer() {
    if (stream_.chance(0.5)) write();
    if (stream_.chance(0.6)) return hand_over(server_, other_);
    apply(property::Transfer{server_});
  }

  void change_members() {
    using namespace core::raft;
    const ServerId member = id(stream_.chance(0.3) ? server_ : other_);
    const std::string address =
        stream_.chance(0.15) ? pick<std::string>(stream_, {member + ":1", "n1:4647", ""}) : member + ":4647";
    auto change = pick<ConfigurationChange>(
        stream_, {RemoveServer{member}, RemoveServer{member}, DemoteVoter{member}, DemoteVoter{member},
                  AddVoter{member, address}, AddNonvoter{member, address}, NameCluster{address}});
    // Clusters must grow about as often as they shrink.
    const Raft* const asked = cluster_.raft(server_);
    if (stream_.chance(0.7) && asked != nullptr && !asked->configuration().is_voter(member))
      change = AddVoter{member, address};
    bench_.tell(fmt::format("{} is asked for {}", id(server_), core::describe::text_of(change)));
    cluster_.handle(server_, ConfigurationProposed{{}, change});
  }

  void snapshot() {
    if (stream_.chance(0.3)) cluster_.handle(server_, core::raft::TrailingLogsChanged{stream_.below(5)});
    apply(property::TakeSnapshot{server_});
  }

  void hold(std::size_t from, std::size_t to) {
    bench_.tell(fmt::format("messages from {} to {} are set aside", id(from), id(to)));
    cluster_.hold(from, to);
  }

  void hold_all_to(std::size_t to) {
    for (std::size_t from = 0; from < cluster_.size(); ++from)
      if (from != to) hold(from, to);
  }

  void end_holds() {
    bench_.tell("new messages pass again");
    cluster_.end_holds();
  }

  void release() {
    bench_.tell("the messages that were set aside arrive");
    cluster_.release();
  }

  // They arrive during some later step.
  void hold_link() {
    hold(server_, other_);
    write();
    cluster_.run_for(pick(stream_, {200ms, 1500ms}));
    end_holds();
  }

  // Cuts the leader off, alone or with one follower.
  void cut_off_leader() {
    aim_at_leader();
    if (!stream_.chance(0.4)) return apply(property::Isolate{server_});
    for (std::size_t rest = 0; rest < cluster_.size(); ++rest) {
      if (rest == server_ || rest == other_) continue;
      for (const std::size_t inside : {server_, other_}) {
        apply(property::Cut{inside, rest});
        apply(property::Cut{rest, inside});
      }
    }
  }

  void stale_tail() {
    cut_off_leader();
    apply(property::Propose{pick<std::size_t>(stream_, {2, 10, 40, 40, 100, 300}), true});
    wait_for_successor();
    if (stream_.chance(0.7)) write();
    read();
    if (stream_.chance(0.4)) cluster_.run_for(300ms);
    if (!stream_.chance(0.3)) repair();
  }

  void uncommitted_change() {
    cut_off_leader();
    read();
    change_members();
    if (stream_.chance(0.3)) change_members();
    if (stream_.chance(0.3)) snapshot();
    wait_for_successor();
    if (stream_.chance(0.3)) crash();
    aim_at_leader();
    if (stream_.chance(0.5)) change_members();
    if (!stream_.chance(0.3)) repair();
  }

  // Replies to a leader arrive when it leads again in a later term.
  void late_replies() {
    aim_at_leader();
    hold_all_to(server_);
    write();
    read();
    cluster_.run_for(200ms);
    end_holds();
    hand_over(server_, other_);
    wait_for_successor();
    hand_over(cluster_.leader().value_or(other_), server_);
    wait_until([&] { return cluster_.leader() == server_; });
    if (stream_.chance(0.6))
      wait_until([&] { return cluster_.raft(server_) == nullptr || cluster_.raft(server_)->committed_in_term(); });
    apply(property::Read{server_});
    release();
  }

  // Votes for a candidate arrive during its next election.
  void late_votes() {
    aim_at_leader();
    const core::raft::Raft* const candidate = cluster_.raft(other_);
    if (candidate == nullptr) return;
    const auto wait_for_campaign = [&] {
      const core::raft::Term term = candidate->term();
      wait_until([&] { return candidate->role() == core::raft::Role::candidate && candidate->term() > term; });
    };
    hand_over(server_, other_);
    wait_for_campaign();
    hold_all_to(other_);
    cluster_.run_for(600ms);
    end_holds();
    wait_for_campaign();
    release();
  }

  void invalid_input() {
    if (cluster_.raft(server_) == nullptr) return;
    bench_.tell(id(server_) + " receives invalid messages");
    if (const auto what = find_accepted_invalid_input(*cluster_.raft(server_), cluster_.now());
        judged(what.has_value(), "INPUT"))
      cluster_.invariants().fell("INPUT", fmt::format("{} does not ignore {}", id(server_), *what));
  }

  RaftBench& bench_;
  property::RaftCluster& cluster_;
  io_sim::Stream& stream_;
  std::size_t server_ = 0;  // the step's target: usually the leader
  std::size_t other_ = 0;   // a different server, if there is one
};

Outcome play_raft(io_sim::Choices& choices, std::size_t max_steps, Detail detail) {
  std::vector<io_sim::Stream> steps = draw_steps(choices, max_steps);
  Outcome out;
  try {
    RaftBench bench(choices.stream("cluster"), detail);
    for (io_sim::Stream& step : steps)
      if (!bench.cluster().broken()) RaftStep(bench, step).take();
    out = std::move(bench).finish();
  } catch (const core::base::CheckFailed& failed) {
    out.violation = {"CHECK", {}, failed.what()};
  }
  out.steps = steps.size();
  return out;
}

}  // namespace

const SmallWorld raft_world{
    .name = "raft",
    .about =
        "Run random writes, reads, membership changes, transfers and faults on clusters of 1 to 5 Raft\n"
        "servers. Every vote, acknowledgement, commit and read is checked, and the cluster must recover\n"
        "after the faults end. A failing history is minimised.",
    .product = "commits",
    .default_seeds = 1000,
    .default_steps = 24,
    .play = play_raft};

}  // namespace simulator::worlds
