#include "core/agent/telemetry/port_checks.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/model/machine_warnings.hpp"
#include "core/trust/gossip_keys.hpp"

namespace core::agent {
namespace {

constexpr Duration between_port_checks = 25s;
constexpr Duration port_check_length = 4s;
// Lost packets, a start and a change of the gossip key cause fewer.
constexpr int misses_of_closed_port = 4;

}  // namespace

void PortChecks::on(Turn& turn, const Started& /*started*/) {
  if (server_ && admissions_.own() && config_.telemetry.problem_interval > Duration{})
    wake_at_ = turn.now.instant + between_port_checks;
}

void PortChecks::wake(Turn& turn) {
  if (wake_at_ > turn.now.instant) return;
  is_in_round_ = !is_in_round_;
  if (is_in_round_) return begin_round(turn);
  end_round(turn);
}

void PortChecks::begin_round(Turn& turn) {
  wake_at_ = turn.now.instant + port_check_length;
  const trust::Credentials& own = *admissions_.own();
  const auto before = std::exchange(servers_, {});
  if (server_->raft() == nullptr) return;
  const auto leaving = trust::leaving_server(server_->state());
  if (leaving != nullptr && leaving->key_id == own.key_id) return;
  for (const trust::TrustedServer& server : own.servers) {
    const auto rpc = Address::parse(server.rpc_address);
    const auto serf = Address::parse(server.serf_address);
    if (server.key_id == own.key_id || server.name.empty() || !rpc || !serf) continue;
    Tested& tested = servers_[server.name] = {*rpc, *serf};
    if (const auto earlier = before.find(server.name); earlier != before.end()) tested.misses = earlier->second.misses;
    tested.call = rpc_.call(turn, *rpc, {"a test of the RPC port", wire::rpc::RaftPeersWanted{}},
                            [this, name = server.name](Turn&, RpcAnswer& answer) {
                              servers_.at(name).has_answered_call =
                                  base::holds_alternative<wire::rpc::RaftPeers>(answer.body);
                            });
    server_.feed(turn, gossip::PingRequested{server.name + '.' + config_.region, *serf});
  }
}

void PortChecks::end_round(Turn& turn) {
  wake_at_ = turn.now.instant + between_port_checks;
  std::vector<std::string> closed;
  for (auto& [name, tested] : servers_) {
    rpc_.cancel(turn, tested.call);
    const gossip::PingResult pings = server_->gossip()->ping_result(name + '.' + config_.region);
    const std::array answers{tested.has_answered_call, pings.tcp, pings.udp};
    const bool is_up = std::ranges::count(answers, true) != 0;
    for (std::size_t port = 0; port < answers.size(); ++port) {
      int& misses = tested.misses[port];
      misses = is_up && !answers[port] ? std::min(misses + 1, misses_of_closed_port) : 0;
      if (misses != 0) wake_at_ = turn.now.instant + 1s;
      if (misses == misses_of_closed_port)
        closed.push_back(fmt::format("{} port {} of \"{}\"", port == 2 ? "UDP" : "TCP",
                                     (port == 0 ? tested.rpc : tested.serf).port, name));
    }
  }
  turn.notify(WarningChanged{model::machine_warning::ports_closed, fmt::format("{}", fmt::join(closed, ", "))});
}

}  // namespace core::agent
