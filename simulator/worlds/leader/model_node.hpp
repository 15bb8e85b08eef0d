// Builds the nodes that model clients register.
#pragma once

#include <cstddef>
#include <string>

#include "core/base/rng.hpp"
#include "core/model/node.hpp"

namespace simulator::quick {

/// Returns a node whose IDs are not set. Nodes with different numbers differ only in name, address, datacenter and
/// rack.
core::model::Node plain_node(std::size_t number);
/// Randomly adds labels, a class, a pool, reserved resources, a small port range, a second network, service mesh
/// support or a volume. Returns a description of the changes.
std::string vary(core::model::Node& node, core::Rng& rng);
/// Returns the computed class. Nodes share a class if constraints can distinguish them only by `unique` attributes.
std::string class_of(const core::model::Node& node);

}  // namespace simulator::quick
