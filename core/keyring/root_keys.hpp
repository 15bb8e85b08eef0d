// Creates, rotates and unwraps root keys. Each has a 32-byte key that encrypts variables and a private key that signs
// workload identities. Both are stored in the state, wrapped by a third key (wrapping.hpp).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/crypto/signature.hpp"
#include "core/state/state.hpp"

namespace core::keyring {

/// Derives a new root key deterministically from `secret`, which never leaves this server, and the unique UUID
/// `key_id`.
model::RootKey make_root_key(std::string_view secret, std::string key_id, WallTime now);

/// Adds an RSA key, which is used for signing from then on. Takes 100 ms or more.
model::RootKey with_rsa(model::RootKey key, std::string_view secret);

/// Returns the key used for encryption and signing, or null if there is none yet.
state::Ref<model::RootKey> active_key(const state::State& state);

/// Makes `next` the active key. Earlier keys become inactive or, with `full`, are marked for re-encryption of their
/// variables.
state::PutRows rotation(const state::State& state, model::RootKey next, bool full, WallTime now);
/// Wraps a key in a state row, for a command that writes or deletes it. A wrapping key that a provider keeps is left
/// out.
state::SnapshotEntry row_of(model::RootKey key);

/// These two functions unwrap the encryption key and the signing key. They return nullopt if the stored key is corrupt.
std::optional<std::string> sealing_key(const model::RootKey& key);
std::optional<std::string> signing_key(const model::RootKey& key);
/// Returns the signing key in its stored, wrapped form.
const describe::Bytes& wrapped_signing_key(const model::RootKey& key);

/// Returns the public part of the signing key. It is known even while the key's provider is unavailable.
std::optional<crypto::PublicKey> public_key_of(const state::State& state, const state::Ref<model::RootKey>& key);

/// Whether any variable is encrypted with this key.
bool seals_variables(const state::State& state, std::string_view key_id);

/// Whether removing the key would break a variable or the identity of a task that may still run. Check this before
/// every removal. Identities are ignored for a key that an operator force-removed (`deprecated`).
bool is_in_use(const state::State& state, const model::RootKey& key);

}  // namespace core::keyring
