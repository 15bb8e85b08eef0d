// Converts raw Vault responses to the values that consul-template's functions return.
#pragma once

#include <string_view>

#include "core/template/value.hpp"

namespace core::templates {

/// The result of `secret`. Numbers in `Data` keep their original digits. An empty response to a write yields nil.
Value vault_secret(std::string_view answer);
/// Converts a Vault list response to the result of the `secrets` function.
Value vault_names(std::string_view answer);
/// Converts a Vault PKI response to the result of the `pkiCert` function.
Value vault_certificate(std::string_view answer);

}  // namespace core::templates
