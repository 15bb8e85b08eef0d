// Which redirects a call to a service follows.
#pragma once

#include <optional>

#include "core/world/calls.hpp"

namespace io_real::outgoing {

/// Of one call; the last redirect is then its answer.
inline constexpr int max_redirects = 10;

/// The request that `answer` asks for in place of `call`; nothing when the answer is final.
///
/// 307 and 308 repeat the request; 301, 302 and 303 make a GET of it. Tokens of Consul and Vault go along, because a
/// standby Vault redirects to the active one. A redirect is not followed from HTTPS to HTTP, or with an `Authorization`
/// header or a form, which hold the secrets of a login.
std::optional<core::world::CallHttp> redirected(const core::world::CallHttp& call,
                                                const core::world::HttpAnswered& answer);

}  // namespace io_real::outgoing
