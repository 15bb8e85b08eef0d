// Starts a plugin in a mount namespace with other name servers, which its tasks inherit.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace io_real::host {

/// Writes a resolv.conf to `file`, and calls `spawn` on a thread that sees it in place of the host's. Otherwise returns
/// an error, and has not called `spawn`.
std::string with_name_servers(const std::vector<std::string>& servers, const std::filesystem::path& file,
                              const std::function<void()>& spawn);

}  // namespace io_real::host
