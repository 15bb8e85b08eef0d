// Helpers for global objects, which are written only in the authoritative region and replicated to the others. Internal
// to this folder.
#pragma once

#include <string>

#include "core/api/call.hpp"

namespace core::api {

/// Returns the authoritative region, or an empty string if it is the local region.
std::string authoritative_region(const View& view);

/// Whether the request writes or deletes a global token, including by login.
bool is_about_global_token(const Call& call);

/// Serves all global objects to servers in other regions (core/server/leader/shared_rows.hpp).
Outcome shared_rows(Call& call);

}  // namespace core::api
