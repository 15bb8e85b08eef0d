// The protocol for external secret providers, which are executables in a plugin directory (docs/jobs/secrets.md).
//
// Provider output may contain secrets, so errors quote only its `error` field.
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <string>

#include "core/world/work.hpp"

namespace core::client {

/// The items of one `secret` block, by key.
using SecretItems = std::map<std::string, std::string>;

/// Maximum response size for one `secret` block, from any provider.
inline constexpr std::size_t max_secret_bytes = std::size_t{1} << 20;

/// These functions build the provider's `fingerprint` and `fetch` commands. `program` is an absolute path. The caller
/// assigns the call token.
world::RunProgram secret_fingerprint_call(const std::string& program);
world::RunProgram secret_fetch_call(const std::string& program, const std::string& path,
                                    std::map<std::string, std::string> env);

/// Parses the output of `fingerprint` and returns the provider's version.
std::expected<std::string, std::string> read_secret_fingerprint(const world::ProgramRan& ran);
/// Parses the output of `fetch`. `provider` and `secret` are used in error messages, which match Nomad's.
std::expected<SecretItems, std::string> read_fetched_secret(const world::ProgramRan& ran, const std::string& provider,
                                                            const std::string& secret);

}  // namespace core::client
