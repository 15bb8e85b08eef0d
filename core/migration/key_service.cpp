#include "core/migration/key_service.hpp"

#include <utility>

#include "core/keyring/transit.hpp"

namespace core::migration {

std::expected<std::string, std::string> KeyService::encrypt(const keyring::Provider& provider,
                                                            std::string_view plaintext) const {
  for (std::vector<world::HttpAnswered> answers;;) {
    keyring::EncryptionStep step = keyring::verified_encryption(provider, plaintext, answers);
    if (!step.call) return std::move(step.ciphertext);
    answers.push_back(send(*step.call));
  }
}

std::expected<std::string, std::string> KeyService::decrypt(const keyring::Provider& provider,
                                                            std::string_view ciphertext) const {
  return keyring::plaintext_in(provider, send(keyring::decrypt_call(provider, ciphertext)));
}

}  // namespace core::migration
