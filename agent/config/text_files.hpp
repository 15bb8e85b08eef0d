// Reads the small files that an agent needs at startup. Error messages begin with the file's path.
#pragma once

#include <expected>
#include <string>

namespace agent::config {

/// Reads a file of at most core::hcl::max_source_bytes.
std::expected<std::string, std::string> read_small_file(const std::string& path);
/// Reads and decodes a small text file, and trims surrounding whitespace.
std::expected<std::string, std::string> read_token_file(const std::string& path);

}  // namespace agent::config
