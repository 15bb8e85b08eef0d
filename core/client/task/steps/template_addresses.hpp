// The addresses of the host's interfaces, for the function `sockaddr`. They are read once, when a template first asks.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_addresses_source(const TemplateSource::Changed& changed);

}  // namespace core::client
