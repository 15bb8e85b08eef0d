// The sandboxed worker downloads, verifies and unpacks an artifact. It produces a file or directory named `result`,
// which the keeper validates and installs.
#pragma once

#include <string>

#include "core/artifact/source.hpp"
#include "io-real/fetch/order.hpp"

namespace io_real::fetch {

inline constexpr const char* result_name = "result";
inline constexpr const char* home_name = "home";

/// Permanently confines the calling process to `folder` and attempts the fetch. After a resumable failure, sends a
/// report to the `keeper` socket and waits for a command to retry. Returns the final report.
Report fetch_confined(const Order& order, const core::artifact::Source& source, const std::string& folder, int keeper);

}  // namespace io_real::fetch
