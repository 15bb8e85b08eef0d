// Authenticated encryption, key wrapping and key derivation. The functions are pure: callers supply nonces and secrets.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace core::crypto {

inline constexpr std::size_t key_bytes = 32;
inline constexpr std::size_t nonce_bytes = 12;
inline constexpr std::size_t tag_bytes = 16;

/// Encrypts with AES-256-GCM (NIST SP 800-38D) and returns nonce, ciphertext and tag. `context` is associated data: it
/// is not in the result, and open() needs the same value. Never reuse a nonce with the same key.
std::string seal(std::string_view key, std::string_view nonce, std::string_view text, std::string_view context);
/// Returns nullopt if the key or context is wrong, or the data was modified.
std::optional<std::string> open(std::string_view key, std::string_view sealed, std::string_view context);

/// AES key wrap with padding (RFC 5649), with a key of 16, 24 or 32 bytes.
std::string wrap_key(std::string_view wrapping_key, std::string_view key);
/// Returns nullopt if the wrapping key is wrong or the data was modified.
std::optional<std::string> unwrap_key(std::string_view wrapping_key, std::string_view wrapped);

std::string sha256(std::string_view text);
std::string hmac_sha256(std::string_view key, std::string_view text);
/// Derives `size` bytes from the secret with HKDF-SHA-256 (RFC 5869). Different salts or labels give independent
/// outputs.
std::string derive(std::string_view secret, std::string_view salt, std::string_view label, std::size_t size);

}  // namespace core::crypto
