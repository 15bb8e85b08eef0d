// Nomad's services as templates see them: `nomadService`, `nomadServices`.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_services_source(const TemplateSource::Changed& changed);

}  // namespace core::client
