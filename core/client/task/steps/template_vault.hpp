// Vault as templates see it: secrets, lists of them and certificates, by the functions of consul-template.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_vault_source(const TemplateSource::Changed& changed);

}  // namespace core::client
