// The template source for Nomad services: `nomadService` and `nomadServices`.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_services_source(const TemplateSource::Changed& changed);

}  // namespace core::client
