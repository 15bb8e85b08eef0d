// The service tag that asks the ingress for a host name.
#pragma once

#include <string_view>

namespace core::model {

/// The name follows it.
inline constexpr std::string_view host_tag = "ingress.host=";

}  // namespace core::model
