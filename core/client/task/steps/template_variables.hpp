// The template source for Nomad variables, read with the task's permissions: `nomadVar`, `nomadVarList` and
// `nomadVarExists`.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_variables_source(const TemplateSource::Changed& changed);

}  // namespace core::client
