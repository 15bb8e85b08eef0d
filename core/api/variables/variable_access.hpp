// Access control for variables.
#pragma once

#include <string_view>

#include "core/api/call.hpp"

namespace core::api {

/// Whether the caller has this capability ("list", "read", "write", "destroy") for the variable at the path. All routes
/// must use this check.
bool may_use_variable(const Call& call, std::string_view capability, std::string_view namespace_,
                      std::string_view path);

/// Whether a policy of the caller gives this capability for at least one path. The namespace may be "*".
bool may_use_some_variable(const Call& call, std::string_view capability, std::string_view namespace_);

}  // namespace core::api
