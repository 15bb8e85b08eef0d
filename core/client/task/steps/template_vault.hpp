// The template source for consul-template's Vault functions: secrets, secret lists and certificates.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_vault_source(const TemplateSource::Changed& changed);

}  // namespace core::client
