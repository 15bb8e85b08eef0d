#include "simulator/rules/cluster/root_keys.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include <fmt/format.h>

#include "io-sim/vault.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

using core::model::RootKeyState;

constexpr core::Duration key_clock_error{2'000'000'000};
constexpr core::Duration key_timeout{20'000'000'000};  // longer than a leader can last without a quorum

bool is_key_in_use(const core::state::State& state, const core::model::RootKey& key) {
  bool is_used = false;
  state.rows<core::state::Variables>("", [&](const auto& variable) {
    is_used = variable->key_id == key.key_id;
    return !is_used;
  });
  state.allocs("", [&](const auto& alloc) {
    is_used = is_used || (!alloc->client_terminal() && alloc->create_index < key.modify_index);
    return !is_used;
  });
  return is_used;
}

}  // namespace

RootKeys::RootKeys(std::size_t region, const Scenario& scenario) : region_(region) {
  const auto server = effective_config(true, {&scenario.cluster.config}).server;
  interval_ = server.root_key_gc_interval;
  rotation_ = server.root_key_rotation_threshold;
  collection_ = server.root_key_gc_threshold;
  const auto any_entry = [&]<class Action>(std::type_identity<Action>) {
    const auto is_one = [](const auto& entry) { return core::base::holds_alternative<Action>(entry.action); };
    return std::ranges::any_of(scenario.timeline, is_one) || std::ranges::any_of(scenario.nemeses, is_one);
  };
  is_judged_ = rotation_ < scenario.until && scenario.clocks.offset == core::Duration{} &&
               scenario.clocks.drift.high == 0 && !any_entry(std::type_identity<ClockChange>{});
  has_transit_ = scenario.cluster.transit;
  has_operators_ = any_entry(std::type_identity<OperatorCommand>{});
}

std::optional<std::string> RootKeys::at_intervals(const Round& round) {
  if (!is_judged_) return std::nullopt;
  const auto leader = round.cluster.established_leader(region_);
  const core::server::Server* const server = leader ? round.cluster.server(*leader) : nullptr;
  const auto before = std::exchange(leader_, std::nullopt);
  if (server == nullptr || round.cluster.world().is_paused(*leader) || server->state().index() < index_)
    return std::nullopt;
  leader_.emplace(*leader, server->raft()->term());
  const core::WallTime now{io_sim::world_began_unix_ns + round.at.ns};
  Keys keys;
  server->state().rows<core::state::RootKeys>("",
                                              [&](const auto& key) { return keys.emplace(key->key_id, key).second; });
  if (auto wrong = judge_change(now, keys)) return wrong;
  keys_ = std::move(keys);
  index_ = server->state().index();
  const io_sim::Vault* const vault = has_transit_ ? round.cluster.world().vault() : nullptr;
  const bool lacks_vault = vault != nullptr && vault->trouble() != io_sim::Vault::Trouble::none;
  const auto what = lacks_vault ? std::nullopt : overdue(now, server->state());
  if (!what || leader_ != before || !late_ || late_->first != *what)
    late_ = what ? std::optional(std::pair(*what, round.at)) : std::nullopt;
  return late_ && round.at - late_->second > 2 * interval_ + key_timeout ? what : std::nullopt;
}

std::optional<std::string> RootKeys::judge_change(core::WallTime now, const Keys& keys) const {
  const auto is_active = [](const auto& entry) { return entry.second->state == RootKeyState::active; };
  if (!keys.empty() && std::ranges::none_of(keys, is_active)) return "no root key is active";
  if (has_operators_) return std::nullopt;
  for (const auto& [id, key] : keys_) {
    const auto found = keys.find(id);
    if (found == keys.end()) {
      if (now + key_clock_error < key->create_time + rotation_ + collection_)
        return fmt::format("root key {} was removed too early", id);
    } else if (key->state == RootKeyState::active && !is_active(*found) &&
               now + key_clock_error < std::max(key->create_time, key->publish_time) + rotation_) {
      return fmt::format("root key {} was rotated too early", id);
    }
  }
  const auto active = std::ranges::find_if(keys, is_active);
  if (!keys_.empty() && active != keys.end() && !active->second->publish_time.is_set() &&
      !keys_.contains(active->first))
    return fmt::format("root key {} became active without being prepublished", active->first);
  return std::nullopt;
}

std::optional<std::string> RootKeys::overdue(core::WallTime now, const core::state::State& state) const {
  int active = 0;
  for (const auto& [id, key] : keys_) {
    if (key->state == RootKeyState::active && judged(++active > 1))
      return fmt::format("root key {} is active at the same time as another key", id);
    if (key->state == RootKeyState::active && now > std::max(key->create_time, key->publish_time) + rotation_)
      return fmt::format("root key {} has not been rotated", id);
    if (key->state == RootKeyState::rekeying)
      return fmt::format("the variables of root key {} have not been re-encrypted", id);
    if (key->state == RootKeyState::inactive && now > key->create_time + rotation_ + collection_ &&
        !is_key_in_use(state, *key))
      return fmt::format("unused root key {} has not been removed", id);
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
