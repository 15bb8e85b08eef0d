// Signs and verifies tokens with the root keys. Unwrapping and parsing a key costs more than a signature, so a Signer
// caches its keys. Reuse one Signer for many tokens.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/crypto/token.hpp"
#include "core/state/state.hpp"

namespace core::keyring {

/// A cache of signatures that need no verification, because they were made or verified in this process.
class KnownSignatures {
 public:
  virtual ~KnownSignatures() = default;
  virtual bool is_valid(const crypto::PublicKey& key, std::string_view token) const = 0;
  virtual void add_valid(const crypto::PublicKey& key, std::string_view token) = 0;
};

class Signer {
 public:
  /// `known` may be null. Otherwise it must outlive the Signer.
  explicit Signer(KnownSignatures* known = nullptr) : known_(known) {}

  /// Signs with the active root key. Returns an empty string if there is none yet.
  std::string sign(const state::State& state, const boost::json::object& claims);
  /// Whether `text` was signed by one of the root key's signing keys. `token` is the parsed form of `text`.
  bool has_signed(const model::RootKey& root, std::string_view text, const crypto::Token& token);

 private:
  struct Opened {
    std::string wrapping_key;
    std::optional<crypto::SigningKey> key;
  };
  /// Returns null if the key is missing or corrupt.
  const crypto::SigningKey* open(const model::RootKey& root, const describe::Bytes& wrapped);

  KnownSignatures* known_;
  std::map<std::string, Opened> opened_;  // keyed by the wrapped signing key
};

}  // namespace core::keyring
