// The template source for consul-template's Consul functions: keys, services and nodes.
#pragma once

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

std::unique_ptr<TemplateSource> make_consul_source(const TemplateSource::Changed& changed);

}  // namespace core::client
