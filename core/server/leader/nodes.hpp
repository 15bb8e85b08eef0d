// The leader's handling of client registrations, heartbeats, allocation updates and leaves. A client that misses its
// heartbeat is marked down or disconnected.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/server/leader/duty.hpp"
#include "core/server/leader/heartbeats.hpp"
#include "core/server/leader/node_leave.hpp"
#include "core/server/leader/node_presence.hpp"
#include "core/server/membership/twins.hpp"

namespace core::server {

class Nodes : public Duty {
 public:
  explicit Nodes(Leader& leader);

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override;
  void end(const wire::rpc::Failure& why, Effects& effects) override;

  using Hooks =
      parts::Hooks<wire::rpc::NodeRegister, wire::rpc::NodeHeartbeat, wire::rpc::NodeLeave, wire::rpc::AllocsUpdate>;
  void serve(Now now, const Caller& caller, const wire::rpc::NodeRegister& body, Effects& effects);
  void serve(Now now, const Caller& caller, const wire::rpc::NodeHeartbeat& body, Effects& effects);
  void serve(Now now, const Caller& caller, const wire::rpc::NodeLeave& body, Effects& effects);
  void serve(Now now, const Caller& caller, const wire::rpc::AllocsUpdate& body, Effects& effects);

  /// Prevents any heartbeat from expiring before `time`.
  void wait_until(Instant time) {
    heartbeats_.wait_until(time);
    presence_.wait_until(time);
  }
  /// Whether the command that marks this node down or disconnected is proposed, but not yet applied.
  bool is_expiring(const std::string& node_id) const { return expiring_.contains(node_id); }
  /// Whether the node has registered or sent a heartbeat in this leadership.
  bool has_heard(const std::string& node_id) const { return twins_.has_heard(node_id); }
  std::size_t watched() const { return heartbeats_.size(); }
  /// See Server::unheard_nodes().
  std::vector<std::string> unheard(Now now) const;
  /// For each missed heartbeat, how long it took to commit the new status.
  const base::Samples& invalidations() const { return invalidations_; }

 private:
  struct NodeHash {
    std::uint64_t modify_index = 0;
    std::uint64_t hash = 0;
  };

  /// What a registration or a heartbeat asks of its answer.
  struct Asking {
    bool with_identity = false;
    bool is_quick = false;  // a quick heartbeat will follow
  };

  /// Returns NodeHeard::node_hash for a stored node.
  std::uint64_t hash_of(const model::Node& node);
  std::optional<Duration> patience_with(Now now, const model::Node& node) const;
  void expired(Now now, const std::string& node_id, Effects& effects);
  /// Checks the introduction token. Returns false if the registration was rejected.
  bool is_introduced(Now now, const Caller& caller, const wire::rpc::NodeRegister& body, Effects& effects);
  /// Rejects the registration for now if it may come from a copy of a member of a managed cluster.
  bool is_contested(Now now, const Caller& caller, const model::Node& known, const wire::rpc::NodeRegister& body,
                    Effects& effects);
  bool is_second_agent(const Caller& caller, const std::string& node_id, Twins::Verdict verdict, Effects& effects);
  /// Rejects the call and returns false unless the caller is the node's client.
  bool is_client_of(Now now, const Caller& caller, const model::Node& node, std::string_view shown, Effects& effects);
  /// Whether to issue a node identity, because the client requested it or the current identity needs renewal.
  bool is_identity_due(Now now, const model::Node& node, std::string_view shown, bool is_wanted);
  /// Whether the rate limit allows signing an identity now. If so, counts the signature against the limit.
  bool may_sign(Instant now);
  std::string sign_identity(Now now, const model::Node& node);
  Proposal then_heard(const Caller& caller, const std::string& node_id, Asking asking);
  void reply_heard(Now now, const Caller& caller, const std::string& node_id, Asking asking, Effects& effects);
  /// Starts the node's next TTL, and returns it.
  Duration renew(Now now, const model::Node& node, bool is_quick);
  void undo_leave(Now now, const model::Node& node, AgentLife life, Effects& effects);
  void flush_updates(Now now, Effects& effects);

  Leader& leader_;
  Heartbeats heartbeats_;
  NodePresence presence_;
  base::Samples invalidations_;
  Twins twins_;
  std::unordered_map<std::string, NodeHash> hashes_;  // a cache by node ID; never iterated
  std::set<std::string> expiring_;                    // nodes whose missed heartbeat is proposed, but not yet applied
  std::set<std::string> unheard_;                     // inherited nodes that have neither reported nor expired
  Instant all_due_at_{};                              // every client that runs has reported to this leader by then
  Instant signed_until_{};                            // rate limiter state; each signature advances this time

  // Client updates waiting to be batched.
  std::map<std::string, model::Allocation> updates_;  // the newest update per allocation
  // The sequence stamp of each node's newest update, keyed by node ID.
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> update_stamps_;
  std::vector<Caller> update_calls_;
  Instant flush_updates_at_ = Instant::never();
};

}  // namespace core::server
