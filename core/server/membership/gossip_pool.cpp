#include "core/server/membership/gossip_pool.hpp"
#include "core/trust/authority.hpp"

#include <algorithm>
#include <utility>

namespace core::server {

std::optional<Address> GossipPool::address_of(const std::string& server_id) const {
  if (const ServerMember* member = membership_->find(server_id)) return member->rpc;
  const raft::Server* peer = replica_.peers().find(server_id);
  return peer != nullptr ? Address::parse(peer->address) : std::nullopt;
}

std::optional<Address> GossipPool::leader_address() const {
  if (!replica_.has_raft()) return std::nullopt;
  const auto& leader = replica_.raft().leader();
  if (!leader) return std::nullopt;
  return *leader == replica_.id() ? config_.rpc_advertise : address_of(*leader);
}

// Gossip emits no event when a member starts leaving, so `member` does not have that status.
bool GossipPool::is_leaving(const ServerMember& member) const {
  const gossip::Member* const told = membership_->gossip().members().find(member.name);
  return told != nullptr && told->status == gossip::MemberStatus::leaving;
}

std::optional<std::string> GossipPool::next_reaped(bool expired_voters) {
  std::erase_if(reaped_, [&](const auto& one) {
    const std::string& id = one.first;
    return !replica_.peers().contains(id) || id == replica_.id() || membership_->find(id) != nullptr;
  });
  for (const auto& [id, has_expired] : reaped_)
    if (expired_voters || !has_expired || !replica_.peers().is_voter(id)) return id;
  return std::nullopt;
}

void GossipPool::on(Turn& turn, const Started&) {
  if (auto write = membership_->first_write()) write_file(turn, std::move(*write));
  run(turn, gossip::Woken{});
}

void GossipPool::on(Turn& turn, const world::DatagramReceived& received) {
  run(turn, gossip::DatagramReceived{received.from, received.bytes});
}

void GossipPool::on(Turn& turn, const world::StreamAccepted& accepted) {
  run(turn, gossip::StreamAccepted{{accepted.stream.value}, accepted.peer});
}

void GossipPool::on(Turn& turn, const world::StreamConnected& connected) {
  run(turn, gossip::StreamConnected{{connected.stream.value}});
}

void GossipPool::on(Turn& turn, const world::StreamReceived& received) {
  run(turn, gossip::StreamReceived{{received.stream.value}, received.bytes});
}

// A stream that never opened has failed, and any other is closed. Gossip ignores the event that does not apply.
void GossipPool::on(Turn& turn, const world::StreamClosed& closed) {
  run(turn, gossip::StreamFailed{{closed.stream.value}, closed.reason});
  run(turn, gossip::StreamClosed{{closed.stream.value}});
}

void GossipPool::on(Turn& turn, const JoinRequested& join) {
  run(turn, gossip::JoinRequested{{join.tag.value}, join.addresses});
}

void GossipPool::on(Turn& turn, const KeysRequested& keys) {
  run(turn, gossip::KeysRequested{{keys.tag.value}, keys.operation, keys.key, keys.relay_factor});
}

void GossipPool::on(Turn& turn, const SettingsChanged& settings) {
  for (const auto& [key, value] : settings.tags)
    if (is_open()) set_tag(turn, key, value);
}

// A server that was removed from a managed cluster has not failed when it stops.
void GossipPool::on(Turn& turn, const MembersChanged&) {
  if (!replica_.raft().is_leader()) return;
  for (const auto& [id, member] : membership_->region_servers())
    if (member.status == gossip::MemberStatus::failed && !replica_.peers().contains(id) &&
        trust::is_excluded(replica_->state(), member.name))
      return on(turn, ForceLeaveRequested{member.name, true});
}

void GossipPool::on(Turn& turn, const ForceLeaveRequested& leave) {
  const bool full = membership_->gossip().members().contains(leave.name);
  run(turn, gossip::ForceLeaveRequested{full ? leave.name : leave.name + "." + config_.region, leave.prune});
}

void GossipPool::on(Turn& turn, const Consensus::ConfigurationChanged&) {
  if (membership_->cluster() == replica_.cluster()) return;
  Membership::News news;
  membership_->belong_to(turn.now, replica_.cluster(), turn.out, news);
  take_news(turn, news);
}

void GossipPool::on(Turn& turn, const gossip::LeaveRequested& leave) {
  exit_ = std::max(exit_, Exit::begun);
  run(turn, leave);
}

void GossipPool::wake(Turn& turn) {
  if (deadline() <= turn.now.instant) run(turn, gossip::Woken{});
}

void GossipPool::run(Turn& turn, const gossip::Event& event) {
  Membership::News news;
  const auto from = std::ssize(turn.out);
  membership_->handle(turn.now, event, turn.out, news);
  // The others are about to replace their key, and would log each packet that they cannot decrypt.
  const auto is_contact = [](const world::Effect& effect) {
    return base::holds_alternative<world::SendDatagram>(effect) || base::holds_alternative<world::OpenStream>(effect);
  };
  if (exit_ == Exit::done)
    turn.out.erase(std::remove_if(turn.out.begin() + from, turn.out.end(), is_contact), turn.out.end());
  if (exit_ == Exit::begun && news.left) exit_ = Exit::done;
  take_news(turn, news);
}

void GossipPool::take_news(Turn& turn, Membership::News& news) {
  for (const gossip::JoinFinished& join : news.joins) {
    std::string error;
    for (const std::string& one : join.errors) error += (error.empty() ? "" : "; ") + one;
    turn.output(Joined{{join.request.value}, static_cast<int>(join.joined), error});
  }
  for (gossip::KeysFinished& keys : news.keys)
    turn.output(KeysDone{{keys.request.value}, std::move(keys.tally), std::move(keys.error)});
  for (Write& write : news.writes) write_file(turn, std::move(write));
  for (const std::string& id : news.reaped_ids)
    if (replica_.peers().contains(id)) reaped_[id] = news.expired_ids.contains(id);
  if (news.members_changed) turn.tell(MembersChanged{});
  turn.tell(GossipRan{news.left});
}

void GossipPool::write_file(Turn& turn, Write write) {
  const auto written = [this, of = write.of](Turn& later, const world::DiskBatchDone& done) {
    // A snapshot only helps to find the pool again, but without its keyring this server is locked out.
    if (!done.error.empty() && of == Write::Of::snapshot)
      later.log(world::LogLevel::warn, "nomad", "failed to write the serf snapshot", {{"error", done.error}});
    else if (!done.error.empty())
      later.log(world::LogLevel::error, "nomad", "failed to write the gossip keyring", {{"error", done.error}});
    if (of == Write::Of::keyring)
      run(later, gossip::KeyringWritten{done.error.empty() ? "" : "Error writing keyring file: " + done.error});
  };
  turn.out.emplace_back(world::DiskBatch{{open_call<world::DiskBatchDone>(calls_, written)}, std::move(write.ops)});
}

}  // namespace core::server
