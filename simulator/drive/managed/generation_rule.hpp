// GENERATION: no machine that has met a newer generation obeys an older one. A server that has met a newer or rival one
// commits nothing more, and keeps its state. No other server stops, and no machine obeys a drill.
//
// A machine has met a generation once it has got a certificate of it, as its own or in a handshake, that its stored CAs
// verify. It must remember the number after a restart, unless it had no time to store it.
#pragma once

#include "simulator/drive/managed/scene.hpp"

namespace simulator {

class GenerationRule final : public io_sim::Watcher {
 public:
  explicit GenerationRule(ManagedScene& scene);

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  /// Call about once a second.
  void look();
  /// Call after a command has stored a machine's files, since it may have begun a generation.
  void mark_outsiders();

  /// The highest number that the machine must know.
  std::uint64_t newest_met(NodeId node) const;
  /// The machine was asked for its leader when it had met the number `met`, and has named this node.
  void judge_leader(NodeId node, std::uint64_t met, NodeId leader);

 private:
  using Generation = ManagedMachines::Generation;
  /// Of one life of an agent.
  struct Agent {
    std::uint64_t life = 0;
    std::vector<Generation> met{};
    std::uint64_t newest = 0;  // of these, and of earlier lives
    TrueTime unstored_since{};
    std::optional<core::raft::Index> last_commit{};  // when its server had to stop
  };

  void shown(NodeId node, const std::string& chain);
  void judge_connection(NodeId node, const core::world::StreamSecured& secured, const core::world::Effects& effects);
  void meet(NodeId node, const Generation& generation);
  void certified(NodeId node, const std::string& chain);
  void judge_server(NodeId node);
  void exited(NodeId node);
  void mark_if_outside(NodeId node);
  std::optional<Generation> generation_of_state(NodeId node) const;

  ManagedScene& scene_;
  std::vector<Agent> agents_;
};

}  // namespace simulator
