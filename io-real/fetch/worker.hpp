// The confined half of a fetch: downloads, verifies, unpacks. What comes of it is `result` in its folder, a file or a
// folder, which the other half looks at before it puts it into place.
#pragma once

#include <string>

#include "core/artifact/source.hpp"
#include "io-real/fetch/order.hpp"

namespace io_real::fetch {

inline constexpr const char* result_name = "result";
inline constexpr const char* home_name = "home";

/// Confines the calling process to `folder` for ever, and makes one attempt to fetch into it. If that can be resumed,
/// its report goes to the socket `keeper`, and a command from there starts the next attempt. Returns the last report.
Report fetch_confined(const Order& order, const core::artifact::Source& source, const std::string& folder, int keeper);

}  // namespace io_real::fetch
