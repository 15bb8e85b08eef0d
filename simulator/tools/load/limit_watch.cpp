#include "simulator/tools/load/limit_watch.hpp"

#include <fmt/format.h>

namespace simulator::load {
namespace {

// Shorter than a server's handshake timeout, but long enough to see a stopping server close all its connections.
constexpr core::Duration limit_window = std::chrono::seconds(2);

}  // namespace

void LimitWatch::answered(const core::Address& server, core::WallTime opened) {
  answered(server);
  Server& of = servers_[server];
  if (of.turned_away.is_set() && opened > of.turned_away) of.turned_away = {};
}

void LimitWatch::closed(core::WallTime now, const core::Address& server, core::WallTime opened, bool was_answered) {
  Server& of = servers_[server];
  if (was_answered) {
    of = {of.answered - 1, {}, now};
  } else if (of.answered > 0 && !of.turned_away.is_set() && now - opened < limit_window &&
             now - of.last_loss > limit_window) {
    of.turned_away = now;
  }
}

std::string LimitWatch::verdict(core::WallTime now) const {
  for (const auto& [address, server] : servers_)
    if (server.answered > 0 && server.turned_away.is_set() && now - server.turned_away > limit_window)
      return fmt::format(
          "server {} accepts {} connections from this machine and closes additional ones. Set limits {{ "
          "rpc_max_conns_per_client = 0 }} on all servers, or check their logs for another cause",
          address.text(), server.answered);
  return {};
}

}  // namespace simulator::load
