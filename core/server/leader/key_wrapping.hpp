// The decisions of the keyring duty that may call the `keyring` provider: it wraps new root keys, and rewraps older
// keys to match the active one.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// Returns the ID of the provider that wraps the key, or "" if the wrapping key is in the state.
std::string_view provider_id_of(const model::RootKey& key);
/// Whether the key is wrapped otherwise than the active key, or by an older version of its transit key.
bool is_wrapping_outdated(const model::RootKey& key, const model::RootKey& active);
/// The warning that this server would wrap a new key with another provider than that of the active key.
world::Logged provider_mismatch(const model::RootKey& active);

/// The calls in a decision keep a copy of this object.
class KeyWrapping {
 public:
  /// Receives a root key as it is to be stored.
  using Store = std::function<Decision(Now, model::RootKey)>;

  /// `last_error` is not logged again.
  KeyWrapping(Leader& leader, std::string last_error) : leader_(&leader), last_error_(std::move(last_error)) {}

  /// The provider for new keys, as this server's `keyring` blocks say. It is null for "aead".
  std::expected<const keyring::Provider*, std::string> provider() const;
  Decision wrap(Now now, model::RootKey key, const Store& store) const;
  /// Wraps a usable key again, as a new one would be.
  Decision rewrap(Now now, const model::RootKey& key, const Store& store) const;

 private:
  using Encrypted = std::function<Decision(Now, std::string ciphertext)>;
  Decision encrypt(Now now, const keyring::Provider& by, const std::string& plaintext,
                   const std::vector<world::HttpAnswered>& answers, const Encrypted& then) const;
  Decision failed(const std::string& error) const;

  Leader* leader_;
  std::string last_error_;
};

}  // namespace core::server
