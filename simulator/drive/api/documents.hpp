// The parts of requests that a template cannot spell. Each result can stand inside a JSON string.
#pragma once

#include <string>
#include <string_view>

#include "core/base/time.hpp"

namespace simulator::api_users {

/// Translates the JSON rules of a policy to HCL. The first line is a comment with the JSON, which the model reads.
std::string policy_in_hcl(std::string_view escaped_json);

/// The PEM form of the key that the users' auth method trusts.
std::string trusted_public_key();
/// Signs JSON claims, in which `iat`, `nbf` and `exp` are seconds from `now`.
std::string signed_jwt(std::string_view claims, core::WallTime now, bool is_trusted);

}  // namespace simulator::api_users
