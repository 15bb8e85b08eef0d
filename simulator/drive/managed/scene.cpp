#include "simulator/drive/managed/scene.hpp"

#include "core/crypto/certificate.hpp"
#include "simulator/rules/sound.hpp"

namespace simulator {

const core::trust::Peer& ManagedScene::peer_of(const std::string& chain) {
  return peers.try_emplace(chain, chain).first->second;
}

bool ManagedScene::verifies(const std::string& chain, const std::string& authorities) {
  const auto [verdict, is_new] = verdicts.try_emplace({chain, authorities});
  if (is_new) verdict->second = core::crypto::chain_problem(chain, authorities).empty();
  return verdict->second;
}

const core::server::Server* ManagedScene::any_server(NodeId node) const {
  const core::agent::Agent* const agent = cluster.agent(node);
  const core::server::Server* const server = agent == nullptr ? nullptr : agent->server();
  return server != nullptr && server->raft() != nullptr ? server : nullptr;
}

bool ManagedScene::is_sound(NodeId node) const {
  return checkers::is_sound(world.disk(node).faults()) && world.lag(node) <= std::chrono::milliseconds(20);
}

core::state::Ref<core::model::ClusterMember> ManagedScene::member_named(const core::state::State& state,
                                                                        const std::string& name) {
  core::state::Ref<core::model::ClusterMember> found;
  state.rows<core::state::ClusterMembers>("", [&](const auto& one) {
    if (one->name == name) found = one;
    return found == nullptr;
  });
  return found;
}

// The answer is passed on in a step of its own, because `done` may stop the agent that gives it.
void ManagedScene::ask(std::optional<NodeId> agent, const std::string& method, const std::string& target,
                       const std::string& body, core::Duration timeout, const Answered& done) {
  const auto once = [waiting = std::make_shared<Answered>(done)](std::uint16_t status, const std::string& answer) {
    if (*waiting) std::exchange(*waiting, nullptr)(status, answer);
  };
  world.at(world.now() + timeout, [once] { once(0, ""); });
  if (!agent) return;
  world.ask(*agent, {{}, method, target, {{"x-nomad-token", cluster.operator_token()}}, body},
            [this, once](std::optional<core::world::ApiAnswered> answer) {
              world.at(world.now(), [once, got = std::move(answer).value_or(core::world::ApiAnswered{.status = 0})] {
                once(got.status, got.body);
              });
            });
}

std::optional<NodeId> ManagedScene::some_server() {
  std::vector<NodeId> up;
  for (NodeId node = 0; node < cluster.servers(); ++node)
    if (cluster.counts(node) && cluster.server(node) != nullptr) up.push_back(node);
  return up.empty() ? std::nullopt : std::optional(up[chance.below(up.size())]);
}

}  // namespace simulator
