// Variables are small secrets addressed by namespace and path. The state stores them encrypted with a root key.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/describe/type.hpp"

namespace core::model {

/// A lock on a variable. Only its holder may write the variable.
struct VariableLock {
  std::string id;  // empty if unlocked
  Duration ttl{};
  Duration lock_delay{};  // how long an expired lock stays unavailable
  WallTime free_at;       // when an expired lock is released; an expired lock cannot be renewed
};
BOOST_DESCRIBE_STRUCT(VariableLock, (), (id, ttl, lock_delay, free_at))

struct Variable {
  std::string namespace_;
  std::string path;
  Bytes data;          // the nonce, followed by the encrypted items
  std::string key_id;  // the root key that encrypted `data`
  VariableLock lock;
  WallTime create_time;
  WallTime modify_time;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(Variable, (),
                      (namespace_, path, data, key_id, lock, create_time, modify_time, create_index, modify_index))

/// The requested operation on a variable.
enum class VariableChange {
  set,
  cas,  // set only if the modify index matches
  remove,
  remove_cas,
  acquire_lock,
  release_lock,
  renew_lock,   // changes no state, but resets the leader's TTL timer
  expire_lock,  // the holder did not renew the lock in time
  reseal        // re-encrypt with another root key; invisible to readers
};
BOOST_DESCRIBE_ENUM(VariableChange, set, cas, remove, remove_cas, acquire_lock, release_lock, renew_lock, expire_lock,
                    reseal)

enum class RootKeyState { inactive, active, rekeying, prepublished, deprecated };
BOOST_DESCRIBE_ENUM(RootKeyState, inactive, active, rekeying, prepublished, deprecated)

/// A key that encrypts variables and signs workload identities. It is stored wrapped by a key encryption key that
/// `provider` holds.
struct RootKey {
  std::string key_id;
  std::string algorithm;  // "aes256-gcm"
  RootKeyState state = RootKeyState::inactive;
  WallTime create_time;
  WallTime publish_time;    // when a prepublished key becomes active
  std::string provider;     // with "aead", the wrapping key is stored in this row
  std::string provider_id;  // the provider's name, if several are configured
  Bytes wrapping_key;
  Bytes wrapped_key;     // the key that encrypts variables
  Bytes wrapped_signer;  // the private key for identities
  Bytes wrapped_rsa;     // RSA key; slow to generate, and used instead of wrapped_signer once set
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  /// The wrapping key as encrypted by a provider other than "aead". If it is set, `wrapping_key` is stored empty.
  std::string encrypted_wrapping_key;
  /// The public parts of the two signing keys, in DER. They are stored with `encrypted_wrapping_key`, so that tokens
  /// can be verified while the provider is unavailable.
  Bytes public_signer;
  Bytes public_rsa;
  std::uint64_t rewraps = 0;  // how often the provider or the encrypted wrapping key was replaced
};
BOOST_DESCRIBE_STRUCT(RootKey, (),
                      (key_id, algorithm, state, create_time, publish_time, provider, provider_id, wrapping_key,
                       wrapped_key, wrapped_signer, wrapped_rsa, create_index, modify_index, encrypted_wrapping_key,
                       public_signer, public_rsa, rewraps))

/// What one server knows, in memory only, about a root key's `encrypted_wrapping_key`.
struct UnwrappedKey {
  std::string wrapping_key;  // empty until the provider has decrypted it
  std::string error;         // why the last attempt failed
};
using UnwrappedKeys = std::map<std::string, UnwrappedKey>;  // by key ID

}  // namespace core::model
