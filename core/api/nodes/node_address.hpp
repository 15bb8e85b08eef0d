// The address that lists of nodes show.
#pragma once

#include <string_view>

#include "core/model/node.hpp"

namespace core::api {

/// Returns the host of the node's HTTP address. The result points into `node`.
inline std::string_view node_address(const model::Node& node) {
  const std::string_view host = std::string_view(node.http_addr).substr(0, node.http_addr.rfind(':'));
  return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

}  // namespace core::api
