// Root keys and variables as Nomad seals them. Keys keep their IDs and their RSA keys, so what they have signed stays
// valid in the other program.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include <boost/json/value.hpp>

#include "core/keyring/items.hpp"

namespace core::migration {

/// Gives `key` the secrets in `wrapped`, the member `WrappedKeys` of its record. The error says why there are none.
std::expected<void, std::string> unwrap_into(model::RootKey& key, const boost::json::value& wrapped);
/// The member `WrappedKeys` of the key's record. Nothing: it is redacted or damaged.
std::optional<boost::json::value> wrapped_for_nomad(const model::RootKey& key);

/// Nothing: `key` has not sealed these bytes.
std::optional<keyring::Items> open_as_nomad(const model::RootKey& key, const Bytes& sealed);
/// Nothing: the key is redacted or damaged.
std::optional<Bytes> seal_as_nomad(const model::RootKey& key, const keyring::Items& items);

}  // namespace core::migration
