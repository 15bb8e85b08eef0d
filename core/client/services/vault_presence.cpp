// The Vaults of the configuration: whether each is there, as attributes of the node.
#include <algorithm>

#include "core/client/impl.hpp"
#include "core/client/node/node.hpp"

namespace core::client {

void Client::Impl::wake_vaults(Now now, Effects& effects) {
  for (AskedVault& one : vaults_) {
    auto call = one.presence.take_due(now, config_.vaults.at(one.presence.name()));
    if (!call) continue;
    call->token = work_.next({});
    one.call = call->token;
    effects.world.emplace_back(std::move(*call));
  }
}

bool Client::Impl::heard_of_vault(Now now, const world::HttpAnswered& answer, Effects& effects) {
  const auto found = std::ranges::find(vaults_, std::optional(answer.token), &AskedVault::call);
  if (found == vaults_.end()) return false;
  work_.forget(answer.token);
  found->call.reset();
  const vault::Presence::News news = found->presence.answered(now, answer, rng_);
  const std::vector<world::LogField> fields{{"cluster", found->presence.name()}};
  if (!news.failure.empty()) {
    std::vector<world::LogField> why = fields;
    why.push_back({"error", news.failure});
    log(effects, world::LogLevel::warn, "Vault does not answer: no job that needs it is placed here", std::move(why));
  }
  if (news.attributes.empty()) return true;
  log(effects, world::LogLevel::info, "Vault is available", fields);
  const model::Node before = node_;
  add_attributes(node_, news.attributes);
  tell_of_node(now, before);
  return true;
}

Instant Client::Impl::vaults_deadline() const {
  Instant out = Instant::never();
  for (const AskedVault& one : vaults_) out = std::min(out, one.presence.deadline());
  return out;
}

}  // namespace core::client
