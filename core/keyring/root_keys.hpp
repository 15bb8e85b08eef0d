// Root keys as the state has them: made, rotated, and opened for use. Each has 32 bytes that seal variables and a
// private key that signs workload identities; both stand in the state wrapped by a third key.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/state/state.hpp"

namespace core::keyring {

/// A new one. `secret` is this server's own and leaves it never; `key_id` is a UUID that no other key has. The same two
/// give the same key.
model::RootKey make_root_key(std::string_view secret, std::string key_id, WallTime now);

/// The key with an RSA key beside, which signs from then on. Takes a tenth of a second and more.
model::RootKey with_rsa(model::RootKey key, std::string_view secret);

/// The one that seals and signs from now on; null: there is none yet.
state::Ref<model::RootKey> active_key(const state::State& state);

/// Makes `next` the active key. Those before it are inactive then, or, with `full`, their variables are to be sealed
/// anew.
state::PutRows rotation(const state::State& state, model::RootKey next, bool full, WallTime now);
/// The row of a key, to be written or deleted.
state::SnapshotEntry row_of(model::RootKey key);

/// Its secrets. Nothing: what stands in the state is damaged.
std::optional<std::string> sealing_key(const model::RootKey& key);
std::optional<std::string> signing_key(const model::RootKey& key);
/// The key that signs, as the state has it.
const describe::Bytes& wrapped_signing_key(const model::RootKey& key);

/// Whether there are variables that it has sealed.
bool seals_variables(const state::State& state, std::string_view key_id);

/// Whether its removal would break a variable, or the identity of a task that may still run. Everything that removes
/// a key asks this first. Identities do not count for a key that an operator has removed by force (`deprecated`).
bool is_in_use(const state::State& state, const model::RootKey& key);

}  // namespace core::keyring
