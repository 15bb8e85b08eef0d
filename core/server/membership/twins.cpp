#include "core/server/membership/twins.hpp"

#include <algorithm>

namespace core::server {
namespace {

constexpr Duration one_heartbeat = 20s;  // the interval in a small cluster; large clusters detect duplicates later

}  // namespace

// Agents of the first release do not identify their process, and send a `life` of zero.
Twins::Verdict Twins::registers(Instant now, const std::string& node_id, std::uint64_t life) {
  if (life == 0) return Verdict::fine;
  Node& node = nodes_[node_id];
  if (life == node.second) return Verdict::second;
  if (life == node.life) return Verdict::fine;
  if (node.life != 0) node.settled = now + one_heartbeat;
  node.life = life;
  node.stamp = node.registration = 0;
  return Verdict::fine;
}

bool Twins::is_superseded(const std::string& node_id, std::uint64_t number) {
  if (number == 0) return false;
  std::uint64_t& highest = nodes_[node_id].registration;
  highest = std::max(highest, number);
  return number < highest;
}

Twins::Verdict Twins::beats(Instant now, const std::string& node_id, std::uint64_t life, std::uint64_t stamp) {
  if (life == 0) return Verdict::fine;
  Node& node = nodes_[node_id];
  if (node.life == 0) node.life = life;
  if (life == node.second) return Verdict::second;
  if (life == node.life) return Verdict::fine;
  if (node.stamp != 0 && stamp == node.stamp) {
    node = {.life = life, .second = node.life};
    return Verdict::found;
  }
  while (node.stamp == 0) node.stamp = rng_.next();
  node.settled = now + one_heartbeat;
  return Verdict::fine;
}

Twins::Asks Twins::asks(Instant now, const std::string& node_id) const {
  const auto found = nodes_.find(node_id);
  if (found == nodes_.end()) return {};
  return {found->second.stamp, now < found->second.settled};
}

}  // namespace core::server
