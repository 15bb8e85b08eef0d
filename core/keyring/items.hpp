// Encrypts and decrypts variable items with the root keys. The ciphertext is bound to the variable's namespace and
// path.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/rng.hpp"
#include "core/state/state.hpp"

namespace core::keyring {

using Items = std::map<std::string, std::string>;

/// Encrypts the items into `variable` with the active key. Its namespace and path must be set. Returns false if there
/// is no key yet.
bool seal_items(const state::State& state, const Items& items, Rng& rng, model::Variable& variable);

/// Decrypts the items. Returns nullopt if the key is missing or the data is corrupt.
std::optional<Items> open_items(const state::State& state, const model::Variable& variable);

}  // namespace core::keyring
