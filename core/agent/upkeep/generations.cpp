#include "core/agent/upkeep/generations.hpp"

#include <fmt/format.h>
#include "core/agent/world_calls.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/server/world_effects.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"

namespace core::agent {
namespace {

constexpr Duration former_servers_interval = 5s;
// Their addresses may be given to other people's machines, so the calls must end.
constexpr Duration former_servers_dialled_for = 30 * 24h;
constexpr Duration longest_marking = 5s;

void log_superseded(Turn& turn, const std::string& reason) {
  turn.log(world::LogLevel::error, "agent",
           "this machine's server is stopped, and keeps its state. To give that up and be a server again, run `nomad "
           "cluster rejoin` here. To make it the cluster's state, stop the other servers and run `nomad cluster "
           "recover` here",
           {{"reason", reason}});
}

}  // namespace

void Generations::on(Turn& turn, const Started& /*started*/) {
  if (!config_.superseded.empty()) {
    log_superseded(turn, config_.superseded);
    turn.notify(WarningChanged{model::machine_warning::superseded, config_.superseded});
  }
  if (!server_ || !admissions_.own()) return;
  // If this server has moved, its successor may have its old address.
  for (const trust::TrustedServer& server : admissions_.own()->servers) dial(turn, server.rpc_address);
}

bool Generations::settle(Turn& turn) {
  if (!admissions_.own() || !server_ || server_.is_halted()) return false;
  const std::uint64_t index = server_->state().table_index(state::Table::cluster_trust);
  if (std::exchange(trust_index_, index) != index) {
    trust_ = trust::trust_of(server_->state());
    if (trust_ && !trust_->former_servers.empty()) dial_at_ = std::min(dial_at_, turn.now.instant);
  }
  if (const auto meeting = trust_ ? admissions_.successor_of(trust_->generation) : std::nullopt) halt(turn, *meeting);
  return false;
}

// If the mark cannot be stored, the agent exits all the same: a server that is down accepts no write.
void Generations::halt(Turn& turn, const Admissions::Meeting& meeting) {
  server_.halt();
  const bool is_rival = meeting.generation.number == trust_->generation.number;
  const std::string reason =
      fmt::format("its state is of {}, but it knows the {} {} from {}", trust::generation_name(trust_->generation),
                  is_rival ? "rival" : "newer", trust::generation_name(meeting.generation), meeting.source);
  log_superseded(turn, reason);
  world::DiskBatch batch;
  server::replace_file(batch.ops, config_.server->directory, trust::superseded_file, reason);
  ask(turn, calls_, std::move(batch), longest_marking, [](Turn& later, const world::DiskBatchDone& done) {
    later.notify(ExitWanted{1, done.error.empty() ? "the server is superseded; the next start runs only the client"
                                                  : "the server is superseded, and cannot note that: " + done.error});
  });
}

void Generations::wake(Turn& turn) {
  if (dial_at_ > turn.now.instant) return;
  dial_at_ = Instant::never();
  if (server_.is_halted() || !trust_ || trust_->generation_time + former_servers_dialled_for < turn.now.wall) return;
  check(server_->raft() != nullptr, "a server that has a state has read its disk");
  const auto& peers = server_->raft()->configuration().servers;
  for (const std::string& address : trust_->former_servers) {
    if (std::ranges::count(peers, address, &raft::Server::address) != 0) continue;
    dial(turn, address);
    dial_at_ = turn.now.instant + former_servers_interval;
  }
}

void Generations::dial(Turn& turn, const std::string& server) {
  if (const auto address = Address::parse(server)) rpc_.open(turn, *address);
}

}  // namespace core::agent
