#include "core/keyring/root_keys.hpp"

#include <memory>
#include <utility>

#include "core/crypto/rsa_key.hpp"
#include "core/crypto/seal.hpp"
#include "core/crypto/signature.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/state/holds.hpp"
#include "core/state/shortlists.hpp"

namespace core::keyring {

using model::RootKeyState;

model::RootKey make_root_key(std::string_view secret, std::string key_id, WallTime now) {
  model::RootKey out;
  const std::string wrapping_key = crypto::derive(secret, key_id, "nomad wrapping key", crypto::key_bytes);
  out.algorithm = "aes256-gcm";
  out.state = RootKeyState::active;
  out.create_time = now;
  out.provider = "aead";
  out.wrapped_key = {
      crypto::wrap_key(wrapping_key, crypto::derive(secret, key_id, "nomad variables", crypto::key_bytes))};
  out.wrapped_signer = {crypto::wrap_key(
      wrapping_key, crypto::ed25519_key(crypto::derive(secret, key_id, "nomad identities", crypto::key_bytes)))};
  out.wrapping_key = {wrapping_key};
  out.key_id = std::move(key_id);
  return out;
}

model::RootKey with_rsa(model::RootKey key, std::string_view secret) {
  const std::string made = crypto::rsa_key(crypto::derive(secret, key.key_id, "nomad rsa", crypto::key_bytes));
  key.wrapped_rsa = {crypto::wrap_key(key.wrapping_key.data, made)};
  if (const auto public_part = crypto::public_key(made)) key.public_rsa = {public_part->der};
  return key;
}

state::Ref<model::RootKey> active_key(const state::State& state) {
  state::Ref<model::RootKey> out;
  state.rows<state::RootKeys>("", [&](const auto& key) {
    // Concurrent rotations can leave two active keys. The newer one wins.
    if (key->state == RootKeyState::active && (out == nullptr || key->create_index >= out->create_index)) out = key;
    return true;
  });
  return out;
}

state::SnapshotEntry row_of(model::RootKey key) {
  if (is_wrapped_by_provider(key))
    key.wrapping_key = {};
  else
    key.public_signer = key.public_rsa = {};  // older servers do not know these fields
  return {state::RootKeyRecord{std::make_shared<const model::RootKey>(std::move(key))}};
}

state::PutRows rotation(const state::State& state, model::RootKey next, bool full, WallTime now) {
  state::PutRows out{{}, now};
  state.rows<state::RootKeys>("", [&](const auto& key) {
    const bool ends = key->state == RootKeyState::active || (full && key->state == RootKeyState::inactive);
    if (!ends || key->key_id == next.key_id) return true;
    model::RootKey old = *key;
    old.state = full ? RootKeyState::rekeying : RootKeyState::inactive;
    out.rows.push_back(row_of(std::move(old)));
    return true;
  });
  next.state = RootKeyState::active;
  out.rows.push_back(row_of(std::move(next)));
  return out;
}

std::optional<std::string> sealing_key(const model::RootKey& key) {
  return crypto::unwrap_key(key.wrapping_key.data, key.wrapped_key.data);
}
std::optional<std::string> signing_key(const model::RootKey& key) {
  return crypto::unwrap_key(key.wrapping_key.data, wrapped_signing_key(key).data);
}
const describe::Bytes& wrapped_signing_key(const model::RootKey& key) {
  return key.wrapped_rsa.data.empty() ? key.wrapped_signer : key.wrapped_rsa;
}

std::optional<crypto::PublicKey> public_key_of(const state::State& state, const state::Ref<model::RootKey>& key) {
  const bool has_rsa = !key->wrapped_rsa.data.empty();
  if (const std::string& stored = (has_rsa ? key->public_rsa : key->public_signer).data; !stored.empty())
    return crypto::PublicKey{has_rsa ? "RS256" : "EdDSA", stored};
  const auto usable = usable_key(state, key);
  const auto secret = usable != nullptr ? signing_key(*usable) : std::nullopt;
  return secret ? crypto::public_key(*secret) : std::nullopt;
}

bool seals_variables(const state::State& state, std::string_view key_id) {
  bool out = false;
  state.rows<state::Variables>("", [&](const auto& variable) {
    out = variable->key_id == key_id;
    return !out;
  });
  return out;
}

// Allocations do not record their signing key. Any allocation older than the key's last change may hold an identity
// signed by it, which may never expire.
bool is_in_use(const state::State& state, const model::RootKey& key) {
  if (seals_variables(state, key.key_id)) return true;
  if (key.state == model::RootKeyState::deprecated || key.state == model::RootKeyState::prepublished) return false;
  bool out = state.shortlists().oldest_live_alloc().value_or(key.modify_index) < key.modify_index;
  state::for_each_prefixed(state.shortlists().unmoved_allocs(), "", [&](const auto& alloc) {
    out = out || (alloc->create_index < key.modify_index && state::may_run_elsewhere(state, *alloc));
    return !out;
  });
  return out;
}

}  // namespace core::keyring
