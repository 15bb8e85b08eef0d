#include "simulator/property/raft_operations.hpp"

#include <fmt/format.h>

#include "simulator/property/raft_cluster.hpp"

namespace simulator::property {
namespace {

struct RaftText {
  std::size_t servers;
  std::string name(std::size_t server) const {
    if (server == current_leader) return "the leader";
    if (server == marked_server) return "M";
    return server > marked_server ? fmt::format("M+{}", server - marked_server)
                                  : fmt::format("n{}", server % servers + 1);
  }

  std::string operator()(const Pass& pass) const {
    return fmt::format("{} ms pass", std::chrono::duration_cast<std::chrono::milliseconds>(pass.time).count());
  }
  std::string operator()(const Propose& propose) const {
    return fmt::format("{} {} given to the leader{}", propose.count, propose.count == 1 ? "command is" : "commands are",
                       propose.together ? " together" : "");
  }
  std::string operator()(const LosePower& lose) const { return name(lose.server) + " loses power"; }
  std::string operator()(const Restart& restart) const { return name(restart.server) + " starts"; }
  std::string operator()(const Cut& cut) const { return name(cut.to) + " no longer receives from " + name(cut.from); }
  std::string operator()(const Isolate& isolate) const { return name(isolate.server) + " is cut off"; }
  std::string operator()(const HealNetwork&) const { return "the network heals"; }
  std::string operator()(const Transfer& transfer) const {
    return name(transfer.server) + " is asked to transfer leadership";
  }
  std::string operator()(const ChangeMember& change) const {
    static constexpr const char* what[] = {"add {} as a voter", "add {} as a nonvoter", "demote {}", "remove {}"};
    return "the leader is asked to " +
           fmt::format(fmt::runtime(what[static_cast<std::size_t>(change.change) % 4]), name(change.server));
  }
  std::string operator()(const TakeSnapshot& take) const { return name(take.server) + " takes a snapshot"; }
  std::string operator()(const Read& read) const { return name(read.server) + " receives a read request"; }
  std::string operator()(const MarkLeader&) const { return "wait for a leader, and call it M"; }
  std::string operator()(const Await& await) const {
    static constexpr const char* what[] = {"{} leads", "another server than {} leads", "{} starts an election",
                                           "{} has committed in its term", "{} has committed its whole log"};
    return "wait until " +
           fmt::format(fmt::runtime(what[static_cast<std::size_t>(await.until) % 5]), name(await.server));
  }
  std::string operator()(const ProposeTo& given) const {
    return fmt::format("{} receives a command of {} bytes", name(given.server), given.bytes);
  }
  std::string operator()(const TransferTo& transfer) const {
    return name(transfer.from) + " is asked to transfer leadership to " + name(transfer.to);
  }
  std::string operator()(const StallDisk& stall) const {
    return fmt::format("the disk of {} stalls for {} ms", name(stall.server),
                       stall.time / std::chrono::milliseconds(1));
  }
  std::string operator()(const Disconnect& ends) const {
    return fmt::format("the connection between {} and {} closes", name(ends.one), name(ends.other));
  }
  std::string operator()(const Hold& hold) const {
    return fmt::format("messages from {} to {} are set aside", name(hold.from), name(hold.to));
  }
  std::string operator()(const EndHolds& end) const {
    return end.delivers ? "the messages that were set aside arrive" : "new messages pass again";
  }
};

}  // namespace

std::string text(const RaftOperation& operation, std::size_t servers) {
  return std::visit(RaftText{servers}, operation);
}

void RaftCluster::apply(const RaftOperation& operation) {
  std::visit([this](const auto& what) { act(what); }, operation);
}

void RaftCluster::apply(const RaftOperations& operations) {
  for (const RaftOperation& operation : operations) apply(operation);
}

std::size_t RaftCluster::resolve(std::size_t server) const {
  if (server == current_leader) return leader().value_or(marked_);
  return (server >= marked_server ? marked_ + (server - marked_server) : server) % nodes_.size();
}

void RaftCluster::act(const Pass& pass) { run_for(pass.time); }

void RaftCluster::act(const Propose& given) {
  if (given.together) {
    if (const auto leads = leader()) propose_together(*leads, given.count);
    return;
  }
  for (std::size_t i = 0; i < given.count; ++i)
    if (const auto leads = leader()) propose(*leads, fmt::format("v{}", proposals_));
}

void RaftCluster::act(const LosePower& lose) {
  const std::size_t server = resolve(lose.server);
  if (nodes_[server].raft) crash(server);
}

void RaftCluster::act(const property::Restart& start) {
  const std::size_t server = resolve(start.server);
  if (!nodes_[server].raft) restart(server);
}

void RaftCluster::act(const Cut& wanted) { cut(resolve(wanted.from), resolve(wanted.to)); }

void RaftCluster::act(const Isolate& isolate) {
  const std::size_t server = resolve(isolate.server);
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (i == server) continue;
    cut(server, i);
    cut(i, server);
  }
}

void RaftCluster::act(const HealNetwork&) { cuts_.clear(); }

void RaftCluster::act(const Transfer& transfer) { handle(resolve(transfer.server), core::raft::TransferRequested{}); }

void RaftCluster::act(const ChangeMember& change) {
  if (const auto leads = leader()) handle(*leads, change_of(resolve(change.server), change.change));
}

void RaftCluster::act(const TakeSnapshot& take) { take_snapshot(resolve(take.server)); }

void RaftCluster::act(const Read& wanted) { read(resolve(wanted.server)); }

void RaftCluster::act(const MarkLeader&) {
  run_until(now_ + 3 * options_.timeout, [this] { return leader().has_value(); });
  marked_ = leader().value_or(marked_);
}

void RaftCluster::act(const Await& await) {
  using Until = Await::Until;
  const std::size_t server = resolve(await.server);
  const core::raft::Term term = raft(server) != nullptr ? raft(server)->term() : core::raft::Term{};
  run_until(now_ + 3 * options_.timeout, [&] {
    if (await.until == Until::another_leads) return leader().value_or(server) != server;
    const core::raft::Raft* const own = raft(server);
    if (own == nullptr) return true;
    if (await.until == Until::campaigns) return own->role() == core::raft::Role::candidate && own->term() > term;
    if (await.until == Until::commits_all) return own->commit_index() == own->last_index();
    return await.until == Until::leads ? leader() == server : own->committed_in_term();
  });
}

void RaftCluster::act(const ProposeTo& given) { propose(resolve(given.server), std::string(given.bytes, 'x')); }

void RaftCluster::act(const TransferTo& transfer) {
  handle(resolve(transfer.from), core::raft::TransferRequested{nodes_[resolve(transfer.to)].id});
}

void RaftCluster::act(const StallDisk& stall) { stall_disk(resolve(stall.server), stall.time); }

void RaftCluster::act(const Disconnect& ends) {
  const std::size_t one = resolve(ends.one);
  const std::size_t other = resolve(ends.other);
  if (one == other) return;
  handle(one, core::raft::PeerUnreachable{nodes_[other].id});
  handle(other, core::raft::PeerUnreachable{nodes_[one].id});
}

void RaftCluster::act(const Hold& link) { hold(resolve(link.from), resolve(link.to)); }

void RaftCluster::act(const EndHolds& end) { end.delivers ? release() : end_holds(); }

}  // namespace simulator::property
