// Gives the API routes their view of a server that is always the leader.
#pragma once

#include "core/api/api.hpp"

namespace simulator::quick {

class LeaderView : public core::api::View {
 public:
  explicit LeaderView(const core::state::State& state) : state_(state) {}

  bool is_server() const override { return true; }
  bool is_client() const override { return false; }
  std::string region() const override { return "global"; }
  std::string datacenter() const override { return "dc1"; }
  std::string node_name() const override { return "server-1"; }
  boost::json::value config() const override { return {}; }
  std::map<std::string, std::map<std::string, std::string>> stats() const override { return {}; }
  core::Duration age() const override { return {}; }
  const core::state::State* state() const override { return &state_; }
  bool is_leader() const override { return true; }
  bool is_raft_leader() const override { return true; }
  bool holds_lease() const override { return true; }
  std::string leader_address() const override { return "10.0.0.1:4647"; }
  core::Duration last_contact() const override { return {}; }
  std::vector<core::api::Member> members() const override { return {}; }
  std::vector<core::api::RaftPeer> raft_peers() const override { return {}; }
  std::uint64_t raft_configuration_index() const override { return 1; }
  core::model::AutopilotConfig autopilot_config() const override { return {}; }
  core::api::AutopilotHealth autopilot_health() const override { return {}; }
  std::vector<std::string> regions() const override { return {region()}; }
  const core::model::Node* node() const override { return nullptr; }
  std::vector<std::string> known_servers() const override { return {}; }

 private:
  const core::state::State& state_;
};

}  // namespace simulator::quick
