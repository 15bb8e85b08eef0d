// Parses node pool specifications: `node_pool "gpu" { description = "..." }`.
#pragma once

#include <expected>
#include <string_view>

#include "core/hcl/diagnostic.hpp"
#include "core/model/node_pool.hpp"

namespace core::jobspec {

/// Parses HCL2, or HCL's JSON form if the text starts with a brace.
std::expected<model::NodePool, hcl::Diagnostics> parse_node_pool(std::string_view text, std::string_view file);

/// The file that `nomad node pool init` writes.
std::string_view example_node_pool(bool json);

}  // namespace core::jobspec
