#include "simulator/rules/cluster/peers.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/health.hpp"

namespace simulator::checkers {
namespace {

using namespace std::chrono_literals;
using core::gossip::MemberStatus;

std::size_t voters_to_keep(const core::model::AutopilotConfig& config) {
  return config.min_quorum == 0 ? 3 : config.min_quorum;
}

class Peers final : public Rule {
 public:
  Peers(const Cluster& cluster, std::size_t region, const promises::Past& past, coverage::Coverage* coverage)
      : cluster_(cluster), region_(region), past_(past), coverage_(coverage) {}

  Wrong saw(const Sight& sight) override {
    nodes_[sight.id] = sight.node;
    up_at_[sight.node] = sight.at;  // it may be down again before the next round
    if (!sight.raft.is_leader() || sight.raft.term() < term_) return std::nullopt;
    const bool is_new_leader = std::exchange(term_, sight.raft.term()) != sight.raft.term();
    if (std::exchange(index_, sight.raft.configuration_index()) == sight.raft.configuration_index() && !is_new_leader)
      return std::nullopt;
    const auto before = std::exchange(peers_, sight.raft.configuration());
    overdue_ = 0;
    for (const auto& peer : peers_.servers)
      if (is_new_leader || !before.contains(peer.id)) unfit_at_[peer.id] = sight.at;
    const auto config = sight.state.autopilot();
    if (is_new_leader || config == nullptr) return std::nullopt;
    for (const core::raft::Progress& peer : sight.raft.progress()) {
      const std::string& id = peer.id;
      if (before.is_voter(id) || !peers_.is_voter(id)) continue;
      if (judged(peer.match().value + config->max_trailing_logs + 1 < index_.value))
        return sight.name + " promotes a server that lags by more than max_trailing_logs";
      // A third voter does not raise the quorum, so it need not wait.
      if (before.voters() != 2 && sight.at - unfit_at_[id] < config->server_stabilization_time * 9 / 10)
        return sight.name + " promotes a server that has not been in contact for server_stabilization_time";
    }
    // An operator who lets a voter leave beside a dead one has chosen the smaller cluster.
    const bool is_shrinking = std::ranges::any_of(peers_.servers, [&](const auto& peer) {
      const MemberStatus status = status_of(sight.node, peer.id);
      return peers_.is_voter(peer.id) &&
             (cluster_.has_left(nodes_[peer.id]) || status == MemberStatus::leaving || status == MemberStatus::left);
    });
    const std::size_t needed = is_shrinking ? config->min_quorum : voters_to_keep(*config);
    for (const auto& peer : before.servers)
      if (!peers_.contains(peer.id) && status_of(sight.node, peer.id) == MemberStatus::failed &&
          !excused("a server with a new ID has its address", is_displaced(sight.node, peer)) &&
          judged(!config->cleanup_dead_servers || (before.is_voter(peer.id) && peers_.voters() < needed)) &&
          !past_.is_requested("/v1/operator/raft/peer") &&
          !past_.is_requested("/v1/cluster/member/" + cluster_.name(nodes_[peer.id])))
        return fmt::format(
            "{} removes a failed server and leaves {} voters, against cleanup_dead_servers or min_quorum", sight.name,
            peers_.voters());
    return std::nullopt;
  }

  Wrong at_intervals(const Round& round) override {
    constexpr int rounds_to_remove = 30;
    const auto leader = cluster_.established_leader(region_);
    const auto config = leader ? cluster_.server(*leader)->state().autopilot() : nullptr;
    if (config == nullptr) return std::nullopt;
    const bool cleans =
        config->cleanup_dead_servers && peers_.voters() > std::max<std::size_t>(2, voters_to_keep(*config));
    int unwell = 0, removable = 0;
    for (const auto& peer : peers_.servers) {
      const NodeId node = nodes_[peer.id];
      const core::Duration notice = config->last_contact_threshold + 5s;
      if (cluster_.world().is_up(node)) up_at_[node] = round.at;
      if (round.at - up_at_[node] > notice && round.health.well_since(*leader, round.at - notice))
        unfit_at_[peer.id] = round.at;
      if (round.health.meet(*leader, node) && !cluster_.has_left(node)) continue;
      const MemberStatus status = status_of(*leader, peer.id);
      ++unwell;
      if (coverage_ != nullptr && status == MemberStatus::failed && peers_.is_voter(peer.id) && peers_.voters() == 3 &&
          config->cleanup_dead_servers && config->min_quorum == 0 && round.at - up_at_[node] > 1min)
        coverage_->reached("a failed third voter kept its vote");
      removable +=
          !cluster_.world().is_up(node) && (status == MemberStatus::left || (status == MemberStatus::failed && cleans));
    }
    overdue_ = removable > 0 && !excused("another server has a fault", unwell > 1) ? overdue_ + 1 : 0;
    return overdue_ > 0 && judged(overdue_ > rounds_to_remove) ? "a server that is dead or has left stays a peer"
                                                               : Wrong();
  }

 private:
  // The peer's log is then lost, so it goes at once. If the new server has another name, gossip still lists the old
  // one.
  bool is_displaced(NodeId observer, const core::raft::Server& peer) const {
    for (const core::gossip::Member& member : cluster_.server(observer)->gossip()->members()) {
      const auto& tags = member.tags();
      if (member.status == MemberStatus::alive && tags.contains("id") && tags.at("id") != peer.id &&
          tags.contains("port") && peer.address == member.address().ip_text() + ":" + tags.at("port"))
        return true;
    }
    return false;
  }

  MemberStatus status_of(NodeId observer, const std::string& id) const {
    for (const core::gossip::Member& member : cluster_.server(observer)->gossip()->members())
      if (member.tags().contains("id") && member.tags().at("id") == id) return member.status;
    return MemberStatus::none;
  }

  const Cluster& cluster_;
  const std::size_t region_;
  const promises::Past& past_;
  coverage::Coverage* const coverage_;  // may be null
  core::raft::Term term_;               // the newest leader's, as are the next two
  core::raft::Index index_;
  core::raft::Configuration peers_;
  std::map<std::string, NodeId> nodes_;       // by server ID
  std::map<std::string, TrueTime> unfit_at_;  // when that leader last had to consider the server unhealthy
  std::map<NodeId, TrueTime> up_at_;
  int overdue_ = 0;  // rounds in a row
};

}  // namespace

std::unique_ptr<Rule> make_peers(const Cluster& cluster, std::size_t region, const promises::Past& past) {
  return make_peers(cluster, region, past, nullptr);
}

std::unique_ptr<Rule> make_peers(const Cluster& cluster, std::size_t region, const promises::Past& past,
                                 coverage::Coverage* coverage) {
  return std::make_unique<Peers>(cluster, region, past, coverage);
}

}  // namespace simulator::checkers
