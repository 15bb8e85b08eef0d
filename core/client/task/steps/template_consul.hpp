// Consul as templates see it: keys, services, nodes, by the functions of consul-template.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/consul/questions.hpp"
#include "core/model/node.hpp"
#include "core/template/source.hpp"

namespace core::client {

/// Is this function of Consul's one of those that can be answered?
bool reads_from_consul(std::string_view function);

/// The value of a dependency on Consul; nothing while the template has to wait for it. `node` is the task's.
std::expected<std::optional<templates::Value>, std::string> find_in_consul(consul::Questions& consul,
                                                                           const templates::Dependency& wanted,
                                                                           const world::TaskKey& who,
                                                                           const model::Node& node);

}  // namespace core::client
