#include "core/keyring/wrapping.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "core/crypto/seal.hpp"
#include "core/crypto/signature.hpp"

namespace core::keyring {
namespace {

const model::UnwrappedKey* find_unwrapped(const state::State& state, const model::RootKey& key) {
  const model::UnwrappedKeys* const all = state.unwrapped_keys();
  if (all == nullptr) return nullptr;
  const auto found = all->find(key.key_id);
  return found != all->end() ? &found->second : nullptr;
}

Bytes public_part_of(const model::RootKey& key, const Bytes& wrapped) {
  const auto secret = wrapped.data.empty() ? std::nullopt : crypto::unwrap_key(key.wrapping_key.data, wrapped.data);
  const auto found = secret ? crypto::public_key(*secret) : std::nullopt;
  return {found ? found->der : ""};
}

}  // namespace

const Provider* find_provider(std::span<const Provider> providers, std::string_view id) {
  const auto found = std::ranges::find(providers, id, &Provider::id);
  return found != providers.end() ? &*found : nullptr;
}

std::expected<const Provider*, std::string> provider_for_new_keys(std::span<const Provider> providers,
                                                                  const state::State& state) {
  if (const auto active = std::ranges::find(providers, true, &Provider::active); active != providers.end())
    return active->kind == aead_provider ? nullptr : &*active;
  state::Ref<model::RootKey> wrapped;
  state.rows<state::RootKeys>("", [&](const auto& key) {
    if (is_wrapped_by_provider(*key)) wrapped = key;
    return wrapped == nullptr;
  });
  if (wrapped == nullptr) return nullptr;
  return std::unexpected(
      fmt::format("root keys are wrapped by the keyring provider \"{}\", but this server has no active keyring block",
                  wrapped->provider_id));
}

state::Ref<model::RootKey> usable_key(const state::State& state, state::Ref<model::RootKey> key) {
  if (key == nullptr || !is_wrapped_by_provider(*key)) return key;
  const model::UnwrappedKey* const found = find_unwrapped(state, *key);
  if (found == nullptr || found->wrapping_key.empty()) return nullptr;
  auto out = std::make_shared<model::RootKey>(*key);
  out->wrapping_key = {found->wrapping_key};
  return out;
}

std::string unwrapping_error(const state::State& state, const model::RootKey& key) {
  const model::UnwrappedKey* const found = find_unwrapped(state, key);
  return found != nullptr ? found->error : "";
}

model::RootKey wrapped_by(model::RootKey key, const Provider& provider, std::string ciphertext) {
  key.public_signer = public_part_of(key, key.wrapped_signer);
  key.public_rsa = public_part_of(key, key.wrapped_rsa);
  key.provider = provider.kind;
  key.provider_id = provider.id;
  key.encrypted_wrapping_key = std::move(ciphertext);
  key.wrapping_key = {};
  return key;
}

model::RootKey wrapped_in_state(model::RootKey key) {
  key.provider = aead_provider;
  key.provider_id.clear();
  key.encrypted_wrapping_key.clear();
  key.public_signer = key.public_rsa = {};
  return key;
}

model::RootKey without_material(model::RootKey key) {
  key.wrapping_key = key.wrapped_key = key.wrapped_signer = key.wrapped_rsa = key.public_signer = key.public_rsa = {};
  key.encrypted_wrapping_key.clear();
  return key;
}

}  // namespace core::keyring
