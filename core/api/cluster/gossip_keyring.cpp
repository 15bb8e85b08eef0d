// `operator gossip keyring` in a managed cluster. It changes the state, which each server then follows.
#include <fmt/format.h>
#include <algorithm>
#include "core/api/cluster/routes.hpp"
#include "core/base/base64.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/gossip_keys.hpp"
#include "core/wire/serf/keyring.hpp"

namespace core::api::cluster {
namespace {

// During a change, a server holds the keys from before and after it.
constexpr std::size_t max_stored_gossip_keys = wire::serf::max_keys / 2;

// The refusals are in memberlist's words.
std::expected<std::vector<std::string>, std::string> changed_keyring(std::vector<std::string> keys,
                                                                     const GossipKeys& wanted) {
  const std::string key = base::to_base64(wanted.key);
  const auto found = std::ranges::find(keys, key);
  if (wanted.operation == GossipKeys::Operation::install && found == keys.end()) {
    if (keys.size() >= max_stored_gossip_keys) return std::unexpected("the keyring is full");
    keys.push_back(key);
  } else if (wanted.operation == GossipKeys::Operation::use) {
    if (found == keys.end()) return std::unexpected("Requested key is not in the keyring");
    std::rotate(keys.begin(), found, found + 1);
  } else if (wanted.operation == GossipKeys::Operation::remove) {
    if (found == keys.begin()) return std::unexpected("Removing the primary key is not allowed");
    std::erase(keys, key);
  }
  return keys;
}

}  // namespace

Outcome change_gossip_keys(Call& call, GossipKeys wanted) {
  const auto stored = trust::trust_of(call.state());
  if (stored == nullptr) return wanted;
  if (!call.view.is_leader()) return ToLeader{};
  if (stored->gossip_keyring.empty()) return wanted;  // a server runs release 0.5.0
  GossipKeys::Tally tally{static_cast<std::uint32_t>(stored->servers.size()), {}, {}};
  if (wanted.operation == GossipKeys::Operation::list) {
    for (const std::string& key : stored->gossip_keyring) tally.keys[key] = tally.nodes;
    return wanted.answer(tally, "");
  }
  if (const auto leaving = trust::leaving_server(call.state()))
    return failure(409,
                   fmt::format("the server {0} is being removed, and could still learn a new key; finish that with "
                               "`nomad cluster leave {0}`",
                               leaving->name));
  if (stored->gossip_keyring_exposed)
    return failure(409, "the leader is replacing the keys after the removal of a server; try again");
  auto keys = changed_keyring(stored->gossip_keyring, wanted);
  if (!keys) return wanted.answer(tally, keys.error());
  model::ClusterTrust changed = *stored;
  trust::set_gossip_keys(changed, std::move(*keys));
  const auto answer = [tally, reply = std::move(wanted.answer)](std::uint64_t, const state::Applied& applied,
                                                                const state::State&) {
    return reply(tally, applied.error);
  };
  return Write{state::SetClusterTrust{std::move(changed)}, answer, true};
}

}  // namespace core::api::cluster
