#include "core/server/leader/node_credentials.hpp"

#include <utility>

#include "core/wire/rpc/messages.hpp"

namespace core::server {

const keyring::NodeIdentity* NodeCredentials::identity(const state::State& state, const model::Node& node,
                                                       std::string_view shown, WallTime now) {
  if (const auto known = known_.find(node.id); known != known_.end() && known->second.token == shown) {
    const keyring::NodeIdentity& identity = known->second.identity;
    const bool is_of_now = !identity.ends || now < *identity.ends;
    return is_of_now && state.row<state::RootKeys>(identity.key_id) != nullptr ? &identity : nullptr;
  }
  auto identity = keyring::node_identity(signer_, state, shown, now);
  if (!identity || identity->node_id != node.id) return nullptr;
  if (known_.size() >= sweep_at_) {
    std::erase_if(known_, [&](const auto& one) { return state.node(one.first) == nullptr; });
    sweep_at_ = 2 * known_.size() + 64;
  }
  Known& known = known_[node.id];
  known = {std::string(shown), std::move(*identity)};
  return &known.identity;
}

std::optional<wire::rpc::Failure> NodeCredentials::refusal(const state::State& state, const model::Node& node,
                                                           std::string_view shown, WallTime now) {
  const bool is_secret = !shown.contains('.');
  if (is_secret ? shown == node.secret_id : identity(state, node, shown, now) != nullptr) return std::nullopt;
  if (is_secret)
    return wire::rpc::Failure{std::string(wire::rpc::other_secret_text), wire::rpc::FailureCode::wrong_secret};
  return wire::rpc::Failure{std::string(wire::rpc::invalid_identity_text), wire::rpc::FailureCode::invalid_identity};
}

}  // namespace core::server
