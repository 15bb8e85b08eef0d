// The redirect policy for calls to services.
#pragma once

#include <optional>

#include "core/world/calls.hpp"

namespace io_real::outgoing {

/// After this many redirects, a call returns the last redirect as its response.
inline constexpr int max_redirects = 10;

/// Returns the request that follows the redirect in `answer`, or nullopt if the response is final.
///
/// 307 and 308 repeat the request. 301, 302 and 303 turn it into a GET, except for a POST, whose sender would take some
/// web page for the acceptance of its body. Consul and Vault tokens are forwarded, because a standby Vault redirects to
/// the active one. Redirects are not followed from HTTPS to HTTP, or for requests with an `Authorization` header or a
/// form body, which contain login secrets.
std::optional<core::world::CallHttp> redirected(const core::world::CallHttp& call,
                                                const core::world::HttpAnswered& answer);

}  // namespace io_real::outgoing
