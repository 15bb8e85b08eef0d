// Answers of Vault, as it wrote them, as the values that consul-template's functions give.
#pragma once

#include <string_view>

#include "core/template/value.hpp"

namespace core::templates {

/// For `secret`. Numbers in its `Data` keep their digits. Nil for the empty answer to a write.
Value vault_secret(std::string_view answer);
/// For `secrets`.
Value vault_names(std::string_view answer);
/// For `pkiCert`.
Value vault_certificate(std::string_view answer);

}  // namespace core::templates
