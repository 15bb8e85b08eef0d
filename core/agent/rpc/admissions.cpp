#include "core/agent/rpc/admissions.hpp"

namespace core::agent {

world::StreamSecured Admissions::verdict(world::StreamId stream, const trust::Peer& peer) const {
  const auto name = trust::admit(*own_, server_ ? &server_->state() : nullptr, peer);
  return {stream, {name.value_or("")}, name ? "" : name.error()};
}

world::StreamSecured Admissions::judge(const world::StreamSecured& event) {
  return own_ ? verdict(event.stream, peers_.try_emplace(event.stream, event.chain).first->second) : event;
}

std::vector<world::StreamSecured> Admissions::review() {
  std::vector<world::StreamSecured> out;
  if (!own_) return out;
  const std::pair indexes(own_->index, server_ ? server_->state().table_index(state::Table::cluster_trust) : 0);
  if (std::exchange(reviewed_at_, indexes) == indexes) return out;
  for (const auto& [stream, peer] : peers_)
    if (auto one = verdict(stream, peer); !one.problem.empty()) out.push_back(std::move(one));
  return out;
}

}  // namespace core::agent
