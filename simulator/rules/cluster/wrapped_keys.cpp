#include "simulator/rules/cluster/wrapped_keys.hpp"

#include <fmt/format.h>

#include "core/crypto/seal.hpp"
#include "core/keyring/items.hpp"
#include "io-sim/outside/vault_transit.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::optional<std::string> WrappedKeys::learn(const core::model::RootKey& key) {
  const std::string wrapping_key = io_sim::vault_transit::decrypted(key.encrypted_wrapping_key);
  if (!core::crypto::unwrap_key(wrapping_key, key.wrapped_key.data))
    return fmt::format("root key {} was committed in a form that Vault does not unwrap", key.key_id);
  secrets_.insert(wrapping_key);
  for (const core::Bytes* const wrapped : {&key.wrapped_key, &key.wrapped_signer, &key.wrapped_rsa})
    if (const auto secret = core::crypto::unwrap_key(wrapping_key, wrapped->data)) secrets_.insert(*secret);
  return std::nullopt;
}

std::optional<std::string> WrappedKeys::committed(const Commit& commit) {
  if (!is_judged_ || commit.command == nullptr) return std::nullopt;
  if (const auto* const put = core::base::get_if<core::state::PutRows>(commit.command))
    for (const core::state::SnapshotEntry& row : put->rows)
      if (const auto* const record = core::base::get_if<core::state::RootKeyRecord>(&row.record))
        if (auto wrong = learn(*record->key)) return wrong;
  for (const std::string& secret : secrets_)
    if (std::string_view(commit.entry.bytes()).contains(secret))
      return fmt::format("log entry {} holds root key material in clear", commit.entry.index.value);
  return std::nullopt;
}

// A snapshot holds the rows of a state.
std::optional<std::string> WrappedKeys::saw(const Sight& sight) {
  if (!is_judged_) return std::nullopt;
  std::optional<std::string> wrong;
  sight.state.rows<core::state::RootKeys>("", [&](const auto& key) {
    if (judged(!key->wrapping_key.data.empty()))
      wrong = fmt::format("the state of {} holds the wrapping key of root key {}", sight.name, key->key_id);
    return !wrong;
  });
  return wrong;
}

void WrappedKeys::at_end(const RunEnd& end, std::vector<Violation>& out) {
  if (!is_judged_) return;
  for (NodeId node = 0; node < end.cluster.servers(); ++node) {
    const core::server::Server* const server = end.cluster.server(node);
    if (server == nullptr || end.cluster.region_of(node) != region_) continue;
    server->state().rows<core::state::Variables>("", [&](const auto& variable) {
      if (core::keyring::open_items(server->state(), *variable)) return true;
      out.push_back(
          {"WRAPPED", {}, fmt::format("{} cannot decrypt variable {}", end.cluster.name(node), variable->path)});
      return false;
    });
  }
}

}  // namespace simulator::checkers
