// What the parts of a managed cluster's life share. All of it outlives them.
#pragma once

#include <functional>
#include "simulator/report/story.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/violation.hpp"
#include "simulator/worlds/cluster/managed_machines.hpp"

namespace simulator {

struct ManagedScene {
  Cluster& cluster;
  ManagedMachines& machines;
  io_sim::World& world;
  Story& story;
  io_sim::Stream chance;
  coverage::Coverage coverage{};
  std::optional<checkers::Violation> violation{};  // the first one
  // Reading a certificate is slow, so the next two functions remember their results.
  std::map<std::string, core::trust::Peer> peers{};
  std::map<std::pair<std::string, std::string>, bool> verdicts{};

  const core::trust::Peer& peer_of(const std::string& chain);
  bool verifies(const std::string& chain, const std::string& authorities);

  void tell(const std::string& text) const { story.tell(world.now(), text); }
  void fail(const char* rule, std::string what) {
    if (!violation) violation = checkers::Violation{rule, world.now(), std::move(what)};
  }
  /// The node's server, whatever its generation. Null until it has read its disk.
  const core::server::Server* any_server(NodeId node) const;
  /// Whether its disk takes writes, and it is not slowed down.
  bool is_sound(NodeId node) const;
  /// Null if the state has no member with this name.
  static core::state::Ref<core::model::ClusterMember> member_named(const core::state::State& state,
                                                                   const std::string& name);

  /// Status 0: there was no answer.
  using Answered = std::function<void(std::uint16_t status, const std::string& body)>;
  /// Sends one request with the operator's token, and calls `done` once.
  void ask(std::optional<NodeId> agent, const std::string& method, const std::string& target, const std::string& body,
           core::Duration timeout, const Answered& done);
  /// Some running server of the current generation.
  std::optional<NodeId> some_server();
};

}  // namespace simulator
