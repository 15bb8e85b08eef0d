// Nomad's variables as templates see them, as far as the task may read them: `nomadVar`, `nomadVarList`,
// `nomadVarExists`.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_variables_source(const TemplateSource::Changed& changed);

}  // namespace core::client
