// Access to the keyring providers, for archives whose root keys Vault's transit engine wraps.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/keyring/provider.hpp"
#include "core/world/calls.hpp"

namespace core::migration {

struct KeyService {
  std::vector<keyring::Provider> providers;
  /// Sends a request and waits for its response. Required if there are providers.
  std::function<world::HttpAnswered(const world::CallHttp&)> send;

  std::expected<std::string, std::string> encrypt(const keyring::Provider& provider, std::string_view plaintext) const;
  std::expected<std::string, std::string> decrypt(const keyring::Provider& provider, std::string_view ciphertext) const;
};

}  // namespace core::migration
