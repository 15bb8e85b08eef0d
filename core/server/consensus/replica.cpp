#include "core/server/consensus/replica.hpp"

#include <algorithm>
#include <utility>

#include "core/state/watch.hpp"

namespace core::server {

void Replica::open(Consensus::Config config, Rng rng) {
  const auto written = [this](Turn& turn, const world::DiskBatchDone& done) { run(turn, &Consensus::disk_done, done); };
  const auto computed = [this](Turn& turn, const world::Computed& done) { run(turn, &Consensus::computed, done); };
  Consensus::Tokens tokens{
      [this, written] { return world::DiskToken{open_call<world::DiskBatchDone>(calls_, written)}; },
      [this, computed] { return world::ComputeToken{open_call<world::Computed>(calls_, computed)}; }};
  consensus_.emplace(std::move(config), rng, std::move(tokens));
}

const std::string& Replica::cluster() const {
  static const std::string none;
  return has_raft() ? peers().cluster : none;
}

std::expected<raft::Server, std::string> Replica::find_peer(const std::string& id, const std::string& address) const {
  for (const raft::Server& peer : peers().servers)
    if (address.empty() ? peer.id == id : peer.address == address) return peer;
  const std::string what = address.empty() ? "id \"" + id : "address \"" + address;
  return std::unexpected(what + "\" was not found in the Raft configuration");
}

bool Replica::hears(Now now, const std::string& server_id) const {
  return std::ranges::any_of(raft().progress(), [&](const raft::Progress& peer) {
    return peer.id == server_id && !peer.is_unreachable() &&
           now.instant - peer.heard < raft().config().heartbeat_timeout;
  });
}

void Replica::on(Turn& turn, const SettingsChanged& changed) {
  if (changed.snapshot_threshold != 0) config_.snapshot_threshold = changed.snapshot_threshold;
  if (changed.snapshot_interval != Duration{}) config_.snapshot_interval = changed.snapshot_interval;
  if (changed.trailing_logs != 0) config_.trailing_logs = changed.trailing_logs;
  if (!changed.schedulers)
    run(turn, &Consensus::reload, config_.snapshot_threshold, config_.snapshot_interval, config_.trailing_logs);
}

// It is not known which rows have changed, so all blocking queries must run again.
void Replica::on(Turn& turn, const Consensus::StateReplaced&) {
  for (std::size_t table = 0; table < state::table_count; ++table)
    turn.effects.touched.push_back(state::watch::any_row(static_cast<state::Table>(table)));
}

}  // namespace core::server
