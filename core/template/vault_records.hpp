// Converts raw Vault responses to the values that consul-template's functions return.
#pragma once

#include <string_view>

#include "core/template/value.hpp"

namespace core::templates {

/// Converts a Vault response to the result of the `secret` function. Numbers in `Data` keep their original digits.
/// Returns nil if the response is empty, as it can be after a write.
Value vault_secret(std::string_view answer);
/// Converts a Vault list response to the result of the `secrets` function.
Value vault_names(std::string_view answer);
/// Converts a Vault PKI response to the result of the `pkiCert` function.
Value vault_certificate(std::string_view answer);

}  // namespace core::templates
