#include "core/server/membership/twins.hpp"

#include <algorithm>
#include <utility>

namespace core::server {
namespace {

constexpr Duration one_heartbeat = 20s;  // the interval in a small cluster; large clusters detect duplicates later
constexpr Duration heartbeat_lateness = 3s;

}  // namespace

// Agents of the first release do not identify their process, and send a `life` of zero.
Twins::Verdict Twins::registers(Instant now, const std::string& node_id, std::uint64_t life) {
  if (life == 0) return Verdict::fine;
  Node& node = nodes_[node_id];
  if (life == node.second) return Verdict::second;
  if (life == node.life) return Verdict::fine;
  if (node.life != 0) node.settled = now + one_heartbeat;
  node.life = life;
  node.stamp = node.registration = node.contender = 0;
  node.has_stopped = false;
  return Verdict::fine;
}

std::optional<Instant> Twins::contest(Instant now, const std::string& node_id, std::uint64_t life) {
  const auto found = nodes_.find(node_id);
  if (life == 0 || found == nodes_.end()) return std::nullopt;
  Node& node = found->second;
  const Instant until = node.due + heartbeat_lateness;
  if (life == node.life || life == node.second || node.has_stopped || until <= now) return std::nullopt;
  // Only a stamp that is newer than the claim proves that both are alive.
  if (std::exchange(node.contender, life) != life) node.stamp = 0;
  while (node.stamp == 0) node.stamp = rng_.next();
  node.settled = std::max(node.settled, until);
  return until;
}

void Twins::expect(const std::string& node_id, Instant due) {
  if (const auto found = nodes_.find(node_id); found != nodes_.end()) found->second.due = due;
}

void Twins::stops(const std::string& node_id) {
  if (const auto found = nodes_.find(node_id); found != nodes_.end()) found->second.has_stopped = true;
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
  if (life == node.life && node.contender != 0 && stamp == node.stamp) {
    node.second = std::exchange(node.contender, 0);
    node.stamp = 0;
  }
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
