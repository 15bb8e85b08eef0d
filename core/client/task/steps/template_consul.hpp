// Consul as templates see it: keys, services, nodes, by the functions of consul-template.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_consul_source(const TemplateSource::Changed& changed);

}  // namespace core::client
