#include "core/agent/upkeep/gossip_keys.hpp"

#include <algorithm>
#include <utility>

#include "core/base/base64.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/gossip_keys.hpp"
#include "core/wire/serf/keyring.hpp"

namespace core::agent {
namespace {

// A follower that is later than this loses a few packets, which is far too little to be declared failed.
constexpr Duration key_step_interval = 2s;
constexpr Duration key_request_interval = 3s;

// Returns `first`, followed by as many of the other keys as a keyring holds.
std::vector<std::string> keyring_of(const std::vector<std::string>& first, const std::vector<std::string>& others) {
  std::vector<std::string> out = first;
  for (const std::string& key : others)
    if (out.size() < wire::serf::max_keys && std::ranges::count(out, key) == 0) out.push_back(key);
  return out;
}

}  // namespace

void GossipKeys::on(Turn& turn, const GossipKeysAsked& asked) {
  using wire::rpc::FailureCode;
  const ConnectionId connection = asked.caller.connection;
  const auto answer = [&]() -> wire::rpc::Body {
    // A server that is replaying its log would give out keys that it has replaced.
    const auto trusted = server_ && server_->has_caught_up() ? trust::trust_of(server_->state()) : nullptr;
    if (trusted == nullptr || trusted->gossip_keyring.empty())
      return wire::rpc::Failure{"this agent's state has no gossip keys", FailureCode::unavailable};
    if (!rpc_.connections().may_be_server(connection) ||
        !trust::may_have_gossip_keys(server_->state(), admissions_.key_id_on(connection)))
      return wire::rpc::Failure{"only a server of this cluster gets the gossip keys", FailureCode::refused};
    return wire::rpc::GossipKeysFound{trusted->modify_index, trusted->gossip_keyring};
  };
  rpc_.reply(turn, connection, asked.caller.call, answer());
}

bool GossipKeys::settle(Turn& turn) {
  if (!admissions_.own() || !server_ || server_->raft() == nullptr || is_leaving_) return false;
  // A leader's heartbeats arrive without gossip, but the answers need its address.
  if (server_->raft()->leader() && server_->has_caught_up())
    ask_at_ = Instant::never();
  else
    ask_at_ = std::min(ask_at_, turn.now.instant + key_request_interval);
  if (!server_->has_caught_up()) return false;
  const std::array indexes{server_->state().table_index(state::Table::cluster_trust),
                           server_->state().table_index(state::Table::cluster_members)};
  return std::exchange(followed_, indexes) != indexes && follow_state(turn);
}

bool GossipKeys::follow_state(Turn& turn) {
  const auto trusted = trust::trust_of(server_->state());
  if (trusted == nullptr || trusted->gossip_keyring.empty()) return false;
  if (const auto own = server_->state().row<state::ClusterMembers>(admissions_.own()->key_id);
      own != nullptr && own->leaving) {
    is_leaving_ = true;
    ask_at_ = Instant::never();
    server_.feed(turn, gossip::LeaveRequested{});
    return true;
  }
  if (trusted->modify_index < wanted_index_) return false;  // another server has told of later keys
  wanted_index_ = trusted->modify_index;
  begin_change(turn, trusted->gossip_keyring);
  return true;
}

void GossipKeys::wake(Turn& turn) {
  if (step_at_ <= turn.now.instant) take_step(turn);
  if (ask_at_ <= turn.now.instant) ask_servers(turn);
}

std::vector<trust::TrustedServer> GossipKeys::unseen_servers() const {
  std::vector<trust::TrustedServer> out = admissions_.own()->servers;
  std::erase_if(out, [&](const trust::TrustedServer& server) {
    const gossip::Member* const member = server_->gossip()->members().find(server.name + '.' + config_.region);
    return server.key_id == admissions_.own()->key_id ||
           (member != nullptr && member->status == gossip::MemberStatus::alive);
  });
  return out;
}

// A server that is cut off from the leader may answer with older keys, so the newest answer counts.
void GossipKeys::ask_servers(Turn& turn) {
  ask_at_ = turn.now.instant + key_request_interval;
  const auto then = [this](Turn& later, RpcAnswer& answer) {
    const auto* const found = base::get_if<wire::rpc::GossipKeysFound>(&answer.body);
    if (found == nullptr || found->index <= wanted_index_ || is_leaving_) return;
    wanted_index_ = found->index;
    begin_change(later, found->keys);
  };
  for (const wire::rpc::CallId call : std::exchange(requests_, {})) rpc_.cancel(turn, call);
  for (const trust::TrustedServer& server : unseen_servers())
    if (const auto address = Address::parse(server.rpc_address))
      requests_.push_back(rpc_.call(turn, *address, {"the gossip keys", wire::rpc::GossipKeysWanted{}}, then));
}

// Only the wanted keys are stored. After a restart with both, a removed server could ask for the new ones by gossip.
void GossipKeys::begin_change(Turn& turn, const std::vector<std::string>& encoded) {
  std::vector<std::string> keys;
  for (const std::string& text : encoded)
    if (auto key = base::from_base64(text); key && wire::serf::Keyring::is_sound(*key)) keys.push_back(std::move(*key));
  if (keys.empty() || keys == wanted_) return;
  const bool is_first = std::exchange(wanted_, keys).empty();
  const std::vector<std::string> held = server_->gossip()->keys();
  if (is_first && held == wanted_) return server_.feed(turn, gossip::KeysAssigned{held});
  if (!held.empty()) keys = keyring_of(keyring_of({held.front()}, keys), held);
  server_.feed(turn, gossip::KeysAssigned{std::move(keys), wanted_});
  step_ = Step::use;
  step_at_ = turn.now.instant + key_step_interval;
}

void GossipKeys::take_step(Turn& turn) {
  if (std::exchange(step_, Step::drop) == Step::use) {
    step_at_ = turn.now.instant + key_step_interval;
    server_.feed(turn, gossip::KeysAssigned{keyring_of(wanted_, server_->gossip()->keys())});
    server::JoinRequested join;
    for (const trust::TrustedServer& server : unseen_servers())
      if (const auto address = Address::parse(server.serf_address)) join.addresses.push_back(*address);
    if (join.addresses.empty()) return;
    // No timeout is needed here, because gossip applies its own to each address.
    return server_.ask<server::Joined>(turn, calls_, parts::Wait::without_limit("the servers that have the new key"),
                                       std::move(join), [](Turn&, OrRefused<server::Joined>&) {});
  }
  step_at_ = Instant::never();
  server_.feed(turn, gossip::KeysAssigned{wanted_});
  turn.log(world::LogLevel::info, "agent", "the gossip keys have changed", {{"keys", std::to_string(wanted_.size())}});
  if (!server_->is_established()) return;
  // A removed server that has not left by itself cannot object any more.
  std::vector<std::string> removed;
  for (const gossip::Member& member : server_->gossip()->members())
    if (trust::server_named(server_->state(), trust::machine_name(member.name(), config_.region)) == nullptr)
      removed.push_back(member.name());
  for (std::string& name : removed) server_.feed(turn, server::ForceLeaveRequested{std::move(name), true});
}

}  // namespace core::agent
