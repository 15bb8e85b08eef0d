#include "simulator/property/raft_operations.hpp"

#include <fmt/format.h>

#include "simulator/property/raft_cluster.hpp"

namespace simulator::property {
namespace {

struct RaftText {
  std::size_t servers;
  std::string name(std::size_t server) const { return fmt::format("n{}", server % servers + 1); }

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
  const std::size_t server = lose.server % nodes_.size();
  if (nodes_[server].raft) crash(server);
}

void RaftCluster::act(const property::Restart& start) {
  const std::size_t server = start.server % nodes_.size();
  if (!nodes_[server].raft) restart(server);
}

void RaftCluster::act(const Cut& wanted) { cut(wanted.from % nodes_.size(), wanted.to % nodes_.size()); }

void RaftCluster::act(const Isolate& isolate) {
  const std::size_t server = isolate.server % nodes_.size();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (i == server) continue;
    cut(server, i);
    cut(i, server);
  }
}

void RaftCluster::act(const HealNetwork&) { cuts_.clear(); }

void RaftCluster::act(const Transfer& transfer) {
  handle(transfer.server % nodes_.size(), core::raft::TransferRequested{});
}

void RaftCluster::act(const ChangeMember& change) {
  if (const auto leads = leader()) handle(*leads, change_of(change.server % nodes_.size(), change.change));
}

void RaftCluster::act(const TakeSnapshot& take) { take_snapshot(take.server % nodes_.size()); }

void RaftCluster::act(const Read& wanted) { read(wanted.server % nodes_.size()); }

}  // namespace simulator::property
