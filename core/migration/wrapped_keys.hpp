// Nomad's encryption format for root keys and variables. Keys keep their IDs and RSA keys, so signed tokens stay valid
// after a migration.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include <boost/json/value.hpp>

#include "core/keyring/items.hpp"
#include "core/migration/key_service.hpp"

namespace core::migration {

/// Unwraps the record's `WrappedKeys` member into `key`, or returns an error.
std::expected<void, std::string> unwrap_into(model::RootKey& key, const boost::json::value& wrapped);
/// Returns the `WrappedKeys` member for the key's record, or nullopt if the key is redacted or corrupt.
std::optional<boost::json::value> wrapped_for_nomad(const model::RootKey& key);

/// Returns the provider that can unwrap a record's `WrappedKeys` member, or null if none is configured or needed.
const keyring::Provider* provider_of(const boost::json::value& wrapped, const KeyService& service);
/// Converts a key that `provider` wraps, and has the provider wrap it again in our format. Returns its wrapping key.
std::expected<std::string, std::string> rewrap_into(model::RootKey& key, const boost::json::value& wrapped,
                                                    const keyring::Provider& provider, const KeyService& service);
/// Returns the `WrappedKeys` member for a usable key that `provider` wraps.
std::expected<boost::json::value, std::string> rewrapped_for_nomad(const model::RootKey& key,
                                                                   const keyring::Provider& provider,
                                                                   const KeyService& service);

/// Decrypts a variable's items from Nomad's format. Returns nullopt if they cannot be decrypted with `key`.
std::optional<keyring::Items> open_as_nomad(const model::RootKey& key, const Bytes& sealed);
/// Encrypts a variable's items in Nomad's format. Returns nullopt if the key is redacted or corrupt.
std::optional<Bytes> seal_as_nomad(const model::RootKey& key, const keyring::Items& items);

}  // namespace core::migration
