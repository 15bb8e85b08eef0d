// Expands shorthands such as `policy = "read"`, and adds implied capabilities.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace core::acl {

using Names = std::span<const std::string_view>;

/// These return an empty list if the shorthand is unknown or does not apply, such as "scale" for a node pool.
Names namespace_shorthand(std::string_view policy);
Names node_pool_shorthand(std::string_view policy);
Names host_volume_shorthand(std::string_view policy);
Names operator_shorthand(std::string_view policy);
Names sentinel_shorthand(std::string_view policy);

/// Adds the host volume capabilities that the listed ones imply.
void add_host_volume_capabilities(std::vector<std::string>& capabilities);

}  // namespace core::acl
