#include "simulator/rules/watch/rest_watch.hpp"

#include <algorithm>
#include <utility>

#include "simulator/rules/health.hpp"
#include "simulator/rules/rest/rest.hpp"

namespace simulator::checkers {
namespace {

class RestWatch final : public Rule {
 public:
  explicit RestWatch(std::size_t region) : region_(region) {}

  Wrong committed(const Commit& commit) override {
    if (commit.command != nullptr && commit.before != nullptr) rest_.committed(*commit.command, *commit.before);
    return std::nullopt;
  }

  Wrong at_intervals(const Round& round) override {
    const TrueTime last_round = std::exchange(last_round_, round.at);
    const auto node = round.cluster.established_leader(region_);
    core::Duration clock_shift{};
    clock_errors_.resize(round.cluster.servers());
    for (NodeId server = 0; server < clock_errors_.size(); ++server) {
      const core::Duration error = round.cluster.world().clock_reading(server).wall -
                                   core::WallTime{io_sim::world_began_unix_ns + round.cluster.world().now().ns};
      if (server == node) clock_shift = error - clock_errors_[server];
      clock_errors_[server] = error;
    }
    if (!node) return std::nullopt;
    const core::server::Server& server = *round.cluster.server(*node);
    const core::raft::Raft& raft = *server.raft();
    const auto stats = server.stats();
    core::server::Config config = round.cluster.server_config(*node);
    config.schedulers = server.schedulers();  // a reload or a request may have changed them
    // The servers may all support a higher level than the state has used so far.
    const std::uint32_t level = server.knows_deployments() ? std::max(2U, server.state().level().level) : 1;
    return rest_.look(
        {.state = server.state(),
         .config = config,
         .now = round.cluster.world().clock_reading(*node),
         .term = raft.term().value,
         .level = level,
         .is_idle = raft.last_index() == raft.commit_index() &&
                    stats.broker_ready + stats.broker_waiting + stats.broker_unacked + stats.plan_queue == 0,
         .is_well = round.health.well_since(*node, last_round),
         .clock_shift = clock_shift});
  }

 private:
  std::size_t region_;
  TrueTime last_round_;
  std::vector<core::Duration> clock_errors_;  // by server, at the last round
  Rest rest_;
};

}  // namespace

std::unique_ptr<Rule> make_rest(std::size_t region) { return std::make_unique<RestWatch>(region); }

}  // namespace simulator::checkers
