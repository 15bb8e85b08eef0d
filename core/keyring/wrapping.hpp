// Where a root key's wrapping key is kept: in its row ("aead"), or encrypted by a provider ("transit").
//
// A key of a provider is usable only on a server that has had it decrypted (State::unwrapped_keys). The functions that
// take a RootKey without a State need the result of usable_key().
#pragma once

#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "core/keyring/provider.hpp"
#include "core/state/state.hpp"

namespace core::keyring {

inline constexpr std::string_view aead_provider = "aead";
inline constexpr std::string_view transit_provider = "transit";
/// The first feature level with keys that a provider wraps.
inline constexpr std::uint32_t level_of_providers = 4;

inline bool is_wrapped_by_provider(const model::RootKey& key) { return !key.encrypted_wrapping_key.empty(); }

/// Returns null if there is no such block.
const Provider* find_provider(std::span<const Provider> providers, std::string_view id);

/// Returns the provider that wraps new keys, or null if their wrapping keys go into the state. Once a provider wraps
/// any key of the state, that takes an active "aead" block: a server whose block was forgotten gets an error.
std::expected<const Provider*, std::string> provider_for_new_keys(std::span<const Provider> providers,
                                                                  const state::State& state);

/// Returns the key with its `wrapping_key` filled in. Returns null if `key` is null, or if its provider has not
/// decrypted it for this server. row_of() removes the wrapping key again.
state::Ref<model::RootKey> usable_key(const state::State& state, state::Ref<model::RootKey> key);
/// Returns why the provider has not decrypted the key, or "" if it has, or has not answered yet.
std::string unwrapping_error(const state::State& state, const model::RootKey& key);

/// Move a usable key to a provider, which has encrypted its wrapping key to `ciphertext`, or back into the state.
model::RootKey wrapped_by(model::RootKey key, const Provider& provider, std::string ciphertext);
model::RootKey wrapped_in_state(model::RootKey key);

/// Returns the key without any key material, for a redacted snapshot or an export.
model::RootKey without_material(model::RootKey key);

}  // namespace core::keyring
