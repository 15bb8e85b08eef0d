// The small files that an agent reads as it starts. Errors begin with the path.
#pragma once

#include <expected>
#include <string>

namespace agent::config {

/// Reads a file of at most core::hcl::max_source_bytes.
std::expected<std::string, std::string> read_small_file(const std::string& path);
/// Reads and decodes a small text file, and trims surrounding whitespace.
std::expected<std::string, std::string> read_token_file(const std::string& path);

}  // namespace agent::config
