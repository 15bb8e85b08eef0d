// The transit engine of the simulated Vault, with one key and the servers' periodic token.
#pragma once

#include <string>
#include <string_view>

#include "core/world/calls.hpp"

namespace io_sim::vault_transit {

inline constexpr const char* token = "token-of-the-servers";
inline constexpr const char* mount_path = "transit";
inline constexpr const char* key_name = "nomad";

/// Returns "" for a ciphertext that the key has not made.
std::string decrypted(std::string_view ciphertext);

/// Answers a request that carries `token`. `path` begins with "/v1/".
void answer(std::string_view path, std::string_view body, core::world::HttpAnswered& out);

}  // namespace io_sim::vault_transit
