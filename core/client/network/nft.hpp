// Runs `nft`, which applies a whole script or none of it. Its library is under the GPL, so it is not linked.
#pragma once

#include <string>
#include <utility>

#include "core/world/work.hpp"

namespace core::client {

inline constexpr const char* network_tools_path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// `network` is the path of a network namespace, or "" for the host's.
inline world::RunProgram nft_program(const std::string& network, std::string script) {
  world::RunProgram out{.argv = {"env", "nft", "-f", "-"},
                        .env = {{"PATH", network_tools_path}},
                        .input = std::move(script),
                        .timeout = std::chrono::seconds(10),
                        .output_limit = std::uint64_t{1} << 20U};
  if (!network.empty()) out.argv.insert(out.argv.begin() + 1, {"nsenter", "--net=" + network});
  return out;
}

/// The first line of the error, or "" after a success.
inline std::string nft_error(const world::ProgramRan& ran) {
  if (!ran.error.empty() || ran.exit_code == 0) return ran.error;
  return ran.errors.empty() ? "nft exited with code " + std::to_string(ran.exit_code)
                            : ran.errors.substr(0, std::min<std::size_t>(ran.errors.find('\n'), 200));
}

}  // namespace core::client
