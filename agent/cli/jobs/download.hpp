// Downloads files that are passed to a command as URLs.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "agent/cli/streams.hpp"

namespace agent::cli {

/// Returns true if the argument has a URL scheme and is therefore not a file path.
bool is_url(std::string_view argument);

/// Downloads an HTTP or HTTPS URL, up to max_input_bytes, and follows redirects. `user:password@` is sent only to the
/// original host. The Nomad token is never sent. A `?checksum=sha256:HEX` parameter is removed from the request and
/// used to verify the downloaded file.
std::expected<std::string, std::string> download(const Streams& io, const std::string& address);

/// Removes the password from a URL, for use in messages.
std::string without_password(const std::string& argument);

}  // namespace agent::cli
