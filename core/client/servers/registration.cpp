#include "core/client/servers/registration.hpp"

#include <algorithm>
#include <string_view>

#include "core/wire/rpc/refusals.hpp"

namespace core::client {
namespace {

constexpr Duration register_timeout = 30s;
constexpr Duration longest_wait_for_drivers = 5s;
constexpr Duration longest_wait_for_attributes = 250ms;

bool runs_per_node(const AllocRunner& runner) {
  const auto& job = runner.alloc().job;
  return !runner.ended() && job != nullptr && job->is_per_node();
}

}  // namespace

void Registration::on(Turn& turn, const ClientStarted&) {
  while (life_ == 0) life_ = turn.rng.next();
  started_at_ = turn.now.instant;
  on(turn, NodeIdsReplaced{});
}

void Registration::on(Turn& turn, const NodeIdsReplaced&) {
  check(state_ == State::without_stored_ids, "IDs are stored before the node registers with them");
  state_ = State::unregistered;
  register_at_ = turn.now.instant;
}

void Registration::on(Turn&, const NodeIdsInUse&) {
  state_ = State::without_stored_ids;
  is_held_ = false;
  register_at_ = Instant::never();
  call_.cancel();
}

void Registration::on(Turn& turn, const ServersKnown&) {
  if (state_ == State::unregistered) register_at_ = turn.now.instant;
}

// If the node is not registered yet, the upcoming registration includes the change.
void Registration::on(Turn& turn, const NodeChanged&) {
  if (call_.is_open())
    is_outdated_ = true;
  else if (is_registered() && register_at_ == Instant::never())
    register_at_ = turn.now.instant;
}

void Registration::on(Turn& turn, const DriverDetected&) {
  if (is_held_) register_at_ = turn.now.instant;
}

void Registration::on(Turn& turn, const CniPluginsDetected&) {
  has_cni_answered_ = true;
  on(turn, DriverDetected{});
}

void Registration::on(Turn& turn, const ServiceProbed&) { on(turn, DriverDetected{}); }

void Registration::on(Turn& turn, const HeartbeatAnswered& answered) {
  // Servers drop a node's devices while one of them is too old to store devices.
  const bool lacks_devices = answered.wants_devices && !node_.get().node_resources.devices.empty();
  const bool differs = !config_.accepts_restored_node && answered.node_hash != 0 && answered.node_hash != node_hash_;
  if ((lacks_devices || differs) && !call_.is_open()) on(turn, NodeChanged{});
}

void Registration::lost(Instant when) {
  if (state_ == State::without_stored_ids) return;
  state_ = State::unregistered;
  if (!call_.is_open() && register_at_ == Instant::never()) register_at_ = when;
}

Instant Registration::held_until() const {
  if (has_ever_registered_) return started_at_;
  // Servers stop system tasks on a node that lacks their driver or an attribute used in their constraints, so wait for
  // the fingerprints. After an agent restart the tasks keep running during the wait.
  const bool lacks_attributes = !has_cni_answered_ || !consul_.is_probed() || !vault_.is_probed();
  if (std::ranges::any_of(allocs_.all(), [&](const auto& entry) {
        return entry.second->waits_for_drivers() || (lacks_attributes && runs_per_node(*entry.second));
      }))
    return started_at_ + longest_wait_for_drivers;
  // Otherwise the devices would be registered as unhealthy, and as healthy a moment later.
  if (devices_.awaits_known_devices()) return started_at_ + longest_wait_for_drivers;
  // Wait briefly for the remaining fingerprints, because each one that arrives after registration causes another Raft
  // write of the whole node. A dev agent does not wait.
  const bool is_complete = has_cni_answered_ && drivers_.are_all_detected() && !devices_.is_any_starting();
  return is_complete || config_.dev ? started_at_ : started_at_ + longest_wait_for_attributes;
}

void Registration::wake(Turn& turn) {
  if (register_at_ > turn.now.instant) return;
  check(state_ != State::without_stored_ids, "node IDs are persisted before they are sent to a server");
  is_held_ = held_until() > turn.now.instant;
  register_at_ = is_held_ ? held_until() : Instant::never();
  if (is_held_) return;
  if (call_.is_open() || !link_.can_call()) return;
  is_outdated_ = false;
  const auto node = std::make_shared<model::Node>(node_.get());
  node->report_number = ++sent_;
  call_.send<wire::rpc::NodeHeard>(
      turn,
      wire::rpc::NodeRegister{node, life_, config_.introduction, identity_.token(), identity_.wants_renewal(turn.now)},
      {"a server to register this node", register_timeout},
      [this, node](Turn& next, const wire::rpc::NodeHeard& heard) {
        node_.forget_events_of(*node);
        answered(next, heard);
      },
      [this](Turn& next, const CallFailure& failure) { failed(next, failure); });
}

void Registration::answered(Turn& turn, const wire::rpc::NodeHeard& heard) {
  link_.learn(turn, heard.servers);
  identity_.signed_by_server(turn, heard.identity);
  turn.log(world::LogLevel::info, "node registration complete");
  state_ = State::registered;
  has_ever_registered_ = true;
  node_hash_ = config_.accepts_restored_node ? 0 : heard.node_hash;
  if (is_outdated_) register_at_ = turn.now.instant;
  node_.set_ready();
  turn.tell(Registered{std::max(heard.heartbeat_ttl, Duration{}), heard.index});
}

void Registration::failed(Turn& turn, const CallFailure& failure) {
  if (failure.code == wire::rpc::FailureCode::second_agent) return turn.tell(NodeIdsInUse{});
  // Log Nomad's error text, which scripts match, and put the reason in a separate field.
  if (const auto reason = wire::rpc::refusal::not_introduced.subject_in(failure.message))
    turn.log(world::LogLevel::error, "error registering",
             {{"error", "rpc error: Permission denied"}, {"reason", std::string(*reason)}});
  else
    turn.log(world::LogLevel::error, "error registering", {{"error", failure.message}});
  register_at_ = turn.now.instant + link_.retry_delay(turn, failure, retry);
}

}  // namespace core::client
