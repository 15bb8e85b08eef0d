// What all regions share is written in one of them: the authoritative region. The folder's own.
#pragma once

#include <string>

#include "core/api/call.hpp"

namespace core::api {

/// Whose leader writes what all regions share; empty: that of this region.
std::string authoritative_region(const View& view);

/// Whether a token that is written or deleted, or that a login makes, is one of all regions.
bool is_about_global_token(const Call& call);

/// For servers of other regions: all that regions share (core/server/shared_rows.hpp).
Outcome shared_rows(Call& call);

}  // namespace core::api
