// Requests to Vault's transit engine, which encrypts and decrypts with a key that never leaves Vault.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/keyring/provider.hpp"
#include "core/world/calls.hpp"

namespace core::keyring {

/// The caller assigns the work token of these calls.
world::CallHttp encrypt_call(const Provider& provider, std::string_view plaintext);
world::CallHttp decrypt_call(const Provider& provider, std::string_view ciphertext);
world::CallHttp renewal_call(const Provider& provider);

/// Read the responses to encrypt_call() and decrypt_call(). An error names the provider.
std::expected<std::string, std::string> ciphertext_in(const Provider& provider, const world::HttpAnswered& answer);
std::expected<std::string, std::string> plaintext_in(const Provider& provider, const world::HttpAnswered& answer);

/// Returns the version of the transit key that made the ciphertext: 3 for "vault:v3:...", and 0 if it names none.
std::uint64_t transit_key_version(std::string_view ciphertext);

struct EncryptionStep {
  std::optional<world::CallHttp> call;                 // if set, send it and ask again with its response
  std::expected<std::string, std::string> ciphertext;  // the result, once there is no further call
};
/// Encrypts `plaintext` and decrypts the result again, so that nothing is stored that this token cannot read.
/// `answers` are the responses to the earlier steps.
EncryptionStep verified_encryption(const Provider& provider, std::string_view plaintext,
                                   std::span<const world::HttpAnswered> answers);

}  // namespace core::keyring
