// The steps of a request that needs a root key: creating one, or waiting until its provider has decrypted it.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "core/api/call.hpp"
#include "core/model/variable.hpp"

namespace core::api {

/// Returns a new root key as it is to be stored. The error is a call to the keyring provider, after which the handler
/// runs again, or the answer if that fails. The route must run on the event loop.
std::expected<model::RootKey, Outcome> new_root_key(Call& call);

/// Returns nullopt if the key can be used or does not exist. Otherwise it returns a short wait for the key's provider,
/// or an answer with the provider's error.
std::optional<Outcome> await_root_key(const Call& call, const std::string& key_id);
/// The same for the active key, which is created if there is none. The route must run on the event loop.
std::optional<Outcome> await_active_key(Call& call);

/// Returns the message for a key that its provider has not decrypted.
std::string unavailable_key_text(const state::State& state, const model::RootKey& key);

}  // namespace core::api
