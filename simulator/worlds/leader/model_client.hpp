// A model of a client that registers, sends heartbeats and reports allocation status. It reads its allocations from the
// leader's state shortly after they change.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/function_ref.hpp"
#include "simulator/worlds/leader/lone_leader.hpp"
#include "simulator/worlds/leader/model_alloc.hpp"

namespace simulator::quick {

class ModelClient {
 public:
  /// Starts the client immediately. The client generates the IDs for `node`.
  ModelClient(Agenda& agenda, LoneLeader& leader, core::model::Node node, core::Rng rng);

  /// Call when any allocation changes. `is_own` is true if the allocation is on this node.
  void allocs_changed(bool is_own);
  void lose_power();
  void cut_off();
  void leave();
  /// Recovers from lose_power(), cut_off() or leave().
  void come_back();
  /// Restarts the client with an empty disk.
  void become_new_node();
  void crash_task(const std::string& alloc_id);
  void fail_checks(const std::string& alloc_id, core::Duration lasts, core::Duration flaps_every);
  /// Sets or removes a node metadata key, if the client is up and connected.
  void relabel(const std::string& key, const std::optional<std::string>& value);
  /// Adds a dynamic host volume to the node, if the client is up and connected.
  void offer_volume(const core::model::DynamicHostVolume& volume);
  /// Changes the node, also while the client is away. It registers the change as soon as it can.
  void edit_node(core::base::FunctionRef<void(core::model::Node&)> edit);
  /// Restarts the agent of a client that is up and connected. Its tasks keep running.
  void restart_agent();

  const core::model::Node& node() const { return *node_; }
  bool works() const { return is_up_ && !is_cut_off_ && !is_leaving_; }

 private:
  using Body = LoneLeader::Body;

  /// Runs `what` after `delay`, unless the agent stops or is partitioned in the meantime.
  template <class What>
  void after(core::Duration delay, What what);
  template <class Answered>
  void call(const Body& body, Answered answered);
  void register_node();
  void change_node(core::model::Node node);
  void heartbeat();
  void look_after(core::Duration delay);
  void look();
  void read_allocs();
  bool must_wait(const core::model::Allocation& alloc) const;
  void report();

  Agenda& agenda_;
  LoneLeader& leader_;
  core::Rng rng_;
  std::shared_ptr<const core::model::Node> node_;
  bool is_up_ = true;
  bool is_cut_off_ = false;
  bool is_leaving_ = false;
  bool is_edited_ = false;        // the node has changed since its last registration
  std::uint64_t life_ = 1;        // incremented for each agent restart
  std::uint64_t connection_ = 0;  // changes whenever the agent stops or is partitioned
  bool is_heard_ = false;         // true once the leader has answered a heartbeat on this connection
  core::Instant last_heard_;
  std::uint64_t stamp_ = 0;
  std::uint64_t reports_ = 0;
  bool is_reporting_ = false;
  core::Instant look_at_ = core::Instant::never();
  std::map<std::string, ModelAlloc> allocs_;
};

}  // namespace simulator::quick
