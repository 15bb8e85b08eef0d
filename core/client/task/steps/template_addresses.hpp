// Provides the host's interface addresses to the `sockaddr` template function. They are read once, on first use.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_addresses_source(const TemplateSource::Changed& changed);

}  // namespace core::client
