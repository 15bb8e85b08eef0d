// What the model's clients register as.
#pragma once

#include <cstddef>
#include <string>

#include "core/base/rng.hpp"
#include "core/model/node.hpp"

namespace simulator::quick {

/// The nodes differ only by name, address, datacenter and rack. It has no IDs yet.
core::model::Node plain_node(std::size_t number);
/// Gives it labels, a class, a pool, reserved resources, few ports, a second network or a volume, and says which.
std::string vary(core::model::Node& node, core::Rng& rng);
/// The same for nodes that no constraint tells apart, except by `unique` attributes.
std::string class_of(const core::model::Node& node);

}  // namespace simulator::quick
