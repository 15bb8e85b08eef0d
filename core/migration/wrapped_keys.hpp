// Nomad's encryption format for root keys and variables. Keys keep their IDs and RSA keys, so signed tokens stay valid
// after a migration.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include <boost/json/value.hpp>

#include "core/keyring/items.hpp"

namespace core::migration {

/// Unwraps the record's `WrappedKeys` member into `key`, or returns an error.
std::expected<void, std::string> unwrap_into(model::RootKey& key, const boost::json::value& wrapped);
/// Returns the `WrappedKeys` member for the key's record, or nullopt if the key is redacted or corrupt.
std::optional<boost::json::value> wrapped_for_nomad(const model::RootKey& key);

/// Decrypts a variable's items from Nomad's format. Returns nullopt if they cannot be decrypted with `key`.
std::optional<keyring::Items> open_as_nomad(const model::RootKey& key, const Bytes& sealed);
/// Encrypts a variable's items in Nomad's format. Returns nullopt if the key is redacted or corrupt.
std::optional<Bytes> seal_as_nomad(const model::RootKey& key, const keyring::Items& items);

}  // namespace core::migration
