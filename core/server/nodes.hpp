// A leader's watch over the clients: they register, send heartbeats, report what became of their allocations, and
// leave. One that is silent for too long is marked down (server-internals.md §9, §10).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/server/duty.hpp"
#include "core/server/heartbeats.hpp"
#include "core/server/node_leave.hpp"
#include "core/server/twins.hpp"

namespace core::server {

class Nodes {
 public:
  explicit Nodes(Leader& leader);

  void begin(Now now, Effects& effects);
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects);
  void wake(Now now, Effects& effects);
  Instant deadline() const;
  void end(const wire::rpc::Failure& why, Effects& effects);

  void serve(Now now, const Caller& caller, const wire::rpc::NodeRegister& body, Effects& effects);
  void serve(Now now, const Caller& caller, const wire::rpc::NodeHeartbeat& body, Effects& effects);
  void serve(Now now, const Caller& caller, const wire::rpc::NodeLeave& body, Effects& effects);
  void serve(Now now, const Caller& caller, const wire::rpc::AllocsUpdate& body, Effects& effects);

  /// Nobody's time is over before that.
  void wait_until(Instant time) { heartbeats_.wait_until(time); }
  std::size_t watched() const { return heartbeats_.size(); }
  /// For each missed heartbeat, how long it took to commit the new status.
  const base::Samples& invalidations() const { return invalidations_; }

 private:
  std::optional<Duration> patience_with(Now now, const model::Node& node) const;
  void expired(Now now, const std::string& node_id, Effects& effects);
  /// False: the node is refused, as strangers are.
  bool is_introduced(Now now, const Caller& caller, const wire::rpc::NodeRegister& body, Effects& effects);
  bool is_second_agent(const Caller& caller, const std::string& node_id, Twins::Verdict verdict, Effects& effects);
  /// False: it is refused, for it is not the node's client.
  bool is_client_of(Now now, const Caller& caller, const model::Node& node, std::string_view shown, Effects& effects);
  /// Whether the node is to get an identity: its client asks for one, or shows one that is to be renewed.
  bool is_identity_due(Now now, const model::Node& node, std::string_view shown, bool is_wanted);
  /// Counts one signature, unless too many were made lately.
  bool may_sign(Instant now);
  std::string sign_identity(Now now, const model::Node& node);
  Proposal then_heard(const Caller& caller, const std::string& node_id, bool with_identity);
  void reply_heard(Now now, const Caller& caller, const std::string& node_id, bool with_identity, Effects& effects);
  void undo_leave(Now now, const model::Node& node, AgentLife life, Effects& effects);
  void flush_updates(Now now, Effects& effects);

  Leader& leader_;
  Heartbeats heartbeats_;
  base::Samples invalidations_;
  Twins twins_;
  Instant signed_until_{};  // when the signatures so far would be done, at the rate that is allowed

  // Clients' reports being gathered.
  std::map<std::string, model::Allocation> updates_;  // by allocation: the newest report counts
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> update_stamps_;  // by node: the newest of them
  std::vector<Caller> update_calls_;
  Instant flush_updates_at_ = Instant::never();
};

}  // namespace core::server
