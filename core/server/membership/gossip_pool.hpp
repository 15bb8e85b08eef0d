// This server as a gossip member. It owns Membership, and connects it to the network, the disk and operators' requests.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/server/consensus/replica.hpp"
#include "core/server/membership/membership.hpp"

namespace core::server {

class GossipPool {
 public:
  GossipPool(const Config& config, Calls& calls, const Replica& replica)
      : config_(config), calls_(calls), replica_(replica) {}

  void open(const std::string& id, const GossipFiles& files, Rng rng) {
    membership_.emplace(config_, id, replica_.cluster(), files, rng);
  }
  bool is_open() const { return membership_.has_value(); }
  /// Starts leaving the pool. GossipRan::has_left reports the end.
  void leave(Turn& turn) { run(turn, gossip::LeaveRequested{}); }

  /// An empty value removes the tag.
  void set_tag(Turn& turn, const std::string& key, const std::string& value) {
    run(turn, membership_->with_tag(key, value));
  }

  const Membership* operator->() const { return &*membership_; }
  /// A server's RPC address according to gossip, or else according to the Raft configuration.
  std::optional<Address> address_of(const std::string& server_id) const;
  std::optional<Address> leader_address() const;
  bool is_leaving(const ServerMember& member) const;
  /// Returns the ID of a Raft peer that gossip has pruned or reaped, if there is one.
  std::optional<std::string> next_reaped() { return next_reaped(true); }
  /// Without `expired_voters`, it skips the voters that were reaped only because they had been failed for days.
  std::optional<std::string> next_reaped(bool expired_voters);

  using Hooks =
      parts::Hooks<parts::Timer, Started, world::DatagramReceived, world::StreamAccepted, world::StreamConnected,
                   world::StreamReceived, world::StreamClosed, JoinRequested, KeysRequested, ForceLeaveRequested,
                   MembersChanged, SettingsChanged, Consensus::ConfigurationChanged, gossip::KeysAssigned,
                   gossip::PingRequested, gossip::LeaveRequested>;
  void on(Turn& turn, const Started&);
  void on(Turn& turn, const world::DatagramReceived& received);
  void on(Turn& turn, const world::StreamAccepted& accepted);
  void on(Turn& turn, const world::StreamConnected& connected);
  void on(Turn& turn, const world::StreamReceived& received);
  void on(Turn& turn, const world::StreamClosed& closed);
  void on(Turn& turn, const JoinRequested& join);
  void on(Turn& turn, const KeysRequested& keys);
  void on(Turn& turn, const SettingsChanged& settings);
  void on(Turn& turn, const MembersChanged&);
  void on(Turn& turn, const ForceLeaveRequested& leave);
  void on(Turn& turn, const Consensus::ConfigurationChanged&);
  void on(Turn& turn, const gossip::KeysAssigned& assigned) { run(turn, assigned); }
  void on(Turn& turn, const gossip::PingRequested& ping) { run(turn, ping); }
  /// Leaves the pool while the server keeps running, and then contacts nobody.
  void on(Turn& turn, const gossip::LeaveRequested& leave);
  void wake(Turn& turn);
  Instant deadline() const { return membership_->deadline(); }

 private:
  using Write = Membership::News::Write;

  void run(Turn& turn, const gossip::Event& event);
  void take_news(Turn& turn, Membership::News& news);
  void write_file(Turn& turn, Write write);

  const Config& config_;
  Calls::Owner calls_;
  const Replica& replica_;
  std::optional<Membership> membership_;
  enum class Exit { none, begun, done } exit_ = Exit::none;  // after gossip::LeaveRequested
  std::map<std::string, bool> reaped_;  // IDs of peers that gossip has forgotten, and whether they expired
};

}  // namespace core::server
